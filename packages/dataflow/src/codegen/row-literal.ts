/**
 * Creates rows with given fields, from generated object literals. A literal is ten times as fast as a spread or a
 * loop over names, and all rows get one shape.
 */
import { FanfoldError, fieldCode, fieldOf, generated, hasMoreThanFields, literalCode } from "@fanfold/job";
import { type Reshaping, withInstanceParts } from "./instance-rows.js";

/**
 * Where a field of a new row comes from. A row is built from two arguments, and `from` selects one of them.
 * The value is that argument's property `field` or, without `field`, the argument itself.
 */
export interface FieldSource {
  readonly name: string;
  readonly from: 0 | 1;
  readonly field?: string | number | undefined;
}

export type RowMaker = (first: unknown, second?: unknown) => Record<string, unknown>;

export type FieldValues = Readonly<Record<string | number, unknown>>;

/**
 * The maximum number of cached row constructors, so that rows of many shapes cannot fill the memory with
 * code.
 */
const makersMax = 1_000;

export function rowMaker(sources: readonly FieldSource[]): RowMaker {
  const literal = literalCode(sources.map((source) => [source.name, sourceCode(source)]));
  const taken = ({ from, field }: FieldSource, given: readonly unknown[]): unknown =>
    field === undefined ? given[from] : fieldOf(given[from] as FieldValues, field);
  return (
    generated<RowMaker>(`return (a, b) => (${literal});`) ??
    ((...given) => Object.fromEntries(sources.map((source) => [source.name, taken(source, given)])))
  );
}

/** Like `rowMaker`, for a step that keeps the fields which it does not name. It also keeps getters and `toJSON()`. */
export function reshaper(sources: readonly FieldSource[], reshaping: Reshaping): RowMaker {
  const isJoin = reshaping.checkSides !== undefined;
  const finish = (made: Record<string, unknown>, a: unknown, b: unknown): Record<string, unknown> =>
    hasMoreThanFields(a) || (isJoin && hasMoreThanFields(b))
      ? withInstanceParts(made, (isJoin ? [a, b] : [a]) as object[], reshaping)
      : made;
  const literal = literalCode(sources.map((source) => [source.name, sourceCode(source)]));
  // After the literal, V8 knows the shape of each row, and so removes this test.
  const isPlain = (isJoin ? ["a", "b"] : ["a"]).map(
    (row) => `Object.getPrototypeOf(${row}) === Object.prototype`,
  );
  const source = `return (a, b) => { const made = ${literal}; return ${isPlain.join(" && ")} ? made : finish(made, a, b); };`;
  const fast = generated<RowMaker>(source, { finish });
  if (fast !== undefined) return fast;
  const make = rowMaker(sources);
  return (a, b) => finish(make(a, b), a, b);
}

/** Returns the code that reads a field from the arguments `a` and `b`. */
export function sourceCode({ from, field }: FieldSource): string {
  const argument = from === 0 ? "a" : "b";
  return field === undefined ? argument : fieldCode(argument, field);
}

/** Returns a `FieldSource` for each name, which copies the field of that name from the argument `from`. */
export function copied(names: readonly string[], from: 0 | 1): readonly FieldSource[] {
  return names.map((name) => ({ name, from, field: name }));
}

/**
 * Caches a value, such as a row constructor, for each list of field names. It tries the previous row's list
 * first, because most rows have the same fields.
 */
export class ByFields<T> {
  readonly #resultOf: (names: readonly string[]) => T;
  readonly #step: string;
  readonly #results = new Map<string, T>();
  #names: readonly string[] = [];
  #last: T | undefined;

  constructor(step: string, resultOf: (names: readonly string[]) => T) {
    this.#step = step;
    this.#resultOf = resultOf;
  }

  /** @throws `USER_CODE_FAILED` for a row without fields */
  of(row: unknown): T {
    const fields = flatRow(row, this.#step);
    const known = this.#names;
    let same = 0;
    for (const name in fields) {
      // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 compiles this form, unlike Object.hasOwn, without a call
      const isOwn = Object.prototype.hasOwnProperty.call(fields, name);
      if (isOwn && name !== known[same++]) same = known.length + 1;
    }
    if (same === known.length && this.#last !== undefined) return this.#last;
    const names = Object.keys(fields);
    const text = JSON.stringify(names);
    const result = this.#results.get(text) ?? this.#resultOf(names);
    if (this.#results.size < makersMax) this.#results.set(text, result);
    this.#names = names;
    this.#last = result;
    return result;
  }
}

/**
 * Returns row constructors that add or replace these fields, one for each shape of input row. Their second
 * argument is the list of the new values.
 */
export function extenderOf(step: string, fields: readonly string[]): ByFields<RowMaker> {
  return new ByFields(step, (names) =>
    reshaper(
      [...new Set([...names, ...fields])].map((name) =>
        fields.includes(name)
          ? { name, from: 1, field: fields.indexOf(name) }
          : { name, from: 0, field: name },
      ),
      { added: fields },
    ),
  );
}

/** @throws `USER_CODE_FAILED` for a row without fields */
export function flatRow(row: unknown, step: string): FieldValues {
  if (typeof row === "object" && row !== null) return row as FieldValues;
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `${step} takes rows with fields, but got ${row === null ? "null" : `a value of type ${typeof row}`}`,
  );
}

/** Returns a function that reads one field of a row. */
export function getterOf(field: string): (row: FieldValues) => unknown {
  // Generate a separate function for each field. Closures of one function share V8's inline caches, so their
  // reads of different fields would all be slow.
  return generated(`return (row) => ${fieldCode("row", field)};`) ?? ((row) => fieldOf(row, field));
}
