/** Jobs put together at random from readers, mappers, combiners and reducers. */
import {
  type AnyJob,
  all,
  checkJob,
  collect,
  count,
  countEach,
  type Emit,
  first,
  identity,
  jsonLines,
  type Key,
  keyBy,
  max,
  mean,
  min,
  pick,
  rangePartitioner,
  sum,
} from "@fanfold/job";
import * as fc from "fast-check";
import { anyInput, type Input } from "./random-inputs.js";

/** What user functions ask of their context. */
export interface Context {
  output(name: string): { write(value: unknown): void };
}
export type MapFunction = (record: unknown, emit: Emit<Key, unknown>, context: Context) => void;
export type ReduceFunction = (
  key: Key,
  values: Iterable<unknown>,
  emit: Emit<Key, unknown>,
  context: Context,
) => void;

/** The record itself, where it can be a key: then it may be a string that its reader has numbered. */
function keyOf(record: unknown): Key {
  if (typeof record !== "object" || record === null || Array.isArray(record)) return record as Key;
  const { s, key } = record as { readonly s?: string; readonly key?: Uint8Array };
  return s ?? key ?? null;
}

/** Emits pairs of a key, of which `size` tells what they are. */
type UserMap = (key: Key, size: number, emit: Emit<Key, unknown>, context: Context) => void;

const sharedPrefix = "shared prefix, ";
/** On either side of what tables keep in place, alike but at the end; and what is no text elsewhere. */
const oddKeys = [
  "",
  "__proto__",
  "constructor",
  "\ud800",
  "\ud800x",
  "x\udc00",
  ...["", "a", "b", "aa", "ab"].map((end) => sharedPrefix + end),
];

/** Of which sums in doubles overflow on the way, cancel, and lose more than another double can hold. */
const wideNumbers = [
  1e308,
  1e308,
  -1e308,
  0.1,
  1e-300,
  2 ** 53,
  1,
  Number.MIN_VALUE,
  1e16,
  -1e16,
  1 / 3,
  2 ** -53,
];

const userMaps: Readonly<Record<string, UserMap>> = {
  once: (key, _, emit) => emit(key, 1),
  twice: (key, _, emit) => {
    emit(key, 1);
    emit(key, 2);
  },
  sometimes: (key, size, emit) => {
    if (size % 2 === 0) emit(key, 0);
    if (size % 3 === 0) emit([key, 1], -1);
    if (size % 5 === 0) emit("other", 0.5);
  },
  keysOfAllKinds: (key, size, emit) => {
    const keys: Key[] = [null, true, size, BigInt(size), [key], [key, size, -0], new Date(size), String(key)];
    emit(keys[size % keys.length]!, size - 3);
    emit(key, 3);
  },
  oddKeys: (key, size, emit) => {
    emit(oddKeys[size % oddKeys.length]!, 1);
    emit([oddKeys[size % 7]!, sharedPrefix], size);
    emit(key, 1);
  },
  largeNumbersLate: (key, size, emit) => emit(key, size === 14 ? 2 ** 30 : 1),
  texts: (key, size, emit) => {
    emit(key, `${String(key).slice(0, 5)}x`);
    emit(size, String(key));
  },
  oddNumbers: (key, size, emit) => {
    emit(key, [Number.NaN, 3, -0, 2 ** 1000, 0.25, -7, Number.POSITIVE_INFINITY][size % 7]);
    emit("all", [Number.NaN, 3, 4, -4, 0.25, Number.NEGATIVE_INFINITY][size % 6]);
  },
  fractions: (key, size, emit) => {
    emit(key, [0.1, 1 / 3, -0.7][size % 3]);
    emit("all", size / 10);
  },
  wideNumbers: (key, size, emit) => {
    emit(key, wideNumbers[size % wideNumbers.length]);
    emit("all", wideNumbers[(7 * size) % wideNumbers.length]);
    emit("all", Math.sin(size) * 10 ** (size % 40));
  },
  tuples: (key, size, emit) => {
    emit([key, size % 3], size);
    emit([key, 1], 1);
  },
  sideOutputs: (key, size, emit, context) => {
    if (size % 2 === 0) emit(key, size);
    else context.output("odd").write([key, size]);
    if (size % 5 === 0) context.output("fifth").write({ size });
  },
};

const combines = {
  sum: sum(),
  min: min(),
  max: max(),
  first: first(),
  // By code point, like the `max()` that follows it. JavaScript's own order puts U+FFFD after emoji.
  byUser: (_: Key, values: Iterable<unknown>): unknown =>
    [...values]
      .map(String)
      .sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
      .at(-1),
} as const;
const reduces = {
  ...{ sum: sum(), min: min(), max: max(), count: count(), mean: mean(), first: first(), collect: collect() },
  numbers: all({ least: min(), mean: mean(), most: all([max(), sum()]), n: count() }),
  several: all([min(), collect(), count()]),
  identity: identity(),
  byUser: (key: Key, values: Iterable<unknown>, emit: Emit<Key, unknown>, context: Context): void => {
    const all = [...values];
    emit(key, all.length > 3 ? [all.length, all[0], all.at(-1)] : all);
    if (all.length > 5) context.output("frequent").write(key);
  },
} as const;

export interface Plan {
  readonly input: Input;
  readonly map: string;
  readonly combine: keyof typeof combines | "none";
  /** Without it, and without a combiner, what `map` emits is the output. */
  readonly reduce: keyof typeof reduces | "none";
  readonly isGrouped: boolean;
  readonly isPartitionedByUser: boolean;
}

export const anyPlan: fc.Arbitrary<Plan> = fc.record({
  input: anyInput,
  map: fc.constantFrom("builtIn", ...Object.keys(userMaps)),
  combine: fc.constantFrom("none", "none", ...(Object.keys(combines) as (keyof typeof combines)[])),
  reduce: fc.constantFrom("none", ...(Object.keys(reduces) as (keyof typeof reduces)[])),
  isGrouped: fc.boolean(),
  isPartitionedByUser: fc.constantFrom(false, false, false, true),
});

function mapOf({ map, input }: Plan): unknown {
  const userMap = userMaps[map];
  if (userMap !== undefined) {
    return (record: unknown, emit: Emit<Key, unknown>, context: Context): void => {
      const key = keyOf(record);
      userMap(key, String(key).length, emit, context);
    };
  }
  const { keyFields, numberField } = input;
  if (keyFields === undefined) return countEach();
  if (numberField !== undefined) return keyBy(keyFields[0]!, pick(numberField));
  return countEach(...(keyFields as [string]));
}

/** The job of a plan; with `isOrdered`, by ranges of keys. */
export function jobOf(plan: Plan, isOrdered: boolean): AnyJob {
  const { input, combine } = plan;
  const job = { name: "random", input: input.reader, map: mapOf(plan), output: jsonLines() };
  if (isMapOnly(plan)) return checkJob(job as unknown as AnyJob);
  const isGrouped = plan.isGrouped && plan.map === "tuples" && (combine === "none" || combine === "sum");
  const byLength = (key: Key, partitions: number): number => String(key).length % partitions;
  return checkJob({
    ...job,
    reduce: reduces[reducerOf(plan)],
    ...(combine === "none" ? {} : { combine: combines[combine] }),
    ...(isGrouped ? { groupBy: (key: readonly Key[]) => key[0] } : {}),
    ...(isOrdered ? { partitioner: rangePartitioner() } : {}),
    ...(plan.isPartitionedByUser && !isOrdered && !isGrouped ? { partitioner: byLength } : {}),
  } as unknown as AnyJob);
}

/**
 * A combiner leaves a key several values: only the same once more gives what is expected. But of a sum every reducer gets the one that
 * it is.
 */
function reducerOf({ combine, reduce }: Plan): keyof typeof reduces {
  if (combine === "none" || combine === "sum") return reduce === "none" ? "sum" : reduce;
  return combine === "byUser" ? "max" : combine;
}

/** Whether what `map` emits is the output. */
export function isMapOnly({ combine, reduce }: Plan): boolean {
  return reduce === "none" && combine === "none";
}
