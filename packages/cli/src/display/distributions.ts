/** The histogram or the commonest values of a field, for `fanfold describe`. */
import { compareKeys, type FieldSummary, identityOf, type Key } from "@fanfold/job";

interface Result {
  /** The counts of equally wide bins, from the field's minimum to its maximum. */
  readonly histogram?: readonly number[];
  readonly commonest?: readonly { readonly value: unknown; readonly count: number }[];
}

interface Distribution {
  add(value: unknown): void;
  result(): Result;
}

const bins = 10;
const commonestMax = 3;
/** The values are counted exactly, in memory. A field with more of them has hardly any common ones. */
const distinctMax = 100_000;
const bars = "\u2581\u2582\u2583\u2584\u2585\u2586\u2587\u2588";

export function distributionOf({ type, distinct, min, max, mean }: FieldSummary): Distribution | undefined {
  if (min === undefined || /list|object|bytes/.test(type)) return undefined;
  const [least, width] = [Number(min), Number(max) - Number(min)];
  const isQuantity = mean !== undefined || /^(?:date|timestamp\w*)$/.test(type);
  if (isQuantity && distinct > commonestMax && width > 0 && Number.isFinite(width))
    return histogram(least, width);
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

function commonest(): Distribution {
  const counts = new Map<unknown, { value: unknown; count: number }>();
  return {
    add(value) {
      const identity = identityOf(value);
      const entry = counts.get(identity) ?? counts.set(identity, { value, count: 0 }).get(identity)!;
      entry.count += 1;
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
