/** Implements `newRows(iceberg())`. A position is a snapshot, and the new rows are in the files that its descendants have appended. */
import { FanfoldError, type Split, warnJob } from "@fanfold/job";
import type { Cursor, Positions, SplitOptions } from "@fanfold/tables";
import { isData, statuses } from "../format/manifests.js";
import { idOf, isInNessie, snapshotsAfter, snapshotWith } from "../format/metadata.js";
import type { Table } from "../format/table.js";
import { type FileSet, icebergSplits, liveFilesOf } from "./iceberg-listing.js";
import { changesOf, dataRowsIn, type SnapshotChange } from "./snapshot-changes.js";
import { type IcebergInput, openVersion } from "./table-version.js";

interface Position {
  /** The table's id, which stays the same if the table is renamed, and changes if it is made anew. */
  readonly uuid: string | undefined;
  /** Its name when that snapshot was loaded, or its location if it was given by a metadata file. */
  readonly name: string;
  readonly id: string;
  readonly sequence: number | undefined;
  /** The rows in that snapshot's data files, because it may expire. Absent if they were not counted, as when its manifests have no counts. */
  readonly rows?: number | undefined;
}

type Positioned = Pick<Position, "uuid" | "name"> & { readonly key: string } & Record<
    "since" | "until",
    Position | undefined
  >;

const namedMax = 5;
const loadAgain = "To load the table as it is now, use a new output.";
const inNessie =
  "is in Nessie, which shows only its current snapshot. So newRows() fails for good once the table gets two commits between two runs. Read the whole table in each run instead, or use another catalog.";

/** @throws `INPUT_CHANGED` if the table has lost or changed rows, and the errors of `openVersion` */
export async function appendedSplits(
  input: IcebergInput,
  cursor: Cursor,
  options: SplitOptions,
): Promise<Split[]> {
  const positionsFor = (table: Table): Positioned => {
    const uuid = table.metadata["table-uuid"];
    const name = input.inputs[0] === table.name ? table.metadata.location : table.name;
    const key = keyOf({ uuid, name }, { ...cursor.since, ...cursor.until });
    return { uuid, name, key, since: positionIn(cursor.since, key), until: positionIn(cursor.until, key) };
  };
  const version = await openVersion(input, ({ table, snapshot }) => {
    const { since, until } = positionsFor(table);
    return until !== undefined || (since !== undefined && !snapshotsAfter(table.metadata, since, snapshot));
  });
  const { table } = version;
  const { uuid, name, key, since, until } = positionsFor(table);
  if ([since, until].some((each) => each !== undefined && each.uuid !== uuid))
    throw changed(
      table,
      `is not the table that the job has loaded so far: it was dropped and made anew. ${loadAgain}`,
    );
  const id = cursor.until === undefined ? version.snapshot && idOf(version.snapshot) : until?.id;
  if (id === since?.id) {
    cursor.move({ key, found: 0, waiting: 0 });
    return [];
  }
  const snapshot = snapshotWith(table.metadata, id);
  const later = snapshot && (since === undefined ? [] : snapshotsAfter(table.metadata, since, snapshot));
  if (snapshot === undefined || later === undefined) throw historyLost(table, since?.id ?? id);
  if (since === undefined && isInNessie(table.metadata))
    (options.warn ?? warnJob)({ code: "SETUP_PROBLEM", text: `The Iceberg table ${table.name} ${inNessie}` });
  const changes = await changesOf(table, later, since?.rows);
  const appends = appendsAmong(changes, table, input, options);
  const files = since === undefined ? await liveFilesOf({ ...version, snapshot }) : filesAddedBy(appends);
  const rows = since === undefined ? dataRowsIn(files.manifests) : changes.at(-1)!.rows;
  const hasDeletes = files.manifests.some((each) => !isData(each));
  const found =
    since !== undefined
      ? appends.reduce((sum, each) => sum + each.addedRows, 0)
      : hasDeletes
        ? Number.NaN
        : rows;
  // Outputs that catch up must reach the very position that the others have.
  const position =
    cursor.until?.[key] ??
    JSON.stringify({
      uuid,
      name,
      id: id!,
      sequence: snapshot["sequence-number"],
      rows: Number.isNaN(rows) ? undefined : rows,
    } satisfies Position);
  cursor.move({ key, position, ...(Number.isSafeInteger(found) && { found }), waiting: 0 });
  return await icebergSplits(version, input, options, files);
}

/** A table keeps its key under another name, so that its rows are not new again. Another table with a known name gets that key too, and is refused. */
function keyOf({ uuid, name }: Pick<Position, "uuid" | "name">, positions: Positions): string {
  const keys = Object.keys(positions).filter((key) => key.startsWith("iceberg "));
  const withSame = (isSame: (position: Position) => boolean): string | undefined =>
    keys.find((key) => isSame(positionIn(positions, key)!));
  return (
    withSame((each) => each.name === name) ??
    withSame((each) => uuid !== undefined && each.uuid === uuid) ??
    `iceberg ${name} (${uuid ?? "no id"})`
  );
}

function positionIn(positions: Positions | undefined, key: string): Position | undefined {
  const text = positions?.[key];
  return text === undefined ? undefined : JSON.parse(text);
}

function appendsAmong(
  all: readonly SnapshotChange[],
  table: Table,
  { reader }: IcebergInput,
  { warn = warnJob }: SplitOptions,
): SnapshotChange[] {
  const changes = all.filter(({ type }) => type === "change").map(({ snapshot }) => snapshot);
  if (changes.length > 0 && reader.newRows?.skipsChanges !== true)
    throw changed(
      table,
      `has deleted or changed rows in the snapshot ${idOf(changes[0]!)} (${changes[0]!.summary?.["operation"] ?? "unknown"}), but newRows() can only follow appends. To leave out such snapshots, use newRows(iceberg({ table }), { skipChanges: true }). ${loadAgain}`,
    );
  if (changes.length > 0) {
    const more = changes.length > namedMax ? ` and ${changes.length - namedMax} more` : "";
    const text = `These snapshots of ${table.name} delete or change rows, and are left out: ${changes.slice(0, namedMax).map(idOf).join(", ")}${more}.`;
    warn({ code: "EXTRAS_LEFT_OUT", text });
  }
  return all.filter(({ type }) => type === "append");
}

function filesAddedBy(appends: readonly SnapshotChange[]): FileSet {
  return {
    manifests: appends.flatMap(({ manifests }) => manifests),
    // An append may merge earlier manifests into its own.
    includes: ({ status, snapshot_id: id }, manifest) =>
      status === statuses.added && id === manifest.added_snapshot_id,
  };
}

function historyLost(table: Table, since: string | undefined): FanfoldError {
  if (isInNessie(table.metadata)) return changed(table, inNessie);
  return changed(
    table,
    `no longer has all snapshots since ${since}, so it is unknown which rows are new. They have expired, or the table was rolled back or replaced. Keep snapshots for longer than the job pauses. ${loadAgain}`,
  );
}

function changed({ name }: Table, problem: string): FanfoldError {
  return new FanfoldError("INPUT_CHANGED", `The Iceberg table ${name} ${problem}`, {
    details: { path: name, retry: "never" },
  });
}
