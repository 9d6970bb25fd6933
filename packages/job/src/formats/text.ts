/** Formats whose records are strings: lines, words and whole files. */

import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { isOfBuiltIn } from "../values/realms.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import { decodingOf, type TextOptions, textOptions } from "./decoding.js";
import type { Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

/** The record of `wholeFiles()`. */
export interface WholeFile {
  /** Absolute path of the file. */
  readonly path: string;
  readonly text: string;
}

/**
 * Reads one record per line, without its `\n` or `\r\n` or the file's byte-order mark. Writes each value as a
 * line, without its key.
 *
 * @throws `INPUT_ENCODING` for bytes that are not UTF-8, `RECORD_TOO_LARGE` for a line over 256 MiB.
 *
 * @example
 * textLines({ encoding: "windows-1252" })
 */
export function textLines(options: TextOptions & CompressionOption = {}): Reader<string> & Writer {
  checkOptions("textLines", options, { ...textOptions, compression: [] });
  return {
    reader: { kind: "textLines", ...decodingOf("textLines", options) },
    writer: { kind: "textLines", ...compressionPart("textLines", options) },
  };
}

/** The record of `wholeFiles({ as: "bytes" })`. */
export interface WholeFileBytes {
  /** Absolute path of the file. */
  readonly path: string;
  readonly bytes: Uint8Array;
}

/**
 * Reads one record per file, with its path and whole text; with `as: "bytes"`, its bytes as they are stored.
 * Files are never split. Writes each row `{ path, bytes }` or `{ path, text }` as a file at that relative
 * path in the output.
 *
 * A task fails if a path is absolute, has a `..` segment or a backslash, or starts like one of Fanfold's own files, such as
 * `_SUCCESS`.
 *
 * The job fails before anything is published if two rows have the same path, or if one path is used as both a file and
 * a folder.
 *
 * `--mode append` adds files, and fails if one of their paths is taken. With `newFiles()`, only new inputs are
 * processed. `--mode replace-partitions` is refused.
 *
 * @example
 * wholeFiles({ as: "bytes" })
 */
export function wholeFiles(options: { readonly as: "bytes" }): Reader<WholeFileBytes> & Writer;
export function wholeFiles(options?: TextOptions & { readonly as?: "text" }): Reader<WholeFile> & Writer;
export function wholeFiles(options: TextOptions & { readonly as?: string } = {}): Reader<unknown> & Writer {
  const { as = "text" } = Object(options) as typeof options;
  if (as !== "text" && as !== "bytes") throw formatInvalid('wholeFiles: as must be "text" or "bytes"');
  checkOptions("wholeFiles", options, as === "bytes" ? { as: [] } : { ...textOptions, as: [] });
  return {
    reader: { kind: "wholeFiles", ...(as === "bytes" ? { as } : decodingOf("wholeFiles", options)) },
    writer: { kind: "wholeFiles" },
  };
}

export interface WordsOptions extends TextOptions {
  /**
   * Each match of this expression in a line is a word. By default, words are separated by whitespace (space, tab, line
   * end, vertical tab, form feed). An expression that is one character class followed by `+`, such as `/[a-z']+/i`,
   * `/\S+/` or `/\p{L}+/u`, is as fast as the default. Others run at the speed of an ordinary regular expression.
   */
  readonly pattern?: RegExp;
}

/**
 * Reads one record per word. Equal words share one string, which makes `map(word, emit)` fast; with `countEach()`, no
 * user code runs at all. A `pattern` other than a single repeated character class allocates a string per match.
 *
 * @throws `INPUT_ENCODING`, `RECORD_TOO_LARGE`; `JOB_INVALID` for a pattern that is not a regular expression.
 * @example
 * words({ pattern: /\p{L}+/u })
 */
export function words(options: WordsOptions = {}): Reader<string> {
  const { pattern } = options;
  if (pattern !== undefined && !isOfBuiltIn(pattern, RegExp)) {
    throw formatInvalid("words: pattern must be a regular expression");
  }
  checkOptions("words", options, wordsOptions);
  const spec = { kind: "words", ...decodingOf("words", options) } as const;
  if (pattern === undefined) return { reader: spec };
  const flags = pattern.flags.replaceAll(/[gy]/g, "");
  return { reader: { ...spec, pattern: { source: pattern.source, flags } } };
}

const wordsOptions: OptionNames<WordsOptions> = { ...textOptions, pattern: ["regex", "regexp"] };
