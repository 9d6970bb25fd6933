/**
 * Merges a job's rows into a table by key, in phases with a shuffle before each.
 *
 * The job's rows are first written as files of the table. What remains is to remove the losers: of all rows with one key, in those
 * files and in the table's, only the newest stays. So only keys are shuffled after the first phase, and rewriting a file only
 * leaves out some row numbers.
 *
 * | phase | gets, by key | emits |
 * |---|---|---|
 * | changes | the job's rows, by their key | its new files, and a summary of their keys |
 * | files | all of those | the new files, and the table's files that may hold the keys |
 * | keys | a share of the files | the place and the `newer` value of each row whose key may be the job's |
 * | winners | those places, by the rows' key | the places of the losers |
 * | groups | only for `within`: the places of rows whose key the job lacks, by group | those in the job's groups, and the other losers |
 * | rewrite | each file with its losers | what becomes of the file |
 *
 * `update`, `sync` and `combine` also use the stored rows, and so have their own rules for the losers (`merge-differences.ts`).
 *
 * The phases run as stages of the job. After a conflict, the worker that commits runs all but the first again (`table-merge.ts`).
 */
import type { FieldBounds } from "@fanfold/formats";
import {
  type ColumnSpec,
  compareKeys,
  FanfoldError,
  isDateObject,
  type Key,
  tiedChangesProblem,
} from "@fanfold/job";
import { type Absence, absentInBoth } from "../kinds/absent-fields.js";
import { type Change, counterOf, hasPadding, type MergeColumns, type Row } from "../kinds/merge-columns.js";
import type { ListedFile, MergeTable, MergeVersion, StoredFile } from "../kinds/merge-table.js";
import type { MergeStep } from "../kinds/table-code.js";
import { KeySummaries, type KeySummary, mayHaveKey, mayHoldKeys } from "./key-summary.js";
import { contentsOf, findDifferences, findInGroups, noCounts } from "./merge-differences.js";
import { isOfTable, MergeFiles, RowWriter, type Workplace } from "./merge-files.js";
import { noteErased } from "./merge-losses.js";
import {
  type Changes,
  type Numbered,
  type Outcome,
  type PhaseTask,
  type Place,
  rowsPerRest,
  type Summary,
} from "./merge-task.js";
import { digestOf } from "./row-digest.js";

interface Share {
  readonly summary: Summary;
  readonly outcomes: readonly Numbered[];
  /** False if no file of the table may hold the keys, so that all new rows win. */
  readonly isContested: boolean;
  /** The table's `CHAR(n)` columns. */
  readonly padded?: readonly string[];
}

async function changes(task: PhaseTask): Promise<void> {
  const { emit, index, partitions, rest, files } = task;
  const { columns } = files;
  const { within } = columns.upsert;
  const [ofKeys, ofGroups] = [new KeySummaries(columns.keys.length), new KeySummaries(columns.within.length)];
  const groupOf = within && columns.storedKeys((await files.table.version())?.padded ?? [], within);
  const writer = new RowWriter(files, index);
  let keys = 0;
  let absent: readonly Absence[] | undefined;
  const see = (change: Change): void => {
    if (absent?.length !== 0 && !change[0]) absent = absentInBoth(absent, change[2] ?? []);
  };
  for await (const [key, [isDeletion, cells]] of newestChanges(task, see)) {
    const [role, fields] = isDeletion
      ? (["deletions", columns.compared] as const)
      : ([columns.usesStoredRows ? "updates" : "rows", columns.fields] as const);
    const row = Object.fromEntries(fields.map(({ name }, at) => [name, cells[at]]));
    await writer.write(role, row);
    ofKeys.addKey(key);
    if (groupOf !== undefined) ofGroups.addKey(groupOf(row));
    if (++keys % rowsPerRest === 0) await rest();
  }
  const summary = {
    ...ofKeys.end(partitions),
    ...(within && { groups: ofGroups.end(partitions) }),
    ...(absent && { absent }),
  };
  if (keys > 0) emit(null, { index, files: await writer.end(), summary } satisfies Changes);
}

interface Winner {
  readonly key: unknown;
  readonly change: Change;
  /** Whether a different change is equally new, and no order decides. */
  isTied: boolean;
}

/** Yields each key with its newest row. A shuffle keeps the order of a key's rows. The keys in one group differ at most in final blanks. */
async function* newestChanges(
  { groups, files: { columns, table }, isOrdered }: PhaseTask,
  see: (change: Change) => void,
): AsyncGenerator<readonly [key: unknown, change: Change]> {
  let padded: readonly string[] | undefined;
  for (const [unpadded, changes] of groups) {
    const newest = new Map<string, Winner>();
    for (const change of changes as Iterable<Change>) {
      see(change);
      const cells = columns.keyCells(change);
      let [key, name] = [unpadded, ""];
      // Few keys end with a blank, so most tasks need not read the log.
      if (cells.some(hasPadding)) {
        padded ??= (await table.version())?.padded ?? [];
        key = columns.keyOf(cells, padded);
        name = [key]
          .flat()
          .map((part, at) => (hasPadding(part) ? `${at}:${part.length} ` : ""))
          .join("");
      }
      const rival = newest.get(name);
      const order = rival === undefined ? 1 : compareChanges(columns, key, [change, rival.change]);
      if (order > 0 || (order === 0 && isOrdered)) newest.set(name, { key, change, isTied: false });
      else if (order === 0)
        rival!.isTied ||= digestOf(change.slice(0, 2)) !== digestOf(rival!.change.slice(0, 2));
    }
    for (const { key, change, isTied } of newest.values()) {
      // A tie matters only if no later change is newer.
      if (isTied)
        throw refusal(
          columns,
          tiedChangesProblem(
            shownKey(columns, key),
            columns.newer.map(({ name }) => name),
          ),
        );
      yield [key, change];
    }
  }
}

/** Compares two changes of one key by `newer`. @throws `VALUE_UNSUPPORTED` without that option */
function compareChanges(
  columns: MergeColumns,
  key: unknown,
  [one, other]: readonly [Change, Change],
): number {
  if (columns.newer.length > 0)
    return compareKeys(columns.rankOfChange(one) as Key, columns.rankOfChange(other) as Key);
  throw refusal(
    columns,
    `several rows have the key ${shownKey(columns, key)}. Keep one row per key${columns.upsert.mode === "sync" || columns.upsert.combine ? "" : ", or say with newer which one wins"}`,
  );
}

function shownKey({ upsert }: MergeColumns, key: unknown): string {
  const shown = [key].flat().map((part) => (isDateObject(part) ? part.toISOString() : String(part)));
  return `(${upsert.key.join(", ")})=(${shown.join(", ")})`;
}

function refusal({ format }: MergeColumns, problem: string): FanfoldError {
  return new FanfoldError("VALUE_UNSUPPORTED", `${format}(): ${problem}`, { details: { retry: "never" } });
}

async function chooseFiles({
  groups,
  emit,
  partitions,
  files: { columns, table },
  skipped,
}: PhaseTask): Promise<void> {
  const { mode, within } = columns.upsert;
  const [ofKeys, ofGroups] = [new KeySummaries(columns.keys.length), new KeySummaries(columns.within.length)];
  const parts: Omit<Changes, "summary">[] = [];
  let absent: readonly Absence[] | undefined;
  for (const [, values] of groups) {
    for (const { summary, ...part } of values as Iterable<Changes>) {
      ofKeys.addSummary(summary);
      if (summary.groups !== undefined) ofGroups.addSummary(summary.groups);
      absent = absentInBoth(absent, summary.absent);
      parts.push(part);
    }
  }
  if (parts.length === 0 && mode === undefined) return;
  const [summary, version] = [
    {
      ...ofKeys.end(1),
      ...(within && { groups: ofGroups.end(1) }),
      ...(absent && { absent }),
      ...(skipped && { skipped }),
    },
    await table.version(),
  ];
  const stored = await storedFilesOf(version, columns, summary);
  // Files are numbered by their position, which is the same if a lost task runs again and writes another time into its rows.
  const all = [
    ...parts.sort((one, other) => one.index - other.index).flatMap(({ files }) => files),
    ...stored,
  ];
  const shares = Array.from({ length: Math.min(partitions, all.length) || 1 }, (): Numbered[] => []);
  shares[0]!.push([0, { summary }]);
  if (mode !== undefined) {
    // Without stored files, no later phase reads the job's rows.
    const unread = stored.length > 0 ? [] : parts.flatMap(({ files }) => files);
    const rows = unread.reduce((sum, { records }) => sum + records, 0);
    shares[0]!.push([0, { counts: { ...noCounts, [mode === "sync" ? "inserted" : "unmatched"]: rows } }]);
  }
  for (const [index, file] of all.entries()) shares[index % shares.length]!.push([index + 1, { file }]);
  for (const [index, outcomes] of shares.entries())
    emit(index, {
      summary,
      outcomes,
      isContested: stored.length > 0 || columns.upsert.combine !== undefined,
      padded: version?.padded ?? [],
    } satisfies Share);
}

/** Returns the files of a table version that the merge may change, by their partition values and statistics. */
export async function storedFilesOf(
  version: MergeVersion | undefined,
  columns: MergeColumns,
  summary: Summary,
): Promise<StoredFile[]> {
  if (version === undefined) return [];
  const mayHold = (listed: ListedFile, fields: readonly ColumnSpec[], { ranges }: KeySummary): boolean =>
    mayHoldKeys(
      ranges,
      listed
        .boundsOf(fields)
        .map((bounds, at) => (version.padded.includes(fields[at]!.name) ? unpaddedBounds(bounds) : bounds)),
    );
  const hasGroups = (listed: ListedFile): boolean =>
    summary.groups ? mayHold(listed, columns.within, summary.groups) : columns.upsert.mode === "sync";
  return (await version.files())
    .filter((each) => hasGroups(each) || mayHold(each, columns.keys, summary))
    .map(({ file }) => file);
}

/** Lowers the minimum of texts so that it holds without their final blanks. A control character sorts before a blank. */
function unpaddedBounds(bounds: FieldBounds): FieldBounds {
  return typeof bounds === "object" ? [String(bounds[0]).split(/[ \p{Cc}]/u)[0]!, bounds[1]] : bounds;
}

async function readKeys({ groups, emit, files }: PhaseTask): Promise<void> {
  const { columns } = files;
  for (const [, shares] of groups) {
    for (const { summary, outcomes, isContested, padded = [] } of shares as Iterable<Share>) {
      const keyOf = columns.storedKeys(padded);
      const erasable = (summary.absent ?? [])
        .filter((absence) => !columns.keepsAbsent(absence))
        .map(([field]) => field);
      const watched = columns.fields.filter(({ name }) =>
        erasable.some((field) => columns.optional.pathOf(field)[0] === name),
      );
      for (const [number, outcome] of outcomes) {
        emit(null, [number, outcome] satisfies Numbered);
        if (!isContested || !("file" in outcome)) continue;
        const isStored = outcome.file.role === "stored";
        const contents = contentsOf(columns, outcome.file, { summary, padded });
        const isWatched = watched.length > 0 && outcome.file.role !== "deletions";
        const fields = contents?.fields ?? [...new Set([...columns.compared, ...(isWatched ? watched : [])])];
        for await (const batch of files.read(outcome.file, fields)) {
          const rows = batch.records as readonly Row[];
          for (let index = 0; index < rows.length; index += 1) {
            const row = rows[index]!;
            const key = keyOf(row);
            const mayMatch = key !== undefined && (!isStored || mayHaveKey(summary, key));
            if (!mayMatch && !contents?.mayBeSynced(row)) continue;
            const rank = columns.rankOf(row);
            const place = [number, batch.offsetOf(index), isStored, rank] as const;
            if (isWatched)
              emit(key ?? null, [
                ...place,
                contents?.of(row),
                columns.optional.atRisk(erasable, row, isStored),
              ] satisfies Place);
            else emit(key ?? null, (contents ? [...place, contents.of(row)] : place) satisfies Place);
          }
        }
      }
    }
  }
}

async function findLosers({ groups, emit, rest }: PhaseTask): Promise<void> {
  const erased = new Set<number>();
  let keys = 0;
  for (const [key, values] of groups) {
    if (++keys % rowsPerRest === 0) await rest();
    if (key === null) {
      for (const [number, outcome] of values as Iterable<Numbered>) emit(number, outcome);
      continue;
    }
    // A key has several stored rows only if another writer has appended them.
    const places = [...(values as Iterable<Place>)];
    const own = places.find(([, , isStored]) => !isStored);
    if (own === undefined) continue;
    const isNewer = ([, , , rank]: Place): boolean => compareKeys(rank as Key, own[3] as Key) > 0;
    const isStale = places.some(isNewer);
    for (const place of places) {
      if (place === own ? isStale : !isNewer(place)) emit(place[0], place[1]);
      if (place !== own && !isStale) noteErased(erased, own, place);
    }
  }
  if (erased.size > 0) emit(0, { erased: [...erased].sort() } satisfies Outcome);
}

async function rewrite({ groups, emit, count, files }: PhaseTask): Promise<void> {
  for (const [number, values] of groups) {
    if (number === 0) {
      for (const outcome of values as Iterable<Outcome>) {
        if ("counts" in outcome) for (const [name, rows] of Object.entries(outcome.counts)) count(name, rows);
        emit(number, outcome);
      }
      continue;
    }
    let [outcome, losers]: [Outcome | undefined, Uint8Array] = [undefined, new Uint8Array()];
    for (const value of values as Iterable<Outcome | number>) {
      if (typeof value !== "number") {
        outcome = value;
        continue;
      }
      const at = Math.floor(value / 8);
      if (at >= losers.length) losers = Buffer.concat([losers], 2 * at + 1);
      losers[at]! |= 1 << (value % 8);
    }
    if (outcome === undefined) throw new FanfoldError("INTERNAL", `the merge has no file number ${number}`);
    if (losers.length > 0 && "file" in outcome && isOfTable(outcome.file)) {
      const isDropped = (row: number): boolean =>
        ((losers[Math.floor(row / 8)] ?? 0) & (1 << (row % 8))) !== 0;
      outcome = { ...outcome, kept: await files.rewrite([outcome.file], `rewritten ${number}`, isDropped) };
    }
    emit(number, outcome);
  }
}

export const phases: Readonly<
  Record<"changes" | "files" | "keys" | "winners" | "groups" | "rewrite", (task: PhaseTask) => Promise<void>>
> = {
  changes,
  files: chooseFiles,
  keys: readKeys,
  winners(task) {
    const { mode, combine } = task.files.columns.upsert;
    return (mode ?? combine) ? findDifferences(task) : findLosers(task);
  },
  groups: findInGroups,
  rewrite,
};

/** Runs one phase in one task. */
export async function runPhase(
  table: MergeTable,
  { phase, output, isOrdered = false, skipped }: MergeStep & Pick<PhaseTask, "skipped">,
  task: Omit<PhaseTask, "files" | "skipped"> & Workplace,
): Promise<void> {
  const files = new MergeFiles(table, task);
  const count: PhaseTask["count"] = (name, rows) => task.count(counterOf(output, name), rows);
  await phases[phase as keyof typeof phases]({ ...task, count, files, skipped, isOrdered }).finally(() =>
    files.close(),
  );
}
