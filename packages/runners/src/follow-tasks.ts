/** Starts an engine on a job's folder, and follows the reports of its tasks. */
import { setTimeout } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import type { JobSummary } from "@fanfold/scheduler";
import { builtInSchemes } from "@fanfold/stores";
import type { Engine, EngineEnd } from "./engine.js";
import type { EngineJob, JobFolder } from "./job-folder.js";
import { ReportBox } from "./report-box.js";
import type { TaskReports } from "./task-reports.js";

export interface Following {
  readonly signal?: AbortSignal;
  /** First called when the job is planned and goes to the engine. */
  readonly onProgress?: (job: JobSummary) => void;
  /** Called once with each different warning of the engine and the tasks, up to `warningsMax`. */
  readonly onWarning?: (text: string) => void;
  /** Called with what the engine says about the run, such as its id. */
  readonly onNote?: (text: string) => void;
}

/** The maximum number of warnings shown, because each task may have different ones. */
const warningsMax = 100;
/** How long a report that was written on another machine may take to become visible. */
const lateReportsMs = 10_000;

/** Resolves when all tasks have succeeded. @throws the error that ended the job */
export async function followTasks(
  engine: Engine,
  folder: JobFolder,
  reports: TaskReports,
  { signal, onProgress, onWarning, onNote }: Following,
): Promise<void> {
  const { job } = folder;
  const told = new Set<string>();
  const box = await ReportBox.open(job);
  const { pollMs } = box;
  const warn = (text: string): void => {
    if (told.size < warningsMax && told.size < told.add(text).size) onWarning?.(text);
  };
  const poll = async (): Promise<void> => {
    const found = await box.unread();
    for (const report of found) reports.add(report, Date.now());
    for (const text of [...found.flatMap(({ warnings = [] }) => warnings), ...reports.warnings.values()])
      warn(text);
    if (found.length > 0) onProgress?.(reports.summary("running", null));
    signal?.throwIfAborted();
    if (reports.error !== undefined) throw FanfoldError.fromReport(reports.error);
  };
  onProgress?.(reports.summary("running", null));
  const run = engine.start(folder.path, {
    name: job.name,
    onLine: ({ kind, text }) => (kind === "warning" ? warn(text) : onNote?.(text)),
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
  return `No task has reported its result. Does each machine ${access} ${out}, and have Node 20.19 or 22.12 and newer in its PATH or at FANFOLD_NODE?`;
}
