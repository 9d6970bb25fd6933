/**
 * Finds the losers of an update, a sync or `combine`. A stored row that equals the job's row wins, so that its file is not rewritten.
 *
 * A sync shuffles only digests. An update shuffles the rows that may match, and writes each changed row to a new file, with the
 * stored values of the other columns. Both sides are read from files with the same types, so equal values have the same form.
 */
import { type ColumnSpec, compareKeys, type Key, type MergeCounts, syncMayDelete } from "@fanfold/job";
import { type MergeColumns, type Row, unpadded } from "../kinds/merge-columns.js";
import type { MergeFile } from "../kinds/merge-table.js";
import { mayHaveKey } from "./key-summary.js";
import { RowWriter } from "./merge-files.js";
import { noteErased } from "./merge-losses.js";
import {
  type Content,
  type Numbered,
  type Outcome,
  type PhaseTask,
  type Place,
  rowsPerRest,
  type Summary,
} from "./merge-task.js";
import { digestOf } from "./row-digest.js";

export const noCounts: MergeCounts = { inserted: 0, updated: 0, deleted: 0, unchanged: 0, unmatched: 0 };

interface Contents {
  /** The columns to read. */
  readonly fields: readonly ColumnSpec[];
  /** Whether a stored row may have to be deleted if the job lacks its key. */
  mayBeSynced(row: Row): boolean;
  of(row: Row): Content;
}

/** A stored row whose key the job lacks, or `true` if the job has the group. */
type Member = readonly [file: number, row: number] | true;

/** Returns how to compare the rows of a file; undefined if only their keys count. */
export function contentsOf(
  columns: MergeColumns,
  { role }: MergeFile,
  { summary, padded }: { readonly summary: Summary; readonly padded: readonly string[] },
): Contents | undefined {
  const { mode, within, key, combine } = columns.upsert;
  if (combine)
    return { fields: columns.fields, mayBeSynced: () => false, of: (row) => ({ digest: "", row }) };
  if (mode === undefined || role === "deletions") return undefined;
  const given = columns.fields.map(({ name }) => name);
  const kept = (summary.absent ?? []).flatMap((absence) =>
    columns.keepsAbsent(absence) ? columns.optional.pathOf(absence[0]) : [],
  );
  const compared = given.filter((name) => !key.includes(name) && !kept.includes(name));
  const groupOf = within && columns.storedKeys(padded, within);
  const mayBeSynced = (row: Row): boolean => {
    if (groupOf === undefined) return mode === "sync";
    const group = groupOf(row);
    return group !== undefined && mayHaveKey(summary.groups!, group);
  };
  return {
    fields: columns.whole.filter(({ name }) => role === "stored" || given.includes(name)),
    mayBeSynced,
    of(row) {
      const digest = digestOf(
        compared.map((name) => (padded.includes(name) ? unpadded(row[name]) : row[name])),
      );
      if (mode === "sync")
        return groupOf && mayBeSynced(row) ? { digest, group: digestOf(groupOf(row)) } : { digest };
      return {
        digest,
        row: role === "stored" ? row : Object.fromEntries(compared.map((name) => [name, row[name] ?? null])),
      };
    },
  };
}

export function findDifferences(task: PhaseTask): Promise<void> {
  return new Differences(task).find();
}

class Differences {
  readonly #task: PhaseTask;
  readonly #counts = { ...noCounts };
  readonly #updated: RowWriter;
  readonly #hasGroups: boolean;
  readonly #mayDelete: boolean;
  readonly #erased = new Set<number>();
  #lacksRows = false;
  #lastGroup: string | undefined;

  constructor(task: PhaseTask) {
    this.#task = task;
    this.#updated = new RowWriter(task.files, task.index);
    this.#hasGroups = task.files.columns.within.length > 0;
    this.#mayDelete = syncMayDelete(task.skipped, task.files.columns.upsert.keepIfSkipped);
  }

  async find(): Promise<void> {
    const { groups, files, rest } = this.#task;
    let keys = 0;
    for (const [key, values] of groups) {
      if (++keys % rowsPerRest === 0) await rest();
      if (key === null) {
        for (const value of values as Iterable<Numbered | Place>) {
          if (++keys % rowsPerRest === 0) await rest();
          if (value.length === 2) this.#send(...value);
          else this.#deleteUnmatched(value);
        }
        continue;
      }
      // A task that runs again must choose the same row among equal ones.
      const places = [...(values as Iterable<Place>)].sort(
        (one, other) => one[0] - other[0] || one[1] - other[1],
      );
      const own = places.find(([, , isStored]) => !isStored);
      const stored = places.filter((place) => place !== own);
      if (files.columns.upsert.combine) await (own && this.#combine(own, stored));
      else if (files.columns.upsert.mode === "update") await (own && this.#update(own, stored));
      else if (own !== undefined) this.#sync(own, stored);
      else for (const place of stored) this.#deleteUnmatched(place);
    }
    for (const file of await this.#updated.end()) this.#send(0, { file });
    this.#send(0, { counts: this.#counts });
    if (this.#lacksRows) this.#send(0, { lacksRows: true });
    if (this.#erased.size > 0) this.#send(0, { erased: [...this.#erased].sort() });
  }

  async #update(given: Place, stored: readonly Place[]): Promise<void> {
    const [, , , ownRank, own] = given;
    if (stored.length === 0) this.#counts.unmatched += 1;
    for (const place of stored) {
      const [file, row, , rank, content] = place;
      const stays = compareKeys(rank as Key, ownRank as Key) > 0 || own?.digest === content!.digest;
      this.#counts[stays ? "unchanged" : own === undefined ? "deleted" : "updated"] += 1;
      if (stays) continue;
      noteErased(this.#erased, given, place);
      this.#send(file, row);
      if (own !== undefined) await this.#updated.write("rows", { ...content!.row, ...own.row });
    }
  }

  async #combine(own: Place, stored: readonly Place[]): Promise<void> {
    let row = own[4]!.row!;
    this.#counts[stored.length === 0 ? "inserted" : "updated"] += 1;
    for (const place of stored) {
      row = this.#task.files.columns.combined(place[4]!.row!, row);
      noteErased(this.#erased, own, place);
      this.#send(place[0], place[1]);
    }
    await this.#updated.write("rows", row);
  }

  #sync(own: Place, stored: readonly Place[]): void {
    const { digest, group } = own[4]!;
    const equal = stored.find(([, , , , content]) => content!.digest === digest);
    this.#counts[equal ? "unchanged" : stored.length > 0 ? "updated" : "inserted"] += 1;
    this.#counts.deleted += Math.max(0, stored.length - 1);
    for (const place of [own, ...stored]) if (place !== (equal ?? own)) this.#send(place[0], place[1]);
    if (equal === undefined) for (const place of stored) noteErased(this.#erased, own, place);
    if (group !== this.#lastGroup) this.#task.emit(group, true satisfies Member);
    this.#lastGroup = group;
  }

  #deleteUnmatched([file, row, , , content]: Place): void {
    if (!this.#hasGroups) {
      this.#lacksRows = true;
      if (!this.#mayDelete) return;
      this.#counts.deleted += 1;
      this.#send(file, row);
    } else if (content!.group !== undefined) this.#task.emit(content!.group, [file, row] satisfies Member);
  }

  /** Sends a loser or an outcome to the last phase. It passes `findInGroups` under a key of digits, which is no digest. */
  #send(file: number, value: number | Outcome): void {
    this.#task.emit(this.#hasGroups ? String(file) : file, value);
  }
}

/** Deletes the stored rows whose key the job lacks, if it has their group. */
export async function findInGroups({ groups, emit, rest, skipped, files }: PhaseTask): Promise<void> {
  const mayDelete = syncMayDelete(skipped, files.columns.upsert.keepIfSkipped);
  let [deleted, seen, lacksRows] = [0, 0, false];
  for (const [key, values] of groups) {
    const number = Number(key);
    // A group can be large, so its rows wait as bits: by file, and then 32 to a word.
    const waiting = new Map<number, Map<number, number>>();
    let isOwn = false;
    for (const value of values as Iterable<Member>) {
      if (++seen % rowsPerRest === 0) await rest();
      if (!Number.isNaN(number)) emit(number, value);
      else if (value === true) isOwn = true;
      else {
        const [file, row] = value;
        const words = waiting.get(file) ?? new Map<number, number>();
        waiting.set(file, words.set(row >>> 5, (words.get(row >>> 5) ?? 0) | (1 << (row & 31))));
      }
    }
    lacksRows ||= isOwn && waiting.size > 0;
    for (const [file, words] of isOwn && mayDelete ? waiting : []) {
      for (const [word, bits] of words)
        for (let left = bits; left !== 0; left &= left - 1) {
          emit(file, 32 * word + 31 - Math.clz32(left & -left));
          deleted += 1;
        }
      await rest();
    }
  }
  emit(0, { counts: { deleted } } satisfies Outcome);
  if (lacksRows) emit(0, { lacksRows } satisfies Outcome);
}
