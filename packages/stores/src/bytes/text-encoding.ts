/**
 * Describes text encodings other than UTF-8: how to find line ends in their bytes, and how to decode them.
 *
 * `TextDecoder` handles all but one. Node decodes Windows-1252 as ISO 8859-1, in which € – “ ” are control
 * characters.
 */

export interface TextEncoding {
  /** Its standard name (WHATWG Encoding). */
  readonly name: string;
  readonly units: Units;
  /** Whether bytes below 0x80 are always the characters of ASCII. */
  readonly keepsAscii: boolean;
  textOf(bytes: Buffer): string;
  /** Matches what `textOf` returns for invalid bytes; undefined if all bytes are valid. */
  readonly invalid: RegExp | undefined;
  /** The bytes per character; undefined for a variable-width encoding. */
  readonly bytesPerCharacter: number | undefined;
}

/** How ASCII characters, including line ends, are stored: in one byte, or in two of which one is 0. */
export interface Units {
  readonly bytes: 1 | 2;
  /** Which byte of a unit has the character's code. */
  readonly low: 0 | 1;
}

export const singleBytes: Units = { bytes: 1, low: 0 };
const replacement = /\uFFFD/;

const windows1252: TextEncoding = {
  name: "windows-1252",
  units: singleBytes,
  keepsAscii: true,
  textOf: (bytes) =>
    bytes
      .toString("latin1")
      .replace(/[\x80-\x9f]/g, (character) => windows1252Characters[character.charCodeAt(0) - 0x80]!),
  // Unassigned bytes decode to control characters, as the standard specifies.
  invalid: undefined,
  bytesPerCharacter: 1,
};

const binary: TextEncoding = { ...windows1252, name: "binary", textOf: (bytes) => bytes.toString("latin1") };

/** The characters of the bytes 0x80 to 0x9f. */
const windows1252Characters =
  "\u20AC\x81\u201A\u0192\u201E\u2026\u2020\u2021\u02C6\u2030\u0160\u2039\u0152\x8D\u017D\x8F" +
  "\x90\u2018\u2019\u201C\u201D\u2022\u2013\u2014\u02DC\u2122\u0161\u203A\u0153\x9D\u017E\u0178";

function utf16(name: string, low: 0 | 1, textOf: (bytes: Buffer) => string): TextEncoding {
  const units = { bytes: 2, low } as const;
  return { name, units, keepsAscii: false, textOf, invalid: /\p{Surrogate}/u, bytesPerCharacter: 2 };
}

const utf16le: TextEncoding = utf16("utf-16le", 0, wholeUnits);
const utf16be: TextEncoding = utf16("utf-16be", 1, (bytes) =>
  wholeUnits(Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2))).swap16()),
);

function wholeUnits(bytes: Buffer): string {
  // A truncated file may end in half a code unit, which is marked as invalid.
  return bytes.toString("utf16le") + (bytes.length % 2 === 0 ? "" : "\uD800");
}

const own: readonly TextEncoding[] = [windows1252, utf16le, utf16be];

/** Cached, because creating a decoder takes longer than reading a small file. */
const known = new Map<string, TextEncoding | undefined>();

/** Returns the encoding with this name; undefined for UTF-8, which needs no conversion. */
export function encodingOf(label = "utf-8"): TextEncoding | undefined {
  return known.getOrInsertComputed(label, newEncoding);
}

function newEncoding(label: string): TextEncoding | undefined {
  if (label === binary.name) return binary;
  const decoder = new TextDecoder(label, { ignoreBOM: true });
  const name = decoder.encoding;
  if (name === "utf-8") return undefined;
  return (
    own.find((encoding) => encoding.name === name) ?? {
      name,
      units: singleBytes,
      keepsAscii: name !== "iso-2022-jp",
      textOf: (bytes) => decoder.decode(bytes),
      invalid: replacement,
      bytesPerCharacter: /^(gb|big5|euc|shift|iso-2022)/.test(name) ? undefined : 1,
    }
  );
}

/**
 * Returns the encoding that a file's byte-order mark indicates (`undefined` for UTF-8); no result if there is
 * no mark.
 */
export function markedEncoding(head: Buffer): { readonly encoding: TextEncoding | undefined } | undefined {
  const start = head.toString("latin1", 0, 3);
  if (start === "\xef\xbb\xbf") return { encoding: undefined };
  if (start.startsWith("\xff\xfe")) return { encoding: utf16le };
  return start.startsWith("\xfe\xff") ? { encoding: utf16be } : undefined;
}
