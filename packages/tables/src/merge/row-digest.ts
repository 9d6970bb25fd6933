import { createHash } from "node:crypto";
import { isDateObject } from "@fanfold/job";

/** Shorter texts cost less to shuffle than to hash. */
const plainLengthMax = 64;

/**
 * Returns a short text that is equal only for equal values of one declared type. NaN equals itself, and the order of a map's keys
 * does not count. Unlike `identityOf`, it tells -0 from 0, and a map's null from a missing key.
 */
export function digestOf(value: unknown): string {
  const text = textOf(value);
  return text.length <= plainLengthMax
    ? `=${text}`
    : `#${createHash("sha256").update(text).digest("base64")}`;
}

function textOf(value: unknown): string {
  if (value === undefined || value === null) return "null";
  if (typeof value === "string") return `${value.length}:${value}`;
  if (typeof value !== "object") return Object.is(value, -0) ? "-0" : String(value);
  if (isDateObject(value)) return String(value.getTime());
  if (ArrayBuffer.isView(value))
    return `<${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64")}>`;
  if (!Array.isArray(value)) return `{${Object.entries(value).map(textOf).sort().join()}}`;
  // Printing the numbers of an embedding is slow. NaN has many forms as bytes.
  const isNumeric = value.every((each) => typeof each === "number" && !Number.isNaN(each));
  return isNumeric ? textOf(new Float64Array(value)) : `[${value.map(textOf).join()}]`;
}
