import { type Aggregator, aggregatorSignature } from "@fanfold/job";
import { type TypeEntry, typeOfResult } from "../field-types.js";
import { schemaOf } from "../schema.js";
import { groupedSize } from "../size.js";
import { fieldsOfAggregators, unionOf } from "../source/function-fields.js";
import { pathsOfAggregators } from "../source/function-paths.js";
import { byKey, inOneTask, type StepKind } from "../step-kind.js";
import { functionsOfAggregator } from "../user-function.js";
import { orderedBy } from "./reduce.js";

/**
 * Produces one flat row for each distinct combination of some fields. Without fields, it produces exactly one
 * row, even if the input is empty.
 */
export interface GroupByStep {
  readonly type: "groupBy";
  readonly name: string;
  readonly of: number;
  readonly fields: readonly string[];
  /** The names of the aggregators' results. */
  readonly results: readonly string[];
  readonly aggregators: readonly Aggregator<unknown, unknown>[];
}

export const groupBy: StepKind<GroupByStep> = {
  rows: { fields: "listed", isDecoded: true, keepsOrder: false, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of", "fields", "results"],
  inputs: ({ of }) => [of],
  needs({ of, fields }, { id, decided }) {
    if (decided.inPlace.has(id)) return { type: "sameTask", of };
    return fields.length === 0
      ? { type: "shuffle", sides: [inOneTask(of, id)], tasks: "one" }
      : { type: "shuffle", sides: [byKey(of, id)], tasks: "partitions", cut: "keys" };
  },
  args: ({ fields, results, aggregators }) => [fields, results, aggregators.map(aggregatorSignature)],
  functions: ({ aggregators }) => aggregators.flatMap(functionsOfAggregator),
  paths: ({ fields, aggregators }, _wanted, top) => [
    ...fields.map((field) => [field]),
    ...pathsOfAggregators(aggregators, top),
  ],
  uses: ({ fields, aggregators }, _wanted, { top }) =>
    unionOf(new Set(fields), fieldsOfAggregators(aggregators, top)),
  schema: ({ fields, results }, [schema]) => new Map([...schemaOf(fields, schema), ...schemaOf(results)]),
  operands: ({ of, aggregators }, { steps }) => ({
    ordered: aggregators.flatMap((by) => orderedBy(by, of, steps)),
  }),
  types: ({ fields, results, aggregators }, [types]) => [
    ...fields.map((name): TypeEntry => [name, types!.get(name)]),
    ...results.map((name, n): TypeEntry => [name, typeOfResult(aggregators[n]!, types!)]),
  ],
  size: groupedSize,
  keepsGroups: () => true,
  aggregators: ({ aggregators }) => aggregators,
  canMerge: ({ aggregators }) => aggregators.every(({ merge }) => merge !== undefined),
  grouping: ({ fields }) => ({ keys: fields, layout: [fields] }),
  describe: ({ name }, { isHead }) => (isHead ? "merge by key" : `${name}, on the same groups`),
};
