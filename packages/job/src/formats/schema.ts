/**
 * The types that a job may declare. Formats that store types (Parquet, Arrow, databases) support all of them,
 * as *columns*. Text formats support a subset, as *fields*.
 */

import { Decimal } from "../values/decimal.js";
import type { TemporalOf } from "../values/temporal.js";
import {
  type DecimalType,
  decimalDigitsMax,
  type ExactTimeType,
  type ExactType,
  exactTypeOf,
} from "./exact-types.js";
import { formatInvalid } from "./format-invalid.js";

interface ValueTypes {
  readonly string: string;
  readonly int32: number;
  readonly float32: number;
  readonly number: number;
  readonly bigint: bigint;
  readonly boolean: boolean;
  readonly date: Date;
  readonly timestamp: Date;
  readonly bytes: Uint8Array;
  readonly any: unknown;
}

/**
 * `int32` is a 32-bit integer, `number` a double, and `bigint` an integer of any length, such as an id.
 * `float32` is a number that is stored in 32 bits; `"float32[]"` is read as a `Float32Array`. `date` is a day
 * (midnight in UTC), `timestamp` a point in time, and `any` is for other values, such as objects.
 */
export type ColumnValueType = keyof ValueTypes;

/** The types whose values are Temporal's. In a spec, each is the type that it stands for here, with `isTemporal`. */
const temporalTypes = { instant: "timestamp", plain_date: "date" } as const;
type TemporalType = keyof typeof temporalTypes;
/** The types that every format supports beside its `ColumnValueType`s. */
type FurtherType = ExactType | TemporalType;

function temporalTypeOf(
  word: string,
): { readonly type: "timestamp" | "date"; readonly isTemporal: true } | undefined {
  return Object.hasOwn(temporalTypes, word)
    ? { type: temporalTypes[word as TemporalType], isTemporal: true }
    : undefined;
}

/** The types that `csv()` and `jsonLines()` support. */
export type FieldType = Exclude<ColumnValueType, "float32" | "bytes" | "any">;

/** For each type, whether text formats support it. */
const isInText: { readonly [T in ColumnValueType]: T extends FieldType ? true : false } = {
  string: true,
  int32: true,
  float32: false,
  number: true,
  bigint: true,
  boolean: true,
  date: true,
  timestamp: true,
  bytes: false,
  any: false,
};
const valueTypes = Object.keys(isInText) as readonly ColumnValueType[];
const fieldTypes = valueTypes.filter((type): type is FieldType => isInText[type]);

type Nullable<T extends string> = T | `${T}?`;

/** Column name → type, with `[]` for an array. `?` allows null, which is read as `undefined`: `"date?"`, `"int32?[]"`. */
export type ColumnDeclaration = Readonly<
  Record<string, Nullable<ColumnValueType | FurtherType | `${Nullable<ColumnValueType | FurtherType>}[]`>>
>;

type Listable<T extends string> = Nullable<T | `${Nullable<T>}[]`>;

interface StructType<F> {
  readonly kind: "struct";
  readonly fields: F;
}

interface ListType<T> {
  readonly kind: "list";
  readonly item: T;
}

interface MapType<T> {
  readonly kind: "map";
  readonly item: T;
}

interface OptionalType<T> {
  readonly kind: "optional";
  readonly present: T;
}

interface DecimalField {
  readonly kind: "decimal";
  readonly precision: number;
  readonly scale: number;
}

interface VectorType {
  readonly kind: "vector";
  readonly length: number;
}

type Decimals = DecimalField | OptionalType<DecimalField>;
/** Like `FieldDeclaration`, with `decimal`. */
export type FlatFields = Readonly<Record<string, FieldDeclaration[string] | Decimals>>;
/** Like `ColumnDeclaration`, with `decimal`. */
export type FlatColumns = Readonly<Record<string, ColumnDeclaration[string] | Decimals>>;

/** A type whose scalar parts are among `S`. */
type Nesting<S extends string> =
  | Listable<S | "json">
  | DecimalField
  | VectorType
  | StructType<{ readonly [name: string]: Nesting<S> }>
  | ListType<Nesting<S>>
  | MapType<Nesting<S>>
  | OptionalType<Nesting<S>>;

type PartType = Nesting<Exclude<ColumnValueType, "any"> | FurtherType>;
type JsonType = Nesting<FieldType | FurtherType>;

/** Like `ColumnDeclaration`, with `struct`, `list`, `optional` and `"json"`. */
export type NestedColumns = Readonly<Record<string, ColumnDeclaration[string] | PartType>>;

/** Like `JsonFieldDeclaration`, with `struct`, `list`, `optional` and `"json"`. */
export type NestedFields = Readonly<
  Record<string, JsonType | { readonly path: string | readonly (string | number)[]; readonly type: JsonType }>
>;

/**
 * Declares an object with these fields. Readers and writers leave out its other fields.
 *
 * @example
 * jsonLines({ fields: { actor: struct({ login: "string", age: "int32?" }) } })
 */
export function struct<const F extends Readonly<Record<string, PartType>>>(fields: F): StructType<F> {
  return { kind: "struct", fields };
}

/**
 * Declares an array whose elements have this type.
 *
 * @example
 * parquet({ fields: { items: list(struct({ sku: "string", count: "int32" })) } })
 */
export function list<const T extends PartType>(item: T): ListType<T> {
  return { kind: "list", item };
}

/**
 * Declares a `Float32Array` of this length, such as an embedding. Writers also take an array of numbers, and round them to
 * 32 bits. A value of another length is a bad record. Parquet and Arrow store a fixed-size list.
 *
 * @example
 * parquet({ fields: { text: "string", embedding: vector(384) } })
 */
export function vector(length: number): VectorType {
  return { kind: "vector", length };
}

/**
 * Declares an object with any keys, whose values have this type. Parquet and Delta Lake store it as a map with keys of text.
 *
 * @example
 * delta({ fields: { id: "bigint", labels: mapOf("string") } })
 */
export function mapOf<const T extends PartType>(item: T): MapType<T> {
  return { kind: "map", item };
}

/**
 * Allows a value to be missing or null, as `?` does after the name of a type. It is then read as `undefined`.
 *
 * @example
 * jsonLines({ fields: { address: optional(struct({ city: "string" })) } })
 */
export function optional<const T extends PartType>(present: T): OptionalType<T> {
  return { kind: "optional", present };
}

/**
 * Declares an exact number with `precision` digits, `scale` of them after the point. Its values are `Decimal`s.
 *
 * @example
 * csv({ fields: { price: decimal(12, 2) } })
 */
export function decimal(precision: number, scale: number): DecimalField {
  return { kind: "decimal", precision, scale };
}

/** Returns a decimal's text as the value that its field declares. */
export function decimalField(
  text: string | undefined,
  { isDecimal }: Pick<ColumnSpec, "isDecimal">,
): Decimal | string | undefined {
  return isDecimal === true && text !== undefined ? Decimal.from(text) : text;
}

type ValueOf<D> = D extends string
  ? NamedValue<D>
  : D extends DecimalField
    ? Decimal
    : D extends { readonly type: infer T }
      ? ValueOf<T>
      : D extends StructType<infer F>
        ? { readonly [N in keyof F]: ValueOf<F[N]> }
        : D extends ListType<"float32"> | VectorType
          ? Float32Array
          : D extends ListType<infer T>
            ? ValueOf<T>[]
            : D extends OptionalType<infer T>
              ? PartType extends T
                ? unknown
                : JsonType extends T
                  ? unknown
                  : ValueOf<T> | undefined
              : D extends MapType<infer T>
                ? { readonly [key: string]: ValueOf<T> }
                : never;

type NamedValue<D> = D extends "json"
  ? unknown
  : D extends `${infer T}?`
    ? NamedValue<T> | undefined
    : D extends "float32[]"
      ? Float32Array
      : D extends `${infer T}[]`
        ? NamedValue<T>[]
        : D extends ExactTimeType
          ? bigint
          : D extends DecimalType
            ? string
            : D extends "instant"
              ? TemporalOf<"Instant">
              : D extends "plain_date"
                ? TemporalOf<"PlainDate">
                : ValueTypes[D & ColumnValueType];

/** The row that a declaration of columns describes. */
export type ColumnRecord<F extends NestedColumns> = { readonly [N in keyof F]: ValueOf<F[N]> };

export interface ColumnSpec {
  readonly name: string;
  /** For an array, the type of its elements. */
  readonly type: ColumnValueType | ExactType;
  readonly isOptional: boolean;
  /** Present for an array. */
  readonly elements?: { readonly areOptional: boolean };
  /** Set if the values of a decimal type are `Decimal`s, and not text. */
  readonly isDecimal?: true;
  /** Set if the values of a `date` are `PlainDate`s, and those of a `timestamp` `Instant`s. */
  readonly isTemporal?: true;
  /** The zone of the times that a text has without an offset. Default: UTC. It does not apply to a `date`. */
  readonly timeZone?: string;
  /** Set if a guess reads 64-bit integers as the type `number`. Writers store them as integers again. */
  readonly isInt64?: true;
  /** Present for a nested type, except an array of scalars. `type` is then `any`. */
  readonly nested?: NestedSpec;
  /**
   * Set for a guessed type, which writers widen for later values. It is `empty` if the sample has no value, and `assumed` if
   * unknown code may have replaced the values. Writers then replace a type that they cannot widen.
   */
  readonly minimum?: "sampled" | "empty" | "assumed";
}

/** The parts of a nested type. The `name` of a part is its whole path, such as `items[].price`. */
export type NestedSpec =
  | { readonly kind: "json" }
  /** A map is a list whose items have keys in place of indices. Only a vector has a `length`. */
  | { readonly kind: "list"; readonly item: ColumnSpec; readonly isMap?: true; readonly length?: number }
  | { readonly kind: "struct"; readonly fields: readonly (readonly [key: string, part: ColumnSpec])[] };

/** The maximum number of declared fields: as many columns as a spreadsheet can have. */
export const declaredFieldsMax: number = 16_384;

/** @throws `JOB_INVALID` for an unknown type, or too few or too many columns */
export function columnSpecs(owner: string, fields: NestedColumns): ColumnSpec[] {
  return entriesOf(owner, fields).map(([name, declared]) =>
    specOf({ owner, types: valueTypes }, name, declared),
  );
}

interface Declaring {
  readonly owner: string;
  /** The scalar types that are allowed, beside the exact ones. */
  readonly types: readonly ColumnValueType[];
}

function specOf(at: Declaring, name: string, declared: NestedColumns[string]): ColumnSpec {
  const { owner, types } = at;
  // The type of an `any` part would depend on the rows.
  const inside = { owner, types: types.filter((type) => type !== "any") };
  const own = { name, type: "any", isOptional: false } as const;
  if (typeof declared === "string") {
    const [, word = "", array, optional] = /^([^?[]+)(\??\[\])?(\?)?$/.exec(declared) ?? [];
    const isOptional = optional !== undefined;
    if (word === "json" && array === undefined) return { ...own, isOptional, nested: { kind: "json" } };
    if (word === "json") return { ...specOf(at, name, list(array === "[]" ? "json" : "json?")), isOptional };
    const type = types.find((known) => known === word) ?? exactTypeOf(word);
    const elements = array === undefined ? {} : { elements: { areOptional: array === "?[]" } };
    if (type !== undefined) return { name, type, isOptional, ...elements };
    const temporal = temporalTypeOf(word);
    if (temporal !== undefined) return { name, ...temporal, isOptional, ...elements };
  } else if (declared?.kind === "decimal") {
    const type = exactTypeOf(`decimal(${declared.precision},${declared.scale})`);
    if (type !== undefined) return { ...own, type, isDecimal: true };
    throw formatInvalid(
      `${owner}: field "${name}" needs a precision of 1 to ${decimalDigitsMax} digits, and a scale from 0 to the precision, as in decimal(12, 2)`,
    );
  } else if (declared?.kind === "vector") return { ...own, nested: vectorSpec(owner, name, declared) };
  else if (declared?.kind === "optional") return { ...specOf(at, name, declared.present), isOptional: true };
  else if (declared?.kind === "list") {
    const item = specOf(inside, `${name}[]`, declared.item);
    return nestingOf(item) === undefined
      ? { ...item, name, isOptional: false, elements: { areOptional: item.isOptional } }
      : { ...own, nested: { kind: "list", item } };
  } else if (declared?.kind === "map")
    return {
      ...own,
      nested: { kind: "list", item: specOf(inside, `${name}.*`, declared.item), isMap: true },
    };
  else if (declared?.kind === "struct") {
    const fields = entriesOf(`${owner}: the struct "${name}"`, declared.fields ?? {}).map(
      ([key, part]) => [key, specOf(inside, `${name}.${key}`, part)] as const,
    );
    return { ...own, nested: { kind: "struct", fields } };
  }
  throw unknownType(
    owner,
    name,
    types,
    '"[]" for an array and "?"',
    '; or as struct({ … }), list(…), mapOf(…), vector(n) or "json"',
  );
}

function vectorSpec(owner: string, name: string, { length }: VectorType): NestedSpec {
  if (typeof length !== "number" || length < 1 || (length | 0) !== length)
    throw formatInvalid(`${owner}: field "${name}" needs a positive whole length, as in vector(384)`);
  return { kind: "list", item: { name: `${name}[]`, type: "float32", isOptional: false }, length };
}

/** Returns the parts of a type, also for an array of scalars; undefined for a scalar. */
export function nestingOf(spec: ColumnSpec): NestedSpec | undefined {
  if (spec.elements === undefined) return spec.nested;
  const { name, elements, ...item } = spec;
  return { kind: "list", item: { ...item, name: `${name}[]`, isOptional: elements.areOptional } };
}

/** Whether a writer takes the column's type from its values. */
export function isInferred({ type, nested }: ColumnSpec): boolean {
  return type === "any" && nested === undefined;
}

/** The type of a column's values or elements, as it is declared. */
export function scalarTypeText({ type, isTemporal }: Pick<ColumnSpec, "type" | "isTemporal">): string {
  return !isTemporal ? type : type === "date" ? "plain_date" : "instant";
}

/** The column's type as it is declared, without the `?` at its end. */
export function columnTypeText(column: ColumnSpec): string {
  const [type, { elements }] = [scalarTypeText(column), column];
  return elements === undefined ? type : `${type}${elements.areOptional ? "?" : ""}[]`;
}

/** Field name → type; with `?`, a field that may be missing or null, and is then `undefined`. */
export type FieldDeclaration = Readonly<Record<string, Nullable<FieldType | FurtherType>>>;

/**
 * Like `FieldDeclaration`, but a field may also select a nested value. Its `path` is a dotted string or an
 * array of keys and indices.
 */
export type JsonFieldDeclaration = Readonly<
  Record<
    string,
    | FieldDeclaration[string]
    | { readonly path: string | readonly (string | number)[]; readonly type: FieldDeclaration[string] }
  >
>;

export interface FieldOptions<F extends NestedFields> {
  readonly fields: F;
}

/** The record that a declaration of fields describes. */
export type DeclaredRecord<F extends NestedFields> = { readonly [N in keyof F]: ValueOf<F[N]> };

/** The type of a declared field, and whether it may be missing. */
export interface FieldSpec {
  readonly name: string;
  /** `any` if the type is nested. */
  readonly type: FieldType | ExactType | "any";
  readonly isOptional: boolean;
  /** Set if the values of a decimal type are `Decimal`s, and not text. */
  readonly isDecimal?: true;
  /** Set if the values of a `date` are `PlainDate`s, and those of a `timestamp` `Instant`s. */
  readonly isTemporal?: true;
  /** The zone of the times that a text has without an offset. Default: UTC. It does not apply to a `date`. */
  readonly timeZone?: string;
  readonly nested?: NestedSpec;
  /** The path of a nested JSON value. Default: the field's name. */
  readonly path?: readonly string[];
  /** The pattern of a date or timestamp that is not written in ISO 8601. */
  readonly dateFormat?: string;
  /**
   * Set if several fields share a pattern that has the day before the month, so it may be intended for
   * another field.
   */
  readonly sharesDateFormat?: true;
}

/** @throws `JOB_INVALID` for an unknown type, or too few or too many fields */
export function fieldSpecs(owner: string, fields: FlatFields): FieldSpec[] {
  return entriesOf(owner, fields).map(([name, declared]) => {
    const isNamed =
      typeof declared === "string" ? !/^json\b/.test(declared) : !Object.hasOwn(declared ?? {}, "kind");
    const spec = isNamed ? undefined : specOf({ owner, types: fieldTypes }, name, declared);
    if (spec !== undefined && nestingOf(spec) === undefined) return spec as FieldSpec;
    if (spec !== undefined)
      throw formatInvalid(
        `${owner}: field "${name}" is nested, which this format cannot hold; declare it as "string" and use JSON.parse, or use jsonLines() or parquet()`,
      );
    const [word, isOptional] = [String(declared).replace(/\?$/, ""), String(declared).endsWith("?")];
    const temporal = temporalTypeOf(word);
    if (temporal !== undefined) return { name, ...temporal, isOptional };
    const type = fieldTypes.find((known) => known === word) ?? exactTypeOf(word);
    if (type === undefined) throw unknownType(owner, name, fieldTypes, '"?"');
    return { name, type, isOptional };
  });
}

/** Like `fieldSpecs`, for JSON fields, which may be nested and may have paths. */
export function jsonFieldSpecs(owner: string, fields: NestedFields): FieldSpec[] {
  return entriesOf(owner, fields).map(([name, declared]) => {
    const hasPath = typeof declared === "object" && declared !== null && !("kind" in declared);
    const spec = specOf({ owner, types: fieldTypes }, name, hasPath ? declared.type : declared);
    const nested = nestingOf(spec);
    const field: FieldSpec =
      nested === undefined ? (spec as FieldSpec) : { name, type: "any", isOptional: spec.isOptional, nested };
    if (!hasPath) return field;
    const { path } = declared;
    const keys: unknown = typeof path === "string" && path !== "" ? path.split(".") : path;
    if (
      !Array.isArray(keys) ||
      keys.length === 0 ||
      !keys.every((key) => typeof key === "string" || Number.isInteger(key))
    )
      throw formatInvalid(
        `${owner}: field "${field.name}" needs a path such as "repo.name" or ["repo", "name"]`,
      );
    if (typeof path === "string" && /^\$\.|\[\d+\]/.test(path))
      throw formatInvalid(
        `${owner}: write the path of field "${field.name}" as in "commits.0.sha", or as an array of keys`,
      );
    return { ...field, path: keys.map(String) };
  });
}

/** Whether the values of a type are Dates, unless its spec has `isTemporal`. */
export function isDateType(type: string): type is "date" | "timestamp" {
  return type === "date" || type === "timestamp";
}

function entriesOf<T>(owner: string, fields: Readonly<Record<string, T>>): [string, T][] {
  const entries = Object.entries(fields);
  if (entries.length < 1 || entries.length > declaredFieldsMax)
    throw formatInvalid(`${owner}: declare 1 to ${declaredFieldsMax} fields`);
  return entries;
}

function unknownType(owner: string, name: string, known: readonly string[], marks: string, more = ""): Error {
  const all = known.map((type) => `"${type}"`).join(", ");
  return formatInvalid(
    `${owner}: field "${name}" must be declared as one of ${all}, "instant", "plain_date", "timestamp_us", "timestamp_ns" or "decimal(12,2)" of up to ${decimalDigitsMax} digits, with ${marks} if it may be missing${more}`,
  );
}

/** A row whose fields the compiler does not know. */
// biome-ignore lint/suspicious/noExplicitAny: as with JSON.parse, a script may use any field without declaring it
export type AnyRow = Record<string, any>;
