/**
 * Guesses which values are decimals that were declared as strings. It follows names through any step or function,
 * so it serves only warnings.
 */
import { type Aggregator, type ColumnSpec, isDecimalType, nestingOf, partsWithin } from "@fanfold/job";
import {
  type ColumnTypes,
  type FieldType,
  type TypeEntries,
  type TypeEntry,
  typeOfResult,
} from "./field-types.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import {
  type AnyNode,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  nameOf,
  nodesOf,
  treeOf,
} from "./source/syntax-tree.js";
import type { FieldUse } from "./step-kind.js";
import { kindOf } from "./steps/known-steps.js";
import type { UserFunction } from "./user-function.js";

/** The name that stands for a whole row, or for the value of a pair. */
const itself = "";

/** Returns a function that gives the name of the decimal that a use probably refers to. */
export function textDecimalsOf({ steps, sources }: PipelineSteps): (use: FieldUse) => string | undefined {
  const all: ColumnTypes[] = [];
  for (const step of steps) {
    const kind = kindOf(step);
    const given = kind.inputs(step).map((id) => all[id]!);
    const place = { schema: step.schema, inputs: kind.inputs(step).map((id) => steps[id]!), sources };
    const united = new Map(given.flatMap((types) => [...types]));
    const entries = guessedTypes(step, united) ??
      kind.types?.(step, given, place) ?? [...united, [itself, undefined]];
    all.push(
      new Map(
        [...new Map(entries)].flatMap(([name, type]) =>
          type && decimalsIn(name, type).length > 0 ? [[name, { name, ...type }] as const] : [],
        ),
      ),
    );
  }
  return ([of, given]) => (typeOfUse(given, all[of]!) as ColumnSpec | undefined)?.name;
}

/** Returns the decimals within a field, each by the last name of its path. */
export function decimalsIn(name: string, type: FieldType): readonly TypeEntry[] {
  const nested = nestingOf(type as ColumnSpec);
  if (nested?.kind === "list") return decimalsIn(name, nested.item);
  if (nested?.kind === "struct") return nested.fields.flatMap(([key, part]) => decimalsIn(key, part));
  return isDecimalType(type.type) && type.isDecimal !== true ? [[name, type]] : [];
}

function guessedTypes(step: Step, types: ColumnTypes): TypeEntries | undefined {
  switch (step.type) {
    case "map":
    case "flatMap":
    case "mapValues":
      return typesAfter(step.run, types);
    case "keyBy":
      return typeof step.value === "function"
        ? typesAfter(step.value, types)
        : [...types, [itself, typeOfUse(step.value, types)]];
    case "withFields":
      return [...types, ...step.fields.map((name, n): TypeEntry => [name, typeOfUse(step.runs[n], types)])];
    case "joinOn":
      return step.kind === "right" || step.kind === "full" ? types : undefined;
    case "groupBy": {
      const fields = [...types].map(([name, type]) => [name, type as ColumnSpec] as const);
      const rows: FieldType = { type: "any", nested: { kind: "struct", fields } };
      return [
        ...step.fields.map((name): TypeEntry => [name, types.get(name)]),
        ...step.aggregators.map(
          (by, n): TypeEntry => [step.results[n]!, keepsRows(by) ? rows : typeOfResult(by, types)],
        ),
      ];
    }
    case "union":
      return types;
    default:
      return undefined;
  }
}

/** Whether an aggregator's result holds whole rows of its input. */
function keepsRows(aggregator: Aggregator<unknown, unknown>): boolean {
  return partsWithin(aggregator).some(
    ({ by, field, of }) =>
      (field ?? of) === undefined && ["maxBy", "minBy", "topK", "first", "last", "collect"].includes(by.kind),
  );
}

function typesAfter(f: UserFunction, types: ColumnTypes): TypeEntries {
  const tree = treeOf(f);
  const fields = (tree === undefined ? [] : resultsOf(tree))
    .flatMap((result) => (result.type === "ObjectExpression" ? result.properties : []))
    .flatMap((each): TypeEntry[] =>
      each.type === "Property"
        ? [[nameOf(each.key, each.computed) ?? itself, typeOfAny(choicesOf(each.value), tree!, types)]]
        : [],
    );
  return [...types, ...fields, [itself, typeOfUse(f, types)]];
}

function typeOfUse(given: FieldUse[1], types: ColumnTypes): FieldType | undefined {
  if (typeof given !== "function") return types.get(given ?? itself);
  const tree = treeOf(given);
  return tree && typeOfAny(resultsOf(tree), tree, types);
}

function typeOfAny(
  values: readonly AnyNode[],
  tree: FunctionNode,
  types: ColumnTypes,
): FieldType | undefined {
  const known = new Map([...[...types].flatMap(([name, type]) => decimalsIn(name, type)), ...types]);
  return values
    .flatMap((value) => namesOf(value, tree))
    .map((name) => known.get(name))
    .find(Boolean);
}

/** Returns the names of the fields that an expression may be a copy of. */
function namesOf(value: AnyNode, tree: FunctionNode): readonly string[] {
  if (value.type === "MemberExpression") return [nameOf(value.property, value.computed) ?? []].flat();
  const declared = value.type === "Identifier" ? declarationsOf(tree).get(value) : undefined;
  if (declared?.type !== "Identifier") return [];
  if (declared === tree.params[0]) return [itself];
  return nodesOf(tree as AnyNode).flatMap((node) => {
    if (
      node.type === "Property" &&
      (node.value.type === "AssignmentPattern" ? node.value.left : node.value) === declared
    )
      return nameOf(node.key, node.computed) ?? [];
    if (node.type === "ArrayPattern") return node.elements.includes(declared) ? declared.name : [];
    const isSet = node.type === "VariableDeclarator" && node.id === declared && node.end <= value.start;
    return isSet ? choicesOf(node.init).flatMap((each) => namesOf(each, tree)) : [];
  });
}

function resultsOf({ body }: FunctionNode): readonly AnyNode[] {
  if (body.type !== "BlockStatement") return choicesOf(body);
  const results: AnyNode[] = [];
  const visit = (node: AnyNode): void => {
    if (node.type === "ReturnStatement") results.push(...choicesOf(node.argument));
    else if (!("params" in node)) forEachChild(node, visit);
  };
  visit(body);
  return results;
}

/** Returns the expressions that may be the value of this one, or an element of it. */
function choicesOf(node: AnyNode | null | undefined): readonly AnyNode[] {
  if (!node) return [];
  if (node.type === "ArrayExpression") return node.elements.flatMap(choicesOf);
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate].flatMap(choicesOf);
  if (node.type === "LogicalExpression")
    return (node.operator === "&&" ? [node.right] : [node.left, node.right]).flatMap(choicesOf);
  return node.type === "ChainExpression" ? choicesOf(node.expression) : [node];
}
