/**
 * Tells from a cell's number format whether its number is a date or a time (ECMA-376, 18.8.30 and 18.8.31). The libraries that
 * format numbers refuse codes that other programs write, such as `#,##0.00 USD`, or take them for dates.
 */

export type NumberKind = "number" | "date" | "dateTime" | "time" | "duration";

/** The built-in formats, as ranges of ids. Those from 27 on are East Asian, and those from 71 on Thai. */
const builtIn: readonly (readonly [NumberKind, first: number, last: number])[] = [
  ["duration", 46, 46],
  ["duration", 79, 79],
  ["time", 18, 21],
  ["time", 32, 33],
  ["time", 45, 47],
  ["time", 75, 76],
  ["time", 78, 80],
  ["date", 14, 17],
  ["dateTime", 22, 22],
  ["dateTime", 77, 77],
  ["date", 27, 36],
  ["date", 50, 58],
  ["date", 71, 81],
];

/** Matches what no unit or currency has. Beside it, a zero is a fixed digit, as in `hh:00` or `yyyy-mm-01`. */
const timeParts = /(?<![a-z])(?:yy|dd|mmm|hh|h\.?00)|[hms0]:[hms0]|\[/i;

/** @param code undefined for a built-in format */
export function numberKindOf(id: number, code: string | undefined): NumberKind {
  if (code === undefined)
    return builtIn.find(([, first, last]) => id >= first && id <= last)?.[0] ?? "number";
  // Literal texts, colours and locales have letters too.
  const sections = code.replace(/"[^"]*"|[\\_*].|\[(?!(?:h+|m+|s+)\])[^\]]*\]/gi, "").split(";");
  // A section may only hide a value, as in `[=0]"";d.m.yy`.
  const letters = sections.find((section) => /[\p{L}0#?]/u.test(section)) ?? "";
  const hasZeros = letters.replace(/([s\u0e17]\]?)[.,]0+/gi, "$1").includes("0");
  if (/[#?]|general/i.test(letters) || (hasZeros && !timeParts.test(letters))) return "number";
  if (letters.includes("[")) return "duration";
  // The escapes are the Thai letters for day, month and year, and for hour, minute and second.
  const hasClock = /[hs\u0e0a\u0e19\u0e17]/i.test(letters);
  if (/[dy\u0e27\u0e14\u0e1b]|^[^hs]*(?:bb|g+e)/i.test(letters)) return hasClock ? "dateTime" : "date";
  return hasClock ? "time" : /m/i.test(letters) ? "date" : "number";
}
