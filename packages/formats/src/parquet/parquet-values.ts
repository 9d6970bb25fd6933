/**
 * Converts the values of Parquet columns to JavaScript. The decoding library would round decimals and
 * sub-millisecond times. So it gets a schema without logical types, and they are applied here.
 *
 * | column | value |
 * |---|---|
 * | whole numbers of any size | number; bigint where a double does not hold it |
 * | decimals | string, with all digits |
 * | dates, timestamps | Date: a day, or a time with all its digits |
 * | times of day, intervals, UUIDs, enums | string |
 * | JSON | the value |
 * | bytes | `Uint8Array` |
 * | lists, structs, maps | arrays, and objects by name or key |
 */

import { dayAt, isByteArray, timeOfNanos } from "@fanfold/job";
import type { ParquetParsers, SchemaElement, SchemaTree } from "hyparquet";
import { exactValue } from "../values/json-values.js";
import {
  type AsText,
  type Conversion,
  converted,
  dateAt,
  dateOfMicros,
  dateOfNanos,
  decimalText,
  floorDivided,
  isoText,
  keyText,
  nanosPerDay,
  numberIfHeld,
  ownBytes,
  scaleMax,
  storedDayAt,
  timeText,
  uuidText,
} from "../values/stored-values.js";
import { msPerDay } from "../values/whole-days.js";
import { type Calendar, gregorianDay } from "./parquet-footer.js";

/** The logical type of a column's numbers or bytes. */
type Meaning = "decimal" | "date" | "time" | "timestamp" | "interval" | "uuid" | "json" | "text" | "plain";

const nanosOf = { MILLIS: 1_000_000n, MICROS: 1000n, NANOS: 1n } as const;
type Unit = keyof typeof nanosOf;

const meanings: Readonly<Record<string, Meaning>> = {
  DECIMAL: "decimal",
  DATE: "date",
  TIME: "time",
  TIME_MILLIS: "time",
  TIME_MICROS: "time",
  TIMESTAMP: "timestamp",
  TIMESTAMP_MILLIS: "timestamp",
  TIMESTAMP_MICROS: "timestamp",
  INTERVAL: "interval",
  UUID: "uuid",
  JSON: "json",
  UTF8: "text",
  STRING: "text",
  ENUM: "text",
};

export function meaningOf({
  type,
  converted_type: converted,
  logical_type: logical,
}: SchemaElement): Meaning {
  if (type === "INT96") return "timestamp";
  return meanings[logical?.type ?? ""] ?? meanings[converted ?? ""] ?? "plain";
}

/**
 * The number types that the library decodes correctly. Their logical type stays in the schema, because the library
 * needs it to decode them.
 */
const readNumbers: ReadonlySet<string> = new Set(["INTEGER", "UINT_32", "UINT_64", "FLOAT16"]);

/** Returns the schema to pass to the library: numbers and bytes stay as stored, and only text is decoded. */
export function plainElements(tree: SchemaTree, isInVariant = false): SchemaElement[] {
  // The library assembles variants itself, and needs the types of their parts.
  const isKept = isInVariant || isVariant(tree);
  return [
    isKept ? tree.element : plainElement(tree),
    ...tree.children.flatMap((child) => plainElements(child, isKept)),
  ];
}

function plainElement(tree: SchemaTree): SchemaElement {
  const { element } = tree;
  const { converted_type: _, logical_type: __, ...rest } = element;
  // Hide the map type, because the library would use the unconverted keys as property names.
  if (isMap(element) || isOldStructList(tree)) return rest;
  if (element.logical_type?.type === "LIST") return { ...rest, converted_type: "LIST" };
  if (element.type === undefined) return element;
  const meaning = meaningOf(element);
  if (meaning === "text" || meaning === "json") return { ...rest, converted_type: "UTF8" };
  const word = element.logical_type?.type ?? element.converted_type ?? "";
  return meaning === "plain" && readNumbers.has(word) ? element : rest;
}

/** Whether a column has one value in each row. */
export function isFlat({ element, children }: SchemaTree): boolean {
  return children.length === 0 && element.repetition_type !== "REPEATED";
}

/** Returns the digits that a decimal has after its point. */
export function scaleOf({ logical_type: logical, scale = 0 }: SchemaElement): number {
  return logical?.type === "DECIMAL" ? logical.scale : scale;
}

export function isVariant({ element }: SchemaTree): boolean {
  return element.logical_type?.type === "VARIANT";
}

/**
 * Whether a list of structs uses the legacy layout without an element level. Parquet's compatibility rules
 * detect that by the names.
 */
function isOldStructList({ element, children: [inner] }: SchemaTree): boolean {
  if ((element.converted_type ?? element.logical_type?.type) !== "LIST" || inner === undefined) return false;
  if (inner.children.length !== 1) return inner.children.length > 1;
  const { name, converted_type: converted, logical_type: logical } = inner.element;
  return (converted ?? logical) === undefined && (name === "array" || name === `${element.name}_tuple`);
}

function isMap({ converted_type: converted, logical_type: logical }: SchemaElement): boolean {
  return converted === "MAP" || converted === "MAP_KEY_VALUE" || logical?.type === "MAP";
}

/**
 * Returns the library's parsers for text and INT96 timestamps. Texts are decoded from one buffer per page,
 * because a buffer for each would cost more than the text.
 */
export function parsersOf(): Partial<ParquetParsers> {
  let page: Buffer = Buffer.alloc(0);
  return {
    stringFromBytes(bytes: Uint8Array | undefined): unknown {
      if (bytes === undefined) return undefined;
      const { buffer, byteOffset, byteLength } = bytes;
      if (page.buffer !== buffer) page = Buffer.from(buffer);
      return page.toString("utf8", byteOffset, byteOffset + byteLength);
    },
    timestampFromNanoseconds: (nanos: bigint): unknown => nanos,
  };
}

/** The library's parsers for the dates and times in a variant. */
export const variantParsers: Partial<ParquetParsers> = {
  dateFromDays: (days) => dayAt(days * msPerDay),
  timestampFromMicroseconds: (micros) => timeOfNanos(1000n * micros),
  timestampFromNanoseconds: timeOfNanos,
};

/** The conversion of a column, or of a part of it; `asText` gives times as text. */
export function conversionOf(tree: SchemaTree, times: Calendar, asText: AsText = false): Conversion {
  const { element, children } = tree;
  const own =
    children.length > 0
      ? nested(tree, times, asText)
      : rebased(element, times, leaf(element, asText !== false));
  if (element.repetition_type !== "REPEATED" || own === undefined) return own;
  return (raw) => (Array.isArray(raw) ? raw.map((each) => converted(own, each)) : null);
}

function nested(tree: SchemaTree, times: Calendar, asText: AsText): Conversion {
  const { element, children } = tree;
  const kind = element.converted_type ?? element.logical_type?.type;
  if (kind === "VARIANT") return undefined;
  const [inner] = children;
  if (kind === "LIST" && children.length === 1 && inner !== undefined) {
    const isOld = isOldStructList(tree);
    const item = conversionOf(
      inner.children.length === 1 && !isOld
        ? inner.children[0]!
        : { ...inner, element: { ...inner.element, repetition_type: "REQUIRED" } },
      times,
      asText,
    );
    // The library decodes a list of structs in the legacy layout, which has no element level, as a struct.
    const itemsOf = (raw: unknown): unknown[] => (isOld ? entriesOf(raw) : (raw as unknown[]));
    return (raw) => itemsOf(raw).map((each) => converted(item, each));
  }
  if (isMap(element) && inner?.children.length === 2)
    return mapConversion(inner.children[0]!, inner.children[1]!, times, asText === "deep" && asText);
  // A map without values is a set.
  if (isMap(element) && inner?.children.length === 1 && inner.element.repetition_type === "REPEATED") {
    const keys = inner.children[0]!;
    const key = conversionOf(keys, times, asText);
    return (raw) => entriesOf(raw).map((entry) => converted(key, entry[keys.element.name]));
  }
  const inFields = asText === "deep" && asText;
  const fields = new Map(children.map((child) => [child.element.name, conversionOf(child, times, inFields)]));
  // The library makes a new object for each value, so it can be changed. It has only the fields that were read.
  return (raw) => {
    const struct = raw as Record<string, unknown>;
    if (fields.has("__proto__")) Object.setPrototypeOf(struct, Object.prototype);
    for (const name in struct) struct[name] = converted(fields.get(name), struct[name]);
    return struct;
  };
}

/** Returns the repeated group that is a struct's only field. */
function entriesOf(raw: unknown): Readonly<Record<string, unknown>>[] {
  return Object.values(raw as object)[0] ?? [];
}

function mapConversion(keys: SchemaTree, values: SchemaTree, times: Calendar, asText: AsText): Conversion {
  const [key, value] = [conversionOf(keys, times, true), conversionOf(values, times, asText)];
  return (raw) =>
    Object.fromEntries(
      entriesOf(raw).map((entry) => [
        keyText(converted(key, entry[keys.element.name])),
        converted(value, entry[values.element.name]),
      ]),
    );
}

function leaf(element: SchemaElement, asText: boolean): Conversion {
  const { type } = element;
  switch (meaningOf(element)) {
    case "decimal": {
      const digitsAfterPoint = scaleOf(element);
      if (!(Math.abs(digitsAfterPoint) <= scaleMax))
        throw new Error(`the column "${element.name}" has an invalid scale`);
      return (raw) => decimalText(wholeNumberOf(raw), digitsAfterPoint);
    }
    case "date":
      return asText
        ? (raw) => isoText(BigInt(raw as number) * nanosPerDay).split("T")[0]
        : (raw) => storedDayAt((raw as number) * msPerDay);
    case "time":
      return (raw) => timeText(BigInt(raw as number | bigint) * nanosOf[unitOf(element)]);
    case "interval":
      return (raw) => intervalText(Buffer.from(raw as Uint8Array));
    case "timestamp": {
      const unit = unitOf(element);
      if (asText) return (raw) => isoText((raw as bigint) * nanosOf[unit]);
      if (unit === "MILLIS") return (raw) => dateAt(Number(raw));
      if (unit === "MICROS") return (raw) => dateOfMicros(raw as bigint);
      return (raw) => dateOfNanos(raw as bigint);
    }
    case "uuid":
      return uuidText;
    case "json":
      return (raw) => exactValue(raw as string);
    default:
      if (type === "INT64") return numberIfHeld;
      return type === "BYTE_ARRAY" || type === "FIXED_LEN_BYTE_ARRAY" ? ownBytes : undefined;
  }
}

/**
 * Converts dates and timestamps from the Julian calendar to the proleptic Gregorian one that JavaScript uses.
 */
function rebased(element: SchemaElement, calendar: Calendar, conversion: Conversion): Conversion {
  const { type, logical_type: logical } = element;
  const meaning = meaningOf(element);
  if (conversion === undefined || !(type === "INT96" ? calendar.isInt96Julian : calendar.isJulian))
    return conversion;
  if (meaning === "date") return (raw) => conversion(gregorianDay(raw as number));
  // Spark stores timestamps without a time zone in the Gregorian calendar always.
  if (meaning !== "timestamp" || (logical?.type === "TIMESTAMP" && !logical.isAdjustedToUTC))
    return conversion;
  const perDay = nanosPerDay / nanosOf[unitOf(element)];
  return (raw) => {
    const day = Number(floorDivided(raw as bigint, perDay));
    calendar.onTime?.(day * msPerDay);
    return conversion((raw as bigint) + BigInt(gregorianDay(day) - day) * perDay);
  };
}

/** Whether a column, or a part of it, has decimals that are read as strings. */
export function hasDecimals(tree: SchemaTree): boolean {
  return !isVariant(tree) && (meaningOf(tree.element) === "decimal" || tree.children.some(hasDecimals));
}

/** Formats months, days and milliseconds as an ISO 8601 duration. */
function intervalText(bytes: Buffer): string {
  return `P${bytes.readUInt32LE(0)}M${bytes.readUInt32LE(4)}DT${bytes.readUInt32LE(8) / 1000}S`;
}

export function unitOf({ type, converted_type: converted, logical_type: logical }: SchemaElement): Unit {
  if (type === "INT96") return "NANOS";
  if (logical?.type === "TIME" || logical?.type === "TIMESTAMP") return logical.unit;
  return converted?.endsWith("MICROS") === true ? "MICROS" : "MILLIS";
}

/** Returns the unscaled integer of a decimal, which is stored as a number or as two's complement bytes. */
function wholeNumberOf(raw: unknown): bigint {
  if (!isByteArray(raw)) return BigInt(raw as number | bigint);
  if (raw.length === 0) return 0n;
  return BigInt.asIntN(raw.length * 8, BigInt(`0x${Buffer.from(raw).toString("hex")}`));
}
