import { FanfoldError } from "@fanfold/job";
import { manifestName, pendingName } from "@fanfold/stores";
import { siteOf } from "../destination.js";
import type { OutputSite } from "../output-site.js";
import type { PublishRequest } from "../publish-request.js";

/** Fails if one job has replaced both this folder and one that is already committed. Going on would leave folders of two jobs. */
export async function checkNotOvertaken(request: PublishRequest): Promise<void> {
  const committed = request.foldersBefore ?? request.others ?? [];
  const publisherOf = async ({ files }: OutputSite): Promise<string | undefined> =>
    ((await files.head(pendingName)) ?? (await files.head(manifestName)))?.jobId;
  const later =
    committed.length > 0 && request.force ? await publisherOf(await siteOf(request.out)) : undefined;
  if (later === undefined || later === request.jobId) return;
  for (const folder of committed) {
    if ((await publisherOf(await siteOf(folder))) !== later) continue;
    const message = `job ${later} has replaced ${folder} and ${request.out} while this job published; they keep the rows of that job`;
    throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: request.out, published: "" } });
  }
}
