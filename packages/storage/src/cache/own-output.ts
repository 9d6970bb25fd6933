/** Decides whether an incremental job may replace an output without `--force`: only if all its rows are from one run of that job. */
import { type Manifest, manifestName } from "../manifest.js";
import type { Destination } from "../output/committer.js";
import { siteOf } from "../output/output-site.js";

/**
 * Returns whether all rows of the output are from one run of the named job. It is false for an output that
 * cannot be read, which the committer's check reports.
 */
export async function isOutputOf(jobName: string, destination: Destination): Promise<boolean> {
  try {
    if (destination.tables?.[0]?.writer.table?.kind === "delta")
      return await (await import("./own-tables.js")).areTablesOf(jobName, destination);
    const { files } = await siteOf(destination.out);
    // The job's name precedes the list of files in the manifest, so reading the head is enough.
    const head = (await files.head(manifestName)) as Partial<Manifest> | undefined;
    return head?.jobName === jobName && head.mode === undefined;
  } catch {
    return false;
  }
}
