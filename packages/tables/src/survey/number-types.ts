/**
 * Guesses the type of a column of numbers. Codes, versions and phone numbers parse as numbers too, so a column becomes a
 * number without a comment only if it is written as programs write numbers.
 */
import {
  type CellOptions,
  isShortenedId,
  isWrittenAsDouble,
  numberTextOf,
  openShape,
  quotedStart,
  wholeDigits,
} from "@fanfold/formats";
import { guessCall } from "@fanfold/job";
import { asText, type Note, noted, warning } from "./notes.js";
import type { TypeGuess } from "./survey.js";

export interface NumberStyle extends Pick<CellOptions, "decimal" | "currency"> {
  /** Whether the file's delimiter shows that decimal commas are its convention. */
  readonly expectsCommas?: boolean;
  /** Whether the user has chosen the decimal separator. */
  readonly isDecimalGiven?: boolean;
  /** Whether a column of the table has many numbers that only a decimal point explains. */
  readonly showsPoints?: boolean;
}

interface Cell {
  readonly text: string;
  /** The number with a decimal point, and without grouping or a currency. */
  readonly plain: string;
}

/** Matches an integer that is the same `int32` in every style. */
export const smallInteger: RegExp = /^(?:0|-?[1-9]\d{0,8})$/;
/** Matches the usual measurement or amount, which is no code and is not rounded. */
export const shortFraction: RegExp = /^-?(?:0|[1-9]\d{0,8})(?:\.\d{1,6})?$/;

/** Returns undefined unless all texts can be read as numbers. */
export function numberTypeOf(
  texts: readonly string[],
  style: NumberStyle,
  name?: string,
): TypeGuess | undefined {
  if (texts.every((text) => smallInteger.test(text))) return { type: "int32" };
  if (style.decimal !== "," && texts.every((text) => shortFraction.test(text)) && !mayBeVersions(texts, name))
    return { type: "number", ...noted(ambiguityNote(texts, style)) };
  const cells: Cell[] = [];
  for (const text of texts) {
    const plain = style.decimal !== "," && /^-?\d+(?:\.\d+)?$/.test(text) ? text : numberTextOf(text, style);
    if (plain === undefined) return undefined;
    cells.push({ text, plain });
  }
  const code = codeGuess(cells, style, name);
  if (code !== undefined) return code;
  const numbers = cells.map(({ plain }) => plain);
  const doubt = noted(doubtOf(cells, style, name));
  if (numbers.every((text) => /^[+-]?\d+$/.test(text)))
    return { type: integerTypeOf(numbers.map(Number)), ...doubt };
  const isDouble = (text: string): boolean =>
    isShort(text) || (isWrittenAsDouble(text) && Number.isFinite(Number(text)));
  if (numbers.every(isDouble)) return { type: "number", ...doubt };
  return numbers.every((text) => wholeDigits(text) !== undefined)
    ? { type: "bigint", ...doubt }
    : { type: "string", note: "no type of number holds all its values" };
}

/** A double keeps any 15 digits. */
function isShort(plain: string): boolean {
  return plain.length <= 15 && !/e/i.test(plain);
}

export function integerTypeOf(values: readonly number[]): string {
  if (values.every((value) => Object.is(value, value | 0))) return "int32";
  return values.every(Number.isSafeInteger) ? "number" : "bigint";
}

/** Keeps a column as text if its values are more likely codes, whose characters a number would lose. */
function codeGuess(cells: readonly Cell[], style: NumberStyle, name?: string): TypeGuess | undefined {
  const hasFractions = cells.some(({ plain }) => /\.\d/.test(plain));
  const hasNegatives = cells.some(({ plain }) => plain.startsWith("-"));
  const losses: readonly (readonly [what: string, shape: RegExp | false])[] = [
    ["leading zero", /^[+-]?0\d/],
    ["leading plus", !hasNegatives && /^\+/],
    ["final separator", !hasFractions && /\.$/],
    ["letter", !hasFractions && /^\d+e\d+$/i],
  ];
  for (const [what, shape] of losses) {
    const cell = shape && cells.find(({ plain }) => shape.test(plain));
    if (cell) return { type: "string", note: `a number would lose the ${what} of ${quotedStart(cell.text)}` };
  }
  if (cells.every(({ text }) => !/\d/.test(text) || isIpAddress(text))) return { type: "string" };
  const [{ text: first }] = cells as [Cell];
  // Amounts differ in length, unlike phone numbers and ids.
  const isGroupedId =
    !hasFractions &&
    !openShape.test(first) &&
    /^\d+(?:\D\d{3})+$/.test(first) &&
    cells.every(({ text }) => text.length === first.length);
  if (!isGroupedId) return undefined;
  const call = name && guessCall({ fields: { [name]: "number?" }, decimal: style.decimal });
  return {
    type: "string",
    ...noted(
      call &&
        warning("READ_AS_TEXT", `${quotedStart(first)} is read as text; if it is a number, use ${call}`),
    ),
  };
}

/** With a decimal comma, `192.168.100.200` could be mistaken for a number. */
function isIpAddress(text: string): boolean {
  return /^\d{1,3}(?:\.\d{1,3}){3}$/.test(text) && text.split(".").every((part) => Number(part) < 256);
}

/** Returns a note if the numbers may mean something else, or are not read exactly. */
function doubtOf(cells: readonly Cell[], style: NumberStyle, name?: string): Note | undefined {
  const texts = cells.map(({ text }) => text);
  const shortened = texts.find(isShortenedId);
  if (shortened !== undefined) return `if ${quotedStart(shortened)} is an id, it has lost its last digits`;
  const isWhole = cells.every(({ plain }) => wholeDigits(plain) !== undefined && !plain.includes("."));
  const rounded = isWhole ? undefined : cells.find(({ plain }) => isRounded(plain));
  if (rounded !== undefined && cells.every(({ plain }) => isWrittenAsDouble(plain)))
    return roundingNote(rounded.text, name);
  const ambiguity = ambiguityNote(texts, style);
  if (ambiguity !== undefined) return ambiguity;
  const { currency = "", decimal, expectsCommas, isDecimalGiven } = style;
  if (currency !== "" && texts.some((text) => text.includes(currency))) return undefined;
  const isPhone = ({ plain }: Cell): boolean => /^\d{7,}$/.test(plain);
  const rivals: readonly (readonly [what: string, shape: RegExp | false])[] = [
    ["a version", mayBeVersions(texts, name) && /^\d+\.\d+0$/],
    ["a list", decimal === "," && !expectsCommas && !isDecimalGiven && mayBeLists(texts) && /^\d+,\d+$/],
    ["a code", style.currency !== undefined && /^\(\d+\)$|^\d+-$/],
    ["a phone number", cells.every(isPhone) && /\d\s\d/],
  ];
  for (const [what, shape] of rivals) {
    const cell = shape && cells.find(({ text }) => shape.test(text));
    if (cell)
      return warning(
        "NUMBER_AMBIGUOUS",
        `${quotedStart(cell.text)} is read as ${Number(cell.plain)}; if it is ${what}, ${asText(name)}`,
      );
  }
  return undefined;
}

/** Versions differ in their number of decimals, and have no part such as `05`, unless the column's name says so. */
function mayBeVersions(texts: readonly string[], name = ""): boolean {
  const isLike =
    /version|release|code|icd|section/i.test(name) || texts.every((text) => /^\d+\.[1-9]?\d$/.test(text));
  return isLike && new Set(texts.flatMap((text) => /\.(\d+)$/.exec(text)?.[1]?.length ?? [])).size > 1;
}

/** A column has fractions if most cells have a comma, and some are no list, such as `3,05` or `-1,5`. */
function mayBeLists(texts: readonly string[]): boolean {
  const marked = texts.filter((text) => text.includes(","));
  return marked.length * 2 <= texts.length || !marked.some((text) => /,0\d|[^\d,]/.test(text));
}

/** Whether a number has digits that its nearest double lacks. A double that was printed with all its digits has none. */
export function isRounded(plain: string): boolean {
  if (isShort(plain) || String(Number(plain)) === plain) return false;
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
  const digits = /\d/.test(plain) ? digitsOf(plain) : "";
  if (digits === "" || digitsOf(String(Number(plain))) === digits) return false;
  return digits.length > 100 || digitsOf(Number(plain).toPrecision(digits.length)) !== digits;
}

function roundingNote(text: string, name?: string): Note {
  return warning(
    "PRECISION_LOST",
    `${quotedStart(text)} is rounded; a type such as decimal(38, 2) keeps all digits, or ${asText(name)}`,
  );
}

/** The number of values that show how a table writes numbers. */
const habitMin = 10;

/** Whether a column has many numbers whose point cannot separate thousands. */
export function showsPoints(texts: readonly string[]): boolean {
  const isProof = (text: string): boolean => /^-?\d*\.\d+$/.test(text) && !openShape.test(text);
  return texts.slice(0, 10 * habitMin).filter(isProof).length >= habitMin;
}

/** Returns a note if the column is ambiguous, because each of its points or commas is followed by three digits. */
export function ambiguityNote(texts: readonly string[], style: NumberStyle): Note | undefined {
  const bare = (text: string): string => text.replace(/^\D+|\D+$/g, "");
  const isMarked = (text: string): boolean => /[.,]/.test(text);
  const isOpen = (text: string): boolean => /^\D*[1-9]/.test(text) && openShape.test(bare(text));
  if (style.isDecimalGiven || texts.some((text) => isMarked(text) && !isOpen(text))) return undefined;
  const marked = texts.filter(isMarked);
  if (marked.length === 0) return undefined;
  // A writer that drops the zeros of 980.000 would drop other final zeros too, so 980 suggests thousands.
  const hasWhole = marked.length < texts.length;
  const isSettled = marked[0]!.includes(",")
    ? style.showsPoints || (hasWhole && new Set(marked).size >= habitMin)
    : style.showsPoints && !hasWhole;
  if (style.decimal === "." && isSettled) return undefined;
  const other = style.decimal === "," ? "." : ",";
  const [taken, rival] = [style, { ...style, decimal: other } as const].map((each) =>
    numberTextOf(marked[0]!, each),
  );
  return (
    rival &&
    warning(
      "NUMBER_AMBIGUOUS",
      `"${marked[0]}" is read as ${taken}; if it is ${rival}, use ${guessCall({ decimal: other })}`,
    )
  );
}
