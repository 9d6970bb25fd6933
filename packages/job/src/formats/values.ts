/** Inputs that are written in the program: `values()` and `range()`. */

import type { PlainParams } from "../definition.js";
import { FanfoldError } from "../errors/fanfold-error.js";
import { copyOf } from "../values/copy-of.js";
import { hashOf } from "../values/value-hash.js";
import { defineSource } from "./define-source.js";
import type { InputSpec, Source } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

/**
 * The maximum number of splits. It is enough to fill a large machine, and more would only add output files.
 */
const splitsMax = 32;

/** Whether an input is `values()` or `range()`. Reading it costs little and changes nothing, so tools may read it whole. */
export function isInProgram(reader: InputSpec): boolean {
  return reader.kind === "source" && (reader.name === "values" || reader.name === "range");
}

/**
 * An input with these values as its records. Every process evaluates the job's module, so the array must be the same each time. To pass
 * data from the calling program, give a function that takes it from the parameters.
 *
 * @example
 * export const rates = values([0.1, 0.01, 0.001]);
 * export const urls = values((params: { readonly urls: readonly string[] }) => params.urls);
 */
export function values<T, P = PlainParams>(given: readonly T[] | ((params: P) => readonly T[])): Source<T> {
  const listOf = (params: unknown): readonly T[] => {
    const list: unknown = typeof given === "function" ? given(params as P) : given;
    if (Array.isArray(list)) return list;
    throw formatInvalid(`values takes an array, or a function that returns one, not ${typeof list}`);
  };
  if (typeof given !== "function") listOf(undefined);
  const digestOf = (list: readonly T[], start: number, end: number): number =>
    list.slice(start, end).reduce<number>((hash, value) => hashOf(value, hash), list.length);
  return defineSource({
    name: "values",
    splits({ params }) {
      const list = listOf(params);
      return partsOf(list.length).map(([start, end]) => [start, end, digestOf(list, start, end)] as const);
    },
    *read([start, end, digest], { params }) {
      const list = listOf(params);
      if (digestOf(list, start, end) !== digest) {
        const message =
          "The array of values() differs between processes. It must not depend on the time, the machine or random numbers; pass such values as parameters.";
        throw new FanfoldError("INPUT_CHANGED", message, { details: { retry: "never" } });
      }
      // Yield a copy, because a function may modify its row, and another task of this process may read it
      // again.
      for (let index = start; index < end; index += 1) yield copyOf(list[index]) as T;
    },
  });
}

/**
 * An input of the whole numbers from `start` (default 0) up to but not including `end`.
 *
 * @throws `JOB_INVALID` if an argument is not a whole number, or the step is 0.
 * @example
 * export const seeds = range(1000);
 * export const decades = range(1900, 2001, 10);
 */
export function range(end: number): Source<number>;
export function range(start: number, end: number, step?: number): Source<number>;
export function range(first: number, second?: number, step = 1): Source<number> {
  const [start, end] = second === undefined ? [0, first] : [first, second];
  if (![start, end, step, end - start].every(Number.isSafeInteger) || step === 0)
    throw formatInvalid(
      "range takes whole numbers, as in range(10) or range(1, 11, 2), and its step cannot be 0",
    );
  const rowCount = Math.max(0, Math.ceil((end - start) / step));
  const source = defineSource({
    name: "range",
    splits: () => partsOf(rowCount).map(([from, to]) => [start + from * step, to - from, step] as const),
    *read([least, count, stride]) {
      for (let index = 0; index < count; index += 1) yield least + index * stride;
    },
  });
  // For the progress bar of a script.
  return Object.defineProperty(source, "rowCount", { value: rowCount });
}

function partsOf(count: number): readonly (readonly [start: number, end: number])[] {
  const parts = Math.min(count, splitsMax);
  const startOf = (part: number): number => Math.floor((count / parts) * part);
  return Array.from({ length: parts }, (_, part) => [
    startOf(part),
    part === parts - 1 ? count : startOf(part + 1),
  ]);
}
