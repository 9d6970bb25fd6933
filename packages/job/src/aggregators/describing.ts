/** The aggregator behind `describe()`. It summarizes each field that `save()` would write of any row. */

import { FanfoldError } from "../errors/fanfold-error.js";
import { savedForm } from "../saved-form.js";
import { isObject } from "../values/built-in-values.js";
import { copyOf } from "../values/copy-of.js";
import { columnTimeOf, msPerDay } from "../values/dates.js";
import { Decimal } from "../values/decimal.js";
import type { Key } from "../values/key.js";
import { compareKeys, isMissing, keyTypeOf } from "../values/key-order.js";
import { isDateObject } from "../values/realms.js";
import { type TemporalTime, timeKindOf } from "../values/temporal.js";
import type { Aggregator } from "./aggregator.js";
import { mean } from "./aggregators.js";
import { approxDistinct } from "./approx-distinct.js";
import { savedOf } from "./composition.js";

/** A row of `describe()`. */
export interface FieldSummary {
  readonly field: string;
  /** The type of its values, such as `"number"` or `"list"`. Several are joined by `" | "`. Without values, it is the declared type, or `"missing"`. */
  readonly type: string;
  /** The number of rows in which it is `null`, `undefined` or absent. */
  readonly missing: number;
  /** An estimate, as that of `approxDistinct`. */
  readonly distinct: number;
  /** `undefined` for lists, objects and bytes. `NaN` is skipped. */
  readonly min: string | number | bigint | boolean | Date | TemporalTime | Decimal | undefined;
  readonly max: string | number | bigint | boolean | Date | TemporalTime | Decimal | undefined;
  /** `undefined` unless all values are numbers, bigints or decimals. `NaN` is skipped. */
  readonly mean: number | undefined;
}

export const summaryFields: readonly (keyof FieldSummary)[] = [
  "field",
  "type",
  "missing",
  "distinct",
  "min",
  "max",
  "mean",
];

interface Tally {
  present: number;
  readonly types: Set<string>;
  sketch: unknown;
  total: unknown;
  min: unknown;
  max: unknown;
}

interface Tallies {
  rows: number;
  readonly fields: Map<string, Tally>;
}

/** Each field takes up to 16 KiB, and a task sends all of them as one value. */
const fieldsMax = 2_000;
const sketching: Aggregator<unknown, number> = /* @__PURE__ */ approxDistinct();
const averaging = /* @__PURE__ */ mean() as Aggregator<unknown, number | undefined>;

/** @param planned the fields that the plan knows, with their types if it knows those too */
export function describing(
  planned: ReadonlyMap<string, string | undefined>,
): Aggregator<unknown, FieldSummary[]> {
  const decimals = new Set([...planned].flatMap(([name, type]) => (type?.startsWith("decimal") ? name : [])));
  return {
    kind: "describe",
    args: [...planned],
    initial: (): Tallies => ({
      rows: 0,
      fields: new Map([...planned.keys()].map((name) => [name, newTally()])),
    }),
    add(state: Tallies, given) {
      const saved = savedForm(given);
      const row = isObject(saved) ? saved : given;
      state.rows += 1;
      for (const name of Object.keys(row as object)) {
        const [tally, value] = [tallyOf(state, name), (row as Readonly<Record<string, unknown>>)[name]];
        // A decimal that is declared by its name is text, which has another order.
        if (!isMissing(value))
          add(tally, typeof value === "string" && decimals.has(name) ? Decimal.from(value) : value);
      }
      return state;
    },
    save: ({ rows, fields }: Tallies) => [
      rows,
      [...fields].map(([name, tally]) => [name, { ...tally, total: savedOf(averaging, tally.total) }]),
    ],
    merge(state: Tallies, [rows, fields]: readonly [number, readonly (readonly [string, Tally])[]]) {
      state.rows += rows;
      for (const [name, later] of fields) merge(tallyOf(state, name), later);
      return state;
    },
    finish: ({ rows, fields }: Tallies) =>
      [...fields].map(([field, tally]) => summaryOf(field, tally, rows, planned.get(field))),
  };
}

function newTally(): Tally {
  const [sketch, total] = [sketching.initial(), averaging.initial()];
  return { present: 0, types: new Set(), sketch, total, min: undefined, max: undefined };
}

function tallyOf({ fields }: Tallies, name: string): Tally {
  const found = fields.get(name);
  if (found !== undefined) return found;
  if (fields.size >= fieldsMax)
    throw new FanfoldError(
      "VALUE_TOO_LARGE",
      `describe() takes at most ${fieldsMax} fields; select() some first`,
      {
        // Setting `function` keeps the error from being blamed on a record, which might then be skipped.
        details: { function: "setup", retry: "never" },
      },
    );
  return fields.set(name, newTally()).get(name)!;
}

function add(tally: Tally, value: unknown): void {
  const type = typeOf(value);
  tally.sketch = sketching.add(tally.sketch as never, value);
  tally.present += 1;
  tally.types.add(type);
  if (type === "list" || type === "object" || type === "bytes") return;
  if (Number.isNaN(isDateObject(value) ? value.getTime() : value)) return;
  if (typeof value === "number" || typeof value === "bigint" || value instanceof Decimal)
    tally.total = averaging.add(tally.total as never, value);
  widen(tally, value);
}

function typeOf(value: unknown): string {
  if (isDateObject(value)) return columnTimeOf(value) % msPerDay === 0 ? "date" : "timestamp";
  const kind = timeKindOf(value);
  if (kind !== undefined) return kind === "PlainDate" ? "plain_date" : kind === "Instant" ? "instant" : kind;
  const type = keyTypeOf(value) ?? (ArrayBuffer.isView(value) ? "list" : "object");
  return type === "tuple" ? "list" : type === "Decimal" ? "decimal" : type;
}

function widen(tally: Tally, value: unknown): void {
  if (value === undefined) return;
  if (tally.min === undefined || compareKeys(value as Key, tally.min as Key) < 0) tally.min = copyOf(value);
  if (tally.max === undefined || compareKeys(value as Key, tally.max as Key) > 0) tally.max = copyOf(value);
}

function merge(tally: Tally, later: Tally): void {
  tally.present += later.present;
  for (const type of later.types) tally.types.add(type);
  tally.sketch = sketching.merge!(tally.sketch as never, later.sketch as never);
  tally.total = averaging.merge!(tally.total as never, later.total as never);
  widen(tally, later.min);
  widen(tally, later.max);
}

function summaryOf(field: string, tally: Tally, rows: number, planned: string | undefined): FieldSummary {
  const { present, min, max } = tally;
  // Some times of a field may be at midnight.
  const types = [...tally.types].filter((type) => type !== "date" || !tally.types.has("timestamp")).sort();
  const isExactTime = planned?.startsWith("timestamp_") === true;
  const isNumber =
    !isExactTime && min !== undefined && types.every((type) => /^(?:number|bigint|decimal)$/.test(type));
  return {
    field,
    type: isExactTime ? planned : types.join(" | ") || (planned ?? "missing"),
    missing: rows - present,
    distinct: Math.min(present, sketching.finish(tally.sketch as never)),
    ...({ min, max } as Pick<FieldSummary, "min" | "max">),
    mean: isNumber ? averaging.finish(tally.total as never) : undefined,
  };
}
