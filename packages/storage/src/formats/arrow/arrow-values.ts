/** What the values of an Arrow column are in JavaScript: the same as those of a Parquet column with that type. */
import type { DataType, ExtractionOptions, Field } from "@uwdata/flechette";
import { distinctNames } from "../columns/column-names.js";
import {
  type Conversion,
  converted,
  dateAt,
  decimalText,
  floorDivided,
  isoText,
  keyText,
  numberIfHeld,
  ownBytes,
  scaleMax,
  timeText,
} from "../columns/stored-values.js";
import type { StoredColumn } from "../columns/table-rows.js";
import { unsupported } from "../file-errors.js";
import type { ArrowLibrary } from "./arrow-library.js";

/** Makes Flechette give numbers as they are stored. Otherwise it would round decimals and times. */
export const rawValues: ExtractionOptions = {
  useBigInt: true,
  useBigIntTimestamp: true,
  useDecimalInt: true,
};

/** By Arrow's TimeUnit. */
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
      hasDecimals: hasType(type, Type, Type.Decimal),
      isInt64: type.typeId === Type.Int && type.bitWidth === 64,
      conversion(asText) {
        if (!hasType(type, Type, Type.Union)) return conversionOf(type, Type, asText);
        throw unsupported(
          path,
          `has a union in the column "${name}", which cannot be read; declare the other columns as fields`,
        );
      },
    };
  });
}

/** The numbers of Arrow's types. They are passed around because the library is loaded late. */
type TypeIds = ArrowLibrary["Type"];

/** Dictionaries and runs are only encodings. */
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

function conversionOf(encoded: DataType, Type: TypeIds, asText: boolean): Conversion {
  const type = plainType(encoded, Type);
  switch (type.typeId) {
    case Type.Int:
      return type.bitWidth === 64 ? numberIfHeld : undefined;
    case Type.Decimal:
      if (Math.abs(type.scale) > scaleMax) throw new Error("a decimal has an invalid scale");
      return (raw) => decimalText(BigInt(raw as number | bigint), type.scale);
    case Type.Date:
      return asText
        ? (ms) =>
            dateAt(ms as number)
              .toISOString()
              .split("T")[0]
        : (ms) => dateAt(ms as number);
    case Type.Timestamp:
      return timestampConversion(nanosOf[type.unit]!, asText);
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
      const item = conversionOf(type.children[0].type, Type, asText);
      return (raw) => Array.from(raw as ArrayLike<unknown>, (each) => converted(item, each));
    }
    case Type.Struct: {
      const parts = type.children.map(
        (child) => [child.name, conversionOf(child.type, Type, false)] as const,
      );
      return (raw) =>
        Object.fromEntries(
          parts.map(([name, part]) => [name, converted(part, (raw as Record<string, unknown>)[name])]),
        );
    }
    case Type.Map: {
      const entry = type.children[0].type as Extract<DataType, { typeId: typeof Type.Struct }>;
      const [key, value] = entry.children.map((child, index) => conversionOf(child.type, Type, index === 0));
      return (raw) =>
        Object.fromEntries(
          (raw as unknown[][]).map((pair) => [keyText(converted(key, pair[0])), converted(value, pair[1])]),
        );
    }
    default:
      return undefined;
  }
}

function timestampConversion(unit: bigint, asText: boolean): Conversion {
  if (asText) return (raw) => isoText((raw as bigint) * unit);
  return (raw) => dateAt(Number(floorDivided((raw as bigint) * unit, 1_000_000n)));
}

function secondsText(nanos: bigint): string {
  return decimalText(nanos, 9).replace(/\.?0+$/, "");
}

/** By Arrow's IntervalUnit, as durations of ISO 8601. */
const intervalTexts: readonly Conversion[] = [
  (months) => `P${months}M0DT0S`,
  (raw) => {
    const [days, ms] = raw as Int32Array;
    return `P0M${days}DT${ms! / 1000}S`;
  },
  (raw) => {
    const [months, days, nanos] = raw as Float64Array;
    return `P${months}M${days}DT${secondsText(BigInt(nanos!))}S`;
  },
];
