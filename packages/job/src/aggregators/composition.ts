/**
 * Composite aggregators: several aggregators in one pass, or an aggregator applied to one field. Both are
 * flattened into a list of *parts*, each a plain aggregator with its field, so the engine never has to handle
 * nesting.
 */

import { FanfoldError } from "../errors/fanfold-error.js";
import { aggregatorOfField } from "../hoisted-fields.js";
import { fieldOf } from "../mappers.js";
import { isErrorObject } from "../values/realms.js";
import { type Aggregator, type AggregatorKind, isAsyncFunction, type NumberSummary } from "./aggregator.js";
import { aggregatorFacts } from "./aggregator-facts.js";
import type { PivotOf } from "./row-results.js";

/** The part of each value that an aggregator takes: a field, or the result of a function. */
export type Taken = string | ((value: never) => unknown);

/**
 * A plain aggregator with the field or function that selects its input. Without either, it gets the whole
 * value.
 */
export interface AggregatorPart {
  readonly field: string | undefined;
  readonly of?: ((value: unknown) => unknown) | undefined;
  readonly by: RowAggregator<unknown>;
  /** The part as the user gave it, if it takes whole rows that the planner has moved into a field. */
  readonly original?: AggregatorPart;
}

export interface Composition<in V, out R> extends Aggregator<V, R> {
  readonly kind: "all";
  readonly parts: readonly AggregatorPart[];
  /** Builds the result from the results of the parts. */
  readonly resultOf: (results: readonly unknown[]) => R;
}

/** A plain aggregator that takes whole rows, and says which of their fields it reads. */
export interface RowAggregator<out R> extends Aggregator<unknown, R> {
  readonly fields?: readonly string[];
  /** A nested aggregator that gets some of the rows, as in `pivot`. */
  readonly inner?: Aggregator<unknown, unknown>;
  /** Set with `inner`: tests whether a row reaches it, and gives the same rows to another aggregator. */
  readonly chosen?: {
    has(row: unknown): boolean;
    with(other: Aggregator<unknown, unknown>): RowAggregator<unknown>;
  };
}

type AnyAggregator = Aggregator<never, unknown>;

type TakerOf<A> = A extends Aggregator<infer V, unknown> ? (value: V) => void : never;
/** The type of the values that all aggregators in `A` accept. */
export type TakenByAll<A> =
  TakerOf<A extends readonly unknown[] ? A[number] : A[keyof A]> extends (value: infer V) => void ? V : never;

/**
 * Runs several aggregators in one pass. Pass an object or an array, and the result has the same shape. Each aggregator
 * gets the whole value, or the field that it names. Calls of `all` can be nested.
 *
 * @throws `JOB_INVALID` if an entry is not an aggregator.
 * @example
 * defineJob({
 *   name: "temperatures",
 *   input: csv({ fields: { station: "string", degrees: "number" } }),
 *   map: keyBy("station", pick("degrees")),
 *   reduce: all({ min: min(), mean: mean(), max: max() }),
 * });
 */
export function all<V, R extends readonly [] | object>(
  aggregators:
    | {
        readonly [N in keyof R]: Aggregator<V, R[N]>;
      }
    | PivotOf<V>,
): Aggregator<V, R>;
/** Infers the value type from the aggregators if the context does not give it, as in `defineJob`. */
export function all<R extends readonly [] | object, A extends readonly [] | object>(
  aggregators: A & { readonly [N in keyof R]: Aggregator<never, R[N]> },
): Aggregator<TakenByAll<A>, R>;
export function all(aggregators: object): Aggregator<never, unknown> {
  const given =
    typeof aggregators === "object" && aggregators !== null
      ? Object.entries(aggregators as Readonly<Record<string, AnyAggregator>>)
      : [];
  if (given.length === 0) {
    throw new FanfoldError(
      "JOB_INVALID",
      "all: pass an object or an array of aggregators, such as { n: count() }",
    );
  }
  for (const [name, by] of given) checkPart(name, by);
  const lengths = given.map(([, by]) => partsOf(by).length);
  // Copying a template is several times faster than `Object.fromEntries`, and also makes `__proto__` an own
  // field.
  const template = Array.isArray(aggregators) ? undefined : Object.fromEntries(given);
  return composed(
    given.flatMap(([, by]) => partsOf(by)),
    (results) => {
      const values = (template === undefined ? [] : { ...template }) as Record<string, unknown>;
      for (let index = 0, at = 0; index < given.length; at += lengths[index++]!) {
        const [name, by] = given[index]!;
        const own = lengths[index] === 1 ? [results[at]] : results.slice(at, at + lengths[index]!);
        values[template === undefined ? index : name] = resultOf(by, own);
      }
      return values;
    },
  );
}

function checkPart(name: string, by: unknown): void {
  if (typeof (by as Partial<AnyAggregator> | null | undefined)?.add === "function") return;
  const advice = typeof by === "function" ? "; call it, as in min()" : "";
  throw new FanfoldError("JOB_INVALID", `all: ${JSON.stringify(name)} is not an aggregator${advice}`);
}

/** Returns the same aggregator for a part of each value; without a part, the aggregator itself. */
export function ofField<R>(
  taken: Taken | undefined,
  by: Aggregator<never, R> & { readonly combinable?: true },
): Aggregator<never, R> {
  if (taken === undefined) return by;
  checkTaken(by.kind, taken);
  const part =
    typeof taken === "string"
      ? { field: taken }
      : { field: undefined, of: taken as (value: unknown) => unknown };
  return composed([{ ...part, by: by as Aggregator<unknown, R> }], ([result]) => result as R);
}

export function checkTaken(kind: AggregatorKind, taken: unknown): void {
  if (
    taken === undefined ||
    typeof taken === "string" ||
    (typeof taken === "function" && !isAsyncFunction(taken))
  )
    return;
  throw new FanfoldError(
    "JOB_INVALID",
    `${aggregatorName(kind)}: the argument must be a field name, or a function that is not async`,
  );
}

/** Returns the public function name of an aggregator kind. */
export function aggregatorName(kind: AggregatorKind): string {
  if (kind === "countWhere" || kind === "countPresent") return "count";
  return kind === "own" ? "defineAggregator" : kind;
}

/** Whether map tasks can reduce the values of a key to a few numbers, which kernels can do. */
export function aggregatesNumbers(by: AnyAggregator): boolean {
  return aggregatorFacts(by).state === "numbers" || summaryOf(by) !== undefined;
}

/** Whether map tasks send the aggregator's states. Numeric aggregators and `first` have cheaper forms. */
export function mergesStates(by: AnyAggregator): boolean {
  return by.merge !== undefined && by.kind !== "first" && !aggregatesNumbers(by);
}

export function isComposition(value: unknown): value is Composition<unknown, unknown> {
  return typeof value === "object" && (value as Partial<AnyAggregator> | null)?.kind === "all";
}

/**
 * Returns the field whose `NumberSummary` is enough for all parts of a composite aggregator. `field` is
 * undefined for the value itself. Returns `undefined` if no single summary is enough.
 */
export function summaryOf(by: AnyAggregator): { readonly field: string | undefined } | undefined {
  if (!isComposition(by)) return undefined;
  const [first, ...others] = by.parts.filter((part) => part.by.kind !== "count");
  if (first === undefined || others.some(({ field }) => field !== first.field)) return undefined;
  const isNumeric = by.parts.every((part) => part.by.addNumbers !== undefined && part.of === undefined);
  return isNumeric ? { field: first.field } : undefined;
}

/** Describes an aggregator for display, as in `sum(price), count()`. */
export function aggregatorText(by: AnyAggregator): string {
  return partsOf(by)
    .map((part) => `${aggregatorName(part.by.kind)}(${part.field ?? (part.of === undefined ? "" : "…")})`)
    .join(", ");
}

/** Returns a text that differs if the saved states of two aggregators may differ. Functions count by their source text. */
export function aggregatorSignature(by: AnyAggregator): string {
  return JSON.stringify(
    partsOf(by).map(({ field, of, by }) => [by.kind, field, of, ...(by.args ?? [])].map(String)),
  );
}

export function partsOf(by: AnyAggregator): readonly AggregatorPart[] {
  return isComposition(by) ? by.parts : [{ field: undefined, by: by as Aggregator<unknown, unknown> }];
}

/** Returns the fields that an aggregator takes of each value, or ranks the values by. */
export function fieldsTakenBy(aggregator: AnyAggregator): readonly string[] {
  return partsWithin(aggregator).flatMap(({ field, of, by: { rank, fields = [] } }) => {
    if (field !== undefined || of !== undefined) return field ?? [];
    return typeof rank === "string" ? rank : fields;
  });
}

/** Returns the parts of an aggregator, including those of nested aggregators. */
export function partsWithin(by: AnyAggregator): readonly AggregatorPart[] {
  return partsOf(by).flatMap((part) => [part, ...(part.by.inner ? partsWithin(part.by.inner) : [])]);
}

function resultOf(by: AnyAggregator, results: readonly unknown[]): unknown {
  return isComposition(by) ? by.resultOf(results) : results[0];
}

export function composed<R>(
  parts: readonly AggregatorPart[],
  resultOfParts: (results: readonly unknown[]) => R,
): Composition<unknown, R> {
  return {
    kind: "all",
    parts,
    resultOf: resultOfParts,
    initial: (room) => parts.map(({ by }) => by.initial(room)),
    add: (states: unknown[], value) => {
      for (let i = 0; i < parts.length; i++) states[i] = addTo(parts[i]!, states[i], value);
      return states;
    },
    addNumbers: (states: unknown[], numbers: NumberSummary) =>
      parts.map(({ by }, i) => by.addNumbers!(states[i] as never, numbers)),
    finish: (states: readonly unknown[]) =>
      resultOfParts(parts.map(({ by }, i) => by.finish(states[i] as never))),
    ...(parts.every(({ by }) => by.merge !== undefined) && {
      save: (states: readonly unknown[]) => parts.map(({ by }, i) => savedOf(by, states[i])),
      merge: (states: unknown[], saved: readonly unknown[]) => {
        for (let i = 0; i < parts.length; i++)
          states[i] = parts[i]!.by.merge!(states[i] as never, saved[i] as never);
        return states;
      },
    }),
  };
}

export function savedOf(by: AnyAggregator, state: unknown): unknown {
  return by.save === undefined ? state : by.save(state as never);
}

/** Returns a field of a value that may be missing. */
export function takenOf(value: unknown, field: string): unknown {
  return value === null || value === undefined ? undefined : fieldOf(value, field);
}

function addTo({ field, of, by }: AggregatorPart, state: unknown, value: unknown): unknown {
  if (of !== undefined) return by.add(state as never, of(value));
  if (field === undefined) return by.add(state as never, value);
  try {
    return by.add(state as never, takenOf(value, field));
  } catch (thrown) {
    throw thrownInField(thrown, field);
  }
}

/** Adds the field's name to an aggregator's error message. */
export function thrownInField(thrown: unknown, field: string | undefined): unknown {
  // An executor gets the errors of the job's bundle, which has its own copy of the class.
  if (!isErrorObject(thrown) || thrown.name !== "FanfoldError" || field === undefined) return thrown;
  if (aggregatorOfField(field) !== undefined) return thrown;
  const { code, message, constructor: own } = thrown as FanfoldError;
  return new (own as typeof FanfoldError)(code, `${message}, in the field ${JSON.stringify(field)}`);
}
