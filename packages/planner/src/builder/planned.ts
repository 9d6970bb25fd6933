/**
 * Defines `Planned`, the base class of the step handles that `plan` works with, and `PlannedValue`, the
 * handle to a step that produces a single value.
 */

import { type Aggregator, FanfoldError, isAsyncFunction, type Key, type Value } from "@fanfold/job";
import { checkFields, fieldList, SampledSchema, type Schema, StepMistake, shown } from "../schema.js";
import type { RowFunction, SideSteps } from "../step-kind.js";
import type { KindOfStep } from "../steps/known-steps.js";
import { type SortedGroups, sortedGroupsOf } from "../steps/sorted-groups.js";
import type { StepList } from "./step-list.js";

/**
 * Requires a class to have every method of the public interface `I`, with any signature. The methods check
 * their arguments at run time, because JavaScript callers have no type checks.
 */
export type MethodsOf<I> = { readonly [N in keyof I & string]: (...given: never) => unknown };

export type KeyOf = (row: unknown) => Key;

export function refuseRun(method: string): never {
  throw new FanfoldError(
    "JOB_API_IN_JOB",
    `${method}() cannot run rows inside a job, because every process loads the job's file. Make the rows an output, as in export default rows, or pass them to a step with total() or toMap(). To keep the file usable as a script, put the call inside if (isMain(import.meta)) { … }.`,
  );
}

/** A handle to one step of a plan. */
export class Planned {
  readonly list: StepList;
  readonly step: number;

  constructor(list: StepList, step: number) {
    this.list = list;
    this.step = step;
  }

  /** The fields of the step's rows, if the complete list is known. It serves checks, so an accepted job has none. */
  get schema(): Schema | undefined {
    const { schema, mayHaveMoreFields, mayHaveLateFields } = this.list.steps[this.step]!;
    if (mayHaveMoreFields === true || this.list.options.isAccepted) return undefined;
    return mayHaveLateFields ? new SampledSchema(schema) : schema;
  }

  toArray(): never {
    return refuseRun("toArray");
  }

  count(): never {
    return refuseRun("count");
  }

  iterate(): never {
    return refuseRun("iterate");
  }

  [Symbol.asyncIterator](): never {
    return refuseRun("iterate");
  }

  show(): never {
    return refuseRun("show");
  }

  save(): never {
    return refuseRun("save");
  }

  protected each(type: "map" | "flatMap" | "filter" | "mapValues", f: unknown, side: unknown): KindOfStep {
    return { type, of: this.step, run: this.function<RowFunction>(f, type), side: this.sides(side, type) };
  }

  protected function<F>(f: unknown, what: string): F {
    if (typeof f !== "function") throw this.list.invalid(`${what} takes a function, not ${shown(f)}`);
    if (isAsyncFunction(f))
      this.list.refuse(
        `${what} cannot take an async function: its result would be a promise. Use mapAsync("name", f) or mapBatches() for a function that awaits`,
      );
    return f as F;
  }

  protected aggregator(name: unknown, by: unknown): Aggregator<unknown, unknown> {
    if (typeof (by as { readonly add?: unknown } | undefined)?.add === "function")
      return by as Aggregator<unknown, unknown>;
    throw this.list.invalid(`"${String(name)}" needs an aggregator such as sum()`);
  }

  protected sides(side: unknown, what: string): SideSteps {
    if (side === undefined) return {};
    if (typeof side !== "object" || side === null)
      throw this.list.invalid(`${what}: side inputs must be an object of values`);
    return Object.fromEntries(
      Object.entries(side).map(([name, value]: [string, unknown]) => {
        if (value instanceof PlannedValue && value.list === this.list) return [name, value.step];
        const isRows = value instanceof Planned && !(value instanceof PlannedValue);
        const advice = isRows ? "rows; convert them to a value with total() or toMap()" : shown(value);
        throw this.list.invalid(
          `${what}: the side input ${name} must be a value of this plan, not ${advice}`,
        );
      }),
    );
  }

  /** Runs `build`, and adds the names of the pipeline and the method to any `StepMistake`. */
  protected checked<T>(method: string, build: () => T): T {
    try {
      return build();
    } catch (thrown) {
      throw thrown instanceof StepMistake ? this.list.invalid(`${method}: ${thrown.message}`) : thrown;
    }
  }

  protected entries(method: string, given: unknown, what: string): readonly (readonly [string, unknown])[] {
    return this.checked(method, () => {
      const isObject = typeof given === "object" && given !== null && !Array.isArray(given);
      if (!isObject || ("add" in given && typeof given.add === "function" && "kind" in given))
        throw new StepMistake(`it takes an object of named ${what}`);
      return Object.entries(given);
    });
  }

  protected stepName(method: string, options: unknown, fallback: string): string {
    if (options === undefined) return this.list.freeName(fallback);
    if (typeof options !== "object" || options === null || Object.keys(options).some((key) => key !== "name"))
      throw this.list.invalid(`the last argument of ${method} must be { name }, not ${shown(options)}`);
    const { name } = options as { readonly name?: unknown };
    return name === undefined ? this.list.freeName(fallback) : this.list.name(name);
  }

  protected seedOf(method: string, seed: unknown = 0): number {
    if (typeof seed === "number" && Number.isFinite(seed)) return seed;
    throw this.list.invalid(`the seed of ${method} must be a number, not ${shown(seed)}`);
  }

  protected fieldsOrFunction(what: string, given: unknown): readonly string[] | KeyOf {
    return typeof given === "function" ? this.function<KeyOf>(given, what) : this.knownFields(what, given);
  }

  protected knownFields(method: string, given: unknown, least = 1): readonly string[] {
    return this.checked(method, () => {
      const fields = fieldList(given, least);
      checkFields(this.schema, fields);
      return fields;
    });
  }

  protected sortedGroups(
    stem: string,
    options: { readonly by?: unknown; readonly order?: unknown; readonly name?: unknown },
  ): SortedGroups & { readonly name: string } {
    const groups = sortedGroupsOf(options, this.list.steps[this.step]!.schema, this.schema);
    const fallback = groups.by.length === 0 ? stem : `${stem} by ${groups.by.join(", ")}`;
    return { ...groups, name: this.stepName(stem, { name: options.name }, fallback) };
  }

  protected keyFunctions(
    key: unknown,
    value: unknown,
  ): { key: KeyOf; value: ((row: unknown) => unknown) | undefined } {
    return {
      key: this.function<KeyOf>(key, "keyBy"),
      value: value === undefined ? undefined : this.function<KeyOf>(value, "the second argument of keyBy"),
    };
  }

  protected keyFields(
    key: unknown,
    value: unknown,
  ): { key: string | readonly string[]; value: string | undefined } {
    const fields: readonly unknown[] = Array.isArray(key) ? key : [key];
    if (fields.length === 0 || !fields.every((field) => typeof field === "string"))
      throw this.list.invalid(`keyBy takes a function or names of fields, not ${shown(key)}`);
    if (value !== undefined && typeof value !== "string")
      throw this.list.invalid(`the second argument of keyBy must be a field too, not ${shown(value)}`);
    this.checked("keyBy", () =>
      checkFields(this.schema, [...(fields as readonly string[]), ...(value === undefined ? [] : [value])]),
    );
    return { key: key as string | readonly string[], value };
  }
}

/** Every stage that needs a mapped value computes it. */
function calledOnce(f: RowFunction): RowFunction {
  let made: { readonly value: unknown } | undefined;
  return (...given) => {
    made ??= { value: f(...given) };
    return made.value;
  };
}

export class PlannedValue extends Planned implements MethodsOf<Value<unknown>> {
  map(f: unknown, side?: unknown): PlannedValue {
    const given = this.function<RowFunction>(f, "map");
    const run = this.list.options.runsOnce ? calledOnce(given) : given;
    const id = this.list.add({ type: "mapped", of: this.step, run, side: this.sides(side, "map") });
    return new PlannedValue(this.list, id);
  }
}
