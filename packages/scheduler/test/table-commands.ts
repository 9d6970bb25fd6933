/** Commands about one small job, for tests of the table. */
import {
  type Command,
  type FinishedAttempt,
  type JobRecord,
  type JobSpec,
  JobTable,
  type SpecOptions,
  type TableEvent,
  type TaskResult,
} from "../src/index.js";
import { splits } from "./driver.js";
import { spec } from "./specs.js";

export const jobId = "job-1";
export const outcome = { code: "USER_CODE_FAILED", message: "boom" } as const;

export function planned(jobSpec: JobSpec, maps: number, partitions: number): JobTable {
  const table = new JobTable();
  table.apply({ type: "jobSubmitted", jobId, spec: jobSpec, atMs: 1 });
  table.apply({
    type: "jobPlanned",
    jobId,
    from: 0,
    splits: splits(maps),
    isLast: true,
    partitions,
    atMs: 2,
  });
  return table;
}

/** A job of `maps` maps and `reduces` reduce tasks that is running. */
export function tableOf(maps: number, reduces: number, options: Partial<SpecOptions> = {}): JobTable {
  return planned(spec(maps, reduces, { options }), maps, reduces);
}

export function id(stage: number, task: number, attempt = 1, epoch = 1): FinishedAttempt["attempt"] {
  return { jobId, stage, task, attempt, epoch };
}

export interface Finish {
  attempt?: number;
  workerId?: string;
  digest?: string;
  inputsVersion?: number;
  result?: Partial<TaskResult>;
}

export function finished(stage: number, task: number, more: Finish = {}): Command {
  const { attempt = 1, workerId = "w1", digest = `d${task}`, inputsVersion = 0 } = more;
  const result = {
    segment: { path: `/seg/${task}`, bytes: 1, digest },
    outputs: [],
    counters: {},
    metrics: {},
    ...more.result,
  };
  return {
    type: "tasksFinished",
    atMs: 10,
    results: [{ attempt: id(stage, task, attempt), workerId, inputsVersion, result }],
  };
}

export type Failing = Extract<Command, { type: "attemptsFailed" }>["failures"][number];

export function failed(stage: number, task: number, attempt: number, more: Partial<Failing> = {}): Command {
  const known = {
    attempt: id(stage, task, attempt),
    workerId: "w1",
    kind: "failed",
    error: outcome,
  } as const;
  return { type: "attemptsFailed", atMs: 20, failures: [{ ...known, ...more }] };
}

/** A report of reduce task `task` that output of `map` could not be fetched. */
export function unfetched(
  task: number,
  attempt: number,
  ...maps: { task: number; attempt?: number }[]
): Command {
  const missing = maps.map((map) => ({ stage: 0, task: map.task, attempt: map.attempt ?? 1, epoch: 1 }));
  return failed(1, task, attempt, { kind: "fetchFailed", missing });
}

export function typesOf(events: readonly TableEvent[]): string[] {
  return events.map((event) => event.type);
}

export function theJob(table: JobTable): JobRecord {
  return table.job(jobId)!;
}

/** A table with one job, whose input is not listed yet. */
export function submitted(jobSpec: JobSpec): JobTable {
  return after(new JobTable(), { type: "jobSubmitted", jobId, spec: jobSpec, atMs: 1 });
}

export function after(table: JobTable, ...commands: Command[]): JobTable {
  for (const command of commands) table.apply(command);
  return table;
}

export type CommandOf<T extends Command["type"]> = Extract<Command, { type: T }>;

/** The plan of one split and one partition. */
export function listed(more: Partial<CommandOf<"jobPlanned">> = {}): Command {
  return {
    type: "jobPlanned",
    jobId,
    from: 0,
    splits: splits(1),
    isLast: true,
    partitions: 1,
    atMs: 2,
    ...more,
  };
}

export function lost(workerId: string, tasks: number[], stage = 0): Command {
  return { type: "outputsLost", jobId, stage, tasks, workerId, atMs: 30 };
}

export const pause: CommandOf<"jobPaused"> = { type: "jobPaused", jobId, atMs: 30 };
export const failure: CommandOf<"jobFailed"> = { type: "jobFailed", jobId, atMs: 60, error: outcome };
export const resume: CommandOf<"jobResumed"> = { type: "jobResumed", jobId, atMs: 70 };
export const cancel: CommandOf<"jobCancelRequested"> = { type: "jobCancelRequested", jobId, atMs: 80 };

/** The commands that decide the commit of a job with one folder, whose tasks are done. */
export function decision(id: string = jobId): Command[] {
  return [
    { type: "jobPrepareBegan", jobId: id, atMs: 40 },
    { type: "participantPrepared", jobId: id, participant: 0, files: [], atMs: 41 },
    { type: "jobCommitDecided", jobId: id, atMs: 42 },
  ];
}

/** The commands of `decision`, and those with which the job then succeeds. */
export function publication(more: Partial<CommandOf<"jobPublished">> = {}): Command[] {
  const id = more.jobId ?? jobId;
  return [
    ...decision(id),
    { type: "participantCommitted", jobId: id, participant: 0, atMs: 43 },
    { type: "jobPublished", jobId: id, atMs: 44, manifest: { out: null, files: [] }, ...more },
  ];
}

export function warningsOf(table: JobTable): string[] {
  return theJob(table).warnings.shown.map(({ code, text }) => `${code}: ${text}`);
}
