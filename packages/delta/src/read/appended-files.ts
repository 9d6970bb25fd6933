/** Implements `newRows(delta())`. A position is a version of the table, and the new rows are in the files that later commits added. */
import { FanfoldError, type Split, type Warn, warnJob } from "@fanfold/job";
import type { Cursor, Positions, SplitOptions } from "@fanfold/tables";
import {
  type Action,
  type AddAction,
  logFolder,
  parseAction,
  statisticsOf,
  versionName,
} from "../log/actions.js";
import { logFrom } from "../log/log-listing.js";
import { nextCommits } from "../log/log-texts.js";
import { damaged, type Snapshot } from "../log/snapshot.js";
import { columnsOf } from "../schema/delta-schema.js";
import { type DeltaInput, deltaSplits, readableSnapshot } from "./delta-listing.js";

interface Position {
  /** The table's id, which stays the same if the table is moved, and changes if it is made anew. */
  readonly id: string;
  /** Its path when that version was loaded. */
  readonly root: string;
  readonly version: number;
}

const namedMax = 5;
const loadAgain = "To load the table as it is now, use a new output.";

/** @throws `INPUT_CHANGED` if the table has lost or changed rows, and the errors of `readableSnapshot` */
export async function appendedSplits(
  input: DeltaInput,
  cursor: Cursor,
  options: SplitOptions,
): Promise<Split[]> {
  const latest = await readableSnapshot(input);
  const { id } = latest.metadata!;
  const key = keyOf(latest, { ...cursor.since, ...cursor.until });
  const [since, given] = [cursor.since, cursor.until].map((each) => positionIn(each, key));
  for (const stored of [since, given]) if (stored !== undefined) checkIsLater(latest, stored, input);
  const version = cursor.until === undefined ? latest.version : given?.version;
  if (version === undefined || version <= (since?.version ?? -1)) {
    cursor.move({ key, found: 0, waiting: 0 });
    return [];
  }
  const { reader } = input;
  const snapshot =
    version === latest.version
      ? latest
      : await readableSnapshot({ ...input, reader: { ...reader, table: { ...reader.table!, version } } });
  const files =
    since === undefined
      ? [...snapshot.files.values()]
      : await filesAfter(since.version, snapshot, {
          skipsChanges: reader.newRows?.skipsChanges === true,
          warn: options.warn ?? warnJob,
        });
  const rows = files.map((file) => statisticsOf(file).numRecords! - (file.deletionVector?.cardinality ?? 0));
  const found = rows.reduce((sum, count) => sum + count, 0);
  const position = JSON.stringify({ id, root: latest.root, version } satisfies Position);
  cursor.move({ key, position, ...(Number.isSafeInteger(found) && { found }), waiting: 0 });
  return await deltaSplits(snapshot, input, options, files);
}

/** A table keeps its key under another path, so that its rows are not new again. Another table at a known path gets that key too, and is refused. */
function keyOf({ root, metadata }: Snapshot, positions: Positions): string {
  const [own, keys] = [`delta ${root}`, Object.keys(positions).filter((key) => key.startsWith("delta "))];
  const withSame = (isSame: (position: Position) => boolean): string | undefined =>
    keys.find((key) => isSame(positionIn(positions, key)!));
  return withSame((each) => each.root === root) ?? withSame(({ id }) => id === metadata!.id) ?? own;
}

function positionIn(positions: Positions | undefined, key: string): Position | undefined {
  const text = positions?.[key];
  return text === undefined ? undefined : JSON.parse(text);
}

function checkIsLater({ root, metadata, version }: Snapshot, stored: Position, { reader }: DeltaInput): void {
  if (stored.id !== metadata!.id)
    throw changed(
      root,
      `is not the table that the job has loaded so far: it was deleted and made anew. ${loadAgain}`,
    );
  if (version < stored.version && reader.table?.version === undefined)
    throw changed(
      root,
      `ends at version ${version}, but the job has loaded version ${stored.version}. ${loadAgain}`,
    );
}

/** Returns the files with the rows that were appended after a version, up to that of the snapshot. */
async function filesAfter(
  loaded: number,
  snapshot: Snapshot,
  { skipsChanges, warn }: { readonly skipsChanges: boolean; readonly warn: Warn },
): Promise<AddAction[]> {
  const [files, skipped]: [AddAction[], number[]] = [[], []];
  const partitions = columnsOf(snapshot).flatMap(({ isPartition, stored }) => (isPartition ? stored : []));
  for await (const [version, actions] of commitsAfter(loaded, snapshot)) {
    const operation = actions.find(({ commitInfo }) => commitInfo)?.commitInfo?.["operation"];
    // A restore that only adds files brings back rows that are loaded already.
    if (operation === "RESTORE" || actions.some(({ remove }) => remove && remove.dataChange !== false)) {
      if (!skipsChanges)
        throw changed(
          snapshot.root,
          `has deleted or changed rows in version ${version}${operation ? ` (${operation})` : ""}, but newRows() can only follow appends. To leave out such versions, use newRows(delta(), { skipChanges: true }). ${loadAgain}`,
        );
      skipped.push(version);
      continue;
    }
    // A compaction adds files with `dataChange: false`. Their rows are those of earlier files.
    for (const { add } of actions) {
      if (!add || add.dataChange === false) continue;
      if (Object.keys(add.partitionValues).some((name) => !partitions.includes(name)))
        throw changed(snapshot.root, `has other partition columns than in version ${version}. ${loadAgain}`);
      files.push(add);
    }
  }
  if (skipped.length > 0) {
    const more = skipped.length > namedMax ? ` and ${skipped.length - namedMax} more` : "";
    const text = `These versions of ${snapshot.root} delete or change rows, and are left out: ${skipped.slice(0, namedMax).join(", ")}${more}.`;
    warn({ code: "EXTRAS_LEFT_OUT", text });
  }
  return files;
}

async function* commitsAfter(
  loaded: number,
  { root, version: last }: Snapshot,
): AsyncGenerator<readonly [version: number, actions: readonly Action[]]> {
  const folder = `${root}/${logFolder}`;
  const log = await logFrom(folder, loaded + 1);
  if (!log.has(`${versionName(loaded + 1)}.json`))
    throw changed(
      root,
      `no longer has version ${loaded + 1} in its log, so it is unknown which rows are new. Keep the log for longer than the job pauses. ${loadAgain}`,
    );
  for (let version = loaded + 1; version <= last;)
    for (const { path, text } of await nextCommits(folder, log, { first: version, last }))
      yield [version++, actionsIn(path, text)];
}

function actionsIn(path: string, text: Buffer): readonly Action[] {
  try {
    return text
      .toString()
      .split("\n")
      .flatMap((line) => (line.trim() === "" ? [] : parseAction(line)));
  } catch (error) {
    throw damaged(path, (error as Error).message);
  }
}

function changed(root: string, problem: string): FanfoldError {
  return new FanfoldError("INPUT_CHANGED", `The Delta table ${root} ${problem}`, {
    details: { path: root, retry: "never" },
  });
}
