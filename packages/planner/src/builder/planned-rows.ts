/** The methods that `plan` can call on rows, such as `map` and `filter`. Each checks its arguments and records one step. */

import {
  type Aggregator,
  describing,
  fieldsTakenBy,
  type Input,
  type JoinKind,
  type Key,
  type Keyed,
  type Rows,
  resourcesOf,
  summaryFields,
} from "@fanfold/job";
import { checkFields, fieldList, shown } from "../schema.js";
import type { RowFunction } from "../step-kind.js";
import { fieldsOf, whole } from "../step-options.js";
import { distinctRowsMax } from "../steps/distinct-on.js";
import type { GroupsStep } from "../steps/groups.js";
import { joinKinds } from "../steps/join.js";
import { asOfArguments } from "../steps/join-as-of.js";
import { type Condition, isFilter, joinArguments } from "../steps/join-on.js";
import type { KindOfStep } from "../steps/known-steps.js";
import type { MapAsyncStep } from "../steps/map-async.js";
import { orderOf } from "../steps/order-by.js";
import { renamedFields } from "../steps/rename.js";
import { fieldsOfWindow, windowFieldsOf } from "../steps/window.js";
import { type AsyncMethod, callPolicyOf } from "./call-policy.js";
import { addCheck, verdictSides } from "./check-steps.js";
import { areNamedKeys, computedKeysOf } from "./computed-keys.js";
import { withSpreadCount } from "./distinct-count.js";
import { jobAsStep } from "./job-as-step.js";
import { pairsOf } from "./job-pairs.js";
import { joinOptions, matchOf, rightSideOf } from "./joined-side.js";
import { type KeyOf, type MethodsOf, Planned, PlannedValue } from "./planned.js";
import { withOrderRestored } from "./restored-order.js";
import { sharesOf, splitOptions } from "./split-arguments.js";
import { repartitioned, shuffled } from "./two-passes.js";
import { byCalls, WrittenRows } from "./written-rows.js";

type Names = readonly string[];
type AnyAggregator = Aggregator<unknown, unknown>;

const none = {};
const windowOptions = { by: ["partitionBy"], order: ["orderBy"], name: [] };
const distinctOptions = { order: ["orderBy"], rows: ["limit"], name: [] };

export class PlannedRows extends Planned implements MethodsOf<Rows<unknown>> {
  map(f: unknown, side?: unknown): PlannedRows {
    return this.#then(this.each("map", f, side));
  }

  flatMap(f: unknown, side?: unknown): PlannedRows {
    return this.#then(this.each("flatMap", f, side));
  }

  filter(f: unknown, side?: unknown): PlannedRows {
    return this.#same(this.each("filter", f, side));
  }

  mapAsync(name: unknown, f: unknown, options?: unknown): PlannedRows {
    return this.#calls("mapAsync", name, f, options);
  }

  mapBatches(name: unknown, f: unknown, options: unknown): PlannedRows {
    return this.#calls("mapBatches", name, f, options);
  }

  keyBy(key: unknown, value?: unknown): KeyedRows {
    const given = typeof key === "function" ? this.keyFunctions(key, value) : this.keyFields(key, value);
    return new KeyedRows(this.list, this.list.add({ type: "keyBy", of: this.step, ...given }));
  }

  total(name: unknown, by: unknown): PlannedValue {
    const step = {
      type: "total",
      name: this.list.name(name),
      of: this.step,
      by: this.aggregator(name, by),
    } as const;
    this.checked(`total("${String(name)}")`, () => checkFields(this.schema, fieldsTakenBy(step.by)));
    const { of, aggregators } = withSpreadCount(this.list, { ...step, aggregators: [step.by] });
    return new PlannedValue(this.list, this.list.add({ ...step, of, by: aggregators[0]! }));
  }

  sortBy(name: unknown, key: unknown, order: unknown = "ascending"): PlannedRows {
    if (order !== "ascending" && order !== "descending")
      throw this.list.invalid(
        `the order of "${String(name)}" must be "ascending" or "descending", not ${shown(order)}`,
      );
    const keyOf = this.function<KeyOf>(key, `sortBy("${String(name)}")`);
    return this.#then({
      type: "sortBy",
      name: this.list.name(name),
      of: this.step,
      key: keyOf,
      isDescending: order === "descending",
    });
  }

  through(name: unknown, job: unknown): PlannedRows {
    const what = `through("${String(name)}")`;
    const given = jobAsStep(this.list, what, job);
    this.function(given.map, what);
    if (given.reduce === undefined) return this.flatMap(pairsOf(given, String(name)));
    return new KeyedRows(
      this.list,
      this.list.add({ type: "through", name: this.list.name(name), of: this.step, job: given }),
    );
  }

  select(...given: readonly unknown[]): PlannedRows {
    return this.#then({ type: "select", of: this.step, fields: this.knownFields("select", given.flat()) });
  }

  withFields(given: unknown, side?: unknown): PlannedRows {
    const entries = this.entries("withFields", given, "functions, as in { net: (row) => … }");
    const runs = entries.map(([field, f]) =>
      this.function<RowFunction>(f, `withFields: the field ${shown(field)}`),
    );
    const fields = entries.map(([field]) => field);
    return this.#then({
      type: "withFields",
      of: this.step,
      fields,
      runs,
      side: this.sides(side, "withFields"),
    });
  }

  rename(given: unknown): PlannedRows {
    const entries = this.entries("rename", given, 'fields with their new names, as in { id: "customer" }');
    const fields = this.knownFields(
      "rename",
      entries.map(([field]) => field),
      0,
    );
    const names = this.checked("rename", () =>
      fieldList(
        entries.map(([, name]) => name),
        0,
      ),
    );
    this.checked("rename", () => renamedFields({ fields, names }, this.schema?.keys() ?? []));
    return this.#then({ type: "rename", of: this.step, fields, names });
  }

  drop(...given: readonly unknown[]): PlannedRows {
    return this.#then({
      type: "drop",
      of: this.step,
      fields: this.knownFields("drop", given.flat()),
      names: [],
    });
  }

  window(over: unknown, given: unknown): PlannedRows {
    const entries = this.entries("window", given, "window functions, as in { n: rowNumber() }");
    return this.checked("window", () => {
      const groups = this.sortedGroups("window", fieldsOf("the first argument", over, windowOptions));
      const computed = windowFieldsOf(entries, groups);
      checkFields(this.schema, fieldsOfWindow(computed));
      const fields = entries.map(([field]) => field);
      return this.#then({ type: "window", of: this.step, ...groups, fields, computed });
    });
  }

  distinctOn(by: unknown, given: unknown = {}): PlannedRows {
    return this.checked("distinctOn", () => {
      const options = fieldsOf<typeof distinctOptions>("the second argument", given, distinctOptions);
      const rows = whole("rows", options.rows ?? 1, 1, distinctRowsMax);
      const groups = this.sortedGroups("distinct", { ...options, by: by ?? null });
      return this.#then({ type: "distinctOn", of: this.step, ...groups, rows });
    });
  }

  joinOn(given: unknown, on: unknown, kind: unknown = "inner", options: unknown = none): PlannedRows {
    if (kind && typeof kind === "object" && options === none) return this.joinOn(given, on, "inner", kind);
    const other = this.#rows("joinOn", given);
    return this.checked("joinOn", () => {
      const keys = joinArguments(on, kind, [this.schema, other.schema]);
      const { name, prefix, where } = fieldsOf("the last argument", options, joinOptions);
      const condition = where === undefined ? where : this.function<Condition>(where, "joinOn: where");
      const sides = { of: this.step, other: other.step, ...keys };
      const step = {
        type: "joinOn",
        name: this.stepName("joinOn", { name }, `join on ${keys.left.join(", ") || "no keys"}`),
        ...sides,
        ...matchOf(this.list, sides, prefix, condition),
      } as const;
      return this.#then(step, keys.kind !== "inner" && !isFilter(keys.kind));
    });
  }

  joinAsOf(given: unknown, options: unknown): PlannedRows {
    const rows = this.#rows("joinAsOf", given);
    return this.checked("joinAsOf", () => {
      const match = asOfArguments(options, [this.schema, rows.schema]);
      const { name: own, prefix } = options as { readonly name?: unknown; readonly prefix?: unknown };
      const sides = { of: this.step, other: rows.step, left: match.by, right: [...match.by, match.on] };
      const { other, right } = rightSideOf(this.list, sides, prefix, { merged: [match.on] });
      const name = this.stepName("joinAsOf", { name: own }, `join as of ${match.on}`);
      const step = {
        type: "joinAsOf",
        name,
        of: this.step,
        other,
        otherOn: right.at(-1)!,
        ...match,
      } as const;
      return this.#then(step, true);
    });
  }

  broadcast(): PlannedRows {
    return this.#then({ type: "hint", of: this.step, hint: "broadcast" });
  }

  needs(given: unknown): PlannedRows {
    const resources = resourcesOf(given);
    return this.#same({ type: "hint", of: this.step, hint: "needs", resources });
  }

  /** Attaches a version to the current step. It adds no step, so the plan is the same with and without it. */
  versioned(version: unknown): this {
    if (typeof version !== "string" || version === "")
      throw this.list.invalid(`versioned takes a text such as "2026-12", not ${shown(version)}`);
    const step = this.list.steps[this.step]!;
    this.list.steps[this.step] = { ...step, versions: [...(step.versions ?? []), version] };
    return this;
  }

  persist(): PlannedRows {
    return this.#same({ type: "hint", of: this.step, hint: "persist" });
  }

  pipelined(): PlannedRows {
    return this.#same({ type: "hint", of: this.step, hint: "pipelined" });
  }

  groupBy(given: unknown, by: unknown = {}, options?: unknown): PlannedRows {
    if (areNamedKeys(given)) return this.#groupByComputed(given, by, options);
    if (typeof given === "function")
      throw this.list.invalid(
        "groupBy needs a name for a computed key, as in groupBy({ month: (row) => … }, …)",
      );
    const fields = this.knownFields("groupBy", given, 0);
    const entries = this.entries("groupBy", by, "aggregators, as in { orders: count() }");
    const results = entries.map(([result]) => result);
    const aggregators = entries.map(([result, each]) => this.aggregator(result, each));
    const usual = fields.length === 0 ? "total" : `by ${fields.join(", ")}`;
    return this.#grouped(fields, results, aggregators, this.stepName("groupBy", options, usual));
  }

  describe(): PlannedRows {
    const name = this.list.freeName("describe");
    const aggregators = [describing(this.list.fieldsOf(this.step))];
    const all = this.#then({
      type: "groupBy",
      name,
      of: this.step,
      fields: [],
      results: ["fields"],
      aggregators,
    });
    return all.flatMap((row: { readonly fields: unknown }) => row.fields).select(summaryFields);
  }

  orderBy(given: unknown, options?: unknown): PlannedRows {
    if (typeof options === "string")
      throw this.list.invalid('orderBy takes several fields as a list, and "-" for descending: ["-a", "b"]');
    const order = this.checked("orderBy", () =>
      orderOf(given, this.list.steps[this.step]!.schema, this.schema),
    );
    return this.#then({
      type: "orderBy",
      name: this.stepName("orderBy", options, `order by ${[given].flat().join(", ")}`),
      of: this.step,
      ...order,
    });
  }

  limit(rows: unknown, options?: unknown): PlannedRows {
    if (typeof rows !== "number" || !Number.isSafeInteger(rows) || rows < 0)
      throw this.list.invalid(`limit takes a whole number of at least 0, not ${shown(rows)}`);
    return this.#then({
      type: "limit",
      name: this.stepName("limit", options, `limit ${rows}`),
      of: this.step,
      rows,
    });
  }

  union(...others: readonly unknown[]): PlannedRows {
    const sides = [this, ...others.map((other) => this.#rows("union", other))];
    return this.#then({
      type: "union",
      name: this.list.freeName("union"),
      sides: sides.map(({ step }) => step),
    });
  }

  distinct(options?: unknown): PlannedRows {
    if (typeof options === "string" || Array.isArray(options))
      throw this.list.invalid(
        "distinct compares whole rows; for some fields, use select() before it, or groupBy()",
      );
    return this.#then({
      type: "distinct",
      name: this.stepName("distinct", options, "distinct"),
      of: this.step,
    });
  }

  sample(share: unknown, seed: unknown = 0): PlannedRows {
    if (typeof share !== "number" || !(share >= 0 && share <= 1))
      throw this.list.invalid(`sample takes a fraction from 0 to 1, not ${shown(share)}`);
    return this.#then({ type: "sample", of: this.step, share, seed: this.seedOf("sample", seed) });
  }

  split(given: unknown, options: unknown = {}): Readonly<Record<string, PlannedRows>> {
    const branches = this.entries("split", given, "branches, as in { short: (row) => …, test: 0.05 }");
    const { by, name, seed, side } = this.checked("split", () =>
      fieldsOf<typeof splitOptions>("the second argument", options, splitOptions),
    );
    const labels = [...branches.map(([label]) => label), "rest"];
    // All rounds of a loop share their counters.
    const prefix = this.stepName("split", { name }, "split")
      .replace(/#\d+(?=\/|$)/g, "")
      .slice(-100);
    const of = this.list.add({
      type: "split",
      of: this.step,
      counters: labels.map((label) => `${prefix}.${label}`),
      shares: this.checked("split", () => sharesOf(branches)),
      runs: branches.flatMap(([label, f]) =>
        typeof f === "function" ? this.function<RowFunction>(f, `split: the branch ${label}`) : [],
      ),
      by: by === undefined ? by : this.fieldsOrFunction("split: by", by),
      seed: this.seedOf("split", seed),
      side: this.sides(side, "split"),
    });
    return Object.fromEntries(
      labels.map((label, index) => [label, this.#same({ type: "branch", of, index, label })]),
    );
  }

  check(name: unknown, rules: unknown): this {
    this.checked(typeof name === "string" ? `check("${name}")` : "check", () => addCheck(this, name, rules));
    return this;
  }

  shuffle(given: unknown = 0): PlannedRows {
    return this.#then(shuffled(this, this.seedOf("shuffle", given)));
  }

  repartition(...given: readonly unknown[]): PlannedRows {
    const last = repartitioned(this, given);
    return last === undefined ? this : this.#same(last);
  }

  write(to: unknown, sizes?: unknown): WrittenRows {
    return new WrittenRows(this, to, sizes);
  }

  writeBatches(name: unknown, f: unknown, options: unknown): WrittenRows {
    return new WrittenRows(this.#calls("writeBatches", name, f, options), byCalls, undefined);
  }

  #groupByComputed(keys: object, by: unknown, options: unknown): PlannedRows {
    const entries = this.entries("groupBy", by, "aggregators, as in { orders: count() }");
    const [names, results] = [Object.keys(keys), entries.map(([result]) => result)];
    for (const key of Object.values(keys)) if (typeof key === "function") this.function(key, "groupBy");
    const given = entries.map(([result, each]) => this.aggregator(result, each));
    const { added, read, fields, aggregators } = this.checked("groupBy", () => {
      fieldList([...names, ...results]);
      checkFields(this.schema, given.flatMap(fieldsTakenBy));
      return computedKeysOf(keys, given);
    });
    const step = { fields: Object.keys(added), runs: Object.values(added), side: {}, hoistedFor: read };
    const rows = step.runs.length === 0 ? this : this.#then({ type: "withFields", of: this.step, ...step });
    const name = this.stepName("groupBy", options, `by ${names.join(", ") || "nothing"}`);
    const grouped = rows.#grouped(rows.knownFields("groupBy", fields, 0), results, aggregators, name);
    const renamed = fields.flatMap((field, n) => (field === names[n] ? [] : [[field, names[n]]]));
    return renamed.length === 0 ? grouped : grouped.rename(Object.fromEntries(renamed));
  }

  #grouped(fields: Names, results: Names, aggregators: readonly AnyAggregator[], name: string): PlannedRows {
    this.checked("groupBy", () => {
      fieldList([...fields, ...results]);
      checkFields(this.schema, aggregators.flatMap(fieldsTakenBy));
    });
    const own = { type: "groupBy", name, of: this.step, aggregators } as const;
    const planned = fields.length === 0 ? withSpreadCount(this.list, own) : own;
    return this.#then({ ...planned, fields, results });
  }

  #calls(method: AsyncMethod, given: unknown, f: unknown, options: unknown): PlannedRows {
    if (typeof given === "function" || typeof f !== "function")
      throw this.list.invalid(
        `${method} takes a name and a function, as in ${method}("label", async (…) => …)`,
      );
    const [name, what] = [this.list.name(given), `${method}("${String(given)}")`];
    const policy = this.checked(what, () => callPolicyOf(options, method));
    const side = this.sides((options as { readonly side?: unknown } | undefined)?.side, what);
    const of = this.list.add({
      type: "mapAsync",
      name,
      of: this.step,
      run: f as MapAsyncStep["run"],
      side: policy.isWrite ? { ...side, ...verdictSides(this.list) } : side,
      policy,
    });
    if (this.list.steps[of]!.isPipelined) return new PlannedRows(this.list, of);
    return this.#then({ type: "results", name: this.list.freeName(`${String(given)} results`), of });
  }

  #then(step: KindOfStep, isSparse = false): PlannedRows {
    return new PlannedRows(this.list, withOrderRestored(this.list, this.list.add(step, isSparse)));
  }

  /** Adds a step and returns its rows, which are `KeyedRows` if these rows are. */
  #same(step: KindOfStep): PlannedRows {
    return this instanceof KeyedRows ? new KeyedRows(this.list, this.list.add(step)) : this.#then(step);
  }

  #rows(method: string, given: unknown): PlannedRows {
    if (given instanceof PlannedRows && given.list === this.list) return given;
    throw this.list.invalid(`${method} takes rows of this plan, not ${shown(given)}`);
  }
}

export class KeyedRows extends PlannedRows implements MethodsOf<Keyed<Key, unknown>> {
  mapValues(f: unknown, side?: unknown): KeyedRows {
    return new KeyedRows(this.list, this.list.add(this.each("mapValues", f, side)));
  }

  reduce(name: unknown, by: unknown): KeyedRows {
    const step = {
      type: "reduce",
      name: this.list.name(name),
      of: this.step,
      by: this.aggregator(name, by),
    } as const;
    return new KeyedRows(this.list, this.list.add(step));
  }

  groups(
    name: unknown,
    f: unknown,
    options: { readonly order?: unknown; readonly side?: unknown } = {},
  ): PlannedRows {
    const what = `groups("${String(name)}")`;
    const unknown = Object.keys(options).find((option) => option !== "order" && option !== "side");
    if (unknown !== undefined)
      this.list.refuse(`${what} has no option ${unknown}; its options are { order, side: { … } }`);
    const step: GroupsStep = {
      type: "groups",
      name: this.list.name(name),
      of: this.step,
      run: this.function(f, what),
      order:
        options.order === undefined ? undefined : this.function<KeyOf>(options.order, `the order of ${what}`),
      side: this.sides(options.side, what),
    };
    return new PlannedRows(this.list, this.list.add(step));
  }

  join(name: unknown, other: unknown, kind: unknown = "inner"): KeyedRows {
    if (!(other instanceof KeyedRows) || other.list !== this.list)
      throw this.list.invalid(`join("${String(name)}") needs rows with keys on both sides: use keyBy()`);
    if (!joinKinds.includes(kind as JoinKind))
      throw this.list.invalid(`join("${String(name)}") must be ${joinKinds.join(", ")}, not ${shown(kind)}`);
    const step = {
      type: "join",
      name: this.list.name(name),
      of: this.step,
      other: other.step,
      kind: kind as JoinKind,
    } as const;
    return new KeyedRows(this.list, this.list.add(step));
  }

  toMap(name: unknown): PlannedValue {
    return new PlannedValue(
      this.list,
      this.list.add({ type: "toMap", name: this.list.name(name), of: this.step }),
    );
  }
}

export class InputRows extends PlannedRows implements MethodsOf<Input<unknown>> {
  withPath(): PlannedRows {
    // The first steps are the inputs, in the order of their sources.
    return new PlannedRows(this.list, this.list.add({ type: "input", source: this.step, withPath: true }));
  }
}
