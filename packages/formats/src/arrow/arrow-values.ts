/**
 * Converts the values of Arrow columns to JavaScript, with the same results as for a Parquet column of that
 * type.
 */
import { exactTypeOf, isByteArray } from "@fanfold/job";
import type { DataType, ExtractionOptions, Field } from "@uwdata/flechette";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import { distinctNames } from "../columns/column-names.js";
import { listOf, type StoredPart, storedPart } from "../columns/stored-parts.js";
import type { StoredColumn } from "../columns/table-rows.js";
import { unsupported } from "../file-errors.js";
import { exactValue } from "../values/json-values.js";
import {
  type AsText,
  type Conversion,
  converted,
  dateAt,
  dateOfMicros,
  dateOfNanos,
  decimalText,
  isoText,
  keyText,
  numberIfHeld,
  ownBytes,
  storedDayAt,
  timeText,
  uuidText,
} from "../values/stored-values.js";

/** Makes Flechette give numbers as they are stored. Otherwise it would round decimals and times. */
export const rawValues: ExtractionOptions = {
  useBigInt: true,
  useBigIntTimestamp: true,
  useDecimalInt: true,
};

/** Nanoseconds per unit, indexed by Arrow's TimeUnit. */
const nanosOf: readonly bigint[] = [1_000_000_000n, 1_000_000n, 1000n, 1n];

export function storedColumnsOf(
  fields: readonly Field[],
  { Type }: ArrowLibrary,
  path: string,
): readonly StoredColumn[] {
  return distinctNames(fields.map(({ name }) => name ?? "")).map((name, index) => {
    const type = plainType(fields[index]!.type, Type);
    return {
      name,
      type: () => ({
        declared: declarationOf(fields[index]!, Type),
        nested: nestedTypeOf(fields[index]!, Type),
        hasNulls: fields[index]!.nullable,
        ...(type.typeId === Type.Null && { isNull: true }),
      }),
      hasDecimals: hasType(type, Type, Type.Decimal),
      isInt64: type.typeId === Type.Int && type.bitWidth >= 64,
      conversion(asText, declared) {
        if (!hasType(type, Type, Type.Union)) return conversionOf(fields[index]!, { Type, declared }, asText);
        throw unsupported(
          path,
          `has a union in the column "${name}", which cannot be read; declare the other columns as fields`,
        );
      },
    };
  });
}

/** Arrow's type ids. They are passed as an argument because the library is loaded lazily. */
type TypeIds = ArrowLibrary["Type"];

/** Returns the type of the values, looking through dictionary and run-end encoding. */
function plainType(type: DataType, Type: TypeIds): DataType {
  if (type.typeId === Type.Dictionary) return plainType(type.dictionary, Type);
  return type.typeId === Type.RunEndEncoded ? plainType(type.children[1].type, Type) : type;
}

function hasType(encoded: DataType, Type: TypeIds, wanted: number): boolean {
  const type = plainType(encoded, Type);
  return (
    type.typeId === wanted ||
    ("children" in type && type.children.some((child) => hasType(child.type, Type, wanted)))
  );
}

const extensionTypes: Readonly<Record<string, string>> = {
  "arrow.uuid": "string",
  "arrow.json": "any",
  "arrow.bool8": "boolean",
};

/** Returns the type name with which a job would declare the column. */
function declarationOf(field: Field, Type: TypeIds): string {
  const type = plainType(field.type, Type);
  if (extensionConversion(field, type, Type) !== undefined)
    return extensionTypes[field.metadata!.get("ARROW:extension:name")!]!;
  switch (type.typeId) {
    case Type.Bool:
      return "boolean";
    case Type.Int:
      if (type.bitWidth > 32) return "bigint";
      return type.bitWidth === 32 && !type.signed ? "number" : "int32";
    case Type.Float:
      return type.precision === 1 ? "float32" : "number";
    case Type.Date:
      return "date";
    case Type.Timestamp:
      return ["timestamp", "timestamp", "timestamp_us", "timestamp_ns"][type.unit]!;
    case Type.Decimal:
      return exactTypeOf(`decimal(${type.precision},${type.scale})`) ?? "string";
    case Type.Binary:
    case Type.LargeBinary:
    case Type.BinaryView:
    case Type.FixedSizeBinary:
      return "bytes";
    case Type.Null:
    case Type.Struct:
    case Type.Map:
    case Type.Union:
      return "any";
    default: {
      if (!("children" in type)) return "string";
      const item = declarationOf(type.children[0], Type);
      return /^any$|\]$/.test(item) ? "any" : `${item}${type.children[0].nullable ? "?" : ""}[]`;
    }
  }
}

/** Returns undefined unless `declarationOf` gives `any`, and a nested type can say more. */
function nestedTypeOf(field: Field, Type: TypeIds): Omit<StoredPart, "name"> | undefined {
  const type = plainType(field.type, Type);
  if (declarationOf(field, Type) !== "any") return undefined;
  if (field.metadata?.get("ARROW:extension:name") === "arrow.json") return { type: "json" };
  if (!("children" in type) || type.typeId === Type.Map || type.typeId === Type.Union) return undefined;
  const parts = type.children.map((part) =>
    storedPart(part.name, nestedTypeOf(part, Type) ?? { type: declarationOf(part, Type) }, part.nullable),
  );
  if (type.typeId !== Type.Struct) return listOf(parts[0]!);
  return parts.length === 0 ? undefined : { type: "struct", parts };
}

interface ColumnContext {
  readonly Type: TypeIds;
  /** The type that the job declares for the values, or for the elements of a list. */
  readonly declared: string | undefined;
}

/** For each extension type, the declared types that ask for its values as they are stored. */
const storedTypes: ReadonlyMap<unknown, readonly unknown[]> = new Map([
  ["arrow.uuid", ["bytes"]],
  ["arrow.json", ["string"]],
  ["arrow.bool8", ["int32", "float32", "number", "bigint"]],
]);

/**
 * Returns the conversion for the canonical extension types that Parquet also has. Other extension types are
 * read as they are stored.
 */
function extensionConversion({ metadata }: Field, type: DataType, Type: TypeIds): Conversion {
  switch (metadata?.get("ARROW:extension:name")) {
    case "arrow.uuid":
      return type.typeId === Type.FixedSizeBinary && type.stride === 16 ? uuidText : undefined;
    case "arrow.json":
      return (raw) => (typeof raw === "string" ? exactValue(raw) : ownBytes(raw));
    case "arrow.bool8":
      return type.typeId === Type.Int && type.bitWidth === 8 ? (raw) => raw !== 0 : undefined;
    default:
      return undefined;
  }
}

function conversionOf(field: Field, context: ColumnContext, asText: AsText): Conversion {
  const { Type } = context;
  if (field.type.typeId === Type.RunEndEncoded && !field.metadata?.has("ARROW:extension:name"))
    return conversionOf(field.type.children[1], context, asText);
  const type = plainType(field.type, Type);
  const isStored = storedTypes.get(field.metadata?.get("ARROW:extension:name"))?.includes(context.declared);
  return (
    (isStored ? undefined : extensionConversion(field, type, Type)) ?? storedConversion(type, context, asText)
  );
}

function storedConversion(type: DataType, context: ColumnContext, asText: AsText): Conversion {
  const { Type } = context;
  switch (type.typeId) {
    case Type.Int:
      if (type.bitWidth > 64) return (raw) => numberIfHeld(wholeNumberOf(raw, type.signed));
      return type.bitWidth === 64 ? numberIfHeld : undefined;
    case Type.Decimal:
      return (raw) => decimalText(wholeNumberOf(raw, true), type.scale);
    case Type.Date:
      return asText
        ? (ms) =>
            dateAt(ms as number)
              .toISOString()
              .split("T")[0]
        : (ms) => storedDayAt(ms as number);
    case Type.Timestamp:
      return timestampConversion(nanosOf[type.unit]!, asText !== false);
    case Type.Time:
      return (raw) => timeText(BigInt(raw as number | bigint) * nanosOf[type.unit]!);
    case Type.Duration:
      return (raw) => `PT${secondsText((raw as bigint) * nanosOf[type.unit]!)}S`;
    case Type.Interval:
      return intervalTexts[type.unit];
    case Type.Binary:
    case Type.LargeBinary:
    case Type.BinaryView:
    case Type.FixedSizeBinary:
      return ownBytes;
    case Type.List:
    case Type.LargeList:
    case Type.ListView:
    case Type.LargeListView:
    case Type.FixedSizeList: {
      const item = conversionOf(type.children[0], context, asText);
      return (raw) => Array.from(raw as ArrayLike<unknown>, (each) => converted(item, each));
    }
    case Type.Struct: {
      const parts = type.children.map(
        (child) =>
          [
            child.name,
            conversionOf(child, { ...context, declared: undefined }, asText === "deep" && asText),
          ] as const,
      );
      return (raw) =>
        Object.fromEntries(
          parts.map(([name, part]) => [name, converted(part, (raw as Record<string, unknown>)[name])]),
        );
    }
    case Type.Map: {
      const entry = type.children[0].type as Extract<DataType, { typeId: typeof Type.Struct }>;
      const [key, value] = entry.children.map((child, index) =>
        conversionOf(
          child,
          { ...context, declared: undefined },
          index === 0 || (asText === "deep" && asText),
        ),
      );
      return (raw) =>
        Object.fromEntries(
          (raw as unknown[][]).map((pair) => [keyText(converted(key, pair[0])), converted(value, pair[1])]),
        );
    }
    default:
      return undefined;
  }
}

/** Converts a number, or its little-endian bytes, to a bigint. */
function wholeNumberOf(raw: unknown, isSigned: boolean): bigint {
  if (!isByteArray(raw)) return BigInt(raw as number | bigint);
  const value = BigInt(`0x${Buffer.from(raw).reverse().toString("hex")}`);
  return isSigned ? BigInt.asIntN(raw.length * 8, value) : value;
}

function timestampConversion(unit: bigint, asText: boolean): Conversion {
  if (asText) return (raw) => isoText((raw as bigint) * unit);
  if (unit === 1000n) return (raw) => dateOfMicros(raw as bigint);
  return (raw) => dateOfNanos((raw as bigint) * unit);
}

function secondsText(nanos: bigint): string {
  return decimalText(nanos, 9).replace(/\.?0+$/, "");
}

/** Functions that format an interval as an ISO 8601 duration, indexed by Arrow's IntervalUnit. */
const intervalTexts: readonly Conversion[] = [
  (months) => `P${months}M0DT0S`,
  (raw) => {
    const [days, ms] = raw as Int32Array;
    return `P0M${days}DT${ms! / 1000}S`;
  },
  (raw) => {
    const bytes = Buffer.from(raw as Uint8Array);
    return `P${bytes.readInt32LE(0)}M${bytes.readInt32LE(4)}DT${secondsText(bytes.readBigInt64LE(8))}S`;
  },
];
