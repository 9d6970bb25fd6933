/**
 * Runs a pipeline's `plan` on arrays, step by step as it is called. It shares no code with the planner, the engine or the aggregators, so
 * it can disagree with them.
 */
import type { AnyJob, AnyPipeline, Key } from "@fanfold/job";
import { compareKeys } from "../../records/test/key-oracle.js";

/** Records of an input, each with the path of its file. */
export type ModelInputs = Readonly<Record<string, readonly (readonly [path: string, record: unknown])[]>>;

type Row = Readonly<Record<string, unknown>>;
type Pair = readonly [Key, unknown];
type Side = Readonly<Record<string, PlainValue>>;
type UserFunction = (...given: unknown[]) => unknown;
/** A function of all values, or one of Fanfold's aggregators. */
type Fold =
  | ((values: unknown[]) => unknown)
  | { initial(): unknown; add(state: unknown, value: unknown): unknown; finish(state: unknown): unknown };

const context = { counters: { add: () => {} }, log: console, signal: new AbortController().signal };
const isMissing = (value: unknown): value is null | undefined => value === null || value === undefined;
const isNumeric = (value: unknown): value is number | bigint => ["number", "bigint"].includes(typeof value);

/** Returns the rows of each output; a value is one row. */
export function interpret(pipeline: AnyPipeline, inputs: ModelInputs): Record<string, readonly unknown[]> {
  const given = Object.entries(inputs).map(([name, rows]) => [name, new PlainInput(rows)]);
  const tools = {
    params: {},
    value: (value: unknown) => new PlainValue(value),
    repeat(_name: string, start: object, rounds: number, round: (last: object, number: number) => object) {
      let last = start;
      for (let number = 1; number <= rounds; number++) {
        const result = round(last, number) as { next?: object; done?: PlainValue };
        last = result.next ?? result;
        if (result.done?.value) break;
      }
      return last;
    },
  };
  const outputs = pipeline.plan(Object.fromEntries(given) as never, tools as never) as unknown as Record<
    string,
    PlainRows | PlainValue
  >;
  return Object.fromEntries(
    Object.entries(outputs).map(([name, each]) => [
      name,
      each instanceof PlainValue ? [each.value] : each.rows,
    ]),
  );
}

/** Every call gets copies, so no function sees what another one has changed. */
function call(f: UserFunction, given: unknown[], side: Side = {}): unknown {
  const sides = Object.fromEntries(
    Object.entries(side).map(([name, { value }]) => [name, structuredClone(value)]),
  );
  return f(...cloned(given), sides, context);
}

/** Unlike `structuredClone`, it keeps the class of a row. */
function cloned(given: unknown[]): unknown[] {
  return structuredClone(given).map((copy, index) =>
    typeof copy === "object" && copy !== null && copy.constructor === Object
      ? Object.setPrototypeOf(copy, Object.getPrototypeOf(given[index]))
      : copy,
  );
}

class PlainValue {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }

  map(f: UserFunction, side?: Side): PlainValue {
    return new PlainValue(call(f, [this.value], side));
  }
}

class PlainRows {
  readonly rows: readonly unknown[];

  constructor(rows: readonly unknown[]) {
    this.rows = rows;
  }

  get #pairs(): readonly Pair[] {
    return this.rows as readonly Pair[];
  }

  get #flat(): readonly Row[] {
    return this.rows as readonly Row[];
  }

  map = (f: UserFunction, side?: Side) => new PlainRows(this.rows.map((row) => call(f, [row], side)));
  mapAsync = (_name: string, f: UserFunction, { side }: { side?: Side } = {}) =>
    this.map((row, sides) => f(row, { side: sides }), side);
  mapBatches = (name: string, f: UserFunction, options: { side?: Side }) =>
    this.mapAsync(name, (row, context) => (f([row], context) as unknown[])[0], options);
  flatMap = (f: UserFunction, side?: Side) =>
    new PlainRows(this.rows.flatMap((row) => [...(call(f, [row], side) as unknown[])]));
  filter = (f: UserFunction, side?: Side) =>
    this.flatMap((row, ...more) => (f(row, ...more) ? [row] : []), side);
  mapValues = (f: UserFunction, side?: Side) =>
    new PlainRows(this.#pairs.map(([key, value]) => [key, structuredClone(call(f, [value], side))]));
  keyBy = (key: unknown, value?: unknown) =>
    new PlainRows(this.rows.map((row) => [part(row, key), part(row, value)]));
  total = (_name: string, by: Fold) => new PlainValue(fold(by, [...this.rows]));
  reduce = (_name: string, by: Fold) =>
    new PlainRows(grouped(this.#pairs).map(([key, values]) => [key, fold(by, values)]));
  toMap = () => new PlainValue(new Map(this.#pairs));
  write = () => this;
  persist = () => this;
  check = () => this;
  needs = () => this;
  broadcast = () => this;
  limit = (rows: number) => new PlainRows(this.rows.slice(0, rows));
  union = (...others: PlainRows[]) => new PlainRows([this, ...others].flatMap(({ rows }) => rows));
  select = (...fields: string[]) =>
    this.map((row) => Object.fromEntries(fields.map((field) => [field, (row as Row)[field]])));

  /** Other shares have no one right answer. */
  sample = (share: 0 | 1) => new PlainRows(share === 1 ? this.rows : []);

  /** As for `sample`, a share is 0 or 1. */
  split(branches: Record<string, UserFunction | 0 | 1>, { side }: { side?: Side } = {}) {
    const takes = (name: string, row: unknown): unknown =>
      typeof branches[name] === "function" ? call(branches[name], [row], side) : branches[name];
    const names = Object.keys(branches);
    const chosen = this.rows.map((row) => names.find((name) => takes(name, row)) ?? "rest");
    return Object.fromEntries(
      [...names, "rest"].map((name) => [name, new PlainRows(this.rows.filter((_, i) => chosen[i] === name))]),
    );
  }

  shuffle = () => new PlainRows(this.rows.toReversed());

  withFields(fields: Record<string, UserFunction>, side?: Side): PlainRows {
    const added = (row: Row) => Object.entries(fields).map(([name, f]) => [name, call(f, [row], side)]);
    return new PlainRows(this.#flat.map((row) => ({ ...row, ...Object.fromEntries(added(row)) })));
  }

  distinct(): PlainRows {
    const texts = this.rows.map(textOf);
    return new PlainRows(this.rows.filter((_row, index) => texts.indexOf(texts[index]!) === index));
  }

  sortBy(_name: string, key: UserFunction, order?: string): PlainRows {
    const sign = order === "descending" ? -1 : 1;
    // `sort` would put a row that is `undefined` last.
    const keyed = this.rows.map((row) => [key(row) as Key, row] as const);
    return new PlainRows(keyed.sort(([a], [b]) => sign * compareKeys(a, b)).map(([, row]) => row));
  }

  orderBy(fields: string[]): PlainRows {
    const compare = (a: Row, b: Row, name: string): number => {
      const [x, y] = [a, b].map((row) => row[name.replace(/^-/, "")]);
      if (isMissing(x) || isMissing(y)) return Number(isMissing(x)) - Number(isMissing(y));
      if (name.startsWith("-") && (Number.isNaN(x) || Number.isNaN(y)))
        return Number(Number.isNaN(x)) - Number(Number.isNaN(y));
      return (name.startsWith("-") ? -1 : 1) * compareValues(x, y);
    };
    return new PlainRows(
      this.#flat.toSorted((a, b) => fields.reduce((order, name) => order || compare(a, b, name), 0)),
    );
  }

  groups(
    _name: string,
    f: UserFunction,
    { order, side }: { order?: UserFunction; side?: Side } = {},
  ): PlainRows {
    const rows = grouped(this.#pairs).flatMap(([key, values]) => {
      const sorted = order === undefined ? values : new PlainRows(values).sortBy("", order).rows;
      return [...(call(f, [key, sorted], side) as unknown[])];
    });
    return new PlainRows(rows);
  }

  groupBy(fields: string[], by: Record<string, Fold> = {}): PlainRows {
    const pairs = this.#flat.map((row): Pair => [fields.map((field) => (row[field] ?? null) as Key), row]);
    const groups = fields.length === 0 ? [[[], [...this.rows]] as const] : grouped(pairs);
    return new PlainRows(
      groups.map(([key, rows]) => ({
        ...Object.fromEntries(fields.map((field, index) => [field, (key as readonly Key[])[index]])),
        ...Object.fromEntries(Object.entries(by).map(([name, each]) => [name, fold(each, [...rows])])),
      })),
    );
  }

  join(_name: string, other: PlainRows, kind = "inner"): PlainRows {
    const pairs = nestedLoop(this.#pairs, other.#pairs, kind, ([a], [b]) => compareKeys(a, b) === 0);
    return new PlainRows(pairs.map(([left, right]) => [(left ?? right)![0], [left?.[1], right?.[1]]]));
  }

  joinOn(
    other: PlainRows,
    on: Record<string, string>,
    kind = "inner",
    { where = (_a: Row, _b: Row): boolean => true } = {},
  ): PlainRows {
    const matches = (a: Row, b: Row): boolean =>
      Object.entries(on).every(
        ([x, y]) => !isMissing(a[x]) && !isMissing(b[y]) && compareValues(a[x], b[y]) === 0,
      ) && where(structuredClone(a), structuredClone(b));
    if (kind === "semi" || kind === "anti")
      return new PlainRows(
        this.#flat.filter((row) => other.#flat.some((each) => matches(row, each)) === (kind === "semi")),
      );
    return new PlainRows(
      nestedLoop(this.#flat, other.#flat, kind, matches).map(([left, right]) => ({ ...right, ...left })),
    );
  }

  through(_name: string, { map, reduce }: AnyJob): PlainRows {
    const [pairs, results]: [Pair[], unknown[]] = [[], []];
    for (const row of this.rows)
      map(structuredClone(row), (key, value) => void pairs.push([key as Key, value]), context as never);
    for (const [key, values] of grouped(pairs))
      (reduce as UserFunction)(key, values, (...pair: unknown[]) => results.push(pair), context);
    return new PlainRows(results);
  }
}

class PlainInput extends PlainRows {
  readonly withPath: () => PlainRows;

  constructor(rows: ModelInputs[string]) {
    super(rows.map(([, record]) => record));
    this.withPath = () => new PlainRows(rows);
  }
}

function nestedLoop<T>(
  left: readonly T[],
  right: readonly T[],
  kind: string,
  matches: (a: T, b: T) => boolean,
): (T | undefined)[][] {
  const pairs: (T | undefined)[][] = left.flatMap((a) =>
    right.filter((b) => matches(a, b)).map((b) => [a, b]),
  );
  if (kind === "left" || kind === "full")
    for (const a of left) if (!right.some((b) => matches(a, b))) pairs.push([a, undefined]);
  if (kind === "right" || kind === "full")
    for (const b of right) if (!left.some((a) => matches(a, b))) pairs.push([undefined, b]);
  return pairs;
}

function part(row: unknown, of: unknown): unknown {
  if (Array.isArray(of)) return of.map((field) => part(row, field));
  if (typeof of === "string") return (row as Row)[of];
  return of === undefined ? row : call(of as UserFunction, [row]);
}

function fold(by: Fold, values: unknown[]): unknown {
  if (typeof by === "function") return by(structuredClone(values));
  return by.finish(values.reduce((state, value) => by.add(state, structuredClone(value)), by.initial()));
}

function grouped(pairs: readonly Pair[]): [Key, unknown[]][] {
  const groups: [Key, unknown[]][] = [];
  for (const [key, value] of pairs) {
    const group = groups.find(([known]) => compareKeys(known, key) === 0);
    if (group === undefined) groups.push([key, [value]]);
    else group[1].push(value);
  }
  return groups;
}

/** As keys, but numbers and bigints by value. */
function compareValues(a: unknown, b: unknown): number {
  if (!isNumeric(a) || !isNumeric(b)) return compareKeys(a as Key, b as Key);
  return a < b ? -1 : a > b ? 1 : Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}

/** Returns a text that is equal for equal values. `null`, `undefined` and an absent field are equal, and so are 0 and -0. */
export function textOf(value: unknown): string {
  if (isMissing(value)) return "null";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object") return String(value);
  if (value instanceof Date) return `Date(${value.getTime()})`;
  if (value instanceof Uint8Array) return `bytes(${value.join()})`;
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  const fields =
    value instanceof Map ? [...value] : Object.entries(value).filter(([, field]) => !isMissing(field));
  return `{${fields.map(textOf).sort().join()}}`;
}

const present = (values: unknown[], of: unknown): unknown[] =>
  values.map((value) => part(value, of)).filter((value) => !isMissing(value));

/** Largest first, with `NaN` last. */
function ranked(values: unknown[], sign: number, of?: unknown): unknown[] {
  const compare = (a: unknown, b: unknown): number =>
    Number(Number.isNaN(a)) - Number(Number.isNaN(b)) || sign * compareValues(b, a);
  return values
    .filter((value) => !isMissing(part(value, of)))
    .sort((a, b) => compare(part(a, of), part(b, of)));
}

function added(values: unknown[]): number | bigint {
  const numbers = values.filter((value) => typeof value === "number").reduce((a, b) => a + b, 0);
  const bigints = values.filter((value) => typeof value === "bigint");
  const whole = bigints.reduce((a, b) => a + b, 0n);
  return bigints.length > 0 && Number.isInteger(numbers) ? whole + BigInt(numbers) : numbers + Number(whole);
}

/** The aggregators, each as a function of all values. Sums are exact only for the few digits that the random pipelines have. */
export const plainAggregators = {
  sum: (of?: unknown) => (values: unknown[]) => added(present(values, of)),
  mean: (of?: unknown) => (values: unknown[]) =>
    present(values, of).length === 0
      ? undefined
      : Number(added(present(values, of))) / present(values, of).length,
  count: (where?: UserFunction) => (values: unknown[]) =>
    values.filter((value) => where === undefined || where(value)).length,
  min: (of?: unknown) => (values: unknown[]) => ranked(present(values, of), -1)[0],
  max: (of?: unknown) => (values: unknown[]) => ranked(present(values, of), 1)[0],
  topK: (k: number, by?: unknown) => (values: unknown[]) => ranked(values, 1, by).slice(0, k),
  first: (of?: unknown) => (values: unknown[]) => (values.length === 0 ? undefined : part(values[0], of)),
  collect: (of?: unknown) => (values: unknown[]) => values.map((value) => part(value, of)),
  countDistinct: (of?: unknown) => (values: unknown[]) => new Set(present(values, of).map(textOf)).size,
  approxDistinct: (of?: unknown) => plainAggregators.countDistinct(of),
  all: (parts: Record<string, Fold>) => (values: unknown[]) =>
    Object.fromEntries(Object.entries(parts).map(([name, by]) => [name, fold(by, values)])),
  defineAggregator: (by: Exclude<Fold, UserFunction>) => by,
};
