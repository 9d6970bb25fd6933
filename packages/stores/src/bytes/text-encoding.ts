/** Describes text encodings other than UTF-8: how to find line ends in their bytes, and how to decode them. */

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

const binary: TextEncoding = {
  name: "binary",
  units: singleBytes,
  keepsAscii: true,
  textOf: (bytes) => bytes.toString("latin1"),
  invalid: undefined,
  bytesPerCharacter: 1,
};

/** Unlike `TextDecoder`, it tells invalid bytes from a U+FFFD in the file. */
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
    [utf16le, utf16be].find((encoding) => encoding.name === name) ?? {
      name,
      units: singleBytes,
      keepsAscii: name !== "iso-2022-jp",
      textOf: (bytes) => decoder.decode(bytes),
      invalid: /\uFFFD/,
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
