/** Decides whether an incremental job may replace an output without `--force`: only if all its rows are from one run of that job. */
import { type Manifest, manifestName } from "../manifest.js";
import type { Destination } from "../output/committer.js";
import { siteOf } from "../output/output-site.js";

/** Returns false for an output that cannot be read. The committer's check reports that. */
export async function isOutputOf(jobName: string, destination: Destination): Promise<boolean> {
  try {
    if (destination.tables?.[0]?.writer.table?.kind === "delta")
      return await (await import("./own-tables.js")).areTablesOf(jobName, destination);
    const { files } = await siteOf(destination.out);
    // The name stands before the files, so it is part of the head.
    const head = (await files.head(manifestName)) as Partial<Manifest> | undefined;
    return head?.jobName === jobName && head.mode === undefined;
  } catch {
    return false;
  }
}
