/** Refuses a sort whose result is certain to be out of order: keys sort by type first, so all numbers come before all bigints. */
import { FanfoldError } from "@fanfold/job";

/**
 * Wraps a sort's key function so that it refuses a mix of numbers and bigints that would sort in the wrong
 * order. A column of 64-bit integers can give both types.
 */
export function withNumericOrder<K>(key: (row: unknown) => K, step: string): (row: unknown) => K {
  let largest = Number.NEGATIVE_INFINITY;
  let least: bigint | undefined;
  return (row) => {
    const value = key(row);
    if (typeof value === "number" && value > largest) largest = value;
    else if (typeof value === "bigint" && (least === undefined || value < least)) least = value;
    if (least === undefined || least >= largest) return value;
    const message = `sortBy("${step}") would put the number ${largest} before the bigint ${least}, because all numbers sort before all bigints; declare the field as "bigint", or convert the key with BigInt()`;
    throw new FanfoldError("KEY_UNSUPPORTED", message);
  };
}
