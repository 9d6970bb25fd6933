/** The manual's rules for values, as plain loops that share no code with the engine. */
import { Decimal } from "fanfold";

export type Row = Readonly<Record<string, unknown>>;

export const keyKinds = ["string", "number", "boolean", "bigint", "date", "decimal", "bytes"] as const;
export type Kind = (typeof keyKinds)[number] | "list" | "object" | "mixed";

export function isMissing(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

export function fieldOf(row: Row, name: string): unknown {
  return Object.hasOwn(row, name) ? row[name] : undefined;
}

export function kindOf(value: unknown): Kind {
  if (value instanceof Date) return "date";
  if (value instanceof Decimal) return "decimal";
  if (value instanceof Uint8Array) return "bytes";
  return Array.isArray(value) ? "list" : (typeof value as Kind);
}

const knownColumns = new WeakMap<readonly Row[], ReadonlyMap<string, Kind>>();

/** Returns the kind of each field that has a value in some row. */
export function columnsOf(rows: readonly Row[]): ReadonlyMap<string, Kind> {
  const known = knownColumns.get(rows);
  if (known !== undefined) return known;
  const columns = new Map<string, Kind>();
  for (const row of rows)
    for (const name of Object.keys(row)) {
      if (isMissing(row[name])) continue;
      const kind = kindOf(row[name]);
      columns.set(name, (columns.get(name) ?? kind) === kind ? kind : "mixed");
    }
  knownColumns.set(rows, columns);
  return columns;
}

/** Orders values of one kind. `NaN` and then missing values come last in both directions. */
export function compare(a: unknown, b: unknown, sign = 1): number {
  const rankOf = (value: unknown): number => (isMissing(value) ? 2 : Number.isNaN(value) ? 1 : 0);
  if (rankOf(a) + rankOf(b) > 0 || a === b) return rankOf(a) - rankOf(b);
  if (a instanceof Decimal) return sign * a.compare(b as Decimal);
  if (typeof a === "string" || a instanceof Uint8Array)
    return sign * Buffer.compare(Buffer.from(a as string), Buffer.from(b as string));
  return (a as number) < (b as number) ? -sign : (a as number) > (b as number) ? sign : 0;
}

/** Adds numbers as integers, and rounds once. That is exact for magnitudes from 1e-100 to 1e180. */
export function sumOf(values: readonly unknown[]): unknown {
  if (typeof values[0] === "bigint") return (values as bigint[]).reduce((a, b) => a + b);
  if (values[0] instanceof Decimal) return (values as Decimal[]).reduce((a, b) => a.plus(b));
  const [numbers, scale] = [values as number[], 2 ** 400];
  if (!numbers.every((n) => Number.isFinite(n * scale))) return numbers.reduce((a, b) => a + b);
  return Number(numbers.reduce((sum, n) => sum + BigInt(Math.round(n * scale)), 0n)) / scale;
}

export function groupsOf<T>(rows: readonly T[], keyOf: (row: T) => unknown): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const row of rows) {
    const key = textOf(keyOf(row), "key");
    if (groups.get(key)?.push(row) === undefined) groups.set(key, [row]);
  }
  return groups;
}

/**
 * How closely values are compared. As a `key`, `null` equals `undefined` and -0 equals 0. A `written` value has also
 * lost its type, and in a `cell` the empty string is missing too.
 */
export type Likeness = "exact" | "key" | "written" | "cell";

/** Returns a text that is equal for like values. An absent field is like an undefined one. */
export function textOf(value: unknown, likeness: Likeness): string {
  if (isMissing(value)) return likeness === "exact" ? String(value) : "undefined";
  if (value === "" && likeness === "cell") return "undefined";
  if (Object.is(value, -0) && likeness === "exact") return "-0";
  if (Array.isArray(value)) return `[${value.map((each) => textOf(each, likeness)).join()}]`;
  const kind = kindOf(value);
  if (kind === "object") {
    let fields = "";
    for (const name of Object.keys(value).sort()) {
      const text = textOf((value as Row)[name], likeness);
      if (text !== "undefined") fields += ` ${name}: ${text}`;
    }
    return `{${fields} }`;
  }
  const text =
    value instanceof Uint8Array
      ? Buffer.from(value).toString("base64")
      : String(value instanceof Date ? value.toJSON() : value);
  if (likeness === "written" || likeness === "cell")
    return JSON.stringify(withoutScale(text.replace("T00:00:00.000Z", "")));
  if (kind === "decimal") return `decimal(${withoutScale(text)})`;
  return kind === "string" ? JSON.stringify(text) : kind === "number" ? text : `${kind}(${text})`;
}

/** The key of a group loses the zeros at the end of a decimal. */
function withoutScale(text: string): string {
  return /^-?\d+\.\d+$/.test(text) ? text.replace(/\.?0+$/, "") : text;
}
