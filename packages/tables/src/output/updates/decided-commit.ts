import type { OutputSite } from "../output-site.js";
import type { PublishRequest } from "../publish-request.js";

const noteName = "decision";

export async function noteDecision(site: OutputSite, request: PublishRequest): Promise<void> {
  const { jobId, basis } = request;
  // The prepared files stand for the tasks and their writers.
  const text = JSON.stringify({
    ...request,
    tasks: [],
    tables: request.tables?.map(({ name }) => ({ name, writer: {} })),
    basis: basis && { ...basis, tables: [] },
    recordsDir: undefined,
    failedJobs: undefined,
  });
  await site.staging.setNote(jobId, noteName, text);
}

export function forgetDecision({ staging }: OutputSite, jobId: string): Promise<void> {
  return staging.setNote(jobId, noteName, undefined);
}

/** Returns undefined if the job's commit is undecided, or has no staging any more. */
export async function decisionOf(site: OutputSite, jobId: string): Promise<PublishRequest | undefined> {
  const note = await site.staging.note(jobId, noteName);
  if (note === undefined || !(await site.staging.exists(jobId))) return undefined;
  try {
    // The other job may know the output by another path.
    return { ...(JSON.parse(note.text) as PublishRequest), out: site.out, jobId };
  } catch {
    // A crash of the machine may leave the note empty.
    return undefined;
  }
}

/** Returns the name of the staging in which a job finds the result of a commit that another job has finished for it. */
export function receiptOf(jobId: string): string {
  return `${jobId}-receipt`;
}
