/** Tracks client requests until the log has decided their outcome. */

import type { RequestOutcome } from "../messages/effect.js";
import type { Outbox } from "../messages/outbox.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { Command } from "../table/command.js";
import type { JobSpec } from "../table/job-spec.js";
import type { JobTable } from "../table/job-table.js";
import type { TableEvent } from "../table/table-event.js";

type Submit = Extract<SchedulerInput, { type: "submit" }>;
type Control = Extract<SchedulerInput, { type: "cancel" | "pause" | "resume" }>;

const commandOf = { cancel: "jobCancelRequested", pause: "jobPaused", resume: "jobResumed" } as const;

export class Requests {
  readonly #table: JobTable;
  readonly #outbox: Outbox;
  /** The ids of waiting requests, by command type and job id. */
  readonly #waiting: Map<string, string[]> = new Map();

  constructor(table: JobTable, outbox: Outbox) {
    this.#table = table;
    this.#outbox = outbox;
  }

  submit({ requestId, jobId, key, spec, run: due }: Submit, atMs: number): void {
    const run = due ?? (spec.schedule && ({ kind: "byHand", revision: jobId, nextMs: null } as const));
    const known = key === undefined ? undefined : this.#table.jobOfKey(key);
    if (known !== undefined) {
      this.#reply([requestId], this.#accepted(known.id, false));
      return;
    }
    this.#wait(`jobSubmitted ${jobId}`, requestId);
    this.#outbox.propose({
      type: "jobSubmitted",
      jobId,
      atMs,
      spec: this.#withTrigger(spec, run),
      ...(key === undefined ? {} : { key }),
      ...(run && { run }),
    });
  }

  #withTrigger(spec: JobSpec, run: Submit["run"]): JobSpec {
    if (spec.schedule === undefined) return spec;
    const { name, dueMs } = spec.schedule;
    const due = this.#table.schedules.get(name)?.queue?.find((each) => each.dueMs === dueMs);
    const trigger = run?.kind === "byHand" ? "user" : due?.retry ? "retry" : due?.isBackfill && "backfill";
    return trigger ? { ...spec, schedule: { ...spec.schedule, trigger } } : spec;
  }

  control(control: Control, atMs: number): void {
    const { type, requestId, jobId, by } = control;
    const job = this.#table.job(jobId);
    if (job === undefined) {
      const error = { code: "JOB_UNKNOWN", message: `there is no job ${jobId}` } as const;
      this.#reply([requestId], { ok: false, error });
    } else if (job.isFinished && !(job.isKept && type !== "pause")) {
      this.#reply([requestId], this.#accepted(jobId, false));
    } else {
      this.#wait(`${commandOf[type]} ${jobId}`, requestId);
      const change = type === "resume" && control.change !== undefined ? { change: control.change } : {};
      this.#outbox.propose({
        type: commandOf[type],
        jobId,
        atMs,
        ...change,
        ...(by === undefined ? {} : { by }),
      });
    }
  }

  /** Answers the client requests that waited for this command. */
  noteDecided(command: Command, events: readonly TableEvent[]): void {
    if (!("jobId" in command)) return;
    const name = `${command.type} ${command.jobId}`;
    const requestIds = this.#waiting.get(name);
    if (requestIds === undefined) return;
    this.#waiting.delete(name);
    this.#reply(requestIds, this.#outcomeOf(command.jobId, events));
  }

  #outcomeOf(jobId: string, events: readonly TableEvent[]): RequestOutcome {
    for (const event of events) {
      if (event.type === "jobRefused") return { ok: false, error: event.error };
      if (event.type === "jobAccepted") return this.#accepted(event.jobId, event.isNew);
    }
    return this.#accepted(jobId, events.length > 0);
  }

  #accepted(jobId: string, isNew: boolean): RequestOutcome {
    const job = this.#table.job(jobId);
    if (job === undefined) {
      return { ok: false, error: { code: "JOB_UNKNOWN", message: `there is no job ${jobId}` } };
    }
    return { ok: true, jobId, state: job.state, isNew };
  }

  #wait(name: string, requestId: string): void {
    this.#waiting.getOrInsert(name, []).push(requestId);
  }

  #reply(requestIds: readonly string[], outcome: RequestOutcome): void {
    for (const requestId of requestIds) this.#outbox.add({ type: "reply", requestId, outcome });
  }
}
