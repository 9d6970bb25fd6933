/** `fanfold jobs`, `status`, `logs`, `cancel`, `pause`. */

import { jobDoubts, jobResult, stepName } from "@fanfold/history";
import { warningLine, warningsIn } from "@fanfold/job";
import { type JobLogEntry, JobRun, type JobSummary, type StageSummary } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { ask, clusterOf, jobOf } from "../connection/ask-leader.js";
import { type ClusterOptions, targetOf } from "../connection/target.js";
import { columns } from "../display/columns.js";
import { countText, durationText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { createDisplay } from "../display/progress-display.js";
import { storeUsageText } from "../display/result-report.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { stillRunningText, watching } from "../display/watching.js";
import { quarantineLine } from "../display/worker-text.js";
import { ofJob } from "../error-text.js";
import { followRun, logText } from "../running/follow-run.js";

export interface JobCommandOptions extends ClusterOptions {
  readonly json: boolean;
}

export function allJobs(options: ClusterOptions): Promise<readonly JobSummary[]> {
  return ask(options, async (client) => {
    const result = await client.request({ type: "listJobs" });
    return result.type === "jobs" ? result.jobs : [];
  });
}

export async function listJobs(options: JobCommandOptions & { readonly warned?: boolean }): Promise<void> {
  const jobs = (await allJobs(options)).filter((job) => !options.warned || jobResult(job) === "warned");
  if (options.json) {
    printJson(jobs.map((job) => statusJson(job)));
    return;
  }
  if (jobs.length === 0) {
    process.stderr.write(
      options.warned
        ? "No job has warned.\n"
        : "No jobs yet. Submit one: fanfold submit JOB INPUT --out DIR\n",
    );
    return;
  }
  const rows = jobs.map((job) => {
    const tasks = job.stages.reduce((sum, stage) => sum + stage.tasks, 0);
    const done = job.stages.reduce((sum, stage) => sum + stage.done, 0);
    const age = `${durationText(Date.now() - job.times.submittedMs)} ago`;
    const notes =
      job.keptUntilMs !== undefined ? ["can resume"] : job.state === "succeeded" ? jobDoubts(job) : [];
    const state = [job.state, ...notes].join(", ");
    const name = job.schedule?.period === undefined ? job.name : `${job.name} for ${job.schedule.period}`;
    const who = `${job.owner ?? "-"}${job.stoppedBy === undefined ? "" : ` (stopped by ${job.stoppedBy})`}`;
    return [job.id, name, state, `${done}/${tasks}`, durationText(ageMs(job)), age, who];
  });
  process.stdout.write(
    `${terminalSafe(columns(["ID", "NAME", "STATE", "TASKS", "TIME", "SUBMITTED", "OWNER"], rows))}\n`,
  );
}

export async function showStatus(
  id: string,
  options: JobCommandOptions & { readonly follow: boolean },
): Promise<void> {
  if (options.follow) {
    await followStatus(id, options);
    return;
  }
  await ask(options, async (client) => {
    const job = await jobOf(client, id);
    showJob(job, options);
    if (options.json || job.times.finishedMs !== null) return;
    const { workers } = await clusterOf(client);
    for (const line of workers.flatMap(quarantineLine)) process.stdout.write(`  ${terminalSafe(line)}\n`);
  });
}

/** @throws the job's error, after showing its last state */
async function followStatus(id: string, options: JobCommandOptions): Promise<void> {
  const run = new JobRun({ ...targetOf(options), jobId: id });
  await run.follow();
  const display = await createDisplay(false);
  const farewell = (): string => {
    display.end();
    return stillRunningText(id);
  };
  try {
    await watching(farewell, () => followRun(run, display)).catch((error: unknown) => {
      throw ofJob(error, run);
    });
  } finally {
    if (run.job !== undefined && run.job.times.finishedMs !== null) showJob(run.job, options);
  }
}

function showJob(job: JobSummary, options: JobCommandOptions): void {
  if (options.json) printJson(statusJson(job));
  else process.stdout.write(`${terminalSafe(statusText(job))}\n`);
}

/** Prints the log lines and output of a job's user code. The leader keeps the latest lines of each job in memory. */
export async function showLogs(
  id: string,
  options: JobCommandOptions & { readonly follow: boolean },
): Promise<void> {
  const print = (entry: JobLogEntry, job: JobSummary | undefined): void => {
    process.stdout.write(`${options.json ? JSON.stringify(entry) : logText(entry, job)}\n`);
  };
  if (!options.follow) {
    const known: JobLogEntry[] = [];
    const client = await CoordinatorClient.connect(targetOf(options), {
      onJobLog: (entries) => void known.push(...entries),
    });
    // The job's log lines arrive before the reply to this request.
    const result = await client.request({ type: "watchJob", jobId: id });
    client.close();
    for (const entry of known) print(entry, result.type === "job" ? result.job : undefined);
    return;
  }
  const run = new JobRun({ ...targetOf(options), jobId: id });
  await run.follow();
  await watching(
    () => stillRunningText(id),
    async () => {
      for await (const event of run.events()) if (event.type === "logged") print(event.entry, run.job);
    },
  );
}

export async function changeJob(
  verb: "cancel" | "pause",
  id: string,
  options: JobCommandOptions,
): Promise<void> {
  const job = await ask(options, async (client) => {
    await client.request({ type: verb, jobId: id });
    return jobOf(client, id);
  });
  if (options.json) printJson(statusJson(job));
  else process.stdout.write(`${terminalSafe(`${job.id} ${job.state}`)}\n`);
}

/** Returns a job as `--json` prints it. */
export function statusJson(job: JobSummary): object {
  const { manifest: _manifest, ...shown } = job;
  return shown;
}

function statusText(job: JobSummary): string {
  const lines = [`${job.id}  ${job.name}  ${job.state}  ${durationText(ageMs(job))}`];
  const stages = job.stages.filter(({ isSkipped }) => isSkipped !== true);
  const width = Math.max("reduce".length, ...stages.map((stage) => stepName(stage).length));
  for (const stage of stages) {
    const records = countText(stage.recordsIn);
    lines.push(
      `  ${terminalSafe(stepName(stage)).padEnd(width)} ${stage.done}/${stage.tasks} done, ${stage.running} running, ${records} records in${setbackText(stage)}`,
    );
  }
  for (const { heldUp } of stages) if (heldUp !== undefined) lines.push(`  waiting: ${heldUp.text}`);
  if (job.storeUsage !== undefined) lines.push(`  ${storeUsageText(job.storeUsage)}`);
  if (job.owner !== undefined) lines.push(`  owner: ${job.owner}`);
  if (job.schedule !== undefined) {
    const { name, period, dueMs } = job.schedule;
    lines.push(
      `  schedule: ${name}, ${period ? `period ${period}` : `due ${new Date(dueMs).toISOString()}`}`,
    );
  }
  if (job.rollbacks !== undefined)
    lines.push(`  rollbacks: ${job.rollbacks} (lost outputs were recomputed with other rows)`);
  if (job.stoppedBy !== undefined) lines.push(`  stopped by: ${job.stoppedBy}`);
  for (const warning of warningsIn(job)) lines.push(`  ${warningLine(warning)}`);
  if (job.skippedRecords > 0) lines.push(`  skipped ${countText(job.skippedRecords)} bad records`);
  if (job.skippedFiles !== undefined) lines.push(`  skipped ${countText(job.skippedFiles)} bad files`);
  if (job.error !== null) lines.push(`  error ${job.error.code}: ${job.error.message}`);
  if (job.keptUntilMs !== undefined && !job.error?.details?.["hasWrittenRows"]) {
    const left = durationText(job.keptUntilMs - Date.now());
    lines.push(`  finished work is kept for another ${left}: continue with fanfold resume ${job.id}`);
  }
  if (job.state === "succeeded" && job.out !== null) lines.push(`  output: ${job.out}`);
  return lines.join("\n");
}

/** Lists failures and losses, if there were any. */
function setbackText({ failed, lost, remade, backups, backupsWon }: StageSummary): string {
  const counts: [number, string][] = [
    [failed, "failed"],
    [lost, "lost"],
    [remade, "outputs recomputed"],
    [backups + backupsWon, "backups"],
  ];
  return counts.flatMap(([n, what]) => (n > 0 ? [`, ${countText(n)} ${what}`] : [])).join("");
}

function ageMs(job: JobSummary): number {
  return (job.times.finishedMs ?? Date.now()) - job.times.submittedMs;
}
