/**
 * The values of one key, as user code sees them: a lazy, single-pass iterable over the stream. So a key with
 * ten million values needs no extra memory. Unread values are skipped.
 */
import { FanfoldError } from "@fanfold/job";
import { decodeValueAt } from "@fanfold/records";
import type { Guard } from "../guard.js";
import type { GroupStream } from "./group-stream.js";

export class GroupValues implements Iterable<unknown> {
  readonly #groups: GroupStream;
  readonly #group: number;
  #isTaken = false;
  #isOver = false;
  readonly #guard: Guard | undefined;

  /**
   * Iterates over the current group of `groups`. With a guard, unreadable data fails the attempt even if user
   * code catches the error.
   */
  constructor(groups: GroupStream, guard?: Guard) {
    this.#groups = groups;
    this.#guard = guard;
    this.#group = groups.group;
  }

  [Symbol.iterator](): Iterator<unknown> {
    if (this.#isTaken)
      throw misuse(
        "the values of a key can be iterated only once; store them in an array to read them again",
      );
    this.#isTaken = true;
    return new ValueIterator(this);
  }

  /** Called when the function that was given the values has returned. */
  end(): void {
    this.#isOver = true;
  }

  /** Reads the next value from the stream. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
  next(): IteratorResult<unknown> {
    if (this.#isOver || this.#groups.group !== this.#group) {
      throw misuse("the values of a key can only be read while the function that received them is running");
    }
    const groups = this.#groups;
    if (!groups.isInGroup) return { value: undefined, done: true };
    const view = groups.view;
    const value = decodeValueAt(view.bytes, view.valueStart, view.valueEnd);
    try {
      groups.advance();
    } catch (thrown) {
      this.#guard?.fail(thrown);
      throw thrown;
    }
    return { value, done: false };
  }
}

class ValueIterator implements IterableIterator<unknown> {
  readonly #values: GroupValues;
  #isStopped = false;

  constructor(values: GroupValues) {
    this.#values = values;
  }

  next(): IteratorResult<unknown> {
    if (this.#isStopped) return { value: undefined, done: true };
    return this.#values.next();
  }

  return(): IteratorResult<unknown> {
    this.#isStopped = true;
    return { value: undefined, done: true };
  }

  [Symbol.iterator](): IterableIterator<unknown> {
    return this;
  }
}

function misuse(message: string): FanfoldError {
  return new FanfoldError("USER_CODE_FAILED", message);
}
