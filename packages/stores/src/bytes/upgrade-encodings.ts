/** Up to 0.10.0, a guessed reader has the encoding `auto`, and `legacy` if its sample was not UTF-8. */
import { isAscii } from "node:buffer";

/** Matches signs of Mac Roman: lines that end in `\r`, or its small letters within words. */
const macSigns = /^[^\n]*\r[^\n]+\n?$|[A-Za-z][\x87-\x90\x9f][a-z]|[a-z][\x8d-\x90]/;

/** Returns the encoding that was guessed for a file. If that is unclear, it is UTF-8, which refuses other bytes. */
export function storedGuessOf(
  head: Buffer,
  isUtf8: boolean,
  { legacy }: { readonly legacy?: string },
): string {
  if (isAscii(head)) return legacy ?? "utf-8";
  if (isUtf8) return "utf-8";
  const text = head.toString("latin1");
  // A stray byte does not turn the letters of UTF-8 around it into others.
  if (/[\xc2\xc3\xc5\xe2][\x80-\xbf]/.test(text) || text.includes("\0")) return "utf-8";
  return legacy ?? (macSigns.test(text) ? "utf-8" : "windows-1252");
}
