/** Compacts and vacuums a table after a job has committed all its outputs. A failure is only a warning, and a later run tries again. */
import type { TableKind, Warn } from "@fanfold/job";
import { filesAt } from "@fanfold/stores";
import { type AfterStep, compact, type PublishRequest } from "@fanfold/tables";
import { logFolder } from "../log/actions.js";
import { Snapshot } from "../log/snapshot.js";
import { isCheckpointLate, writeCheckpoint } from "./checkpoint.js";
import { compactedTable } from "./compaction.js";
import { vacuum } from "./vacuum.js";

export async function keepUp(
  snapshot: Snapshot,
  { compacts, vacuumMs }: TableKind,
  request: PublishRequest,
  afterStep: AfterStep,
): Promise<void> {
  const { warn = () => undefined } = request;
  const log = await filesAt(`${snapshot.root}/${logFolder}`);
  const warnOf = (work: string) => (error: Error) =>
    warn({
      code: "UPKEEP_INCOMPLETE",
      text: `The rows are committed to ${snapshot.root}, but its ${work} failed: ${error.message}`,
    });
  if (compacts) await compact(compactedTable(snapshot, log, request), afterStep).catch(warnOf("compaction"));
  if (isCheckpointLate(snapshot)) await writeCheckpoint(snapshot, log, vacuumMs).catch(warnOf("checkpoint"));
  if (vacuumMs !== undefined) await vacuum(snapshot, vacuumMs, { warn, afterStep }).catch(warnOf("vacuum"));
}

/** Vacuums a table to which a job adds no version, because its earlier versions expire all the same. */
export async function vacuumIdle(
  root: string,
  vacuumMs: number,
  warn: Warn = () => undefined,
): Promise<void> {
  try {
    const snapshot = await Snapshot.of(root);
    if (snapshot.version >= 0)
      await vacuum(snapshot, vacuumMs, { warn, afterStep: () => undefined, isIdle: true });
  } catch (error) {
    warn({
      code: "UPKEEP_INCOMPLETE",
      text: `${root} is up to date, but its vacuum failed: ${(error as Error).message}`,
    });
  }
}
