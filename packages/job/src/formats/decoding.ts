/** Decoding options that all text readers share. */
import { nearestName, type OptionNames } from "../errors/option-names.js";
import type { TextDecoding, TextEncoding } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

export interface TextOptions {
  /**
   * Any encoding that `TextDecoder` knows by name, such as `windows-1252`, `shift_jis` or `utf-16le`; default `utf-8`.
   * A byte-order mark at the start of a file overrides it, so UTF-16 files that have one need no option.
   * `binary` is ISO 8859-1 proper, in which each byte is the code point of its value.
   */
  readonly encoding?: TextEncoding;
  /**
   * How to handle bytes that are invalid in the encoding. `error` fails the task, and `replace` substitutes U+FFFD. The
   * default is `error`, because replacing could make two different keys equal.
   */
  readonly invalid?: "error" | "replace";
  /** With `"\n"`, a lone `\r` never ends a line. By default, it ends lines in files that have no `\n` in their first 64 KiB. */
  readonly lineEnd?: "\n";
}

export const textOptions: OptionNames<TextOptions> = { encoding: ["charset"], invalid: [], lineEnd: [] };

/** Returns the text options of the reader `format`, for its spec. @throws `JOB_INVALID` */
export function decodingOf(format: string, options: TextOptions): TextDecoding {
  const { encoding = "utf-8", invalid = "error", lineEnd } = options;
  if (encoding === "auto")
    throw formatInvalid(
      `${format}: encodings are not detected. Name one, such as "windows-1252", or omit it for UTF-8`,
    );
  if (encoding !== "binary" && !isEncoding(encoding)) {
    const known = "an encoding that TextDecoder supports";
    throw formatInvalid(`${format}: encoding must be ${known}, not ${shown(encoding, commonEncodings)}`);
  }
  if (invalid !== "error" && invalid !== "replace") {
    const known = shown(invalid, ["error", "replace"]);
    throw formatInvalid(`${format}: invalid must be "error" or "replace", not ${known}`);
  }
  if (lineEnd === undefined) return { encoding, invalid };
  if (lineEnd !== "\n") throw formatInvalid(`${format}: lineEnd must be "\\n", or omitted`);
  return { encoding, invalid, lineEnd };
}

/** Declared here because this package is compiled without the platform's types. */
declare const TextDecoder: new (label: string) => { readonly encoding: string };

function isEncoding(name: unknown): name is string {
  if (typeof name !== "string") return false;
  try {
    return new TextDecoder(name).encoding !== "";
  } catch {
    return false;
  }
}

/** The names that are suggested for a misspelled encoding. */
const commonEncodings: readonly string[] = [
  ..."utf-8 latin1 windows-1252 utf-16le utf-16be macintosh ibm866 koi8-r".split(" "),
  ..."shift_jis euc-jp iso-2022-jp gbk gb18030 big5 euc-kr".split(" "),
  ...[0, 1, 3, 4, 5, 6, 7, 8].map((page) => `windows-125${page}`),
  ...[2, 5, 7, 9, 15].map((part) => `iso-8859-${part}`),
];

function shown(word: unknown, known: readonly string[]): string {
  const meant = nearestName(String(word), Object.fromEntries(known.map((name) => [name, []])));
  return `${JSON.stringify(word)}${meant === undefined ? "" : `; did you mean "${meant}"?`}`;
}
