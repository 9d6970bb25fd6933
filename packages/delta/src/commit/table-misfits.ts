/** Finds out ahead of a run whether a job's rows can fit a Delta table. */
import { FanfoldError, type OutputOptions, type OutputTable } from "@fanfold/job";
import { Snapshot } from "../log/snapshot.js";
import { TableTarget } from "./table-target.js";

export async function tableMisfits(
  out: string,
  table: OutputTable,
  { force, mode, loading }: OutputOptions,
): Promise<string[]> {
  try {
    // An incremental job may replace its own table, and only its run can tell whose that is.
    const destination = { out, force: force || mode === undefined, ...(mode && { mode }), loading };
    const target = new TableTarget(table, destination);
    const snapshot = await Snapshot.of(target.root).catch(() => undefined);
    if (snapshot !== undefined && snapshot.version >= 0) await target.check(snapshot);
    return [];
  } catch (error) {
    if (error instanceof FanfoldError) return [error.message];
    throw error;
  }
}
