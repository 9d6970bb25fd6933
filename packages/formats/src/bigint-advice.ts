/** Explains the TypeError of a function that did not expect a bigint in its record. */

import { FanfoldError } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";

/**
 * Adds advice to a TypeError about a bigint, if the record at the error's offset has a field that the reader made a
 * bigint. Other errors are returned unchanged.
 */
export function withBigintAdvice(
  error: FanfoldError,
  fix: string | undefined,
  batch: RecordBatch | undefined,
): FanfoldError {
  const { code, message, details, cause } = error;
  if (fix === undefined || batch === undefined || !/TypeError.*BigInt/.test(message)) return error;
  const records = batch.records.filter((_, index) => batch.offsetOf(index) === details["offset"]);
  const path = records.map((record) => bigintPath(record, 0)).find((found) => found !== undefined);
  if (path === undefined) return error;
  const field = path.length === 0 ? "The record" : `The field ${JSON.stringify(path.join("."))}`;
  const advice = `${field} is a bigint, because a number cannot hold it exactly; ${fix}`;
  return new FanfoldError(code, `${message}. ${advice}`, { details, cause });
}

/** The search depth is limited, because user code may have put a cycle into its record. */
const depthMax = 8;

function bigintPath(value: unknown, depth: number): readonly string[] | undefined {
  if (typeof value === "bigint") return [];
  if (typeof value !== "object" || value === null || depth === depthMax || ArrayBuffer.isView(value))
    return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const path = bigintPath(inner, depth + 1);
    if (path !== undefined) return [name, ...path];
  }
  return undefined;
}
