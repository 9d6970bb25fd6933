/**
 * Drops a row before it is encoded, if its group has had enough rows that come earlier in the order. It holds only the
 * ranks of those rows, and passes the rows of groups for which it has no room.
 */
import { columnTimeOf, copyOf, isByteArray, isDateObject, isMissing } from "@fanfold/job";
import { KeyTable } from "@fanfold/records";
import type { Ranks, RecordOrder } from "./first-records.js";

/** A slot of an array that grows, and a number on the heap. */
const slotBytes = 32;
const objectBytes = 100;

export class GroupBounds {
  readonly #order: RecordOrder;
  readonly #keys = new KeyTable();
  readonly #found = new Int32Array(1);
  /** For each group, the number of its first rows so far, and then their ranks in order. One array spares the garbage collector. */
  readonly #slots: unknown[] = [];
  /** For each rank, whether it has had dates, which are kept as numbers. */
  readonly #areDates: boolean[] = [];
  readonly #own: unknown[] = [];
  readonly #other: unknown[] = [];
  #bytesLeft: number;

  constructor(order: RecordOrder, bytes: number) {
    this.#order = order;
    this.#bytesLeft = bytes;
  }

  /** @throws `KEY_UNSUPPORTED` */
  admits(key: unknown, ranks: Ranks): boolean {
    const { rows, tieBreakOf } = this.#order;
    const [slots, own, width] = [this.#slots, this.#own, ranks.length];
    const start = this.#load(ranks) ? this.#startOf(key, 1 + rows * width) : -1;
    if (start < 0) return true;
    const count = slots[start] as number;
    const last = Math.min(count, rows - 1);
    const lastAt = start + 1 + last * width;
    const order = count < rows ? -1 : this.#compareWith(lastAt);
    if (order >= 0) return order === 0 && tieBreakOf !== undefined;
    let more = 0;
    for (let n = 0; n < width; n++) more += sizeOf(own[n]) - sizeOf(slots[lastAt + n]);
    if (more > this.#bytesLeft) return true;
    this.#bytesLeft -= more;
    let low = 0;
    for (let high = last; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#compareWith(start + 1 + middle * width) < 0) high = middle;
      else low = middle + 1;
    }
    const at = start + 1 + low * width;
    for (let i = lastAt - 1; i >= at; i--) slots[i + width] = slots[i];
    for (let n = 0; n < width; n++) slots[at + n] = copyOf(own[n]);
    slots[start] = last + 1;
    return true;
  }

  /** Returns false if a rank has both dates and other values, or a time that no double holds. */
  #load(ranks: Ranks): boolean {
    for (let n = 0; n < ranks.length; n++) {
      const rank = ranks[n];
      const isDate = isDateObject(rank);
      this.#own[n] = isDate ? columnTimeOf(rank) : rank;
      if (isDate && Number.isNaN(this.#own[n])) return false;
      if (isMissing(rank)) continue;
      this.#areDates[n] ??= isDate;
      if (this.#areDates[n] !== isDate) return false;
    }
    return true;
  }

  /** Returns the first slot of a group; -1 if there is no room for it. */
  #startOf(key: unknown, slots: number): number {
    const group = this.#keys.find(key);
    if (group >= 0) return group * slots;
    if (this.#bytesLeft < 2 * this.#keys.usedBytes + slots * slotBytes) return -1;
    this.#bytesLeft -= slots * slotBytes;
    this.#keys.stage(0, key);
    this.#keys.intern(this.#found);
    for (let n = 0; n < slots; n++) this.#slots.push(0);
    return this.#slots.length - slots;
  }

  #compareWith(at: number): number {
    for (let n = 0; n < this.#own.length; n++) this.#other[n] = this.#slots[at + n];
    return this.#order.compare(this.#own, this.#other);
  }
}

function sizeOf(rank: unknown): number {
  if (Array.isArray(rank))
    return rank.reduce((bytes: number, part) => bytes + slotBytes + sizeOf(part), objectBytes);
  if (typeof rank === "string") return slotBytes + 2 * rank.length;
  return typeof rank === "object" ? objectBytes + (isByteArray(rank) ? rank.length : 0) : 0;
}
