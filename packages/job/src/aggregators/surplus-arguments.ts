/** Refuses arguments that an aggregator or a window function does not take. JavaScript accepts them, and SQL or Spark gives them a meaning. */
import { atSite, CallSite } from "../errors/call-site.js";
import { FanfoldError } from "../errors/fanfold-error.js";

const ranked = (name: string): string =>
  `It gives the whole row with the ${name} value of one field; take the other field from that row.`;
const defaulted = "For a default, add withFields() with ?? after the window.";
const sampled = "It is always that of a sample.";
const ordered = "For an order, call orderBy() before the step. To leave out rows, call filter().";

const advice: Readonly<Record<string, string>> = {
  sum: "For a condition, write sum((row) => (condition ? row.amount : 0)).",
  maxBy: ranked("highest"),
  minBy: ranked("lowest"),
  countDistinct: "For several fields, write countDistinct((row) => [row.a, row.b]).",
  first: ordered,
  last: ordered,
  collect: ordered,
  stddev: sampled,
  variance: sampled,
  lag: defaulted,
  lead: defaulted,
  running: "For the last rows only, use rolling().",
};

/** @throws `JOB_INVALID` if there is a `surplus` */
export function refuseSurplus(name: string, surplus: readonly unknown[]): void {
  // `names.map(sum)` also passes an index and the list.
  const [index, list] = surplus.slice(-2);
  const isMapped = typeof index === "number" && Array.isArray(list) && index in list;
  if (isMapped || surplus.every((value) => value === undefined)) return;
  throw new FanfoldError(
    "JOB_INVALID",
    atSite(
      new CallSite(4),
      `${name}() gets more arguments than it takes. ${advice[name] ?? "Leave out the others."}`,
    ),
  );
}
