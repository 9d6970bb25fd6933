/**
 * A sort-merge join: advances two sorted streams together, key by key.
 *
 * Keys are compared as bytes, and decoded only if they produce rows. The left side's values are streamed. The
 * right side's are buffered, unless the left side has only one value.
 */

import { join } from "node:path";
import type { JoinOnKind } from "@fanfold/job";
import { compareBytes, decodeValueAt } from "@fanfold/records";
import type { KeyCheck } from "../checks/key-check.js";
import type { GroupStream } from "../group/group-stream.js";
import type { JoinFold, ReduceChain } from "../program/program.js";
import { onDisk } from "../segment/work-area.js";
import { RepeatedValues } from "./repeated-values.js";

/** One side of the join, with an optional fold of all values of a key into one. */
export interface JoinSide {
  readonly groups: GroupStream;
  readonly fold: JoinFold | undefined;
}

export interface JoinOptions {
  readonly kind: JoinOnKind;
  readonly keys: KeyCheck;
  /** The folder for values that do not fit in memory. */
  readonly workDir: string;
  /** The limit for buffered values, in encoded bytes. */
  readonly heldBytesMax: number;
  /** If set, it gets the values of the keys that both sides have, in place of the takers of `give`. */
  readonly takeCandidates?: ReduceChain["takeCandidates"];
}

export type TakeJoined = (key: unknown, pair: readonly [unknown, unknown]) => void;

/** Gives more pairs of a frequent key. Between two calls, the task may yield to the event loop. */
export type Remainder = (() => Remainder) | undefined;

const valuesAtOnce = 256;

export class JoinedGroups {
  /** Number of the current key, from 1. */
  group = 0;
  readonly #left: JoinSide;
  readonly #right: JoinSide;
  readonly #options: JoinOptions;
  #hasLeft: boolean;
  #hasRight: boolean;
  /** Negative if only the left side has the current key, positive if only the right side has it. */
  #order = 0;

  constructor(left: JoinSide, right: JoinSide, options: JoinOptions) {
    this.#left = left;
    this.#right = right;
    this.#options = options;
    this.#hasLeft = left.groups.nextGroup();
    this.#hasRight = right.groups.nextGroup();
  }

  /** Records read from both sides. */
  get records(): number {
    return this.#left.groups.records + this.#right.groups.records;
  }

  /** Advances to the next key of either side. Returns false at the end. */
  nextGroup(): boolean {
    const left = this.#left.groups;
    const right = this.#right.groups;
    if (this.group > 0) {
      if (this.#order <= 0) this.#hasLeft = left.nextGroup();
      if (this.#order >= 0) this.#hasRight = right.nextGroup();
    }
    if (!this.#hasLeft && !this.#hasRight) return false;
    this.group += 1;
    if (this.#order <= 0 && this.#hasLeft) this.#options.keys.seeEncoded(left.keyBytes, 0, left.keyLength, 0);
    if (this.#order >= 0 && this.#hasRight)
      this.#options.keys.seeEncoded(right.keyBytes, 0, right.keyLength, 1);
    if (!this.#hasLeft) this.#order = 1;
    else if (!this.#hasRight) this.#order = -1;
    else this.#order = compareBytes(left.keyBytes, 0, left.keyLength, right.keyBytes, 0, right.keyLength);
    return true;
  }

  keyOfGroup(): unknown {
    return (this.#order <= 0 ? this.#left : this.#right).groups.keyOfGroup();
  }

  /**
   * Passes each joined pair of the current key to `take`. If the key has several matching pairs, they go to
   * `takeShared` instead, because they share the key and some values with each other.
   */
  give(take: TakeJoined, takeShared: TakeJoined): Remainder {
    const { kind, takeCandidates } = this.#options;
    if (takeCandidates !== undefined && this.#order === 0) return this.#giveCandidates(takeCandidates);
    const left = this.#left;
    const right = this.#right;
    if (this.#order < 0 || kind === "semi" || kind === "anti") {
      const isKept =
        this.#order < 0
          ? kind === "left" || kind === "full" || kind === "anti"
          : kind === "semi" && this.#order === 0;
      return isKept ? this.#giveUnmatched(left, take) : undefined;
    }
    if (this.#order > 0) {
      if (kind !== "right" && kind !== "full") return undefined;
      return this.#giveUnmatched(right, take);
    }
    const key = this.keyOfGroup();
    if (typeof key === "object") this.#options.keys.seeMatch(key);
    const first = nextValue(left);
    const other = nextValue(right);
    if (left.groups.isInGroup || right.groups.isInGroup)
      return this.#giveSeveral(key, first, other, takeShared);
    take(key, [first, other]);
    return undefined;
  }

  #giveUnmatched(side: JoinSide, take: TakeJoined): Remainder {
    const isLeft = side === this.#left;
    return forEachValue(side, (value) =>
      take(this.keyOfGroup(), isLeft ? [value, undefined] : [undefined, value]),
    );
  }

  /** `first` and `other` are the first values of the two sides, which have been read already. */
  #giveSeveral(key: unknown, first: unknown, other: unknown, take: TakeJoined): Remainder {
    const hasLefts = this.#left.groups.isInGroup;
    if (hasLefts && this.#right.groups.isInGroup) return this.#giveProduct(key, first, other, take);
    const single = hasLefts ? other : first;
    const withSingle = (value: unknown): void => take(key, hasLefts ? [value, single] : [single, value]);
    withSingle(hasLefts ? first : other);
    return forEachValue(hasLefts ? this.#left : this.#right, withSingle);
  }

  /** Emits the cross product of both sides. */
  #giveProduct(key: unknown, first: unknown, other: unknown, take: TakeJoined): Remainder {
    const rights = this.#rightsFrom(other);
    const withAll = (left: unknown): void => {
      for (const right of rights.inMemory) take(key, [left, right]);
      for (const right of rights.onDisk()) take(key, [left, right]);
    };
    // After an error, a spill is removed with the attempt's folder.
    withAll(first);
    return forEachValue(this.#left, withAll, () => rights.close());
  }

  #giveCandidates(take: NonNullable<JoinOptions["takeCandidates"]>): Remainder {
    const key = this.keyOfGroup();
    if (typeof key === "object") this.#options.keys.seeMatch(key);
    const rights = this.#rightsFrom(nextValue(this.#right));
    return forEachValue(
      this.#left,
      (left) => take(left, rights.all()),
      () => rights.close(),
    );
  }

  /** Buffers `first` and the other right values of the key. */
  #rightsFrom(first: unknown): RepeatedValues {
    const { workDir, heldBytesMax: bytesMax } = this.#options;
    const pathOf = (): string => join(onDisk(workDir), `join-${this.group}.values`);
    return new RepeatedValues(first, this.#right.groups, { pathOf, bytesMax });
  }
}

function forEachValue(side: JoinSide, take: (value: unknown) => void, end?: () => void): Remainder {
  for (let count = 0; side.groups.isInGroup; count++) {
    if (count === valuesAtOnce) return () => forEachValue(side, take, end);
    take(nextValue(side));
  }
  end?.();
  return undefined;
}

/** Returns the next value of the group, which must have one. With a fold, returns the fold of all values. */
function nextValue({ groups, fold }: JoinSide): unknown {
  if (fold !== undefined) {
    const value = fold.fold(groups);
    // Skip the remaining values, because an aggregator such as `first()` does not consume them.
    while (groups.isInGroup) groups.advance();
    return fold.finish(value);
  }
  const { view } = groups;
  const value = decodeValueAt(view.bytes, view.valueStart, view.valueEnd);
  groups.advance();
  return value;
}
