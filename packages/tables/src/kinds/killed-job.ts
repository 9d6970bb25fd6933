/** Ends a job whose process has been replaced, and finds out how far its commit had got. */
import type { OutputTable } from "@fanfold/job";
import { includesJob, manifestName } from "@fanfold/stores";
import { tableRoot } from "../output/committer.js";
import { publicationError, siteOf } from "../output/destination.js";
import { cleanUp } from "../output/updates/abandoned-jobs.js";
import { releaseLock } from "../output/updates/output-lock.js";
import { codeOf } from "./table-code.js";

/** Returns the places in `out` that commit on their own: each table with a log, and the plain files together. @throws `OUTPUT_UNWRITABLE` */
export async function endKilledJob(
  out: string,
  jobId: string,
  tables: readonly OutputTable[] = [],
): Promise<Record<"published" | "unpublished", readonly string[]>> {
  const places = { published: [] as string[], unpublished: [] as string[] };
  const add = (place: string, isPublished: boolean): unknown =>
    (isPublished ? places.published : places.unpublished).push(place);
  try {
    const site = await siteOf(out);
    await cleanUp(site, jobId);
    await releaseLock(site, jobId);
    const logged = tables.filter(({ writer }) => writer.table);
    for (const table of logged) {
      const kind = table.writer.table!;
      add(kind.name ?? tableRoot(out, table.name), await (await codeOf(kind)).hasCommit(out, table, jobId));
    }
    if (logged.length < Math.max(1, tables.length))
      add(out, includesJob(await site.files.head(manifestName), jobId));
    return places;
  } catch (error) {
    throw publicationError(out, error);
  }
}
