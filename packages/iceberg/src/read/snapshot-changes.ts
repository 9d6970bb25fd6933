/**
 * Decides from its manifest list what a snapshot has done to the rows. Its label does not tell: some programs commit deletes as an
 * `append`, and so does a statement that replaces the table.
 */
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { isData, type Manifest } from "../format/manifests.js";
import { idOf, type Snapshot } from "../format/metadata.js";
import type { Table } from "../format/table.js";

/** A count is NaN if the manifest list lacks it, as version 1 allows. */
export interface SnapshotChange {
  readonly snapshot: Snapshot;
  readonly type: "append" | "compaction" | "change";
  /** The manifests with the data files that it has added. */
  readonly manifests: readonly Manifest[];
  readonly addedRows: number;
  /** The rows of all its data files. */
  readonly rows: number;
}

/**
 * @param snapshots consecutive ones, oldest first
 * @param rowsBefore the rows in the data files before the first
 */
export async function changesOf(
  table: Table,
  snapshots: readonly Snapshot[],
  rowsBefore: number | undefined,
): Promise<SnapshotChange[]> {
  const lists = await inParallel(snapshots, requestsAtATime, async (snapshot) => {
    const all = await table.manifestsOf(snapshot);
    const own = all.filter(({ added_snapshot_id: id }) => String(id) === idOf(snapshot));
    return { snapshot, own, rows: dataRowsIn(all) };
  });
  return lists.map(({ snapshot, own, rows }, at) => {
    const manifests = own.filter((each) => isData(each) && each.added_files_count !== 0);
    const addedRows = manifests.reduce((sum, each) => sum + (each.added_rows_count ?? Number.NaN), 0);
    // Without a count, a snapshot that names no parent must at least have kept a row.
    const hasParent = (snapshot["parent-snapshot-id"] ?? undefined) !== undefined;
    const before = lists[at - 1]?.rows ?? rowsBefore ?? (hasParent ? 0 : 1);
    const type = typeOf(snapshot, own, rows - addedRows < before);
    return { snapshot, type, manifests, addedRows, rows };
  });
}

/** @param hasFewerRows whether earlier files are missing, which a snapshot need not list as deleted */
function typeOf(
  { summary }: Snapshot,
  own: readonly Manifest[],
  hasFewerRows: boolean,
): SnapshotChange["type"] {
  const label = summary?.["operation"];
  // Only the label says that new files hold the rows of the removed ones.
  if (label === "replace") return "compaction";
  const changesRows = (manifest: Manifest): boolean => {
    const { added_files_count: added, deleted_files_count: deleted } = manifest;
    if (!isData(manifest) && added !== 0) return true;
    // An append may drop delete files that no longer apply to any row.
    return label === "append" ? isData(manifest) && Number(deleted) > 0 : deleted !== 0;
  };
  return hasFewerRows || own.some(changesRows) ? "change" : "append";
}

/** Counts also the rows that delete files hide. */
export function dataRowsIn(manifests: readonly Manifest[]): number {
  return manifests
    .filter(isData)
    .reduce(
      (sum, each) => sum + (each.added_rows_count ?? Number.NaN) + (each.existing_rows_count ?? Number.NaN),
      0,
    );
}
