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
import { type Note, noted, warning } from "./notes.js";
import type { TypeGuess } from "./survey.js";

export interface NumberStyle extends Pick<CellOptions, "decimal" | "currency"> {
  readonly delimiter?: string;
  /** Whether the user has chosen the decimal separator. */
  readonly isDecimalGiven?: boolean;
  /** The decimal separators that columns of the table prove. */
  readonly shown?: readonly string[];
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
  if (style.decimal !== "," && texts.every((text) => shortFraction.test(text)) && !areVersions(texts, name))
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
  const doubt = noted(doubtOf(cells, style));
  if (numbers.every((text) => /^[+-]?\d+$/.test(text)))
    return { type: integerTypeOf(numbers.map(Number)), ...doubt };
  const isDouble = (text: string): boolean =>
    isShort(text) ||
    (isWrittenAsDouble(text) && Number.isFinite(Number(text)) && !(/\d{16}\./.test(text) && isRounded(text)));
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
  const texts = cells.map(({ text }) => text);
  if (texts.every((text) => !/\d/.test(text) || isIpAddress(text))) return { type: "string" };
  if (areVersions(texts, name))
    return { type: "string", note: "a number would lose the final zeros of versions" };
  const [{ text: first }] = cells as [Cell];
  // Amounts differ in length, unlike phone numbers and ids.
  const isGroupedId =
    !hasFractions &&
    !openShape.test(first) &&
    /^\d+(?:\D\d{3})+$/.test(first) &&
    cells.every(({ text }) => text.length === first.length);
  const isPhone =
    /phone|tel\b|telef|fax|mobil/i.test(name ?? "") && texts.some((text) => /\d\s\d/.test(text));
  const isFootnote = texts.every((text) => /^\(\d+\)$|^\d+-$/.test(text));
  const list = style.decimal === "," && !style.isDecimalGiven ? listAmong(texts, style, name) : undefined;
  if (!isGroupedId && !isPhone && !isFootnote && list === undefined) return undefined;
  const call =
    name &&
    guessCall({ fields: { [name]: "number?" }, decimal: style.decimal, ...(isFootnote && { currency: "" }) });
  return {
    type: "string",
    ...noted(
      call &&
        warning(
          "READ_AS_TEXT",
          `${quotedStart(list ?? first)} is read as text; if it is a number, use ${call}`,
        ),
    ),
  };
}

/** With a decimal comma, `192.168.100.200` could be mistaken for a number. */
function isIpAddress(text: string): boolean {
  return /^\d{1,3}(?:\.\d{1,3}){3}$/.test(text) && text.split(".").every((part) => Number(part) < 256);
}

/** Returns a note if the numbers may mean something else, or are not read exactly. */
function doubtOf(cells: readonly Cell[], style: NumberStyle): Note | undefined {
  const texts = cells.map(({ text }) => text);
  const shortened = texts.find(isShortenedId);
  if (shortened !== undefined) return `if ${quotedStart(shortened)} is an id, it has lost its last digits`;
  return ambiguityNote(texts, style);
}

/** Versions differ in their number of decimals, and end in a zero that matters: the name says so, or 3.1 occurs beside 3.10. */
function areVersions(texts: readonly string[], name = ""): boolean {
  const padded = texts.filter((text) => /^\d+\.[1-9]\d*0$/.test(text));
  if (padded.length === 0) return false;
  if (/version|release|code|icd|section/i.test(name))
    return new Set(texts.flatMap((text) => /\.(\d+)$/.exec(text)?.[1]?.length ?? [])).size > 1;
  const all = new Set(texts);
  return (
    texts.every((text) => /^\d+\.[1-9]?\d$/.test(text)) &&
    padded.every((text) => /\.[12]0$/.test(text) && all.has(text.slice(0, -1)))
  );
}

/** Returns a cell such as `4,7` if its column has lists: none is like `3,05` or `-1,5`, and the name says so, or most have one item. */
function listAmong(texts: readonly string[], { delimiter }: NumberStyle, name = ""): string | undefined {
  const marked = texts.filter((text) => text.includes(","));
  if (marked.some((text) => /,0\d|[^\d,]/.test(text))) return undefined;
  const isNamed = /(?:\b|_)(?:ids|codes|list|tags)$/i.test(name) || /[a-z]Ids$/.test(name);
  return isNamed || (delimiter !== ";" && marked.length * 2 <= texts.length) ? marked[0] : undefined;
}

/** Whether a number has digits that its nearest double lacks. A double that was printed with all its digits has none. */
export function isRounded(plain: string): boolean {
  if (isShort(plain) || String(Number(plain)) === plain) return false;
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
  const digits = /\d/.test(plain) ? digitsOf(plain) : "";
  if (digits === "" || digitsOf(String(Number(plain))) === digits) return false;
  return digits.length > 100 || digitsOf(Number(plain).toPrecision(digits.length)) !== digits;
}

/** The number of values that show how a table writes numbers. */
const habitMin = 10;

/** The delimiter that usually goes with each decimal separator. */
const usualDelimiters = { ".": ",", ",": ";" } as const;

/** Returns the decimal separators of numbers that cannot have one of thousands instead. With the usual delimiter, one is enough. */
export function shownDecimals(columns: readonly (readonly string[])[], delimiter: string): readonly string[] {
  return ([".", ","] as const).filter((sign) => {
    const isProof = (text: string): boolean =>
      /^-?\p{Sc}?\d*([.,])\d+(?: ?\p{Sc})?$/u.exec(text)?.[1] === sign &&
      !/\d[.,]\d{3}(?!\d)/.test(text.replace(/^-?0/, ""));
    const needed = usualDelimiters[sign] === delimiter ? 1 : habitMin;
    return columns.some((texts) => texts.slice(0, 10 * habitMin).filter(isProof).length >= needed);
  });
}

/** Returns a note if the column is ambiguous, because each of its points or commas is followed by three digits. */
export function ambiguityNote(texts: readonly string[], style: NumberStyle): Note | undefined {
  const bare = (text: string): string => text.replace(/^\D+|\D+$/g, "");
  const isMarked = (text: string): boolean => /[.,]/.test(text);
  const isOpen = (text: string): boolean => /^\D*[1-9]/.test(text) && openShape.test(bare(text));
  if (style.isDecimalGiven || texts.some((text) => isMarked(text) && !isOpen(text))) return undefined;
  const marked = texts.filter(isMarked);
  if (marked.length === 0) return undefined;
  const { decimal = ".", delimiter, shown = [] } = style;
  const [hasWhole, isShown] = [marked.length < texts.length, shown.includes(decimal)];
  // A writer that drops the zeros of 980.000 would drop those of 1.500 too, so both together suggest thousands.
  const isSettled = marked[0]!.includes(decimal)
    ? (isShown || (decimal === "." && delimiter === ",")) &&
      !(hasWhole && marked.some((text) => bare(text).endsWith("0")))
    : decimal === "."
      ? isShown || /[$£]/.test(marked[0]!) || (hasWhole && new Set(marked).size >= habitMin)
      : isShown && (hasWhole || marked[0]!.includes("€"));
  const other = decimal === "," ? "." : ",";
  const [taken, rival] = [style, { ...style, decimal: other } as const].map((each) =>
    numberTextOf(marked[0]!, each),
  );
  if (isSettled || rival === undefined) return undefined;
  const calls = [other, decimal].map((each) => guessCall({ decimal: each }));
  return warning("NUMBER_AMBIGUOUS", `"${marked[0]}" may be ${rival} or ${taken}; use ${calls.join(" or ")}`);
}
