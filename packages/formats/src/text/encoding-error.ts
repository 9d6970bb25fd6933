/** Builds the messages about bytes that are invalid in a file's encoding, with the option that would read them. */
import { isUtf8 } from "node:buffer";
import { FanfoldError, type ReaderSpec } from "@fanfold/job";
import { notText, signatureOf } from "@fanfold/stores";

/** The decoding options of a text, whose bytes have already been converted to UTF-8. */
export interface TextRules {
  /** Like `encoding`, it is used only in messages. */
  readonly reader: ReaderSpec;
  readonly encoding: string;
  readonly invalid: "error" | "replace";
}

const lineFeed = 10;
const otherRegions =
  'Elsewhere it saves "windows-1250" (Central European), "windows-1251" (Cyrillic), "windows-1253" (Greek), "windows-1254" (Turkish), "shift_jis", "gbk" or "euc-kr".';
/** How many characters are shown on each side of the invalid one. */
const shownCharacters = 30;
/** How many bytes on each side of a line are examined to tell damage from another encoding. */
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
  const text = line.toString().trimEnd();
  const column = text.indexOf("\uFFFD") + 1;
  const shown = text.slice(Math.max(0, column - shownCharacters), column + shownCharacters);
  const near = bytes.subarray(Math.max(0, start - nearBytes), start + nearBytes).toString();
  const message = `not ${rules.encoding}: the line at ${path} byte ${offset + start}, at column ${column}`;
  return refused(`${message}, in ${JSON.stringify(shown)}; ${adviceFor(near, rules)}`, offset + start);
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

function adviceFor(near: string, rules: TextRules): string {
  if (near.includes("\0")) return "there are zero bytes near it, so the file seems not to be text";
  const others = near.match(/[^\0-\x7f]/g) ?? [];
  const wrong = others.filter((character) => character === "\uFFFD").length;
  // A few invalid bytes suggest damage, not a different encoding.
  if (rules.encoding !== "UTF-8" || wrong < others.length / 3)
    return `${withOption(rules, 'invalid: "replace"')} replaces such bytes with U+FFFD. If the file has another encoding, name it in the option encoding`;
  return `name its encoding, as in ${withOption(rules, 'encoding: "windows-1252"')} for a file from Excel in Western Europe or the Americas. ${otherRegions}`;
}

function withOption({ reader }: TextRules, option: string): string {
  const isOption = ([name, value]: readonly [string, unknown]): boolean =>
    value !== true && !["kind", "encoding", "invalid"].includes(name);
  const hasOptions = reader.guessed === undefined && Object.entries(reader).some(isOption);
  return `${reader.kind}({ ${hasOptions ? "…, " : ""}${option} })`;
}
