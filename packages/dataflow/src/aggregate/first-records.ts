/** Chooses the first records of each key without decoding their rows: for `distinct` and `distinctOn`, on both sides of the shuffle. */
import { hashOf, isMissing, type Warning, warnJob } from "@fanfold/job";
import {
  copyBytes,
  decodeValueAt,
  nextArrayLength,
  nextValue,
  seekValue,
  valuePosition,
} from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import { RecordView } from "../segment/record-view.js";

export type Ranks = readonly unknown[];

/** With an order, each value is an array of the fields that the row is sorted by (its *ranks*), and then the row. */
export interface RecordOrder {
  readonly rows: number;
  compare(a: Ranks, b: Ranks): number;
  /** Without it, the earlier of two equal rows comes first. */
  readonly tieBreakOf: ((row: unknown) => number) | undefined;
  /** Given if a dropped row differs from a kept one. */
  readonly ifRowsDiffer?: Warning | undefined;
  /** The fields that count for that; undefined for all. */
  readonly compared?: ReadonlySet<string> | undefined;
}

class Candidate {
  readonly view = new RecordView();
  ranks: unknown[] = [];
  rowStart = 0;
  tieBreak: number | undefined;

  /** Copies the value, which the stream's next step may overwrite. */
  take({ bytes, valueStart, valueEnd }: RecordView): void {
    const { view } = this;
    view.valueStart = 0;
    view.valueEnd = valueEnd - valueStart;
    if (view.valueEnd + 4 > view.bytes.length) view.bytes = Buffer.allocUnsafe(view.valueEnd + 256);
    copyBytes(view.bytes, 0, bytes, valueStart, valueEnd);
    seekValue(0, view.valueEnd);
    const count = nextArrayLength(view.bytes) - 1;
    for (let n = 0; n < count; n++) this.ranks[n] = nextValue(view.bytes);
    this.rowStart = valuePosition();
    this.tieBreak = undefined;
  }

  differsFrom(other: Candidate, compared: RecordOrder["compared"]): boolean {
    const [a, b] = [this.view, other.view];
    if (a.valueEnd === b.valueEnd && a.bytes.compare(b.bytes, 0, b.valueEnd, 0, a.valueEnd) === 0)
      return false;
    return hashOfRow(this, compared) !== hashOfRow(other, compared);
  }
}

export class FirstRecords {
  readonly #order: RecordOrder | undefined;
  /** The chosen records in their order, followed by unused ones. */
  readonly #candidates: Candidate[] = [];
  #ifRowsDiffer: Warning | undefined;

  /** @param order Without it, each key keeps its earliest record, whose value is the row. */
  constructor(order?: RecordOrder) {
    this.#order = order;
    this.#ifRowsDiffer = order?.ifRowsDiffer;
  }

  /** Calls `give` with the chosen values of the current group, or with only their rows. */
  choose(groups: GroupStream, part: "values" | "rows", give: (record: RecordView) => void): void {
    const [order, all] = [this.#order, this.#candidates];
    if (order === undefined) {
      give(groups.view);
      return;
    }
    let count = 0;
    for (; groups.isInGroup; groups.advance()) {
      all[count] ??= new Candidate();
      all[count]!.take(groups.view);
      insertLast(all, count, this.#precedes);
      if (count < order.rows) count += 1;
      else if (
        this.#ifRowsDiffer &&
        all.some((kept, n) => n < count && kept.differsFrom(all[count]!, order.compared))
      ) {
        warnJob(this.#ifRowsDiffer);
        this.#ifRowsDiffer = undefined;
      }
    }
    for (let n = 0; n < count; n++) {
      const { view, rowStart } = all[n]!;
      if (part === "rows") view.valueStart = rowStart;
      give(view);
    }
  }

  readonly #precedes = (a: Candidate, b: Candidate): boolean =>
    (this.#order!.compare(a.ranks, b.ranks) || this.#tieBreakOf(a) - this.#tieBreakOf(b)) < 0;

  #tieBreakOf(candidate: Candidate): number {
    const { view, rowStart } = candidate;
    candidate.tieBreak ??= this.#order!.tieBreakOf?.(decodeValueAt(view.bytes, rowStart, view.valueEnd)) ?? 0;
    return candidate.tieBreak;
  }
}

/** The sides of a union may give equal rows their fields in another order, or leave out missing ones. */
function hashOfRow({ view, rowStart }: Candidate, compared: RecordOrder["compared"]): number {
  const fields = Object.entries(Object(decodeValueAt(view.bytes, rowStart, view.valueEnd)));
  return fields.reduce(
    (sum, field) => (isMissing(field[1]) || compared?.has(field[0]) === false ? sum : sum + hashOf(field, 0)),
    0,
  );
}

/** Moves the item at `last` to its place among the sorted items before it, after those that equal it. */
function insertLast<T>(items: T[], last: number, precedes: (a: T, b: T) => boolean): void {
  const item = items[last]!;
  if (last === 0 || !precedes(item, items[last - 1]!)) return;
  let [low, high] = [0, last - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (precedes(item, items[middle]!)) high = middle;
    else low = middle + 1;
  }
  for (let at = last; at > low; at--) items[at] = items[at - 1]!;
  items[low] = item;
}
