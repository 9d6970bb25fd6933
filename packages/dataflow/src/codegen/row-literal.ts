/**
 * Creates rows with given fields, from generated object literals. A literal is ten times as fast as a spread or a
 * loop over names, and all rows get one shape.
 */
import {
  FanfoldError,
  fieldCode,
  fieldOf,
  generated,
  isInstanceCopy,
  isLiteral,
  literalCode,
  lostFields,
  lostFieldsOf,
  setField,
  withLostFields,
} from "@fanfold/job";
import { FieldShapes } from "@fanfold/records";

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
/** Compiling costs as much as copying hundreds of rows. A step does it for its first shapes, and for those that prove common. */
const [shapesCompiledAtOnce, rowsToCompile] = [8, 256];

export function rowMaker(sources: readonly FieldSource[]): RowMaker {
  const literal = literalCode(sources.map((source) => [source.name, sourceCode(source)]));
  return generated<RowMaker>(`return (a, b) => (${literal});`) ?? ((a, b) => rowOf(sources, a, b));
}

function rowOf(sources: readonly FieldSource[], a: unknown, b: unknown): Record<string, unknown> {
  const row: Record<string, unknown> = {};
  for (const { name, from, field } of sources) {
    const given = from === 0 ? a : b;
    setField(row, name, field === undefined ? given : fieldOf(given as FieldValues, field));
  }
  return row;
}

interface Reshaping {
  /** The fields that the step names, and that must therefore not be lost. */
  readonly named?: readonly string[];
  readonly isJoin?: boolean;
}

/** Like `rowMaker`, for a step that keeps the fields which it does not name. It also keeps the lost names of an instance copy. */
export function reshaper(
  sources: readonly FieldSource[],
  { named = [], isJoin }: Reshaping,
  isCommon: boolean,
): RowMaker {
  const finish = (made: Record<string, unknown>, a: unknown, b: unknown): Record<string, unknown> => {
    if (!isInstanceCopy(a) && !(isJoin && isInstanceCopy(b))) return made;
    // The read of a lost field throws.
    for (const name of named) fieldOf(a as object, name);
    return withLostFields(made, [...lostFieldsOf(a), ...lostFieldsOf(b)]);
  };
  const looping: RowMaker = (a, b) => finish(rowOf(sources, a, b), a, b);
  if (!isCommon) return looping;
  const literal = literalCode(sources.map((source) => [source.name, sourceCode(source)]));
  // After the literal, V8 knows the shape of each row, and so removes this test.
  const isPlain = (isJoin ? ["a", "b"] : ["a"]).map(
    (row) => `Object.getPrototypeOf(${row}) === Object.prototype && !(lostFields in ${row})`,
  );
  // A proxy may throw for a symbol.
  const source = `return (a, b) => { const made = ${literal}; try { if (${isPlain.join(" && ")}) return made; } catch {} return finish(made, a, b); };`;
  return generated<RowMaker>(source, { finish, lostFields }) ?? looping;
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

/** @param isCommon whether code for this shape is worth compiling */
type ResultOf<T> = (names: readonly string[], isCommon: boolean) => T;

/** Caches a value, such as a row constructor, for each list of field names. */
export class ByFields<T> {
  readonly #resultOf: ResultOf<T>;
  readonly #step: string;
  readonly #ofAny: T | undefined;
  readonly #shapes = new FieldShapes<T>();
  #known = 0;
  #compiled = 0;

  /** @param ofAny serves the shapes that are not common, in place of a result for each */
  constructor(step: string, resultOf: ResultOf<T>, ofAny?: T) {
    this.#step = step;
    this.#resultOf = resultOf;
    this.#ofAny = ofAny;
  }

  /** @throws `USER_CODE_FAILED` for a row without fields */
  of(row: unknown): T {
    const shape = this.#shapes.of(flatRow(row, this.#step));
    if (shape === undefined) return this.#ofAny ?? this.#resultOf(Object.keys(row as object), false);
    if (shape.value === undefined) {
      const isFirst = this.#known++ < shapesCompiledAtOnce;
      shape.value = (isFirst ? undefined : this.#ofAny) ?? this.#resultOf(shape.names, isFirst);
      if (isFirst) shape.objects = rowsToCompile;
    } else if (shape.objects === rowsToCompile && this.#compiled++ < makersMax)
      shape.value = this.#resultOf(shape.names, true);
    return shape.value;
  }
}

/**
 * Returns row constructors that add or replace these fields, one for each shape of input row. Their second
 * argument is the list of the new values.
 * @param keepsShape whether a row is known to have the same fields when its constructor is called
 */
export function extenderOf(step: string, fields: readonly string[], keepsShape = false): ByFields<RowMaker> {
  const added = new Map(fields.map((name, field): [string, FieldSource] => [name, { name, from: 1, field }]));
  const makerOf = (names: readonly string[], isCommon: boolean): RowMaker => {
    const sources = names.map((name): FieldSource => added.get(name) ?? { name, from: 0, field: name });
    for (const source of added.values()) if (!names.includes(source.name)) sources.push(source);
    return reshaper(sources, {}, isCommon);
  };
  const ofAny: RowMaker = (given, values) => {
    const row = given as object;
    // A spread copies symbols too, and reads the fields that are replaced.
    if (!isLiteral(row) || Object.getOwnPropertySymbols(row).length > 0 || fields.some((name) => name in row))
      return makerOf(Object.keys(row), false)(row, values);
    const made = { ...row };
    for (const { name, field } of added.values()) made[name] = (values as FieldValues)[field!];
    return made;
  };
  return new ByFields(step, makerOf, keepsShape ? ofAny : undefined);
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
