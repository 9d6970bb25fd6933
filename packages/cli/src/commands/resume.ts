/** `fanfold resume`: continues a paused job, or a failed job that has kept its results. */
import { type JobOptions, jobOptions, settingName } from "@fanfold/job";
import { resumeJob } from "fanfold";
import { targetOf } from "../connection/target.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { type JobCommandOptions, statusJson } from "./jobs.js";

export interface ResumeCommandOptions extends JobCommandOptions {
  readonly from?: string;
  readonly quiet: boolean;
  readonly yes?: boolean;
  readonly external?: readonly string[];
  readonly file?: readonly string[];
  readonly secret?: readonly string[];
}

/** @throws `USAGE` if the job has no results to continue from; `PLAN_DIFFERS` */
export async function resume(
  id: string,
  jobFile: string | undefined,
  options: ResumeCommandOptions,
): Promise<void> {
  const { from, external, file, secret } = options;
  const run = await resumeJob(id, {
    ...targetOf(options),
    ...jobOptionsOf(options),
    yes: options.yes === true,
    ...(jobFile === undefined ? {} : { module: jobFile }),
    ...(from === undefined ? {} : { from }),
    ...(external === undefined ? {} : { external }),
    ...(file?.length && { files: file }),
    ...(secret?.length && { secrets: secret }),
  });
  const { job } = run;
  if (job === undefined) return;
  if (options.json) {
    printJson(statusJson(job));
    return;
  }
  if (options.quiet) return;
  process.stdout.write(`${terminalSafe(`${job.id} ${job.state}`)}\n`);
  process.stderr.write(`Follow it: fanfold status ${job.id} --follow\n`);
}

/** Returns the job options that the user gave as flags, under their names in the API. */
function jobOptionsOf(options: object): JobOptions {
  // A flag such as --no-backups is true when it is not given.
  const given = new Map(Object.entries(options).filter(([, value]) => value !== true));
  const names = Object.keys(jobOptions).filter((name) => given.has(settingName(name)));
  return Object.fromEntries(names.map((name) => [name, given.get(settingName(name))]));
}
