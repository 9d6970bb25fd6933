/** The text of pgvector's types `vector` and `halfvec`, as in `[0.5,1]`. */
import { type LimitedColumn, refuse } from "./column-limits.js";

/** Numbers from this size on round to infinity in 16 bits. */
const halfOverflow = 65_520;

/** The types of an extension have no fixed identifiers. Their names include the schema if it is not in the search path. */
export function isVectorType(name: string): boolean {
  return /(?:^|\.)(?:vector|halfvec)$/.test(name);
}

export function vectorFrom(text: string): Float32Array {
  return new Float32Array(JSON.parse(text));
}

/** @throws `PostgresError` for a vector that the server would refuse */
export function vectorText(items: ArrayLike<unknown>, column: LimitedColumn): string {
  const [{ length }, { type, modifier = -1 }] = [items, column];
  if (modifier < 0 ? length === 0 : length !== modifier)
    refuse(column, `a vector of length ${length}; it needs ${modifier < 0 ? "at least 1" : modifier}`);
  const overflow = type.endsWith("halfvec") ? halfOverflow : Number.POSITIVE_INFINITY;
  const numbers = Array.from(items, (item, index) => {
    if (typeof item !== "number") refuse(column, `a vector without a number at index ${index}`);
    const rounded = Math.fround(item);
    return Math.abs(rounded) < overflow ? rounded : refuse(column, `a vector with ${item} at index ${index}`);
  });
  return JSON.stringify(numbers);
}
