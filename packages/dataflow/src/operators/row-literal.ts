/**
 * Compiles functions that make rows with given fields. A literal is ten times as fast as a spread or a loop over names, and all rows get one
 * shape. A field's name enters the source only as a JSON string.
 */
import { FanfoldError, fieldOf } from "@fanfold/job";

/** A field of the new row: a field of the first or second argument or, without `field`, that argument itself. */
export interface FieldSource {
  readonly name: string;
  readonly from: 0 | 1;
  readonly field?: string | number | undefined;
}

export type RowMaker = (first: unknown, second?: unknown) => Record<string, unknown>;

type Fields = Readonly<Record<string | number, unknown>>;

/** Rows of many shapes must not fill the memory with code. */
const makersMax = 1_000;
const makers = new Map<string, RowMaker>();

export function rowMaker(sources: readonly FieldSource[]): RowMaker {
  const fields = sources.map(({ name, from, field }) => {
    const argument = from === 0 ? "a" : "b";
    const key = JSON.stringify(field);
    const read = field === undefined ? argument : `${argument}[${key}]`;
    const isInherited = field !== undefined && field in Object.prototype;
    // `"__proto__": x` would set the prototype.
    return `${name === "__proto__" ? '["__proto__"]' : JSON.stringify(name)}: ${isInherited ? `Object.hasOwn(${argument}, ${key}) ? ${read} : undefined` : read}`;
  });
  const source = `return { ${fields.join(", ")} };`;
  const maker = makers.get(source) ?? (makers.size < makersMax ? compiled(source) : undefined);
  if (maker !== undefined) return maker;
  return (...given) =>
    Object.fromEntries(
      sources.map(({ name, from, field }) => [
        name,
        field === undefined ? given[from] : fieldOf(given[from] as Fields, field),
      ]),
    );
}

/** Returns `undefined` where generating code is forbidden. */
function compiled(source: string): RowMaker | undefined {
  try {
    const maker = new Function("a", "b", source) as RowMaker;
    makers.set(source, maker);
    return maker;
  } catch {
    return undefined;
  }
}

/** Returns the sources that copy these fields of an argument. */
export function copied(names: readonly string[], from: 0 | 1): readonly FieldSource[] {
  return names.map((name) => ({ name, from, field: name }));
}

/** Remembers a result for the field names of the last row, because most rows have the same. */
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
    const names = Object.keys(flatRow(row, this.#step));
    const known = this.#names;
    let same = 0;
    while (same < names.length && names[same] === known[same]) same += 1;
    if (same === names.length && same === known.length && this.#last !== undefined) return this.#last;
    const text = JSON.stringify(names);
    const result = this.#results.get(text) ?? this.#resultOf(names);
    if (this.#results.size < makersMax) this.#results.set(text, result);
    this.#names = names;
    this.#last = result;
    return result;
  }
}

/** @throws `USER_CODE_FAILED` for a row without fields */
export function flatRow(row: unknown, step: string): Fields {
  if (typeof row === "object" && row !== null) return row as Fields;
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `${step} takes rows with fields, but got ${row === null ? "null" : `a value of type ${typeof row}`}`,
  );
}

/** Returns a function that reads one field of a row. */
export function getterOf(field: string): (row: Fields) => unknown {
  return field in Object.prototype ? (row) => fieldOf(row, field) : (row) => row[field];
}
