/** Starts an engine on a job's folder, and follows the reports of its tasks. */
import { setTimeout } from "node:timers/promises";
import { FanfoldError, isIgnored, type Warn, type WarningOptions } from "@fanfold/job";
import type { JobSummary } from "@fanfold/scheduler";
import { builtInSchemes } from "@fanfold/stores";
import type { Engine, EngineEnd } from "./engine.js";
import type { EngineJob, JobFolder } from "./job-folder.js";
import { ReportBox } from "./report-box.js";
import type { TaskReports } from "./task-reports.js";

export interface Following extends WarningOptions {
  readonly signal?: AbortSignal;
  /** First called when the job is planned and goes to the engine. */
  readonly onProgress?: (job: JobSummary) => void;
  /** Called once with each different warning. */
  readonly onWarning?: Warn;
  /** Called once with each different line that the job's code passes to `console.warn`, up to `linesMax`. */
  readonly onPrinted?: (line: string) => void;
  /** Called with what the engine says about the run, such as its id. */
  readonly onNote?: (text: string) => void;
}

/** The maximum number of lines shown, because each task may have different ones. */
const linesMax = 100;
/** How long a report that was written on another machine may take to become visible. */
const lateReportsMs = 10_000;

/** Resolves when all tasks have succeeded. @throws the error that ended the job */
export async function followTasks(
  engine: Engine,
  folder: JobFolder,
  reports: TaskReports,
  following: Following & { readonly warn: Warn },
): Promise<void> {
  const { signal, onProgress, onWarning, onPrinted, onNote, warn } = following;
  const { job } = folder;
  const told = new Set<string>();
  const box = await ReportBox.open(job);
  const { pollMs } = box;
  const isNew = (text: string): boolean => told.size < linesMax && told.size < told.add(text).size;
  // The advice of the engine is not part of the job's result.
  const advise = (text: string): void => {
    if (!isIgnored("SETUP_PROBLEM", following) && isNew(text)) onWarning?.({ code: "SETUP_PROBLEM", text });
  };
  const poll = async (): Promise<void> => {
    const found = await box.unread();
    for (const report of found) reports.add(report, Date.now());
    for (const line of found.flatMap(({ warnings = [] }) => warnings)) if (isNew(line)) onPrinted?.(line);
    reports.warnings.splice(0).forEach(warn);
    if (found.length > 0) onProgress?.(reports.summary("running", null));
    signal?.throwIfAborted();
    if (reports.error !== undefined) throw FanfoldError.fromReport(reports.error);
  };
  onProgress?.(reports.summary("running", null));
  const run = engine.start(folder.path, {
    name: job.name,
    onLine: ({ kind, text }) => (kind === "warning" ? advise(text) : onNote?.(text)),
  });
  try {
    let end: EngineEnd | undefined;
    while (end === undefined) {
      end = await Promise.race([run.ended, setTimeout(pollMs, undefined)]);
      await poll();
    }
    for (
      let waitedMs = 0;
      end.isDone && !reports.areAllDone && waitedMs < lateReportsMs;
      waitedMs += pollMs
    ) {
      await setTimeout(pollMs);
      await poll();
    }
    if (end.isDone && reports.areAllDone) return;
    if (end.refusal !== undefined)
      throw new FanfoldError("USAGE", `${engine.name} cannot run the job. ${end.refusal}`);
    const { lastError } = reports;
    if (lastError !== undefined) throw FanfoldError.fromReport(lastError);
    const advice = box.wasReached ? "" : `\n${adviceWithoutReports(job)}`;
    throw new FanfoldError("JOB_FAILED", `${engine.name} did not run the job: ${end.how}${advice}`);
  } finally {
    // Stop the engine first, because running tasks would write into folders that are being removed.
    await run.stop();
    await box.remove();
  }
}

function adviceWithoutReports({ out }: EngineJob): string {
  const access = builtInSchemes([out]).length > 0 ? "have credentials for" : "see";
  return `No task has reported its result. Does each machine ${access} ${out}, and have Node 26 in its PATH or at FANFOLD_NODE?`;
}
