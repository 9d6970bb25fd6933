/**
 * Keeps the rows from one call of a function apart, where a later function may modify them. They may share objects, as in
 * `order.lines.map((line) => ({ order, line }))`.
 *
 * An array is searched for objects that occur twice, and only those are restored after each row. Other iterables cannot be read ahead, so
 * each of their rows is restored.
 */
import { warnJob } from "@fanfold/job";
import {
  isObject,
  isUnchanged,
  largeSize,
  partsOf,
  restore,
  type Saved,
  savedOf,
  sizeOf,
} from "./row-snapshot.js";
import { StreamedRows } from "./streamed-rows.js";

/** Up to this many objects, searching a list is faster than a set. */
const listedMax = 32;
/** With more shared values than this, comparing them after each row would take quadratic time. They are compared once per call. */
const restoredPartsMax = 64;
/** Few rows cost little, whatever they share. */
const restoredRowsMax = 4;
/** More objects than this per row may be a graph that many rows point into, such as a parsed document. It is visited in depth only once. */
const objectsPerRowMax = 128;

export class SiblingRows {
  readonly #step: string;
  /** Large containers that an earlier call has returned, such as a lookup table. They are searched and saved only once. */
  #searched: WeakSet<object> | undefined;
  readonly #saved = new WeakSet<object>();
  /** The objects of the current call, in the order in which they were found. */
  #found: object[] = [];
  #foundSet: Set<object> | undefined;
  #repeated: object[] | undefined;

  readonly #streamed = new StreamedRows((row) => savedOnce(row, this.#saved));

  constructor(step: string) {
    this.#step = step;
  }

  /** Returns the same rows. Each must have passed the later steps before the next one is taken. */
  apart(rows: Iterable<unknown>): Iterable<unknown> {
    if (!Array.isArray(rows)) return new RestoredRows(rows[Symbol.iterator](), this.#streamed);
    this.#streamed.pass(rows);
    const repeated = rows.length < 2 ? undefined : this.#repeatedIn(rows);
    if (repeated === undefined) return rows;
    const shared = savedOnce(repeated, this.#saved).slice(1);
    const parts = shared.reduce((sum, each) => sum + each.parts.length, 0);
    return parts <= restoredPartsMax || rows.length <= restoredRowsMax
      ? new RestoredRows(rows.values(), { begin: nothing, pass: nothing, end: () => shared.forEach(restore) })
      : this.#checkedAtEnd(rows, shared);
  }

  *#checkedAtEnd(rows: readonly unknown[], shared: readonly Saved[]): Generator<unknown> {
    yield* rows;
    if (!shared.every(isUnchanged))
      warnJob(
        `The rows from one call of "${this.#step}" share a large object, and a later function has modified it, so the other rows see the change. Copy it before you modify it.`,
      );
  }

  #repeatedIn(rows: readonly unknown[]): object[] | undefined {
    for (let i = 0; i < rows.length; i++) this.#see(rows[i]);
    const found = this.#found;
    if (found.length === 0) return undefined;
    try {
      for (let i = 0; i < found.length; i++) this.#search(found[i]!);
      if (found.length > objectsPerRowMax * rows.length)
        for (const each of found.slice(objectsPerRowMax)) this.#skipLater(each);
      return (this.#repeated?.length ?? 0) > 1 ? [...new Set(this.#repeated)] : this.#repeated;
    } finally {
      this.#found = [];
      this.#foundSet = this.#repeated = undefined;
    }
  }

  #search(target: object): void {
    if (this.#searched?.has(target)) return;
    let size = sizeOf(target);
    if (size < 0) {
      size = 0;
      // Unlike `Object.values`, this allocates nothing.
      for (const name in target) {
        this.#see((target as Record<string, unknown>)[name]);
        size += 1;
      }
    } else if (ArrayBuffer.isView(target)) return;
    else for (const part of Array.isArray(target) ? target : partsOf(target, size)) this.#see(part);
    if (size >= largeSize) this.#skipLater(target);
  }

  #skipLater(target: object): void {
    this.#searched ??= new WeakSet();
    this.#searched.add(target);
  }

  #see(value: unknown): void {
    if (!isObject(value)) return;
    const found = this.#found;
    if (found.length === listedMax) this.#foundSet ??= new Set(found);
    if (this.#foundSet?.has(value) ?? found.includes(value)) {
      this.#repeated ??= [];
      if (this.#repeated.at(-1) !== value) this.#repeated.push(value);
    } else {
      found.push(value);
      this.#foundSet?.add(value);
    }
  }
}

function savedOnce(row: object, large: WeakSet<object>): readonly Saved[] {
  const saved = savedOf(row, large);
  for (let i = objectsPerRowMax; i < saved.length; i++) large.add(saved[i]!.target);
  return saved;
}

type Guard = Pick<StreamedRows, "begin" | "end" | "pass">;

const nothing = (): void => undefined;

/** Restores each row before it asks for the next. A generator in its place would slow down rows that are not objects. */
class RestoredRows implements IterableIterator<unknown> {
  readonly #rows: Iterator<unknown>;
  readonly #guard: Guard;
  #hasRow = false;

  constructor(rows: Iterator<unknown>, guard: Guard) {
    this.#rows = rows;
    this.#guard = guard;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<unknown> {
    this.#restore();
    const result = this.#rows.next();
    this.#hasRow = result.done !== true && isObject(result.value);
    if (this.#hasRow) this.#guard.begin(result.value);
    else if (result.done !== true) this.#guard.pass(result.value);
    return result;
  }

  return(): IteratorResult<unknown> {
    this.#restore();
    return this.#rows.return?.() ?? { done: true, value: undefined };
  }

  #restore(): void {
    if (this.#hasRow) this.#guard.end();
    this.#hasRow = false;
  }
}
