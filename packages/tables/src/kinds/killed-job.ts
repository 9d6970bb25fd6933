/** Ends a job whose process has been replaced, and finds out how far its commit had got. */
import type { OutputTable } from "@fanfold/job";
import { includesJob, manifestName } from "@fanfold/stores";
import { tableRoot } from "../output/committer.js";
import { publicationError, siteOf } from "../output/destination.js";
import { cleanUp } from "../output/updates/abandoned-jobs.js";
import { releaseLock } from "../output/updates/output-lock.js";

/** Returns the places in `out` that commit on their own: each Delta table, and the plain files together. @throws `OUTPUT_UNWRITABLE` */
export async function endKilledJob(
  out: string,
  jobId: string,
  tables: readonly OutputTable[] = [],
): Promise<Record<"published" | "unpublished", readonly string[]>> {
  const [{ Snapshot }, { transactionOf }] = await Promise.all([
    import("./delta/snapshot.js"),
    import("./delta/table-jobs.js"),
  ]);
  const places = { published: [] as string[], unpublished: [] as string[] };
  const add = (place: string, isPublished: boolean): unknown =>
    (isPublished ? places.published : places.unpublished).push(place);
  try {
    const site = await siteOf(out);
    await cleanUp(site, jobId);
    await releaseLock(site, jobId);
    const roots = tables.flatMap(({ name, writer }) => (writer.table ? tableRoot(out, name) : []));
    for (const root of roots) add(root, (await Snapshot.of(root)).hasTransaction(transactionOf(jobId)));
    if (roots.length < Math.max(1, tables.length))
      add(out, includesJob(await site.files.head(manifestName), jobId));
    return places;
  } catch (error) {
    throw publicationError(out, error);
  }
}
