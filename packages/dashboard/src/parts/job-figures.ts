/** Short texts and totals from a job's summary. Pure. */
import { counted, type LostTasks } from "@fanfold/history";
import type { JobSummary } from "@fanfold/scheduler";
import { countText, timeText } from "../figures.js";

export interface TaskTotals {
  readonly done: number;
  readonly running: number;
  readonly tasks: number;
  readonly failed: number;
  readonly lost: number;
}

export function taskTotals(job: JobSummary): TaskTotals {
  const sum = (of: (stage: JobSummary["stages"][number]) => number): number =>
    job.stages.reduce((total, stage) => total + of(stage), 0);
  return {
    done: sum(({ done }) => done),
    running: sum(({ running }) => running),
    tasks: sum(({ tasks }) => tasks),
    failed: sum(({ failed }) => failed),
    lost: sum(({ lost }) => lost),
  };
}

export function elapsedMs(job: JobSummary, nowMs: number): number {
  return Math.max(0, (job.times.finishedMs ?? nowMs) - job.times.submittedMs);
}

export function isOver(job: JobSummary): boolean {
  return job.times.finishedMs !== null;
}

export { counted };

/** Says what a run of a schedule is for. The `dueMs` of a period is only its name, and no time of day. */
export function dueText({ period, dueMs }: NonNullable<JobSummary["schedule"]>): string {
  return period === undefined ? `due ${timeText(dueMs)}` : `period ${period}`;
}

/** Returns the first stack frame in the user's code, such as `word-count.ts:12:5`. */
export function userLine(
  stack: string | undefined,
): { readonly file: string; readonly text: string } | undefined {
  for (const line of stack?.split("\n") ?? []) {
    const match = /\(?((?:file:\/\/)?[^\s()]+\.[cm]?[jt]sx?):(\d+)(?::(\d+))?\)?\s*$/.exec(line);
    if (match === null || /node_modules|node:internal/.test(line)) continue;
    const file = (match[1] ?? "").replace(/^file:\/\//, "");
    return { file, text: `${file.split("/").at(-1)}:${match[2]}` };
  }
  return undefined;
}

/** Metrics that are shown under their own names elsewhere. */
const shownElsewhere: ReadonlySet<string> = new Set(["recordsIn", "bytesIn", "recordsOut", "bytesOut"]);

export function otherMetrics(metrics: Readonly<Record<string, number>>): [string, number][] {
  return Object.entries(metrics).filter(([name, value]) => !shownElsewhere.has(name) && value !== 0);
}

/**
 * Describes the tasks that a job lost with a worker, and how many were redone. `endState` is given once the
 * job has ended.
 */
export function lossText({ running, finished, redone }: LostTasks, endState: string | undefined): string {
  const lost = [
    ...(running > 0 ? [`${counted(running, "task")} ran here`] : []),
    ...(finished > 0 ? [`the output of ${counted(finished, "finished task")} was lost`] : []),
  ].join(", and ");
  const all = running + finished;
  if (redone === all) return `${lost}; ${all === 1 ? "it has" : "all have"} finished elsewhere`;
  const rest = `${countText(redone)} of ${countText(all)} have finished elsewhere`;
  return endState === undefined ? `${lost}; ${rest} so far` : `${lost}; ${rest}, then the job ${endState}`;
}

/** Returns the bytes per second at which the job reads its input. Stages that read a shuffle do not count. */
export function inputRate(stages: JobSummary["stages"]): number {
  return stages.reduce((sum, { kind, bytesInPerSecond }) => sum + (kind === "map" ? bytesInPerSecond : 0), 0);
}
