/**
 * Previews the rows of a pipeline step. A worker reruns one task of its stage, and writes only a few rows.
 * The result goes to the client, and is never logged.
 */
import { FanfoldError, isPipelinePlan, readsOf, type StageSteps } from "@fanfold/job";
import { type AttemptId, formatAttemptId } from "../attempt-id.js";
import { assignmentOf } from "../attempts/assignment.js";
import { locationsOf } from "../attempts/output-locations.js";
import type { WorkerPool } from "../attempts/worker-pool.js";
import { shownRowsMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import type { AttemptReport, SchedulerInput } from "../messages/scheduler-input.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobTable } from "../table/job-table.js";
import { type StageTable, stageLabel } from "../table/stage-table.js";

type ShowRows = Extract<SchedulerInput, { type: "showRows" }>;

interface Asked {
  readonly requestId: string;
  readonly workerId: string;
  readonly jobId: string;
}

/** The first attempt number of previews. It is far above those of the job's own attempts, so the two never collide. */
const firstAttempt = 1_000_000_000;

export class ShownRows {
  readonly #table: JobTable;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #epoch: number;
  readonly #asked: Map<string, Asked> = new Map();
  #count = 0;

  constructor(table: JobTable, epoch: number, pool: WorkerPool, outbox: Outbox) {
    this.#table = table;
    this.#epoch = epoch;
    this.#pool = pool;
    this.#outbox = outbox;
  }

  show(request: ShowRows): void {
    try {
      this.#assign(request);
    } catch (thrown) {
      const error = FanfoldError.from(thrown).toReport();
      this.#outbox.add({ type: "reply", requestId: request.requestId, outcome: { ok: false, error } });
    }
  }

  has(attempt: AttemptId): boolean {
    return this.#asked.has(formatAttemptId(attempt));
  }

  /** Answers the client when a preview has ended, and has its files deleted. */
  reported(report: AttemptReport): void {
    const name = formatAttemptId(report.attempt);
    const asked = this.#asked.get(name);
    if (asked === undefined) return;
    this.#asked.delete(name);
    const { requestId, jobId, workerId } = asked;
    this.#outbox.add({ type: "settleAttempt", workerId, attempt: report.attempt, hasWon: false });
    if (report.type === "finished") {
      const { state } = this.#table.job(jobId) ?? { state: "failed" as const };
      const { shown = new Uint8Array(0) } = report.result;
      this.#outbox.add({
        type: "reply",
        requestId,
        outcome: { ok: true, jobId, state, isNew: false, shown },
      });
      return;
    }
    const error =
      "error" in report
        ? report.error
        : ({ code: "JOB_CANCELLED", message: "the worker cancelled it" } as const);
    this.#outbox.add({ type: "reply", requestId, outcome: { ok: false, error } });
  }

  workerLost(workerId: string): void {
    for (const [name, asked] of this.#asked) {
      if (asked.workerId !== workerId) continue;
      this.#asked.delete(name);
      const error = { code: "CONNECTION_LOST", message: `worker ${workerId} is gone` } as const;
      this.#outbox.add({ type: "reply", requestId: asked.requestId, outcome: { ok: false, error } });
    }
  }

  #assign({ requestId, jobId, stage: id, task, rows, step }: ShowRows): void {
    const job = this.#table.job(jobId);
    if (job === undefined) throw new FanfoldError("JOB_UNKNOWN", `there is no job ${jobId}`);
    const stage = job.stages[id];
    const steps = stage?.stage.steps;
    if (stage === undefined || steps === undefined || !stage.hasTask(task)) throw isOver(job);
    this.#checkInputs(job, stage);
    const worker = this.#pool.forBackgroundWork(
      (each) => each.serves(job) || (job.sourcesOf(stage).length === 0 && each.knows(job.spec)),
    );
    if (worker === undefined) throw new FanfoldError("USAGE", "No worker is connected.");
    const { workerId } = worker;
    this.#count += 1;
    const attempt = { jobId, stage: id, task, attempt: firstAttempt + this.#count, epoch: this.#epoch };
    for (const source of job.sourcesOf(stage)) {
      const { holders, entries } = locationsOf(job, source, this.#pool);
      const known = { jobId, stage: source.stage.id, version: 0, isComplete: true, holders, entries };
      this.#outbox.add({ type: "sendMapOutputs", workerId, ...known });
    }
    const assignment = assignmentOf(job, stage, attempt);
    const { boundaryCount: _count, ...all } = assignment;
    const within = stage.stage.within?.find(({ name }) => name === step);
    const shows: StageSteps = {
      ...steps,
      exchanges: [],
      outputs: [],
      shows: Math.min(rows, shownRowsMax),
      ...(within && { shown: within.step }),
    };
    const shown = { ...stage.stage, output: { type: "sink" } as const, steps: shows };
    this.#asked.set(formatAttemptId(attempt), { requestId, workerId, jobId });
    const pipeline = { ...assignment.pipeline!, stage: shown, jobOut: job.spec.out };
    this.#outbox.add({ type: "assignTask", workerId, assignment: { ...all, out: null, pipeline } });
  }

  /** @throws `USAGE` if the stage's input does not exist yet, or was already deleted. */
  #checkInputs(job: JobRecord, stage: StageTable): void {
    const label = stageLabel(stage.stage);
    if (stage.isSkipped) throw new FanfoldError("USAGE", `${label} was not run: the loop ended earlier.`);
    for (const read of readsOf(stage.stage)) {
      const source = job.stages[job.placeOf(read).stage]!;
      const name = stageLabel(source.stage);
      if (source.isDropped)
        throw new FanfoldError(
          "USAGE",
          `The rows of ${label} are no longer available: they are computed from ${name}, whose rows were deleted when they were no longer needed.`,
        );
      if (!source.isDone)
        throw new FanfoldError("USAGE", `${label} has no rows yet: it needs ${name}, which is not done.`);
      for (let task = 0; task < source.tasks; task++) {
        const holders = [job.workerOf(source, task), job.replicaOf(source, task)];
        if (holders.some((workerId) => workerId !== undefined && this.#pool.get(workerId) !== undefined))
          continue;
        throw new FanfoldError(
          "USAGE",
          `The rows of ${label} cannot be shown: a part of ${name} was lost with worker ${holders[0]}, and will be recomputed when the job is resumed.`,
        );
      }
    }
  }
}

function isOver({ id, state, spec }: JobRecord): FanfoldError {
  if (!isPipelinePlan(spec.plan))
    return new FanfoldError("USAGE", `Job ${id} is not a pipeline: only pipelines have steps to show.`);
  const where = state === "succeeded" && spec.out !== null ? ` Its output is in ${spec.out}.` : "";
  return new FanfoldError("USAGE", `Job ${id} is ${state}, and has no rows to show.${where}`);
}
