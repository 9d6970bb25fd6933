/** Finds a text's byte order mark and line-end style in its first bytes, and checks them against the reader's encoding. */
import { isAscii, isUtf8 } from "node:buffer";
import { FanfoldError, type TextDecoding } from "@fanfold/job";
import { inputName } from "./standard-input.js";
import { encodingOf, markedEncoding, type TextEncoding } from "./text-encoding.js";
import { storedGuessOf } from "./upgrade-encodings.js";

export interface TextForm {
  /** Undefined for UTF-8. */
  readonly encoding: TextEncoding | undefined;
  /** Whether lines end in `\r` alone, as in old Macintosh files. In other files, a lone `\r` is part of the line. */
  readonly endsInReturns: boolean;
}

/** How many leading bytes are examined. If they contain no `\n`, a `\r` in them is taken as the line end. */
export const textHeadBytes: number = 64 * 1024;

/**
 * Returns the encoding of a text that starts with `head`; undefined for UTF-8. A byte-order mark overrides
 * the job's option.
 *
 * @throws `INPUT_ENCODING` for a UTF-8 file that would be read in another encoding
 */
export function textEncodingOf(
  path: string,
  head: Buffer,
  decoding: Partial<TextDecoding>,
): TextEncoding | undefined {
  const marked = markedEncoding(head);
  if (marked !== undefined) return marked.encoding;
  const told = decoding.encoding;
  if (told === "auto")
    return encodingOf(storedGuessOf(head, isUtf8(wholeCharacters(head)), Object(decoding)));
  const encoding = encodingOf(told);
  if (encoding === undefined || !isGarbledBy(encoding, wholeCharacters(head))) return encoding;
  const message = `${inputName(path)} is UTF-8, but the job sets encoding: "${told}"; read such files separately, without that option`;
  throw new FanfoldError("INPUT_ENCODING", message, { details: { path, offset: 0 } });
}

/** @throws `INPUT_ENCODING` for text that cannot be read without another option. */
export function textFormOf(path: string, head: Buffer, decoding: Partial<TextDecoding>): TextForm {
  const encoding = textEncodingOf(path, head, decoding);
  if (encoding === undefined) checkHasNoZeros(path, head);
  return { encoding, endsInReturns: decoding.lineEnd === undefined && hasOnlyReturns(head, encoding) };
}

function hasOnlyReturns(head: Buffer, encoding: TextEncoding | undefined): boolean {
  if (encoding?.keepsAscii !== false && head.includes(lineFeed)) return false;
  const text = encoding?.textOf(head) ?? head.toString("latin1");
  // Ignore the last character, since it may be the `\r` of a `\r\n`.
  const end = head.length < textHeadBytes ? text.length : text.length - 1;
  return !text.includes("\n") && text.slice(0, end).includes("\r");
}

const lineFeed = 10;
/** Shorter files are not checked for UTF-16. */
const zerosBytesMin = 16;
/** The smallest fraction of zero bytes that indicates UTF-16 text with mostly ASCII characters. */
const utf16ZerosMin = 0.4;

/** The last character of a file's beginning may be cut. */
function wholeCharacters(head: Buffer): Buffer {
  return head.length < textHeadBytes ? head : head.subarray(0, head.findLastIndex((byte) => byte < 0x80) + 1);
}

/** Other encodings are hardly ever valid UTF-8 by chance. The exception is a few characters of two bytes, as in GBK. */
function isGarbledBy({ name, keepsAscii, bytesPerCharacter }: TextEncoding, text: Buffer): boolean {
  if (name === "binary" || !keepsAscii || isAscii(text) || !isUtf8(text)) return false;
  return bytesPerCharacter === 1 || text.some((byte) => byte >= 0xe0);
}

/**
 * Rejects UTF-16 without a byte-order mark. If its text is ASCII, it is also valid UTF-8 in which every
 * second byte is zero.
 */
function checkHasNoZeros(path: string, head: Buffer): void {
  if (head.length < zerosBytesMin || !head.includes(0)) return;
  const zeros: [number, number] = [0, 0];
  for (let at = 0; at < head.length; at += 1) if (head[at] === 0) zeros[at % 2 === 0 ? 0 : 1] += 1;
  const [even, odd] = zeros;
  const least = head.length * utf16ZerosMin;
  if (Math.min(even, odd) > 0 || Math.max(even, odd) < least) return;
  const encoding = even > odd ? "utf-16be" : "utf-16le";
  const message = `${inputName(path)} seems to be UTF-16 without a byte-order mark; if so, set encoding: "${encoding}"`;
  throw new FanfoldError("INPUT_ENCODING", message, { details: { path, offset: 0 } });
}
