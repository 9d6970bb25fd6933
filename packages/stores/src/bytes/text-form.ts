/** Detects a text's encoding and line-end style from its first bytes. */
import { isAscii, isUtf8 } from "node:buffer";
import { FanfoldError, type TextDecoding } from "@fanfold/job";
import { autoEncoding } from "./auto-encoding.js";
import { inputName } from "./standard-input.js";
import { encodingOf, markedEncoding, type TextEncoding } from "./text-encoding.js";

export interface TextForm {
  /** Undefined for UTF-8. */
  readonly encoding: TextEncoding | undefined;
  /** Whether lines end in `\r` alone, as in old Macintosh files. In other files, a lone `\r` is part of the line. */
  readonly endsInReturns: boolean;
  /** A warning if the text can be read with the job's options, but is probably misread. */
  readonly warning?: string;
}

/** How many leading bytes are examined. If they contain no `\n`, a `\r` in them is taken as the line end. */
export const textHeadBytes: number = 64 * 1024;

/**
 * Returns the encoding of a text that starts with `head`; undefined for UTF-8. A byte-order mark overrides
 * the job's option.
 */
export function textEncodingOf(head: Buffer, decoding: Partial<TextDecoding>): TextEncoding | undefined {
  const marked = markedEncoding(head);
  // Zero bytes show a binary file or UTF-16, which strict UTF-8 refuses with advice.
  if (
    decoding.encoding === "auto" &&
    marked?.encoding === undefined &&
    !head.subarray(0, binaryHeadBytes).includes(0)
  )
    // An editor may have added another line end to the file.
    return autoEncoding(
      marked === undefined ? head : head.subarray(0, 0),
      hasOnlyReturns(head.subarray(0, -2), undefined),
      marked === undefined ? decoding.legacy : undefined,
    );
  return marked === undefined ? encodingOf(decoding.encoding) : marked.encoding;
}

/** @throws `INPUT_ENCODING` for UTF-16 that can be recognised, but not read without an option. */
export function textFormOf(path: string, head: Buffer, decoding: Partial<TextDecoding>): TextForm {
  const encoding = textEncodingOf(head, decoding);
  if (encoding === undefined) checkHasNoZeros(path, head);
  const warning = encodingWarning(path, head, encoding, decoding.encoding);
  const form = { encoding, endsInReturns: decoding.lineEnd === undefined && hasOnlyReturns(head, encoding) };
  return warning === undefined ? form : { ...form, warning };
}

function hasOnlyReturns(head: Buffer, encoding: TextEncoding | undefined): boolean {
  if (encoding?.keepsAscii !== false && head.includes(lineFeed)) return false;
  const text =
    encoding === undefined || encoding.name === "auto" ? head.toString("latin1") : encoding.textOf(head);
  // Ignore the last character, since it may be the `\r` of a `\r\n`.
  const end = head.length < textHeadBytes ? text.length : text.length - 1;
  return !text.includes("\n") && text.slice(0, end).includes("\r");
}

const lineFeed = 10;
const binaryHeadBytes = 1024;
/** Shorter files are not checked for UTF-16. */
const zerosBytesMin = 16;
/** The smallest fraction of zero bytes that indicates UTF-16 text with mostly ASCII characters. */
const utf16ZerosMin = 0.4;

/**
 * Detects a UTF-8 file that the job reads in a single-byte encoding. Such text is hardly ever valid UTF-8 by
 * chance, so the input probably mixes encodings. For `latin1` it only returns a warning, as earlier releases
 * accepted such files.
 *
 * @throws `INPUT_ENCODING` for the other encodings.
 */
export function encodingWarning(
  path: string,
  head: Buffer,
  encoding: TextEncoding | undefined,
  told: string | undefined,
): string | undefined {
  if (encoding?.bytesPerCharacter !== 1 || told === "binary" || isAscii(head)) return undefined;
  // The last character may be cut.
  const end = head.length < textHeadBytes ? head.length : head.lastIndexOf(lineFeed) + 1;
  const text = head.subarray(0, end);
  if (isAscii(text) || !isUtf8(text)) return undefined;
  const message = `${inputName(path)} is UTF-8, but the job sets encoding: "${told}"; read such files separately, without that option`;
  if (told === "latin1") {
    const letter = /[^\0-\x7f]/u.exec(text.toString())![0];
    return `${message}: ${JSON.stringify(letter)} is read as ${JSON.stringify(encoding.textOf(Buffer.from(letter)))}`;
  }
  throw new FanfoldError("INPUT_ENCODING", message, { details: { path, offset: 0 } });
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
