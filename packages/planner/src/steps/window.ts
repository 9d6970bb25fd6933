import {
  type Aggregator,
  aggregatorSignature,
  fieldsTakenBy,
  temporalKindOf,
  type WindowCall,
} from "@fanfold/job";
import { type ColumnTypes, counted, type FieldType, type TypeEntry, typeOfResult } from "../field-types.js";
import { fieldList, StepMistake, schemaOf, shown } from "../schema.js";
import { sameSize } from "../size.js";
import { fieldsOfAggregators, unionOf } from "../source/function-fields.js";
import type { FieldUse, StepKind } from "../step-kind.js";
import { type Distance, distanceOf, fieldsOf, inUnitOf, whole } from "../step-options.js";
import { functionsOfAggregator } from "../user-function.js";
import { orderedBy } from "./reduce.js";
import { inGroups, type SortedGroups } from "./sorted-groups.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** A window function whose arguments have been validated. */
export type WindowField =
  | { readonly type: "rowNumber" }
  | { readonly type: "rank"; readonly isDense: boolean }
  | { readonly type: "lag" | "lead"; readonly field: string; readonly rows: number }
  | { readonly type: "fillDown"; readonly field: string }
  | { readonly type: "running" | "overGroup"; readonly by: AnyAggregator }
  | {
      readonly type: "lastRows";
      readonly by: AnyAggregator;
      readonly rows: number;
      readonly following?: number;
    }
  | { readonly type: "lastRange"; readonly by: AnyAggregator; readonly range: Distance };

/** Adds or replaces fields that depend on the neighbouring rows of a group. */
export interface WindowStep extends SortedGroups {
  readonly type: "window";
  readonly name: string;
  readonly of: number;
  readonly fields: readonly string[];
  /** The window function of each field in `fields`. */
  readonly computed: readonly WindowField[];
}

/** @throws {StepMistake} if the arguments are invalid */
export function windowFieldsOf(
  entries: readonly (readonly [name: string, call: unknown])[],
  groups: SortedGroups,
): readonly WindowField[] {
  const computed = entries.map(([name, call]) => windowFieldOf(name, call, groups));
  const isUnordered = computed.length > 0 && computed.every(({ type }) => type === "overGroup");
  if (groups.order.length > 0 || isUnordered) return computed;
  throw new StepMistake(
    'it needs an order, such as { order: "time" }, unless all its functions are overGroup()',
  );
}

function windowFieldOf(name: string, call: unknown, { order }: SortedGroups): WindowField {
  const { windowFunction: type, given = [] } = (call ?? {}) as Partial<WindowCall>;
  const [first, second] = given;
  switch (type) {
    case "rowNumber":
      return { type };
    case "rank": {
      const { dense = false } = fieldsOf("the argument of rank()", first ?? {}, { dense: [] }) as {
        dense?: unknown;
      };
      if (typeof dense !== "boolean")
        throw new StepMistake(`dense must be true or false, not ${shown(dense)}`);
      return { type, isDense: dense };
    }
    case "lag":
    case "lead":
      return { type, field: fieldList([first])[0]!, rows: rowCount(`the rows of ${type}()`, second ?? 1, 0) };
    case "fillDown":
      return { type, field: fieldList([first])[0]! };
    case "running":
    case "overGroup":
      return { type, by: aggregatorIn(type, first) };
    case "rolling":
      return rollingOf(aggregatorIn(type, first), second, order);
    default:
      throw new StepMistake(
        `the field ${shown(name)} needs a window function such as rowNumber(), lag("price") or running(sum("price"))`,
      );
  }
}

function rowCount(name: string, value: unknown, least: number): number {
  return whole(name, value, least, 1_000_000_000);
}

function aggregatorIn(type: string, by: unknown): AnyAggregator {
  if (typeof (by as Partial<AnyAggregator> | undefined)?.add === "function") return by as AnyAggregator;
  throw new StepMistake(`${type}() takes an aggregator such as sum("price"), not ${shown(by)}`);
}

function rollingOf(by: AnyAggregator, last: unknown, order: readonly string[]): WindowField {
  const { rows, range, following } = fieldsOf<{ rows: 0; range: 0; following: 0 }>(
    "the second argument of rolling()",
    last,
    {
      rows: [],
      range: [],
      following: [],
    },
  );
  if ((rows === undefined) === (range === undefined))
    throw new StepMistake('rolling() takes either rows or a range, as in { rows: 7 } or { range: "7d" }');
  const later = following !== undefined && { following: rowCount("following", following, 0) };
  if (range === undefined)
    return { type: "lastRows", by, rows: rowCount("the rows of rolling()", rows, 1), ...later };
  if (later) throw new StepMistake("rolling() takes following only with rows, and not with a range");
  if (order.length !== 1) throw new StepMistake("rolling() with a range needs an order of exactly one field");
  if (typeof range === "object") {
    if (temporalKindOf(range))
      throw new StepMistake(
        'the range of rolling() cannot be a Temporal value; write { days: 7 }, or a time such as "36h"',
      );
    const { days } = fieldsOf<{ days: 0 }>("the range of rolling()", range, { days: [] });
    return {
      type: "lastRange",
      by,
      range: { option: "range", amount: whole("days", days, 1), isTime: true, isDays: true },
    };
  }
  const distance = distanceOf("range", range);
  if (distance.amount === 0) throw new StepMistake("the range of rolling() must be above 0");
  return { type: "lastRange", by, range: distance };
}

/** Returns the input fields that these window functions refer to by name. */
export function fieldsOfWindow(computed: readonly WindowField[]): readonly string[] {
  return computed.flatMap((each) =>
    "by" in each ? fieldsTakenBy(each.by) : "field" in each ? each.field : [],
  );
}

function typeOfWindow(field: WindowField, types: ColumnTypes): FieldType | undefined {
  if ("by" in field) return typeOfResult(field.by, types);
  return "field" in field ? types.get(field.field) : counted;
}

export const window: StepKind<WindowStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "by", "order", "descending", "fields"],
  inputs: ({ of }) => [of],
  needs: ({ of, by }, { id, decided }) =>
    decided.inPlace.has(id) ? { type: "sameTask", of } : inGroups([of], id, by),
  args: ({ by, order, descending, fields, computed }) => [
    by,
    order,
    descending,
    fields,
    computed.map((each) => ("by" in each ? { ...each, by: aggregatorSignature(each.by) } : each)),
  ],
  // Otherwise, ties are broken by the hash of the whole row.
  uses: ({ by, order, fields, computed }, wanted, { isInInputOrder, top }) =>
    order.length === 0 || isInInputOrder()
      ? unionOf(
          new Set([...by, ...order, ...fieldsOfWindow(computed)]),
          fieldsOfAggregators(
            computed.flatMap((each) => ("by" in each ? each.by : [])),
            top,
          ),
          wanted && new Set([...wanted].filter((field) => !fields.includes(field))),
        )
      : undefined,
  functions: ({ computed }) =>
    computed.flatMap((each) => ("by" in each ? functionsOfAggregator(each.by) : [])),
  schema: ({ fields }, [schema]) => schema && new Map([...schema, ...schemaOf(fields)]),
  operands: ({ of, order, computed }, { typeOf, steps }) => ({
    ordered: [
      ...order.map((field): FieldUse => [of, field]),
      ...computed.flatMap((each) => ("by" in each ? orderedBy(each.by, of, steps) : [])),
    ],
    inUnits: {
      computed: computed.map((each) =>
        "range" in each ? { ...each, range: inUnitOf(typeOf(of, order[0]!), each.range) } : each,
      ),
    },
  }),
  types: ({ fields, computed }, [types]) => [
    ...types!,
    ...fields.map((name, n): TypeEntry => [name, typeOfWindow(computed[n]!, types!)]),
  ],
  size: sameSize,
  keepsGroups: ({ fields }, keys) => !fields.some((field) => keys.includes(field)),
  grouping: ({ by, order, descending }) => ({ keys: [...by, ...order], layout: [by, order, descending] }),
  describe: ({ fields }, { isHead }) =>
    `${isHead ? "merge each group in order" : "keep the groups and their order"}, and add ${fields.join(", ")}`,
  describeWrite: ({ name }) => `partition by group for "${name}", sort`,
};
