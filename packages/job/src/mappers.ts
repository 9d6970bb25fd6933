/**
 * The built-in mappers, and the `identity` reducer.
 *
 * Each is an ordinary function, which the engine calls by default. Its `builtIn` property describes what it
 * does, so that a kernel can do the same directly on the input bytes.
 */
import { FanfoldError } from "./errors/fanfold-error.js";
import type { Emit, Key } from "./values/key.js";

/** A field name of an object, or an index of a tuple. */
export type FieldName = string | number;

export type MapperSpec =
  /** Emits the key with the value 1. Without `fields`, the key is the record; with several, it is a tuple. */
  | { readonly kind: "countEach"; readonly fields: readonly FieldName[] | undefined }
  /** Emits the key with the record as its value, or only the fields in `pick`. */
  | {
      readonly kind: "keyBy";
      readonly fields: readonly FieldName[];
      readonly isTuple: boolean;
      readonly pick: readonly FieldName[] | undefined;
    }
  | { readonly kind: "pick"; readonly fields: readonly FieldName[] };

/**
 * Marks a built-in function. It is recognized by this property, because a job's bundle has its own copy of
 * this module.
 */
export interface BuiltIn<S> {
  readonly builtIn: S;
}

/** Returns the spec of a built-in mapper, or undefined for any other function. @internal */
export function mapperSpecOf(map: unknown): MapperSpec | undefined {
  return (map as Partial<BuiltIn<MapperSpec>> | undefined)?.builtIn;
}

/** Whether `reduce` is `identity()`. @internal */
export function isIdentity(reduce: unknown): boolean {
  return (
    typeof reduce === "function" && (reduce as Partial<BuiltIn<ReducerSpec>>).builtIn?.kind === "identity"
  );
}

declare const emits: unique symbol;

/**
 * Describes a mapper's output at the type level. `Key` and `Value` are a field, a tuple of fields, or `null`
 * for the whole record. `Value` can also be 1.
 */
interface Emits<Key, Value> {
  readonly key: Key;
  readonly value: Value;
}

/**
 * A built-in `map` function. A generic function could not pass its record type on to the rest of the job. So
 * `E` describes its output at compile time, and `KeyEmitted` and `ValueEmitted` derive the types from it.
 */
export interface BuiltInMapper<E extends Emits<unknown, unknown>> extends BuiltIn<MapperSpec> {
  (record: never, emit: never): void;
  readonly [emits]?: E;
}

/** Any built-in mapper. */
export type AnyBuiltInMapper = BuiltInMapper<Emits<unknown, unknown>>;

/** The key type that mapper `M` emits for records `I`; `never` if the field is missing or cannot be a key. */
export type KeyEmitted<I, M> =
  M extends BuiltInMapper<Emits<infer K, unknown>>
    ? K extends readonly FieldName[]
      ? TupleOf<I, K>
      : K extends keyof I
        ? AsKey<I[K]>
        : K extends null
          ? AsKey<I>
          : K extends "always null"
            ? null
            : never
    : never;

/** The value that mapper `M` emits for records `I`. */
export type ValueEmitted<I, M> =
  M extends BuiltInMapper<Emits<unknown, infer V>>
    ? V extends readonly FieldName[]
      ? Picked<I, V>
      : V extends null
        ? I
        : number
    : never;

type AsKey<T> = T extends Key ? T : never;

type TupleOf<I, F extends readonly FieldName[]> = F[number] extends keyof I
  ? { readonly [N in keyof F]: F[N] extends keyof I ? AsKey<I[F[N]]> : never }
  : never;

/** The result type of `pick(…)`: the value of a single field, or an object with several. */
export type Picked<I, F extends readonly FieldName[]> = F[number] extends keyof I
  ? F extends readonly [infer N extends keyof I]
    ? I[N]
    : { readonly [N in F[number]]: I[N] }
  : never;

/**
 * Emits each record as a key with the value 1. With a field name, the key is that field; with several, it is the tuple of those
 * fields.
 * Lower level: prefer `groupBy` with `count()` in a pipeline.
 *
 * @example
 * defineJob({ name: "words", input: words(), map: countEach(), combine: sum(), reduce: sum() })
 */
export function countEach(): BuiltInMapper<Emits<null, 1>>;
export function countEach<F extends FieldName>(field: F): BuiltInMapper<Emits<F, 1>>;
export function countEach<const F extends readonly [FieldName, FieldName, ...FieldName[]]>(
  ...fields: F
): BuiltInMapper<Emits<F, 1>>;
export function countEach(...fields: FieldName[]): unknown {
  checkFields("countEach", fields);
  if (fields.length === 0) {
    const map = (record: Key, emit: Emit<Key, number>): void => emit(record, 1);
    return Object.assign(map, { builtIn: { kind: "countEach", fields: undefined } });
  }
  const keyOf = keyGetter(fields, fields.length > 1);
  const map = (record: object, emit: Emit<Key, number>): void => emit(keyOf(record), 1);
  return Object.assign(map, { builtIn: { kind: "countEach", fields } });
}

/**
 * Selects one field, or several as an object. Pass it to `keyBy` to choose the value, or use it as a mapper that emits the key
 * `null`.
 * Lower level: prefer `select` in a pipeline.
 */
export function pick<const F extends readonly [FieldName, ...FieldName[]]>(
  ...fields: F
): BuiltInMapper<Emits<"always null", F>> {
  checkFields("pick", fields);
  if (fields.length === 0) throw new FanfoldError("JOB_INVALID", "pick: specify at least one field");
  const pickFrom = valueGetter(fields);
  const map = (record: object, emit: Emit<null, unknown>): void => emit(null, pickFrom(record));
  return Object.assign(map, { builtIn: { kind: "pick", fields } }) as never;
}

/**
 * Emits each record with one of its fields as the key. With an array of fields, the key is their tuple. The value is the whole
 * record, or the fields that `pick(…)` selects.
 * Lower level: prefer `groupBy` in a pipeline.
 *
 * @example
 * keyBy(["path", "status"], pick("bytes"))
 */
export function keyBy<F extends FieldName>(field: F): BuiltInMapper<Emits<F, null>>;
export function keyBy<F extends FieldName, P extends readonly FieldName[]>(
  field: F,
  value: BuiltInMapper<Emits<"always null", P>>,
): BuiltInMapper<Emits<F, P>>;
export function keyBy<const F extends readonly FieldName[]>(fields: F): BuiltInMapper<Emits<F, null>>;
export function keyBy<const F extends readonly FieldName[], P extends readonly FieldName[]>(
  fields: F,
  value: BuiltInMapper<Emits<"always null", P>>,
): BuiltInMapper<Emits<F, P>>;
export function keyBy(key: FieldName | readonly FieldName[], value?: BuiltIn<MapperSpec>): unknown {
  const isTuple = Array.isArray(key);
  const fields: FieldName[] = isTuple ? [...key] : [key];
  checkFields("keyBy", fields);
  if (value !== undefined && value.builtIn?.kind !== "pick") {
    throw new FanfoldError("JOB_INVALID", "keyBy: the value must be pick(…)");
  }
  const picked = value?.builtIn.fields;
  const keyOf = keyGetter(fields, isTuple);
  const pickFrom = picked === undefined ? (record: object): unknown => record : valueGetter(picked);
  const map = (record: object, emit: Emit<Key, unknown>): void => emit(keyOf(record), pickFrom(record));
  return Object.assign(map, { builtIn: { kind: "keyBy", fields, isTuple, pick: picked } });
}

export type ReducerSpec = { readonly kind: "identity" };

/** The type has no parameters, so that it does not affect the inference of a job's types. */
export type Identity = () => void;

/**
 * A reducer that emits every pair unchanged, for jobs that only sort or repartition. Strings and bytes reach the writer undecoded.
 * To sort binary records, use it with `fixedRecords()` as input and output, and `map: keyBy("key", pick("value"))`.
 * Lower level: prefer `orderBy` in a pipeline.
 */
export function identity(): Identity {
  const reduce = (key: unknown, values: Iterable<unknown>, emit: Emit<unknown, unknown>): void => {
    for (const value of values) emit(key, value);
  };
  return Object.assign(reduce, { builtIn: { kind: "identity" as const } }) as never;
}

function checkFields(mapper: string, fields: readonly unknown[]): void {
  for (const field of fields) {
    if (typeof field === "string" || Number.isSafeInteger(field)) continue;
    throw new FanfoldError("JOB_INVALID", `${mapper}: a field must be a name or an index`);
  }
}

function keyGetter(fields: readonly FieldName[], isTuple: boolean): (record: object) => Key {
  const [first = ""] = fields;
  if (!isTuple) return (record) => fieldOf(record, first) as Key;
  return (record) => fields.map((field) => fieldOf(record, field) as Key);
}

function valueGetter(fields: readonly FieldName[]): (record: object) => unknown {
  const [first = ""] = fields;
  if (fields.length === 1) return (record) => fieldOf(record, first);
  return (record) => Object.fromEntries(fields.map((field) => [field, fieldOf(record, field)]));
}

/**
 * Reads a field, ignoring properties of `Object.prototype` such as `constructor`. Other inherited properties
 * count, because rows of `csv()` use them to match similar column names.
 */
export function fieldOf(record: object, field: FieldName): unknown {
  const isField = Object.hasOwn(record, field) || !(field in Object.prototype);
  return isField ? (record as Readonly<Record<FieldName, unknown>>)[field] : undefined;
}
