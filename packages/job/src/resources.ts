/** Labels and countable resources that workers have, and that tasks need. */
import { FanfoldError } from "./errors/fanfold-error.js";

/**
 * The needs of each task. A number or a size is an amount, as in `{ gpu: 1, memory: "8G" }`. Other text is the value of a label,
 * as in `{ zone: "eu" }`, and `true` is a label without a value.
 */
export type ResourceNeeds = Readonly<Record<string, number | string | true>>;

/**
 * The amount of each resource, by name. A label's value is part of its name, as in `zone=eu`. A task needs 1 of a
 * label, and a worker has an unlimited amount.
 */
export type Resources = Readonly<Record<string, number>>;

export const labelAmount: number = Number.MAX_SAFE_INTEGER;

const resourcesMax = 32;
const units = "KMGT";

/** Validates and converts needs. `perLabel` is the amount that a label counts as. @throws `USAGE` */
export function resourcesOf(given: unknown, perLabel = 1): Resources {
  if (
    typeof given !== "object" ||
    given === null ||
    Array.isArray(given) ||
    Object.keys(given).length > resourcesMax
  )
    throw new FanfoldError(
      "USAGE",
      `needs must be an object of up to ${resourcesMax} resources, such as { gpu: 1, memory: "8G" }.`,
    );
  return Object.fromEntries(
    Object.entries(given).map(([name, value]: [string, unknown]) => {
      const amount = typeof value === "string" ? amountOf(value) : value;
      const key = typeof value === "string" && amount === undefined ? `${name}=${value}` : name;
      const isLabel = value === true || key !== name;
      const isAmount = typeof amount === "number" && amount > 0 && amount <= labelAmount;
      if (/^[A-Za-z][\w.-]{0,62}(=[\w.-]{1,63})?$/.test(key) && (isAmount || (isLabel && name !== "memory")))
        return [key, isAmount ? amount : perLabel];
      const message = `${name}=${String(value)} is not a resource. Give an amount above 0, as in gpu=1 or memory=8G, or a label, as in ssd or zone=eu.`;
      throw new FanfoldError("USAGE", message);
    }),
  );
}

/** Returns the larger amount of each resource; `undefined` if there is none. */
export function mergedResources(all: readonly (ResourceNeeds | undefined)[]): Resources | undefined {
  const merged = new Map<string, number>();
  for (const [name, amount] of all.flatMap((each) => Object.entries(each ?? {})))
    merged.set(name, Math.max(merged.get(name) ?? 0, Number(amount)));
  return merged.size === 0 ? undefined : Object.fromEntries(merged);
}

/** Formats a resource in the syntax of the command line. */
export function resourceText(name: string, amount: number): string {
  if (amount === labelAmount || name.includes("=")) return name;
  const power =
    name === "memory" ? Math.min(units.length, Math.floor(Math.log2(Math.max(1, amount)) / 10)) : 0;
  return `${name}=${Number((amount / 1024 ** power).toFixed(2))}${units[power - 1] ?? ""}`;
}

function amountOf(text: string): number | undefined {
  const [, digits, unit] = /^(-?\d+(?:\.\d+)?)(?:([KMGT])i?B?)?$/i.exec(text) ?? [];
  const power = unit === undefined ? 0 : units.indexOf(unit.toUpperCase()) + 1;
  return digits === undefined ? undefined : Number(digits) * 1024 ** power;
}
