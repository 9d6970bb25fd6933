/** Draws a merge with its circumstances, and judges what it has done to a table. */
import { isDeepStrictEqual as isSame } from "node:util";
import type { SaveResult } from "fanfold";
import { expect } from "vitest";
import type { Draws } from "../tables/draws.js";

export type Row = { id: number; doc: string; v: number; note: string };
export type Change = Row & { gone?: boolean };
export type Table = ReadonlyMap<number, Row>;

export interface MergeOptions {
  readonly upsert?: "id";
  readonly update?: "id";
  readonly sync?: "id";
  readonly within?: "doc";
  readonly maxDeleted?: number;
  readonly keepIfSkipped?: boolean;
  readonly keepEdits?: boolean;
  readonly newer?: "v";
  readonly deleteIf?: "gone";
  readonly commitEvery?: number;
}

export interface Trial {
  readonly options: MergeOptions;
  readonly stored: readonly Row[];
  /** The rows that reach the output. */
  readonly given: readonly Change[];
  readonly skipsRecord: boolean;
  readonly skipsFile: boolean;
  readonly readsTarget: boolean;
  /** The rows that another run upserts after the job has read its input. */
  readonly meanwhile: readonly Change[];
  /** Set if the table `child` has a row for each even id of `stored`. */
  readonly onDelete: "CASCADE" | "SET NULL" | undefined;
  /** The ids that a policy keeps the job from updating and deleting. */
  readonly locked: readonly number[];
}

export interface State {
  readonly rows: Table;
  /** The number of rows in `child` that refer to a row. */
  readonly children: number;
}

const ids = Array.from({ length: 12 }, (_, id) => id);

export function tableOf(rows: readonly Row[]): Table {
  return new Map(rows.map((row) => [row.id, { ...row }]));
}

export function drawTrial(draws: Draws, isPostgres: boolean): Trial {
  // One feature can hide the fault of another, so half of the trials have few.
  const rarity = draws.pick([2, 5]);
  const has = (): boolean => draws.oneIn(rarity);
  const rowOf = (id: number): Row => ({
    id,
    doc: `d${id % 4}`,
    v: draws.below(2),
    note: draws.pick(["a", "b"]),
  });
  const mode = draws.pick(["sync", "sync", "update", "upsert"]);
  const options: MergeOptions = {
    [mode]: "id",
    ...(mode === "sync"
      ? { maxDeleted: 1, ...(has() && { within: "doc" }), ...(has() && { keepIfSkipped: draws.oneIn(3) }) }
      : { ...(has() && { newer: "v" }), ...(draws.oneIn(2) && { deleteIf: "gone" }) }),
    ...(isPostgres && has() && { commitEvery: 1 + draws.below(4) }),
  };
  const [stored, readsTarget] = [draws.some(ids, 6, 10).map(rowOf), has()];
  const isOverlapped = has() || (readsTarget && draws.oneIn(2));
  const mayKeep = isPostgres && readsTarget && !options.newer;
  return {
    options: { ...options, ...(mayKeep && draws.pick([{}, {}, { keepEdits: true }, { keepEdits: false }])) },
    stored,
    given: draws
      .some(ids, 3, 10)
      .map((id) => ({ ...rowOf(id), ...(options.deleteIf && { gone: draws.oneIn(3) }) })),
    skipsRecord: has(),
    skipsFile: !readsTarget && has(),
    readsTarget,
    meanwhile: isOverlapped
      ? draws.some(ids, 1, 4).map((id) => ({ ...rowOf(id), v: 2, note: "edited", gone: draws.oneIn(4) }))
      : [],
    onDelete: isPostgres && has() ? draws.pick(["CASCADE", "SET NULL"] as const) : undefined,
    locked: isPostgres && has() ? draws.some(ids, 1, 3) : [],
  };
}

/** Returns the table that the job's rows and options ask for. */
export function asked(before: Table, { given, options }: Pick<Trial, "given" | "options">): Table {
  const table = new Map(before);
  for (const { id, doc } of options.sync ? before.values() : [])
    if (!options.within || given.some((row) => row.doc === doc)) table.delete(id);
  for (const { gone, ...row } of given) {
    const old = before.get(row.id);
    if (old === undefined ? options.update : options.newer && old.v > row.v) continue;
    if (gone) table.delete(row.id);
    else table.set(row.id, row);
  }
  return table;
}

/** Returns the warnings of which one must explain why a stored row stays as it is. Without any, it must change. */
function reasonsToKeep(trial: Trial, old: Row, isDeleted: boolean): readonly RegExp[] {
  const { options, skipsFile, skipsRecord } = trial;
  const isMissing = isDeleted && options.sync !== undefined;
  const hasChild = trial.onDelete && old.id % 2 === 0 && trial.stored.some(({ id }) => id === old.id);
  return [
    isMissing && (skipsFile || (skipsRecord && options.keepIfSkipped !== false)) && /sync deletes nothing/,
    isMissing && skipsRecord && hasChild && /has kept .*child/,
    trial.readsTarget &&
      old.note === "edited" &&
      (isMissing || (options.keepEdits !== false && !options.newer)) &&
      /has left alone/,
    trial.locked.includes(old.id) && /row-level security/,
  ].flatMap((reason) => reason || []);
}

export function checkRows(
  trial: Trial,
  [before, after]: readonly [State, State],
  { warnings }: SaveResult,
): void {
  const [wanted, text] = [asked(before.rows, trial), warnings.join("\n")];
  for (const id of ids) {
    const [old, row] = [before.rows.get(id), wanted.get(id)];
    const reasons = old === undefined || isSame(old, row) ? [] : reasonsToKeep(trial, old, row === undefined);
    expect(after.rows.get(id), `row ${id}`).toEqual(reasons.length > 0 ? old : row);
    if (reasons.length > 0) expect(text).toMatch(new RegExp(reasons.map(({ source }) => source).join("|")));
  }
  expect(Number(/also \w+ (\d+) rows? of \S*child/.exec(text)?.[1] ?? 0), text).toBe(
    before.children - after.children,
  );
  const isEventful =
    trial.skipsFile ||
    trial.skipsRecord ||
    trial.locked.length > 0 ||
    before.children !== after.children ||
    (trial.readsTarget && trial.meanwhile.length > 0);
  const notices = trial.meanwhile.length > 0 ? warnings.filter((each) => each.includes("merged again")) : [];
  if (!isEventful) expect(warnings).toEqual(notices);
}

export function checkCounters(
  { options, given }: Trial,
  [{ rows: before }, { rows: after }]: readonly [State, State],
  { counters }: SaveResult,
): void {
  if (options.upsert && options.commitEvery === undefined) return;
  const count = (holds: (id: number) => boolean): number => ids.filter(holds).length;
  expect(counters).toMatchObject({
    inserted: count((id) => !before.has(id) && after.has(id)),
    updated: count((id) => before.has(id) && after.has(id) && !isSame(before.get(id), after.get(id))),
    deleted: count((id) => before.has(id) && !after.has(id)),
    unmatched: options.update ? given.filter(({ id }) => !before.has(id)).length : 0,
  });
  const wanted = asked(before, { options, given });
  const needless =
    given.filter(({ id }) => isSame(before.get(id), wanted.get(id))).length - counters["unmatched"]!;
  // The rows that `newer` leaves out may have a counter of their own.
  expect(counters["unchanged"]! + (options.newer ? (counters["outdated"] ?? 0) : 0), "unchanged").toBe(
    needless,
  );
  // The deletions of a sync are not among the job's rows.
  if (!options.sync) expect(Object.values(counters).reduce((sum, n) => sum + n)).toBe(given.length);
}
