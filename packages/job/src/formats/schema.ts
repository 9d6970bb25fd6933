/**
 * The types that a job may declare. Formats that store types (Parquet, Arrow, databases) support all of them,
 * as *columns*. Text formats support a subset, as *fields*.
 */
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
  Record<string, Nullable<ColumnValueType | ExactType | `${Nullable<ColumnValueType | ExactType>}[]`>>
>;

type ValueOf<D> = D extends { readonly type: infer T }
  ? ValueOf<T>
  : D extends `${infer T}?`
    ? ValueOf<T> | undefined
    : D extends "float32[]"
      ? Float32Array
      : D extends `${infer T}[]`
        ? ValueOf<T>[]
        : D extends ExactTimeType
          ? bigint
          : D extends DecimalType
            ? string
            : ValueTypes[D & ColumnValueType];

/** The row that a declaration of columns describes. */
export type ColumnRecord<F extends ColumnDeclaration> = { readonly [N in keyof F]: ValueOf<F[N]> };

export interface ColumnSpec {
  readonly name: string;
  /** For an array, the type of its elements. */
  readonly type: ColumnValueType | ExactType;
  readonly isOptional: boolean;
  /** Present for an array. */
  readonly elements?: { readonly areOptional: boolean };
}

/** The maximum number of declared fields: as many columns as a spreadsheet can have. */
export const declaredFieldsMax: number = 16_384;

/** @throws `JOB_INVALID` for an unknown type, or too few or too many columns */
export function columnSpecs(owner: string, fields: ColumnDeclaration): ColumnSpec[] {
  return entriesOf(owner, fields).map(([name, declared]) => {
    const [, word = "", array, optional] = /^([^?[]+)(\??\[\])?(\?)?$/.exec(declared) ?? [];
    const type = valueTypes.find((known) => known === word) ?? exactTypeOf(word);
    if (type === undefined) throw unknownType(owner, name, valueTypes, '"[]" for an array and "?"');
    const elements = array === undefined ? {} : { elements: { areOptional: array === "?[]" } };
    return { name, type, isOptional: optional !== undefined, ...elements };
  });
}

/** The column's type as it is declared, without the `?` at its end. */
export function columnTypeText({ type, elements }: ColumnSpec): string {
  return elements === undefined ? type : `${type}${elements.areOptional ? "?" : ""}[]`;
}

/** Field name → type; with `?`, a field that may be missing or null, and is then `undefined`. */
export type FieldDeclaration = Readonly<Record<string, Nullable<FieldType | ExactType>>>;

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

export interface FieldOptions<F extends JsonFieldDeclaration> {
  readonly fields: F;
}

/** The record that a declaration of fields describes. */
export type DeclaredRecord<F extends JsonFieldDeclaration> = { readonly [N in keyof F]: ValueOf<F[N]> };

/** The type of a declared field, and whether it may be missing. */
export interface FieldSpec {
  readonly name: string;
  readonly type: FieldType | ExactType;
  readonly isOptional: boolean;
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
export function fieldSpecs(owner: string, fields: FieldDeclaration): FieldSpec[] {
  return entriesOf(owner, fields).map(([name, declared]) => {
    const type =
      fieldTypes.find((known) => declared === known || declared === `${known}?`) ??
      exactTypeOf(String(declared).replace(/\?$/, ""));
    if (type === undefined) throw unknownType(owner, name, fieldTypes, '"?"');
    return { name, type, isOptional: declared.endsWith("?") };
  });
}

/** Like `fieldSpecs`, for JSON fields, which may have paths. */
export function jsonFieldSpecs(owner: string, fields: JsonFieldDeclaration): FieldSpec[] {
  const entries = Object.entries(fields);
  const types = entries.map(([name, declared]) => [
    name,
    typeof declared === "object" ? declared?.type : declared,
  ]);
  return fieldSpecs(owner, Object.fromEntries(types)).map((field, index) => {
    const declared = entries[index]![1];
    if (typeof declared !== "object") return field;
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

/** Whether the values of a type are Dates. */
export function isDateType(type: string): type is "date" | "timestamp" {
  return type === "date" || type === "timestamp";
}

function entriesOf(owner: string, fields: ColumnDeclaration): [string, string][] {
  const entries = Object.entries(fields);
  if (entries.length < 1 || entries.length > declaredFieldsMax)
    throw formatInvalid(`${owner}: declare 1 to ${declaredFieldsMax} fields`);
  return entries;
}

function unknownType(owner: string, name: string, known: readonly string[], marks: string): Error {
  const all = known.map((type) => `"${type}"`).join(", ");
  return formatInvalid(
    `${owner}: field "${name}" must be declared as one of ${all}, "timestamp_us", "timestamp_ns" or "decimal(12,2)" of up to ${decimalDigitsMax} digits, with ${marks} if it may be missing`,
  );
}
