/** Generates the columns of tables as people have them. Each cell has its text and what its author meant. */
import * as fc from "fast-check";

export interface Cell {
  readonly text: string;
  readonly meant: unknown;
}

/** The conventions of one table. */
export interface Locale {
  readonly decimal: "." | ",";
  readonly isDayFirst: boolean;
}

type Kind = (locale: Locale) => fc.Arbitrary<Cell>;

const text =
  (texts: fc.Arbitrary<string>): Kind =>
  () =>
    texts.map((each) => ({ text: each, meant: each }));
const shaped = (shape: RegExp): Kind => text(fc.stringMatching(shape));
const padded = (n: number, length = 2): string => String(n).padStart(length, "0");
const day = fc.record({
  y: fc.integer({ min: 1930, max: 2068 }),
  m: fc.integer({ min: 1, max: 12 }),
  d: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 28 })),
});

function dates(sign: string, yearDigits: 2 | 4, dayDigits: 1 | 2): Kind {
  return ({ isDayFirst }) =>
    day.map(({ y, m, d }) => ({
      text: [
        ...(isDayFirst || sign === "." ? [d, m] : [m, d]).map((n) => padded(n, dayDigits)),
        String(y).slice(-yearDigits),
      ].join(sign),
      meant: new Date(Date.UTC(y, m - 1, d)),
    }));
}

function amounts(digits: number, isGrouped: boolean, currency = ""): Kind {
  return ({ decimal }) =>
    fc.oneof(fc.integer({ min: -9e6, max: 9e6 }), fc.integer()).map((units) => {
      const meant = units / 10 ** digits;
      const format = { useGrouping: isGrouped, minimumFractionDigits: digits, maximumFractionDigits: digits };
      return { text: meant.toLocaleString(decimal === "." ? "en-US" : "de-DE", format) + currency, meant };
    });
}

/** Texts that JSON would have as strings. */
export const textKinds: readonly Kind[] = [
  shaped(/^0\d{1,3}(?:\.\d{1,2})?$/),
  shaped(/^[+-]0\d[03]0$/),
  shaped(/^\+[1-9]\d{0,9}$/),
  shaped(/^[1-9]\d\d \d{3} \d{3}$/),
  shaped(/^[1-9]\d?\.\d\.1?\d$/),
  shaped(/^[1-9]\d?E\d{1,2}$/),
  shaped(/^[1-9]\d?\.$/),
  shaped(/^\([1-9]\)$/),
  shaped(/^1\d\d\.1\d\d\.1\d\d\.1\d\d$/),
  text(fc.constantFrom("T", "F", "inf", "NA", "DE", "-", "none")),
  text(fc.constantFrom('"Heroes"', '"Weird" Al', '12" vinyl', '"open', 'shut"', "a, b", "c; d", "é😀")),
  () =>
    day
      .map(({ y, m, d }) => `${y}-${padded(m)}-${padded(d)}`)
      .map((iso) => ({ text: iso, meant: new Date(iso) })),
  () =>
    fc.integer({ min: 0, max: 999 }).map((n) => ({
      text: `2001-09-09 01:46:40.000${padded(n, 3)}`,
      meant: n === 0 ? new Date(1e12) : 10n ** 15n + BigInt(n),
    })),
  dates("/", 4, 2),
  dates("/", 4, 1),
  dates(".", 4, 1),
  dates("-", 4, 2),
  dates("/", 2, 1),
  dates(".", 2, 2),
];

/** Numbers as programs print them, which are valid in JSON too. */
export const numberKinds: readonly Kind[] = [
  () => fc.integer().map((meant) => ({ text: String(meant), meant })),
  () => fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).map((meant) => ({ text: String(meant), meant })),
  () =>
    fc
      .double({ noNaN: true, noDefaultInfinity: true })
      .map((meant) => ({ text: meant.toExponential(), meant: meant + 0 })),
  () => fc.stringMatching(/^[1-9]\.\de\+1[6-9]$/).map((each) => ({ text: each, meant: Number(each) })),
  () => fc.stringMatching(/^[1-9]\d{0,3}\.0$/).map((each) => ({ text: each, meant: Number(each) })),
  // No double is meant, so only text or a comment is right.
  shaped(/^[1-9]\d{17,19}\.\d[1-9]$/),
];

export const localKinds: readonly Kind[] = [
  amounts(0, true),
  amounts(2, false),
  amounts(2, true),
  amounts(3, true),
  amounts(3, false),
  amounts(2, true, " €"),
];

/** A column of one kind, with some empty cells. */
export function columns(kinds: readonly Kind[], locale: Locale, rows: number): fc.Arbitrary<Cell[]> {
  const empty = fc.constant({ text: "", meant: undefined });
  return fc.constantFrom(...kinds).chain((kind) =>
    fc.array(fc.oneof({ arbitrary: kind(locale), weight: 9 }, { arbitrary: empty, weight: 1 }), {
      minLength: rows,
      maxLength: rows,
    }),
  );
}
