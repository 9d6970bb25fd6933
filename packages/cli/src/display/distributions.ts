/** The histogram or the commonest values of a field, for `fanfold describe`. */
import { compareKeys, type FieldSummary, identityOf, type Key } from "@fanfold/job";

interface Result {
  /** The counts of equally wide bins, from the field's minimum to its maximum. */
  readonly histogram?: readonly number[];
  /** Set for whole numbers and for days: how many of them each bin covers. The last bin may reach beyond the maximum. */
  readonly binWidth?: number;
  readonly commonest?: readonly { readonly value: unknown; readonly count: number }[];
}

interface Distribution {
  add(value: unknown): void;
  result(): Result;
}

const bins = 10;
/** A range up to this size gets a bin for each value, as months, hours and the days of a month need. */
const singleBinsMax = 31;
const dayMs = 86_400_000;
const commonestMax = 3;
/** The values are counted exactly, in memory. A field with more of them has hardly any common ones. */
const distinctMax = 100_000;
const bars = "\u2581\u2582\u2583\u2584\u2585\u2586\u2587\u2588";

export function distributionOf({ type, distinct, min, max, mean }: FieldSummary): Distribution | undefined {
  if (min === undefined || /list|object|bytes/.test(type)) return undefined;
  const [least, width] = [Number(min), Number(max) - Number(min)];
  const isQuantity = mean !== undefined || /^(?:date|timestamp\w*)$/.test(type);
  if (isQuantity && distinct > commonestMax && width > 0 && Number.isFinite(width))
    return preferringWholeBins(least, width, mean === undefined ? dayMs : 1);
  return distinct > distinctMax ? undefined : commonest();
}

function histogram(least: number, width: number): Distribution {
  const counts = new Array<number>(bins).fill(0);
  return {
    add(value) {
      const bin = Math.min(bins - 1, Math.floor((bins * (Number(value) - least)) / width));
      if (bin >= 0) counts[bin]! += 1;
    },
    result: () => ({ histogram: counts }),
  };
}

/** Bins of a fractional width would cover different numbers of whole values, so an even distribution would look uneven. */
function preferringWholeBins(least: number, width: number, unit: number): Distribution {
  const isWhole = (value: unknown): boolean => Number.isSafeInteger(Number(value) / unit);
  const usual = histogram(least, width);
  if (![least, width].every(isWhole)) return usual;
  const span = width / unit + 1;
  const binWidth = binWidthFor(span);
  let counts: number[] | undefined = new Array<number>(Math.ceil(span / binWidth)).fill(0);
  return {
    add(value) {
      usual.add(value);
      if (!isWhole(value)) counts = undefined;
      const bin = Math.floor((Number(value) - least) / unit / binWidth);
      if (counts !== undefined && bin >= 0) counts[Math.min(counts.length - 1, bin)]! += 1;
    },
    result: () => (counts === undefined ? usual.result() : { histogram: counts, binWidth }),
  };
}

/** Returns the width that gives about ten bins, and fills the last one best. */
function binWidthFor(span: number): number {
  if (span <= singleBinsMax) return 1;
  // A last bin that lacks less than a twentieth looks full.
  const unfilled = (width: number): number => Math.floor((20 * ((width - (span % width)) % width)) / width);
  const widths = [0, 1, -1, 2, -2].map((more) => Math.ceil(span / (bins + more)));
  return widths.reduce((best, width) => (unfilled(width) < unfilled(best) ? width : best));
}

function commonest(): Distribution {
  const counts = new Map<unknown, { value: unknown; count: number }>();
  return {
    add(value) {
      const identity = identityOf(value);
      counts.getOrInsert(identity, { value, count: 0 }).count += 1;
    },
    result() {
      const all = [...counts.values()].sort(
        (a, b) => b.count - a.count || compareKeys(a.value as Key, b.value as Key),
      );
      // Among many values, one that occurs once is not common.
      return {
        commonest: all.filter(({ count }) => count > 1 || all.length <= commonestMax).slice(0, commonestMax),
      };
    },
  };
}

export function distributionText({ histogram: counts, commonest: common = [] }: Result): string {
  if (counts !== undefined) {
    const most = Math.max(...counts);
    return counts.map((count) => bars[Math.ceil((bars.length * count) / most) - 1] ?? " ").join("");
  }
  const textOf = (value: unknown): string =>
    value instanceof Date
      ? String(value.toJSON()).replace("T00:00:00.000Z", "")
      : value === ""
        ? '""'
        : String(value);
  return common.map(({ value, count }) => `${textOf(value)} (${count.toLocaleString("en")})`).join(", ");
}
