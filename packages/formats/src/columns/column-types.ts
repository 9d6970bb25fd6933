/**
 * Determines the column types of a Parquet or Arrow output: from the writer's or the plan's declaration, or
 * else from the first rows. Undeclared whole numbers are written as doubles, because another task's file may
 * have fractions in the same column, and programs that read both files use the type of the first.
 */

import {
  asDate,
  type ColumnSpec,
  type ColumnValueType,
  Decimal,
  decimalDigitsMax,
  digitsOf,
  type ExactType,
  FanfoldError,
  finerNanosOf,
  isByteArray,
  isDateObject,
  isDecimalType,
  isExactTime,
  nestedValue,
  nestingOf,
  ownField,
  type PartRules,
  roundingAdvice,
  timeKindOf,
  timeOfNanos,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { decimalValue, writtenTime } from "../values/exact-values.js";
import { isFields, jsonColumnText } from "../values/json-text.js";
import { isWholeDay } from "../values/whole-days.js";
import { isExactInteger } from "../values/whole-numbers.js";
import { commonTime, isTimeType, timeTypeOf } from "./time-types.js";

/** The type of a column or of a nested part of it. `nothing` means that all values so far were missing. */
export type ColumnType = Pick<ColumnSpec, "minimum"> & {
  /** Set for timestamps without a time zone. */
  readonly isLocal?: true;
} & (
    | { readonly kind: Exclude<ColumnValueType, "any"> | ExactType | "json" | "nothing" }
    /** The items of a map are objects with a `key` and a `value`. Only a vector has a `length`. */
    | { readonly kind: "list"; readonly item: ColumnType; readonly isMap?: true; readonly length?: number }
    | { readonly kind: "object"; readonly fields: ReadonlyMap<string, ColumnType> }
  );

type Scalar = Exclude<ColumnValueType, "any">;

/** Arrays and typed arrays are lists, except for `Uint8Array`, which is bytes. */
export function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value && !isByteArray(value));
}

/** The type of a single value. @throws `UnfitValue` */
function typeOf(value: unknown, name: string): ColumnType {
  if (value === null || value === undefined) return { kind: "nothing" };
  const time = timeTypeOf(value);
  if (time !== undefined) return time;
  if (value instanceof Decimal)
    return { kind: `decimal(${decimalDigitsMax},${Math.min(value.scale, decimalDigitsMax)})` };
  if (isByteArray(value)) return { kind: "bytes" };
  if (value instanceof Float32Array) return { kind: "list", item: { kind: "float32" } };
  if (isList(value)) return { kind: "list", item: typeOfAll(Array.from(value), `${name}[]`) };
  if (isFields(value)) {
    const fields = Object.entries(value).map(
      ([field, inner]) => [field, typeOf(inner, `${name}.${field}`)] as const,
    );
    return { kind: "object", fields: new Map(fields) };
  }
  const kind = typeof value;
  if (kind === "string" || kind === "number" || kind === "bigint" || kind === "boolean") return { kind };
  throw unfit(name, `cannot hold ${value instanceof Object ? value.constructor.name : kind}`);
}

/** Returns a type that can hold all the values. @throws `UnfitValue` if there is none */
export function typeOfAll(values: readonly unknown[], name: string): ColumnType {
  return values.reduce<ColumnType>((type, value) => commonType(type, typeOf(value, name), name), {
    kind: "nothing",
  });
}

export function commonType(a: ColumnType, b: ColumnType, name: string): ColumnType {
  if (a.kind === "nothing") return b;
  if (b.kind === "nothing") return a;
  if (a.kind === "list" && b.kind === "list")
    return {
      ...(a.length === b.length ? a : { kind: "list" }),
      item: commonType(a.item, b.item, `${name}[]`),
    };
  if (a.kind === "object" && b.kind === "object") {
    const fields = new Map(a.fields);
    for (const [field, type] of b.fields) {
      fields.set(field, commonType(fields.get(field) ?? { kind: "nothing" }, type, `${name}.${field}`));
    }
    return { kind: "object", fields };
  }
  if (isTimeType(a) && isTimeType(b)) return commonTime(a, b);
  if (a.kind === b.kind) return a;
  if (isDecimalType(a.kind) && isDecimalType(b.kind))
    return {
      kind: `decimal(${decimalDigitsMax},${Math.max(digitsOf(a.kind).scale, digitsOf(b.kind).scale)})`,
    };
  if ([a, b].every(({ kind }) => ["number", "float32", "int32"].includes(kind))) return { kind: "number" };
  // A column of 64-bit integers is read as a mix of numbers and bigints. A fraction among them is rejected
  // when it is stored.
  if ([a, b].every(({ kind }) => kind === "number" || kind === "bigint")) return { kind: "bigint" };
  throw unfit(name, `holds values of types ${a.kind} and ${b.kind}`);
}

/** Whether a type, or a scalar part of it, passes the test. */
export function hasLeaf(type: ColumnType, test: (leaf: ColumnType) => boolean): boolean {
  if (type.kind === "list") return hasLeaf(type.item, test);
  return type.kind === "object" ? [...type.fields.values()].some((part) => hasLeaf(part, test)) : test(type);
}

export function hasVector(type: ColumnType | undefined): boolean {
  if (type?.kind === "list") return type.length !== undefined || hasVector(type.item);
  return type?.kind === "object" && [...type.fields.values()].some(hasVector);
}

export function hasMap(type: ColumnType | undefined): boolean {
  if (type?.kind === "list") return type.isMap ?? hasMap(type.item);
  return type?.kind === "object" && [...type.fields.values()].some(hasMap);
}

/** Whether the type, or a part of it, is not known for lack of values. */
export function lacksType(type: ColumnType): boolean {
  if (type.kind === "list") return lacksType(type.item);
  return type.kind === "object" ? [...type.fields.values()].some(lacksType) : type.kind === "nothing";
}

/**
 * The error for a value that its column cannot hold. `namingFormat` converts it for the user, because the
 * code that throws it does not know the format's name.
 */
class UnfitValue extends Error {
  readonly hasAdvice: boolean;

  constructor(name: string, problem: string, hasAdvice: boolean) {
    super(`the column "${name}" ${problem}`);
    this.hasAdvice = hasAdvice;
  }
}

/** The error for a value that only needs a column, a field, a type or digits that the first rows did not have. */
export class LateValue extends UnfitValue {}

/** Creates an `UnfitValue`. A caller up the stack must convert it with `namingFormat`. */
export function unfit(name: string, problem: string): Error {
  return new UnfitValue(name, problem, false);
}

/** Returns the name of the function that the user called. */
export function formatNameOf(writer: {
  readonly kind: string;
  readonly table?: { readonly kind: string } | undefined;
}): string {
  return writer.table?.kind ?? writer.kind;
}

/**
 * Converts an `UnfitValue` to a `VALUE_UNSUPPORTED` error that names the format. Other errors are returned
 * unchanged.
 */
export function namingFormat(error: unknown, format: string, option: "fields" | "types" = "fields"): unknown {
  if (!(error instanceof UnfitValue)) return error;
  const orJson = ["parquet", "arrow"].includes(format) ? ', or declare it as "json" to store any value' : "";
  const advice = error.hasAdvice
    ? ""
    : format === "delta" || format === "iceberg"
      ? "; convert the value in the job, or give the table's column and its field a type that holds it"
      : `; declare its type with ${format}({ ${option} }), and write values of that type${orJson}`;
  return new FanfoldError("VALUE_UNSUPPORTED", `${format}(): ${error.message}${advice}`);
}

/**
 * Returns the type of a declared column; undefined for `any`, whose type is inferred from its first values.
 */
export function declaredType(column: ColumnSpec): ColumnType | undefined {
  const nested = nestingOf(column);
  if (nested === undefined && column.type === "timestamp" && column.isTemporal)
    return { kind: "timestamp_ns" };
  if (nested === undefined) return column.type === "any" ? undefined : { kind: column.type };
  if (nested.kind === "json") return { kind: "json" };
  if (nested.kind === "struct")
    return {
      kind: "object",
      fields: new Map(nested.fields.map(([key, part]) => [key, declaredType(part)!])),
    };
  const item = declaredType(nested.item);
  if (nested.isMap) {
    const fields = new Map<string, ColumnType>().set("key", { kind: "string" }).set("value", item!);
    return { kind: "list", item: { kind: "object", fields }, isMap: true };
  }
  return item && { kind: "list", item, ...(nested.length && { length: nested.length }) };
}

const storedParts: PartRules = {
  missing: null,
  scalar: (value, part) => storedValue(value, declaredType(part)!, part.name),
  json: jsonColumnText,
  map: (entries, { name }) =>
    entries.map(([key, value]) => ({ key: storedValue(key, { kind: "string" }, name), value })),
  error: ({ name }, problem) => new UnfitValue(name, problem, true),
};

/**
 * Returns a function like `storedValue`, for a column that is declared with a nested type.
 * @param type the declared type, whose timestamps may have a finer unit
 */
export function nestedStorer(
  column: Omit<ColumnSpec, "type">,
  type: ColumnType,
): (value: unknown) => unknown {
  const spec: ColumnSpec = { ...column, type: "any" };
  const rules: PartRules = {
    ...storedParts,
    scalar: (value, part, keys) =>
      storedValue(
        value,
        part.type === "timestamp" ? keys.reduce(partOf, type) : declaredType(part)!,
        part.name,
      ),
  };
  return (value) => nestedValue(value, spec, rules);
}

function partOf(type: ColumnType, key: string): ColumnType {
  if (type.kind === "list") return type.isMap ? partOf(type.item, "value") : type.item;
  return type.kind === "object" ? type.fields.get(key)! : type;
}

/** Checks the value of a partition column. @throws `VALUE_UNSUPPORTED` if the column could not hold it */
export function checkDeclared(value: unknown, column: ColumnSpec, format: string): void {
  // A folder's name has room for all digits.
  if (column.type !== "timestamp" || !isDate(asDate(value))) declaredValues(column, format)(value);
}

/**
 * Returns a function that checks a value against its column, and returns it in the one form that equal values share. A
 * writer accepts that form too. @throws `VALUE_UNSUPPORTED`
 */
export function declaredValues(column: ColumnSpec, format: string): (value: unknown) => unknown {
  const rules: PartRules = {
    ...storedParts,
    map: (entries, part) => void storedParts.map!(entries, part),
    scalar(value, part, keys) {
      const stored = storedParts.scalar(value, part, keys);
      return isDecimalType(part.type) ? decimalValue(value, part.type, true) : stored;
    },
  };
  const type = declaredType(column);
  const isPlain = nestingOf(column) === undefined && !isDecimalType(column.type);
  return (value) => {
    try {
      checkPresent(value, column);
      if (type === undefined) return value;
      return isPlain ? storedValue(value, type, column.name) : nestedValue(value, column, rules);
    } catch (error) {
      throw namingFormat(error, format);
    }
  };
}

export function checkPresent(value: unknown, { name, isOptional }: Omit<ColumnSpec, "type">): void {
  if (!isOptional && (value === null || value === undefined))
    throw unfit(name, 'has a missing value, but its type has no "?"');
}

/** Converts a value to the form that the file stores. @throws `UnfitValue` if it has a different type */
export function storedValue(value: unknown, type: ColumnType, name: string): unknown {
  if (value === null || value === undefined) return null;
  if (type.kind === "list") {
    if (type.length !== undefined && isList(value) && value.length !== type.length)
      throw unfit(name, `has the length ${value.length}, but is a vector(${type.length})`);
    if (type.isMap && isFields(value))
      return Object.entries(value).map(([key, each]) => storedValue({ key, value: each }, type.item, name));
    if (Array.isArray(value)) return value.map((item) => storedValue(item, type.item, `${name}[]`));
    if (isList(value)) return Array.from(value, (item) => storedValue(item, type.item, name));
  } else if (type.kind === "object") {
    if (isFields(value)) return storedFields(value, type.fields, name);
  } else if (type.kind === "json") return jsonColumnText(value);
  else if (type.kind === "nothing") {
    throw new LateValue(name, "was missing in all of the first rows, but has a value later", false);
  } else {
    const stored = storedScalar(value, type.kind);
    if (stored !== undefined) return stored;
  }
  if (isDecimalType(type.kind) && value instanceof Decimal) {
    const problem = `is of type ${type.kind}, and cannot hold ${value}; round it with round(), or declare more digits`;
    throw new LateValue(name, problem, true);
  }
  if (type.kind === "string" && typeof value === "string") {
    const problem = `cannot hold ${described(value)}, which has a lone surrogate: half of a character such as an emoji, as slice() can leave it; repair the text with toWellFormed()`;
    throw new UnfitValue(name, problem, true);
  }
  const date = type.kind === "timestamp_ns" && typeof value === "bigint" ? timeOfNanos(value) : asDate(value);
  if (isTimeType(type) && isDate(date))
    throw new UnfitValue(name, timeProblem(type, date.toISOString()), true);
  throw unfit(name, `is of type ${type.kind}, and cannot hold ${described(value)}`);
}

function timeProblem({ kind }: ColumnType, text: string): string {
  if (kind === "date")
    return `is of type date, and ${text} has a time of day; write midnight in UTC, or declare it as "timestamp"`;
  return kind === "timestamp_ns"
    ? `has nanoseconds, which reach only from 1677 to 2262, and cannot hold ${text}; declare it as "timestamp_us", and round the times that have finer digits`
    : `has ${kind === "timestamp" ? "milliseconds" : "microseconds"}, and cannot hold all digits of ${text}; ${roundingAdvice}`;
}

function storedFields(value: object, fields: ReadonlyMap<string, ColumnType>, name: string): object {
  const unknown = Object.keys(value).find((field) => !fields.has(field));
  if (unknown !== undefined)
    throw new LateValue(name, `has the field "${unknown}", which the first rows lack`, false);
  return Object.fromEntries(
    [...fields].map(([field, type]) => [
      field,
      storedValue(ownField(value, field), type, `${name}.${field}`),
    ]),
  );
}

function described(value: unknown): string {
  if (isDateObject(value)) return isDate(value) ? "a date" : "an invalid date";
  if (timeKindOf(value)) return `the ${timeKindOf(value)} ${value}`;
  if (value instanceof Decimal) return `the Decimal ${value}`;
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object") return "an object";
  return typeof value === "string" ? `the text ${quotedStart(value)}` : `the ${typeof value} ${value}`;
}

/** A decimal is stored as the integer of its digits. */
function storedScalar(value: unknown, kind: Scalar | ExactType): unknown {
  if (isExactTime(kind)) return writtenTime(value, kind);
  if (!isDecimalType(kind)) return scalars[kind](value);
  const text = decimalValue(value, kind, true);
  return text && BigInt(text.replace(".", ""));
}

/**
 * The conversion for each scalar type. Each returns undefined for a value that the type cannot hold exactly.
 */
const scalars: Readonly<Record<Scalar, (value: unknown) => unknown>> = {
  string: (value) => (typeof value === "string" && value.isWellFormed() ? value : undefined),
  int32: (value) => (typeof value === "number" && value === (value | 0) ? value | 0 : undefined),
  // Rounding is allowed, because the user has declared this type.
  float32: (value) => (typeof value === "number" ? Math.fround(value) : undefined),
  number(value) {
    if (typeof value === "number") return value;
    return typeof value === "bigint" && BigInt(Number(value)) === value ? Number(value) : undefined;
  },
  bigint(value) {
    if (typeof value !== "bigint" && !isExactInteger(value)) return undefined;
    const whole = BigInt(value as number | bigint);
    return BigInt.asIntN(64, whole) === whole ? whole : undefined;
  },
  boolean: (value) => (typeof value === "boolean" ? value : undefined),
  date(value) {
    const date = asDate(value);
    return isWholeDay(date) ? date : undefined;
  },
  timestamp(value) {
    const date = asDate(value);
    return isDate(date) && finerNanosOf(date) === 0 ? date : undefined;
  },
  bytes: (value) => (isByteArray(value) ? value : undefined),
};

function isDate(value: unknown): value is Date {
  return isDateObject(value) && !Number.isNaN(value.getTime());
}
