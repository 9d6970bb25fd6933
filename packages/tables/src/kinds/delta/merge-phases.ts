/**
 * Merges a job's rows into a Delta table by key, in five phases with a shuffle before each.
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
 * | rewrite | each file with its losers | what becomes of the file |
 *
 * The phases run as stages of the job. After a conflict, the worker that commits runs all but the first again (`table-merge.ts`).
 */
import type { FieldBounds } from "@fanfold/formats";
import { compareKeys, FanfoldError, hashOf, type Key } from "@fanfold/job";
import type { AddAction } from "./actions.js";
import { columnOfField, columnsOf } from "./delta-schema.js";
import { boundsOfFile } from "./file-choice.js";
import { KeySummaries, type KeySummary, mayHaveKey, mayHoldKeys } from "./key-summary.js";
import { type Change, hasPadding, type MergeColumns, type Row } from "./merge-columns.js";
import type { MergeFile, MergeFiles, NewFile, NewRows } from "./merge-files.js";
import { inUtc } from "./partition-zones.js";
import type { Snapshot } from "./snapshot.js";
import { paddedColumnsOf } from "./text-lengths.js";

export interface PhaseTask {
  readonly groups: Iterable<readonly [key: unknown, values: Iterable<unknown>]>;
  emit(key: unknown, value: unknown): void;
  readonly index: number;
  readonly partitions: number;
  rest(): Promise<void> | undefined;
  readonly files: MergeFiles;
  /** Returns the version to merge into; undefined if none of its rows stay anyway. */
  snapshot(): Promise<Snapshot | undefined>;
}

/** The result of one task of the first phase. */
export interface Changes {
  readonly index: number;
  readonly files: readonly NewFile[];
  readonly summary: KeySummary;
}

/** A result of the last phase. `kept` are the files that hold the remaining rows of `file`, and is absent if all remain. */
export type Outcome =
  | { readonly summary: KeySummary }
  | { readonly file: MergeFile; readonly kept?: readonly NewFile[] };

/** An outcome on its way to the last phase, with the number of its file. The summary has the number 0. */
type Numbered = readonly [number: number, outcome: Outcome];

interface Share {
  readonly summary: KeySummary;
  readonly outcomes: readonly Numbered[];
  /** False if no file of the table may hold the keys, so that all new rows win. */
  readonly isContested: boolean;
  /** The table's `CHAR(n)` columns. */
  readonly padded?: readonly string[];
}

type Place = readonly [file: number, row: number, isStored: boolean, rank: unknown];

/** A new file of a table without partitions ends after this many rows, because a later merge rewrites whole files. */
const fileRowsMax = 1_000_000;
const rowsPerRest = 256;

async function changes(task: PhaseTask): Promise<void> {
  const { emit, index, partitions, rest, files } = task;
  const { columns } = files;
  const summary = new KeySummaries(columns.keys.length);
  const written: NewFile[] = [];
  const open = new Map<NewFile["role"], NewRows & { rows: number }>();
  let keys = 0;
  for await (const [key, [isDeletion, cells]] of newestChanges(task)) {
    const [role, fields] = isDeletion
      ? (["deletions", columns.compared] as const)
      : (["rows", columns.fields] as const);
    if (!open.has(role))
      open.set(role, { ...(await files.begin(role, `${role} ${index} ${keys}`)), rows: 0 });
    const own = open.get(role)!;
    own.sink.writeValue(Object.fromEntries(fields.map(({ name }, at) => [name, cells[at]])));
    summary.addKey(key);
    if (++own.rows === fileRowsMax && columns.partitions.length === 0) {
      written.push(...(await own.end()));
      open.delete(role);
    }
    if (++keys % rowsPerRest === 0) await rest();
  }
  for (const { end } of open.values()) for (const file of await end()) written.push(file);
  if (keys > 0) emit(null, { index, files: written, summary: summary.end(partitions) } satisfies Changes);
}

/** Yields each key with its newest row. The keys in one group differ at most in final blanks. */
async function* newestChanges({
  groups,
  files: { columns },
  snapshot,
}: PhaseTask): AsyncGenerator<readonly [key: unknown, change: Change]> {
  let padded: readonly string[] | undefined;
  for (const [unpadded, changes] of groups) {
    const newest = new Map<string, readonly [key: unknown, change: Change]>();
    for (const change of changes as Iterable<Change>) {
      const cells = columns.keyCells(change);
      let [key, name] = [unpadded, ""];
      // Few keys end with a blank, so most tasks need not read the log.
      if (cells.some(hasPadding)) {
        padded ??= paddedColumnsOf(await snapshot());
        key = columns.keyOf(cells, padded);
        name = [key]
          .flat()
          .map((part, at) => (hasPadding(part) ? `${at}:${part.length} ` : ""))
          .join("");
      }
      const rival = newest.get(name)?.[1];
      newest.set(name, [key, rival === undefined ? change : newerOf(columns, key, [rival, change])]);
    }
    for (const each of newest.values()) yield each;
  }
}

/** Among rows of the same age, a deletion wins, and otherwise the row with the greater hash, whatever their order. */
function newerOf(columns: MergeColumns, key: unknown, [one, other]: readonly [Change, Change]): Change {
  const { newer, key: names } = columns.upsert;
  const rankOf = ([isDeletion, cells]: Change): Key => {
    const rank = columns.rankOf(
      cells[isDeletion ? names.length : columns.fields.findIndex(({ name }) => name === newer)],
    );
    return [rank as Key, isDeletion, hashOf(cells, 1), hashOf(cells, 2)];
  };
  if (newer === undefined) {
    const shown = [key].flat().map((part) => (part instanceof Date ? part.toISOString() : String(part)));
    const message = `delta(): several rows have the key (${names.join(", ")})=(${shown.join(", ")}). Keep one row per key, or say with newer which one wins`;
    throw new FanfoldError("VALUE_UNSUPPORTED", message, { details: { retry: "never" } });
  }
  return compareKeys(rankOf(other), rankOf(one)) > 0 ? other : one;
}

async function chooseFiles({
  groups,
  emit,
  partitions,
  files: { columns },
  snapshot,
}: PhaseTask): Promise<void> {
  const summaries = new KeySummaries(columns.keys.length);
  const parts: Omit<Changes, "summary">[] = [];
  for (const [, values] of groups) {
    for (const { summary, ...part } of values as Iterable<Changes>) {
      summaries.addSummary(summary);
      parts.push(part);
    }
  }
  if (parts.length === 0) return;
  const [summary, table] = [summaries.end(1), await snapshot()];
  const stored = table === undefined ? [] : storedFilesOf(table, columns, summary);
  // Files are numbered by their position, which is the same if a lost task runs again and writes another time into its rows.
  const all = [
    ...parts.sort((one, other) => one.index - other.index).flatMap(({ files }) => files),
    ...stored,
  ];
  const shares = Array.from({ length: Math.min(partitions, all.length) }, (): Numbered[] => []);
  shares[0]!.push([0, { summary }]);
  for (const [index, file] of all.entries()) shares[index % shares.length]!.push([index + 1, { file }]);
  for (const [index, outcomes] of shares.entries())
    emit(index, {
      summary,
      outcomes,
      isContested: stored.length > 0,
      padded: paddedColumnsOf(table),
    } satisfies Share);
}

/** Returns the files of a table version that may hold one of the keys, by their partition values and statistics. */
export function storedFilesOf(
  snapshot: Snapshot,
  columns: MergeColumns,
  { ranges }: KeySummary,
): MergeFile[] {
  const adjust = inUtc(snapshot, columnsOf(snapshot), { timeZone: columns.timeZone, warn: undefined });
  const declared = columns.keys.map((field) => ({
    field,
    column: columnOfField(field, columns.partitions.includes(field.name)),
  }));
  const padded = paddedColumnsOf(snapshot);
  return [...snapshot.files]
    .sort(([one], [other]) => compareKeys(one, other))
    .flatMap(([, logged]): MergeFile[] => {
      const file = adjust(logged);
      const boundsOf = boundsOfFile(file, declared);
      const bounds = columns.upsert.key.map((name) =>
        padded.includes(name) ? unpaddedBounds(boundsOf(name)) : boundsOf(name),
      );
      if (!mayHoldKeys(ranges, bounds)) return [];
      const { stats: _stats, tags: _tags, ...add }: AddAction = logged;
      return [{ role: "stored", add, partition: file.partitionValues }];
    });
}

/** Lowers the minimum of texts so that it holds without their final blanks. A control character sorts before a blank. */
function unpaddedBounds(bounds: FieldBounds): FieldBounds {
  return typeof bounds === "object" ? [String(bounds[0]).split(/[ \p{Cc}]/u)[0]!, bounds[1]] : bounds;
}

async function readKeys({ groups, emit, files }: PhaseTask): Promise<void> {
  const { columns } = files;
  const { newer } = columns.upsert;
  for (const [, shares] of groups) {
    for (const { summary, outcomes, isContested, padded = [] } of shares as Iterable<Share>) {
      const keyOf = columns.storedKeys(padded);
      for (const [number, outcome] of outcomes) {
        emit(null, [number, outcome] satisfies Numbered);
        if (!isContested || !("file" in outcome)) continue;
        const isStored = outcome.file.role === "stored";
        for await (const batch of files.read(outcome.file, columns.compared)) {
          const rows = batch.records as readonly Row[];
          for (let index = 0; index < rows.length; index += 1) {
            const key = keyOf(rows[index]!);
            if (key === undefined || (isStored && !mayHaveKey(summary, key))) continue;
            const rank = newer === undefined ? null : columns.rankOf(rows[index]![newer]);
            emit(key, [number, batch.offsetOf(index), isStored, rank] satisfies Place);
          }
        }
      }
    }
  }
}

async function findLosers({ groups, emit, rest }: PhaseTask): Promise<void> {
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
    for (const place of places) if (place === own ? isStale : !isNewer(place)) emit(place[0], place[1]);
  }
}

async function rewrite({ groups, emit, files, snapshot }: PhaseTask): Promise<void> {
  for (const [number, values] of groups) {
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
    if (losers.length > 0 && "file" in outcome && outcome.file.role !== "deletions") {
      const isDropped = (row: number): boolean =>
        ((losers[Math.floor(row / 8)] ?? 0) & (1 << (row % 8))) !== 0;
      const table = files.columns.fields.some(({ nested }) => nested) ? await snapshot() : undefined;
      const logged = table === undefined ? [] : columnsOf(table);
      outcome = {
        ...outcome,
        kept: await files.rewrite(outcome.file, `rewritten ${number}`, isDropped, logged),
      };
    }
    emit(number, outcome);
  }
}

export const phases: Readonly<
  Record<"changes" | "files" | "keys" | "winners" | "rewrite", (task: PhaseTask) => Promise<void>>
> = {
  changes,
  files: chooseFiles,
  keys: readKeys,
  winners: findLosers,
  rewrite,
};
