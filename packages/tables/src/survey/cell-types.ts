/** Guesses the type of a column from its texts, with the rules by which readers will convert them. */
import { type DateOrder, dateTypeOf, givenDateTypeOf } from "./date-types.js";
import { type NumberStyle, numberTypeOf } from "./number-types.js";
import { type FieldGuess, noValueNote, type TypeGuess } from "./survey.js";

export type CellStyle = NumberStyle & DateOrder;

/**
 * @param texts trimmed, and without missing values
 * @param asNumber returns the result of `numberTypeOf`, for a caller that has it already
 */
export function typeOfTexts(
  texts: readonly string[],
  style: CellStyle,
  name?: string,
  asNumber: () => TypeGuess | undefined = () => numberTypeOf(texts, style, name),
): TypeGuess {
  const given = givenDateTypeOf(texts, style, name);
  if (given !== undefined) return given;
  if (texts.length === 0) return { type: "string", note: noValueNote };
  return booleanTypeOf(texts) ?? asNumber() ?? dateTypeOf(texts, style, name) ?? { type: "string" };
}

/** Single letters count only as PostgreSQL writes them, and if both occur. `T` and `F` may be codes. */
function booleanTypeOf(texts: readonly string[]): TypeGuess | undefined {
  if (texts.every((text) => /^(?:true|false)$/i.test(text))) return { type: "boolean" };
  if (texts.some(({ length }) => length > 1)) return undefined;
  return [...new Set(texts)].sort().join() === "f,t" ? { type: "boolean" } : undefined;
}

/** Returns a column's field declaration, with `?` after the type if values may be missing. */
export function fieldOf(name: string, guess: TypeGuess, isOptional: boolean): FieldGuess {
  return { name, ...guess, type: isOptional ? `${guess.type}?` : guess.type };
}
