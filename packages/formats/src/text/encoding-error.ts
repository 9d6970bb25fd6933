/** Builds the messages about bytes that are invalid in a file's encoding, with the option that would read them. */
import { isUtf8 } from "node:buffer";
import { FanfoldError, guessCall, type Warn } from "@fanfold/job";
import { encodingOf, inputName, notText, signatureOf, type TextForm } from "@fanfold/stores";

/** The decoding options of a text, whose bytes have already been converted to UTF-8. */
export interface TextRules {
  /** The name of the reader's function. Like `hasOptions` and `encoding`, it is used only in messages. */
  readonly reader: string;
  readonly hasOptions: boolean;
  readonly encoding: string;
  /** The encoding name that the job specified. */
  readonly told?: string | undefined;
  readonly invalid: "error" | "replace";
}

const lineFeed = 10;
/** How many characters are shown on each side of the invalid one. */
const shownCharacters = 30;
/** How many bytes on each side of a line are examined to guess the file's encoding. */
const nearBytes = 32 * 1024;

/** Returns the error for `bytes`, which start at `offset` in the file and contain invalid UTF-8. */
export function invalidText(path: string, bytes: Buffer, offset: number, rules: TextRules): FanfoldError {
  const signature = offset === 0 ? signatureOf(bytes) : undefined;
  const refused = (message: string, place: number): FanfoldError =>
    new FanfoldError("INPUT_ENCODING", message, {
      details: { path, offset: place, ...(signature && { retry: "never" }) },
    });
  if (signature !== undefined) return refused(notText(path, signature).message, offset);
  const { start, line } = firstInvalidLine(bytes);
  const column = line.toString().indexOf("\uFFFD") + 1;
  const near = bytes.subarray(Math.max(0, start - nearBytes), start + nearBytes).toString();
  const message = `not ${rules.encoding}: the line at ${path} byte ${offset + start}, at column ${column}`;
  return refused(`${message}; ${adviceFor(near, line, column, rules)}`, offset + start);
}

/** For the encoding `auto`, returns a function that takes a file's lines, and warns of the first that is not UTF-8. */
export function guessWarner(
  path: string,
  { encoding, endsInReturns }: TextForm,
  warn: Warn,
): ((lines: Buffer) => void) | undefined {
  if (encoding?.firstGuess === undefined) return undefined;
  let hasWarned = false;
  return (lines) => {
    const found = hasWarned ? undefined : encoding.firstGuess!(lines);
    if (found === undefined) return;
    hasWarned = true;
    const { name, at } = found;
    // The excerpt is cut at ASCII characters, so that it has no half of another.
    const before = /(?:[ -~][^\r\n]*)?$/.exec(
      lines.toString("latin1", Math.max(0, at - shownCharacters), at),
    )![0];
    const after = /^[^\r\n]{1,30}[\x80-\xff]*/.exec(
      lines.toString("latin1", at, at + 4 * shownCharacters),
    )![0];
    const near = Buffer.from(before + after, "latin1");
    const mayBeMac = endsInReturns || name === "macintosh" || /[\x81-\x9f\xd0-\xd5]/.test(after);
    const others = [...(mayBeMac ? ["macintosh", "windows-1252"] : []), ...likelyEncodings(near)]
      .filter((other) => other !== name && other !== "latin1")
      .map(
        (other) =>
          `; ${guessCall({ encoding: other })} gives ${JSON.stringify(encodingOf(other)!.textOf(near))}`,
      );
    const text = lines.toString();
    const isMostlyUtf8 =
      text.replace(/[\0-\x7f\uFFFD]+/g, "").length >= text.replace(/[^\uFFFD]+/g, "").length;
    // Western languages have single letters among ASCII ones. Other alphabets have whole words.
    const isPlain =
      !isMostlyUtf8 &&
      !mayBeMac &&
      !/[\x80-\xff]{3}|[a-z][\xa3\xb1\xb3\xb6\xb9\xbc\xbf\xf0\xfd\xfe]/i.test(lines.toString("latin1"));
    const advice = isMostlyUtf8
      ? `The rest is read as UTF-8. To replace such bytes with U+FFFD, use ${guessCall({ invalid: "replace" })}`
      : `To confirm that, read this file with ${guessCall({ encoding: name })}${others.join("")}`;
    warn({
      code: isPlain ? "ENCODING_GUESSED" : "ENCODING_AMBIGUOUS",
      topic: "guessed encoding",
      text: `${inputName(path)} has text that is not UTF-8, which is read as ${name}: ${JSON.stringify(encoding.textOf(near))}. ${advice}`,
    });
  };
}

function firstInvalidLine(bytes: Buffer): { readonly start: number; readonly line: Buffer } {
  for (let start = 0; ;) {
    const found = bytes.indexOf(lineFeed, start);
    const end = found < 0 ? bytes.length : found + 1;
    const line = bytes.subarray(start, end);
    if (end === bytes.length || !isUtf8(line)) return { start, line };
    start = end;
  }
}

function adviceFor(near: string, line: Buffer, column: number, rules: TextRules): string {
  if (near.includes("\0")) return "there are zero bytes near it, so the file seems not to be text";
  const replace = `${withOption(rules, 'invalid: "replace"')} replaces such bytes with U+FFFD`;
  const others = near.match(/[^\0-\x7f]/g) ?? [];
  const wrong = others.filter((character) => character === "\uFFFD").length;
  // A few invalid bytes suggest damage, not a different encoding.
  if (rules.encoding !== "UTF-8" || wrong < others.length / 3) return replace;
  const readings = likelyEncodings(line).map((name) => {
    const text = encodingOf(name)!.textOf(line).trimEnd();
    const shown = text.slice(Math.max(0, column - shownCharacters), column + shownCharacters);
    return `${withOption(rules, `encoding: "${name}"`)} reads it as ${JSON.stringify(shown)}`;
  });
  return `${readings.join(", ")}, ${replace}`;
}

/**
 * Encodings of non-Latin scripts, each with a pattern for its letters. The most selective come first. This is
 * a function because compiling the patterns would add 2 ms to the start of every process.
 */
const scripts = (): readonly (readonly [encoding: string, words: RegExp])[] => [
  ["euc-kr", /^[\p{sc=Hangul}\P{L}]+$/u],
  ["shift_jis", /^[\p{sc=Han}\u3040-\u30ff\P{L}]+$/u],
  ["windows-1251", /^(?:\p{Lu}+|\p{Lu}?\p{Ll}+|\P{L})$/u],
  ["gbk", /^[\p{sc=Han}\P{L}]+$/u],
  ["big5", /^[\p{sc=Han}\P{L}]+$/u],
  ["windows-1253", /^(?:\p{Lu}+|\p{Lu}?\p{Ll}+|\P{L})$/u],
  ["koi8-r", /^(?:\p{Lu}?\p{Ll}+|\P{L})$/u],
  ["ibm866", /^(?:\p{Lu}?\p{Ll}+|\P{L})$/u],
  ["windows-1255", /^[\p{sc=Hebrew}\P{L}]+$/u],
  ["windows-1256", /^[\p{sc=Arabic}\P{L}]+$/u],
];
const readingsMax = 4;

/**
 * Guesses the encodings of a line. Latin text has isolated non-ASCII letters, while other scripts have whole
 * words of them. Several may fit, and only the user can choose.
 */
function likelyEncodings(line: Buffer): readonly string[] {
  const start = line.subarray(0, nearBytes);
  if (!/[\x80-\xff]{3}/.test(start.toString("latin1"))) return ["latin1"];
  const fitting = scripts().filter(([name, letters]) => {
    const text = encodingOf(name)!.textOf(start);
    const words = text.match(/(?:(?![a-z])\p{L})+/giu) ?? [];
    return !/[\uFFFD\p{Co}]/u.test(text) && words.length > 0 && words.every((word) => letters.test(word));
  });
  return fitting.length === 0 ? ["latin1"] : fitting.slice(0, readingsMax).map(([name]) => name);
}

function withOption({ reader, hasOptions }: TextRules, option: string): string {
  return `${reader}({ ${hasOptions ? "…, " : ""}${option} })`;
}
