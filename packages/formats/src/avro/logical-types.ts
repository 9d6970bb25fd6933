/** Converts the scalars of Avro, with the same results as for a Parquet column of that type. */
import { type ColumnSpec, exactTypeOf, isExactTime } from "@fanfold/job";
import { dateValue } from "../values/date-values.js";
import {
  type Conversion,
  dateAt,
  dateOfMicros,
  dateOfNanos,
  decimalText,
  isoText,
  nanosPerDay,
  numberIfHeld,
  ownBytes,
  scaleMax,
  storedDayAt,
  timeText,
  uuidText,
} from "../values/stored-values.js";
import { msPerDay } from "../values/whole-days.js";

export interface SchemaObject {
  readonly type: unknown;
  readonly [attribute: string]: unknown;
}

export interface Scalar {
  /** The type with which a job would declare it. */
  readonly declared: string;
  readonly isDecimal?: true;
  /** @param field the job's declaration, if it has one */
  conversion(field: ColumnSpec | undefined): Conversion;
}

const plain = (declared: string, conversion?: Conversion): Scalar => ({
  declared,
  conversion: () => conversion,
});

const primitives: ReadonlyMap<unknown, Scalar> = new Map([
  ["null", plain("any")],
  ["boolean", plain("boolean")],
  ["int", plain("int32")],
  [
    "long",
    { declared: "bigint", conversion: (field) => (field?.type === "bigint" ? undefined : numberIfHeld) },
  ],
  ["float", plain("float32")],
  ["double", plain("number")],
  ["string", plain("string")],
  ["bytes", plain("bytes", ownBytes)],
  ["fixed", plain("bytes", ownBytes)],
]);

/** Kafka Connect, and so Debezium, name their types in `connect.name`. */
const connectNames: ReadonlyMap<unknown, string> = new Map([
  ["io.debezium.time.Date", "date"],
  ["io.debezium.time.Time", "time-millis"],
  ["io.debezium.time.MicroTime", "time-micros"],
  ["io.debezium.time.NanoTime", "time-nanos"],
  ["io.debezium.time.Timestamp", "timestamp-millis"],
  ["io.debezium.time.MicroTimestamp", "timestamp-micros"],
  ["io.debezium.time.NanoTimestamp", "timestamp-nanos"],
  ["io.debezium.time.ZonedTimestamp", "iso-timestamp"],
  ["io.debezium.time.IsoTimestamp", "iso-timestamp"],
  ["org.apache.kafka.connect.data.Date", "date"],
  ["org.apache.kafka.connect.data.Time", "time-millis"],
  ["org.apache.kafka.connect.data.Timestamp", "timestamp-millis"],
  ["org.apache.kafka.connect.data.Decimal", "decimal"],
]);

/** A type that counts units. Declared as a number, it gives the count. */
function counted(declared: string, value: (raw: bigint) => unknown, text = value): Scalar {
  return {
    declared,
    conversion(field) {
      const type = field?.type ?? "any";
      if (["int32", "number", "bigint"].includes(type)) return numberIfHeld;
      const convert = type === "string" ? text : value;
      return (raw) => convert(BigInt(raw as number | bigint));
    },
  };
}

const timeOfDay = (unit: bigint): Scalar =>
  counted("string", (raw) => {
    // MySQL's TIME is also a duration.
    if (raw < 0n || raw * unit > nanosPerDay) throw new Error('is not a time of day: declare it as "bigint"');
    return timeText(raw * unit);
  });
const timestamp = (declared: string, unit: bigint, value: (raw: bigint) => Date): Scalar =>
  counted(declared, value, (raw) => isoText(raw * unit));
const day = (raw: bigint): Date => storedDayAt(Number(raw) * msPerDay);

const isoTimestamp: Scalar = {
  declared: "timestamp_us",
  conversion: (field) =>
    field !== undefined && (field.type === "string" || isExactTime(field.type))
      ? undefined
      : (raw) => dateValue(raw as string, { name: "", type: "timestamp", isOptional: false }) ?? raw,
};

/** The keys are the stored type and the logical type. */
const logicalTypes: ReadonlyMap<string, Scalar> = new Map([
  ["int date", counted("date", day, (raw) => day(raw).toISOString().split("T")[0])],
  ["int time-millis", timeOfDay(1_000_000n)],
  ["long time-micros", timeOfDay(1000n)],
  ["long time-nanos", timeOfDay(1n)],
  ["long timestamp-millis", timestamp("timestamp", 1_000_000n, (raw) => dateAt(Number(raw)))],
  ["long timestamp-micros", timestamp("timestamp_us", 1000n, dateOfMicros)],
  ["long timestamp-nanos", timestamp("timestamp_ns", 1n, dateOfNanos)],
  ["string iso-timestamp", isoTimestamp],
  [
    "fixed(16) uuid",
    { declared: "string", conversion: (field) => (field?.type === "bytes" ? ownBytes : uuidText) },
  ],
  ["fixed(12) duration", plain("string", durationText)],
  ["bytes big-decimal", decimal("string", bigDecimalText)],
]);

/** Returns undefined for a type that is not a scalar. An unknown logical type is ignored, as the specification demands. */
export function scalarOf(schema: SchemaObject): Scalar | undefined {
  const { type, size, logicalType = connectNames.get(schema["connect.name"]) } = schema;
  const scale = Number(
    schema["scale"] ?? (schema["connect.parameters"] as SchemaObject | undefined)?.["scale"] ?? 0,
  );
  if (logicalType === "decimal" && (type === "bytes" || type === "fixed") && Math.abs(scale) <= scaleMax)
    return decimal(exactTypeOf(`decimal(${schema["precision"]},${scale})`) ?? "string", (raw) =>
      unscaledText(raw as Buffer, scale),
    );
  const stored = type === "fixed" ? `fixed(${size})` : type;
  return logicalTypes.get(`${stored} ${String(logicalType).replace(/^local-/, "")}`) ?? primitives.get(type);
}

export function decimal(declared: string, text: (raw: unknown) => string): Scalar {
  return { ...plain(declared, text), isDecimal: true };
}

/** @param bytes an integer in two's complement, with its highest byte first */
export function unscaledText(bytes: Buffer, scale: number): string {
  if (!(Math.abs(scale) <= scaleMax)) throw new Error(`has a decimal with the scale ${scale}`);
  return decimalText(BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString("hex")}`)), scale);
}

/** The bytes hold two values in Avro's own encoding: the unscaled integer as bytes, and the scale. */
function bigDecimalText(raw: unknown): string {
  const bytes = raw as Buffer;
  let at = 0;
  const int = (): number => {
    const last = bytes.findIndex((byte, index) => index >= at && byte < 0x80);
    if (last < 0) throw new Error("has a damaged decimal");
    const zigzag = bytes.subarray(at, last + 1).reduceRight((sum, byte) => sum * 0x80 + (byte & 0x7f), 0);
    at = last + 1;
    return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
  };
  const length = int();
  const unscaled = bytes.subarray(at, at + length);
  at += length;
  return unscaledText(unscaled, int());
}

function durationText(raw: unknown): string {
  const [months, days, ms] = [0, 4, 8].map((at) => (raw as Buffer).readUInt32LE(at));
  return `P${months}M${days}DT${ms! / 1000}S`;
}
