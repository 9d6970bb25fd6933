/** `fanfold retry`: resubmits a job that failed or was cancelled. */
import { retryJob } from "fanfold";
import { targetOf } from "../connection/target.js";
import { printJson } from "../display/json-answer.js";
import type { JobCommandOptions } from "./jobs.js";

/** @throws `USAGE` for a job that has not ended, has succeeded, failed during a commit that may have added rows, or would replace a newer result. */
export async function retry(
  id: string,
  options: JobCommandOptions & { readonly yes?: boolean },
): Promise<void> {
  const run = await retryJob(id, { ...targetOf(options), yes: options.yes === true });
  if (options.json) printJson({ id: run.id, retryOf: id, state: run.job?.state ?? "pending" });
  else {
    process.stdout.write(`${run.id}\n`);
    process.stderr.write(`Resubmitted as ${run.id}. Follow it: fanfold status ${run.id} --follow\n`);
  }
}
