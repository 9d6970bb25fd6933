/** Single values, as partitions, bounds and defaults hold them (appendix D of the Iceberg Table Spec). */
import { declaredValues, folderDate, microsOfTime, msPerDay, uuidBytes } from "@fanfold/formats";
import { type DecimalType, decimalOf, exactTimeOf, isExactTime } from "@fanfold/job";
import { kindOf, scalarTypeOf } from "./schema.js";

/**
 * An `int`, `float`, `double` or `date` is a number. A `long`, a time and the digits of a decimal are bigints. A `uuid` is its
 * bytes.
 */
export type Value = boolean | number | bigint | string | Buffer;

/** Takes the type from the length if a column was widened, because a manifest keeps the bounds of the earlier type. */
export function fromBytes(type: string, bytes: Buffer): Value {
  switch (kindOf(type)) {
    case "boolean":
      return bytes[0] !== 0;
    case "int":
    case "date":
      return bytes.readInt32LE();
    case "long":
    case "time":
      return bytes.length === 4 ? BigInt(bytes.readInt32LE()) : bytes.readBigInt64LE();
    case "timestamp":
    case "timestamptz":
    case "timestamp_ns":
    case "timestamptz_ns":
      return bytes.length === 4
        ? BigInt(bytes.readInt32LE()) * BigInt(msPerDay) * unitsPerMsOf(type)
        : bytes.readBigInt64LE();
    case "float":
    case "double":
      return bytes.length === 4 ? bytes.readFloatLE() : bytes.readDoubleLE();
    case "string":
      return bytes.toString();
    case "decimal":
      return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString("hex")}`));
    default:
      return bytes;
  }
}

export function toBytes(type: string, value: Value): Buffer {
  const [kind, bytes] = [kindOf(type), Buffer.alloc(8)];
  if (typeof value === "boolean") return Buffer.of(Number(value));
  if (typeof value === "string" || typeof value === "object") return Buffer.from(value);
  if (typeof value === "bigint")
    return kind === "decimal" ? twosComplement(value) : bytes.subarray(0, bytes.writeBigInt64LE(value));
  if (kind === "double") return bytes.subarray(0, bytes.writeDoubleLE(value));
  return bytes.subarray(0, kind === "float" ? bytes.writeFloatLE(value) : bytes.writeInt32LE(value));
}

/** Returns an integer in big-endian order. @param length default: the fewest bytes that hold it */
export function twosComplement(value: bigint, length?: number): Buffer {
  let bytes = length ?? 1;
  while (BigInt.asIntN(8 * bytes, value) !== value) bytes += 1;
  const digits = BigInt.asUintN(8 * bytes, value).toString(16);
  return Buffer.from(digits.padStart(2 * bytes, "0"), "hex");
}

export function unitsPerMsOf(type: string): bigint {
  return type.endsWith("_ns") ? 1_000_000n : 1000n;
}

/** Orders values as Iceberg does: texts by their code points, and -0 before 0. It is not for NaN. */
export function compare(one: Value, other: Value): number {
  if (typeof one === "string" || typeof one === "object")
    return Buffer.compare(Buffer.from(one), Buffer.from(other as typeof one));
  if (one === other) return Number(Object.is(other, -0)) - Number(Object.is(one, -0));
  return one < (other as typeof one) ? -1 : 1;
}

/** Returns a text that equal values share, also those of a column that was widened. */
export function keyOf(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (value instanceof Date) return String(value.getTime());
  return typeof value === "string" ? JSON.stringify(value) : Object.is(value, -0) ? "-0" : String(value);
}

export function keyOfAll(values: readonly unknown[]): string {
  return values.map((value) => (value === null ? "" : `=${keyOf(value)}`)).join();
}

/** Returns a function that converts the values of a job's rows to those that its files store. @throws `VALUE_UNSUPPORTED` */
export function valuesOfRows(type: string, name: string): (value: unknown) => Value | null {
  const [kind, declared] = [kindOf(type), scalarTypeOf(type)];
  const stored = declaredValues({ name, type: declared, isOptional: true }, "iceberg");
  return (given) => {
    const value = stored(given);
    if (value === null || value === undefined) return null;
    if (kind === "date") return (value as Date).getTime() / msPerDay;
    if (kind === "decimal") return BigInt((value as string).replace(".", ""));
    if (kind === "uuid") return uuidBytes(value as string, name);
    if (kind === "time") return microsOfTime(value as string, name);
    return declared === "bytes" ? Buffer.from(value as Uint8Array) : (value as Value);
  };
}

/** Parses a value as JSON and people write it. @throws `Error` if it is not of the type */
export function fromText(type: string, text: string): Value {
  const value = parsed(type, text);
  if (value === undefined || (Number.isNaN(value) && text !== "NaN"))
    throw new Error(`${JSON.stringify(text)} is not of type ${type}`);
  return value;
}

function parsed(type: string, text: string): Value | undefined {
  const [kind, declared, isInteger] = [kindOf(type), scalarTypeOf(type), /^-?\d+$/.test(text)];
  if (isExactTime(declared)) return exactTimeOf(folderDate(text), declared);
  switch (kind) {
    case "boolean":
      return ["true", "false"].includes(text) ? text === "true" : undefined;
    case "int":
      return isInteger ? Number(text) : undefined;
    case "long":
      return isInteger ? BigInt(text) : undefined;
    case "float":
      return Math.fround(Number(text));
    case "double":
      return Number(text);
    case "date":
      return Math.floor(folderDate(text).getTime() / msPerDay);
    case "decimal": {
      const digits = decimalOf(text, declared as DecimalType);
      return digits === undefined ? undefined : BigInt(digits.replace(".", ""));
    }
    case "binary":
    case "fixed":
      return /^(?:[\da-f]{2})*$/i.test(text) ? Buffer.from(text, "hex") : undefined;
    default:
      return valuesOfRows(type, "")(text) ?? undefined;
  }
}
