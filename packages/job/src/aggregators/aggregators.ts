/** Aggregators that add up, count or collect values. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { copyOf } from "../values/copy-of.js";
import { Decimal } from "../values/decimal.js";
import type { StepKey } from "../values/key.js";
import { isMissing, keyTypeOf } from "../values/key-order.js";
import { isPromiseObject } from "../values/realms.js";
import type {
  Aggregator,
  AggregatorRoom,
  AlwaysOf,
  Combiner,
  FieldOf,
  Missing,
  NumberSummary,
  UntypedField,
  WithField,
} from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { distinctIdentityOf } from "./distinct-identity.js";
import { ExactSum } from "./exact-sum.js";
import type { Takes } from "./row-results.js";
import { refuseSurplus } from "./surplus-arguments.js";

/** The exact sum of numbers, bigints and Decimals, and their count. */
class Total {
  readonly numbers: ExactSum = new ExactSum();
  bigints: bigint | undefined = undefined;
  decimals: Decimal | undefined = undefined;
  count = 0;

  add(value: unknown, kind: string): this {
    if (typeof value === "number") this.numbers.add(value);
    else if (typeof value === "bigint") this.bigints = (this.bigints ?? 0n) + value;
    else if (isMissing(value)) return this;
    else if (value instanceof Decimal) this.decimals = this.decimals?.plus(value) ?? value;
    else throw notNumeric(kind, value);
    this.count += 1;
    return this;
  }

  addNumbers({ count, sum }: Pick<NumberSummary, "count" | "sum">): this {
    for (const part of sum) this.numbers.add(part);
    this.count += count;
    return this;
  }

  /** Returns the sum of the bigints and Decimals. */
  get others(): bigint | Decimal | undefined {
    return this.decimals?.plus(this.bigints ?? 0n) ?? this.bigints;
  }

  /** Returns the sum of all values if one of them is a Decimal. */
  get decimal(): Decimal | undefined {
    return this.decimals?.plus(this.bigints ?? 0n).plus(this.numbers.value);
  }

  /** Returns the sum of all values as doubles, without rounding. */
  exact(): ExactSum {
    for (let rest = this.bigints ?? 0n; rest !== 0n;) {
      const part = Number(rest);
      this.numbers.add(part);
      rest = Number.isFinite(part) ? rest - BigInt(part) : 0n;
    }
    this.bigints = undefined;
    return this.numbers;
  }
}

/** Returns 1 or 0 for a result of the function of `count`. @throws `USER_CODE_FAILED` for a promise */
export function countOfCondition(result: unknown): number {
  if (typeof result === "object" && typeof (result as PromiseLike<unknown> | null)?.then === "function")
    throw new FanfoldError(
      "USER_CODE_FAILED",
      "the function of count returned a promise; use mapAsync() for a function that awaits",
    );
  return result ? 1 : 0;
}

export function notNumeric(kind: string, value: unknown): FanfoldError {
  const type = keyTypeOf(value) ?? typeof value;
  let advice =
    type === "object"
      ? `; specify a field, as in ${kind}("price"${["quantiles", "percentile"].includes(kind) ? ", …" : ""})`
      : "";
  if (type === "boolean") advice = "; convert it with Number(), or use count(condition)";
  if (isPromiseObject(value)) advice = "; is an await missing?";
  return new FanfoldError(
    "USER_CODE_FAILED",
    `${kind}() takes numbers, but got a value of type ${type}${advice}`,
  );
}

/** The aggregator that adds up values `V`. Its result is never missing, so it is a combiner only if the values are not. */
export type SumOf<V> = [V] extends [number]
  ? Combiner<number>
  : [V] extends [bigint]
    ? Combiner<bigint>
    : Aggregator<
        V,
        NoInfer<
          V extends number ? number : V extends bigint ? bigint : V extends Decimal ? Decimal | 0 : never
        >
      >;

type SavedTotal = readonly [count: number, others: bigint | Decimal | undefined, ...sum: number[]];

function totalling(
  kind: "sum" | "mean",
  finish: (total: Total) => number | bigint | Decimal | undefined,
): Aggregator<never, unknown> {
  return {
    kind,
    initial: () => new Total(),
    add: (total: Total, value) => total.add(value, kind),
    addNumbers: (total: Total, numbers) => total.addNumbers(numbers),
    save: ({ count, others, numbers }: Total): SavedTotal => [count, others, ...numbers.parts()],
    merge: (total: Total, [count, others, ...sum]: SavedTotal) => {
      if (typeof others === "bigint") total.bigints = (total.bigints ?? 0n) + others;
      else if (others !== undefined) total.decimals = total.decimals?.plus(others) ?? others;
      return total.addNumbers({ count, sum });
    },
    finish,
  };
}

/**
 * Computes the exact sum of numbers and rounds it once to the nearest double, so the result does not depend on their order. The sum
 * of bigints is a bigint, and that of Decimals a `Decimal`. Missing values are skipped, and the sum of no values is the number 0, so write
 * `Decimal.from(total).round(2)`. With a field or a function, it adds up that part of each value. Without an argument, it can be a
 * combiner. To add bigints in `defineJob`, write `sum<bigint>()`.
 *
 * @example
 * sales.total("result", sum("price"))
 * // 15
 */
export function sum<V extends number | bigint | Decimal | Missing = number>(): SumOf<V>;
// This overload lets callers choose an aggregator at run time, as in `{ sum, mean }[name]()`, which needs a
// signature that all candidates share.
export function sum(): Combiner<number>;
export function sum<V>(
  of: NoInfer<FieldOf<V, number>> | ((value: V) => number | Missing),
): Aggregator<V, number>;
export function sum<V>(
  of: NoInfer<FieldOf<V, bigint>> | ((value: V) => bigint | Missing),
): Aggregator<V, bigint>;
export function sum<V>(
  of: NoInfer<FieldOf<V, Decimal | 0>> | ((value: V) => Decimal | 0 | Missing),
): Aggregator<V, Decimal | 0>;
export function sum<F extends string, _Inferred>(
  field: F,
): Aggregator<WithField<F, number | Missing>, number> & Takes<"sum", F>;
export function sum<F extends string>(field: F): Aggregator<WithField<F, number | Missing>, number>;
export function sum(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  const by = totalling("sum", (total) => {
    if (total.decimals !== undefined) return total.decimal!;
    if (total.bigints === undefined) return total.numbers.value;
    // JSON gives a bigint only for a long whole number, so one field can have both types.
    const parts = total.numbers.parts();
    if (!parts.every(Number.isInteger)) return total.exact().value;
    return parts.reduce((whole, part) => whole + BigInt(part), total.bigints);
  });
  refuseSurplus("sum", surplus);
  return ofField(of, { ...by, combinable: true });
}

/** The digits that are added to the scale of a mean, so that it is as exact as a double can be. */
const meanDigits = 40;

/**
 * Computes the mean of numbers, bigints or Decimals, from their exact sum. Missing values are skipped, and the mean of
 * no values is `undefined`.
 *
 * @example
 * sales.total("result", mean("price"))
 * // 5
 */
export function mean(): Aggregator<number | bigint | Missing, number>;
export function mean<V>(of: AlwaysOf<V, number | bigint | Decimal>): Aggregator<V, number>;
export function mean<V>(
  of: NoInfer<FieldOf<V, number | bigint | Decimal>> | ((value: V) => number | bigint | Decimal | Missing),
): Aggregator<V, number | undefined>;
export function mean<F extends string, _Inferred>(
  field: F,
): Aggregator<WithField<F, number | bigint | Missing>, number> & Takes<"mean", F>;
export function mean<F extends string>(field: F): Aggregator<WithField<F, number | bigint | Missing>, number>;
export function mean<F extends string>(field: F): Aggregator<WithField<F, number | Missing>, number>;
export function mean(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  refuseSurplus("mean", surplus);
  const by = totalling("mean", (total) => {
    if (total.count === 0) return undefined;
    if (total.decimals === undefined) return total.exact().dividedBy(total.count);
    return Number(total.decimal!.dividedBy(total.count, total.decimal!.scale + meanDigits));
  });
  return ofField(of, by);
}

/**
 * Counts all values, those for which `where` is true, or, as in SQL, those whose `field` is not missing. It cannot be a
 * combiner; for that, emit 1 and use `sum()`.
 *
 * @example
 * sales.total("result", count((sale) => sale.price > 2))
 * // 2
 */
export function count(): Aggregator<unknown, number>;
export function count<V>(where: (value: V) => boolean): Aggregator<V, number>;
export function count<V>(field: NoInfer<FieldOf<V>>): Aggregator<V, number>;
export function count<F extends string>(field: F): Aggregator<WithField<F, unknown>, number>;
export function count(where?: Taken, ...surplus: unknown[]): Aggregator<never, number> {
  refuseSurplus("count", surplus);
  const counting = {
    initial: () => 0,
    merge: (state: number, later: number) => state + later,
    finish: (state: number) => state,
  };
  if (typeof where === "function")
    return ofField(where, {
      ...counting,
      kind: "countWhere",
      add: (state: number, is) => state + countOfCondition(is),
    });
  if (typeof where === "string" && where !== "*")
    return ofField(where, {
      ...counting,
      kind: "countPresent",
      add: (state: number, value) => (isMissing(value) ? state : state + 1),
    });
  return {
    ...counting,
    kind: "count",
    add: (state: number) => state + 1,
    addNumbers: (state: number, numbers) => state + numbers.count,
  };
}

/**
 * Returns the first value in input order, or a field of it, even if it is missing. Without a field, it can be
 * a combiner.
 *
 * @example
 * sales.total("result", first("price"))
 * // 2
 */
export function first<V>(): Combiner<V>;
export function first<V, R>(of: (value: V) => R): Aggregator<V, R>;
export function first<F extends string, T, _Inferred>(
  field: UntypedField<T, F>,
): Aggregator<T, T[F & keyof T]>;
export function first<F extends string, T extends Partial<WithField<F, unknown>> = WithField<F, unknown>>(
  field: F,
): Aggregator<T, T[F]> & Takes<"one", F>;
export function first(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  type State = readonly [unknown] | undefined;
  refuseSurplus("first", surplus);
  return ofField(of, {
    kind: "first",
    combinable: true,
    initial: () => undefined,
    add: (state: State, value) => state ?? [copyOf(value)],
    merge: (state: State, later: State) => state ?? later,
    finish: (state: State) => state?.[0],
  });
}

/**
 * Returns the last value in input order, or a field of it, even if it is missing.
 *
 * @example
 * sales.total("result", last("price"))
 * // 8
 */
export function last<V>(): Aggregator<V, V>;
export function last<V, R>(of: (value: V) => R): Aggregator<V, R>;
export function last<F extends string, T, _Inferred>(
  field: UntypedField<T, F>,
): Aggregator<T, T[F & keyof T]>;
export function last<F extends string, T extends Partial<WithField<F, unknown>> = WithField<F, unknown>>(
  field: F,
): Aggregator<T, T[F]> & Takes<"one", F>;
export function last(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown> {
  type State = readonly [unknown] | undefined;
  refuseSurplus("last", surplus);
  return ofField(of, {
    kind: "last",
    initial: () => undefined,
    add: (_state: State, value) => [copyOf(value)],
    merge: (state: State, later: State) => later ?? state,
    finish: (state: State) => state?.[0],
  });
}

/**
 * Collects a key's values, or a part of each, into an array in input order. The array must fit in memory.
 *
 * @example
 * sales.total("result", collect("price"))
 * // [2, 5, 8]
 */
export function collect<V>(): Aggregator<V, V[]>;
export function collect<V, R>(of: (value: V) => R): Aggregator<V, R[]>;
export function collect<F extends string, T, _Inferred>(
  field: UntypedField<T, F>,
): Aggregator<T, T[F & keyof T][]>;
export function collect<F extends string, T extends Partial<WithField<F, unknown>> = WithField<F, unknown>>(
  field: F,
): Aggregator<T, T[F][]> & Takes<"list", F>;
export function collect(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown[]> {
  refuseSurplus("collect", surplus);
  return ofField(of, {
    kind: "collect",
    initial: () => [],
    add: (state: unknown[], value) => {
      state.push(value);
      return state;
    },
    finish: (state: unknown[]) => state,
  });
}

/**
 * Collects the distinct values of a key, or a part of each, in order of first appearance. They are compared
 * like keys, objects by their fields, and must fit in memory.
 *
 * @example
 * sales.total("result", distinct("shop"))
 * // ["a", "b"]
 */
export function distinct<V extends StepKey>(): Aggregator<V, V[]>;
export function distinct<V, R>(of: (value: V) => R): Aggregator<V, R[]>;
export function distinct<F extends string, T, _Inferred>(
  field: UntypedField<T, F>,
): Aggregator<T, T[F & keyof T][]>;
export function distinct<F extends string, T extends Partial<WithField<F, StepKey | undefined>>>(
  field: F,
): Aggregator<T, T[F][]>;
export function distinct(of?: Taken, ...surplus: unknown[]): Aggregator<never, unknown[]> {
  refuseSurplus("distinct", surplus);
  return ofField(of, {
    kind: "distinct",
    initial: () => new Map(),
    add: (state: Map<unknown, unknown>, value) => {
      state.getOrInsert(distinctIdentityOf(value), value);
      return state;
    },
    finish: (state: Map<unknown, unknown>) => [...state.values()],
  });
}

/**
 * Counts the distinct values exactly. Missing values are skipped. If the values do not fit in memory, they spill to disk. All tasks
 * share the work if it is the only aggregator of a `total` or a `groupBy([])` outside a loop. Otherwise one task counts each group.
 *
 * @example
 * sales.total("result", countDistinct("shop"))
 * // 2
 */
export function countDistinct<V>(of?: NoInfer<FieldOf<V>> | ((value: V) => unknown)): Aggregator<V, number>;
export function countDistinct<F extends string>(field: F): Aggregator<WithField<F, unknown>, number>;
export function countDistinct(of?: Taken, ...surplus: unknown[]): Aggregator<never, number> {
  refuseSurplus("countDistinct", surplus);
  return ofField(of, {
    kind: "countDistinct",
    isSpread: true,
    initial: (room) => new Identities(room),
    add: (state: Identities, value) => (isMissing(value) ? state : state.add(distinctIdentityOf(value))),
    save: ({ few, many }: Identities) => (many === undefined ? few : [...(many as Set<unknown>)]),
    merge: (state: Identities, later: readonly unknown[]) => {
      for (const identity of later) state.add(identity);
      return state;
    },
    finish: ({ few, many }: Identities) => many?.size ?? few.length,
  });
}

/**
 * Up to this many distinct values are kept in a list. Most keys have few, and a set costs several times as
 * much.
 */
const fewMax = 12;

class Identities {
  readonly few: unknown[] = [];
  many: ReturnType<AggregatorRoom["set"]> | undefined = undefined;
  readonly #room: AggregatorRoom | undefined;

  constructor(room: AggregatorRoom | undefined) {
    this.#room = room;
  }

  add(identity: unknown): this {
    if (this.many !== undefined) this.many.add(identity);
    else if (!this.few.includes(identity) && this.few.push(identity) > fewMax) {
      this.many = this.#room?.set() ?? new Set();
      for (const each of this.few.splice(0)) this.many.add(each);
    }
    return this;
  }
}
