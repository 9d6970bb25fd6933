/** Warns about characters that make `words()` split a text differently from how it looks in an editor. */
import type { LineBlock } from "@fanfold/stores";
import type { BlockContext } from "../text/text-lines.js";

interface WordWarning {
  /** The bytes to search for, in UTF-8. */
  readonly bytes: Buffer;
  /** Whether only the first block of a split is searched, because the first of the bytes is frequent and slows the search. */
  readonly isSampled: boolean;
  readonly message: string;
}

const spaces: readonly WordWarning[] = Object.entries({
  "\u00a0": "no-break spaces (U+00A0)",
  "\u202f": "narrow no-break spaces (U+202F)",
  "\u2009": "thin spaces (U+2009)",
  "\u3000": "ideographic spaces (U+3000)",
}).map(([space, name]) => ({
  bytes: Buffer.from(space),
  isSampled: space !== "\u00a0",
  message: `has ${name}, which join words; to split at them, use words({ pattern: /\\S+/ })`,
}));

const accents: WordWarning = {
  // The first byte of U+0300 to U+033F.
  bytes: Buffer.of(0xcc),
  isSampled: false,
  message:
    "has accents as separate characters, at which the pattern splits words; add \\p{M} to it, as in words({ pattern: /[\\p{L}\\p{M}]+/u })",
};

/** Returns a check for the blocks of one split. `pattern` is the job's own, with the flag `g`. */
export function wordCheck(pattern: RegExp | undefined): (block: LineBlock, context: BlockContext) => void {
  let warnings = pattern === undefined ? spaces : dropsAccents(pattern) ? [accents] : [];
  return (block, { path, warn }) => {
    const text = block.bytes.subarray(0, block.length);
    const found = warnings.find(({ bytes }) => text.includes(bytes));
    if (found !== undefined)
      warn?.({ code: "DATA_UNUSUAL", topic: "words", text: `${path} ${found.message}` });
    warnings = found === undefined ? warnings.filter(({ isSampled }) => !isSampled) : [];
  };
}

function dropsAccents(pattern: RegExp): boolean {
  const isWord = (text: string): boolean => text.match(pattern)?.[0] === text;
  return isWord("caf\u00e9") && !isWord("cafe\u0301");
}
