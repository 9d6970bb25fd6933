/**
 * Extracts conditions such as `row.price > 10` from a filter function. Each compares a field with a constant,
 * and holds for every row that passes the filter.
 */
import {
  type ColumnSpec,
  type Comparison,
  type FieldCondition,
  isDateObject,
  isDateType,
  isExactTime,
} from "@fanfold/job";
import { type ResolvedFunction, timeReceiver } from "./plan-constants.js";
import { type AnyNode, type FunctionNode, sourceOf } from "./syntax-tree.js";

export interface FilterConditions {
  readonly where: readonly FieldCondition[];
  /**
   * Whether the filter is known to neither throw nor have side effects. If so, rows that a later filter would
   * drop can be skipped before they reach this one.
   */
  readonly isInert: boolean;
}

/** For each operator: its meaning if the field is the left operand, and if it is the right operand. */
const meanings: Readonly<Record<string, readonly [Comparison, Comparison]>> = {
  "===": ["===", "==="],
  "==": ["===", "==="],
  "<": ["<", ">"],
  "<=": ["<=", ">="],
  ">": [">", "<"],
  ">=": [">=", "<="],
};

/** The maximum length of a condition's value, because conditions are stored in the log. */
const valueCharsMax = 200;

/**
 * Returns the conditions by which rows can be skipped without running the filter. In `a && b && c`, a row
 * that fails `b` never reaches `c`. So `b` is such a condition if `a` and `b` can neither throw nor have side
 * effects, whatever `c` does.
 *
 * @param fields the input's fields that have a known type
 */
export function conditionsOf(filter: ResolvedFunction, fields: readonly ColumnSpec[]): FilterConditions {
  const result = resultOf(filter.tree);
  if (result === undefined) return { where: [], isInert: false };
  const terms = new Terms(filter, fields);
  const all = conjunctsOf(result);
  const end = all.findIndex((term) => !terms.isInert(term));
  return {
    where: all.slice(0, end < 0 ? undefined : end).flatMap((term) => terms.conditionOf(term) ?? []),
    isInert: end < 0,
  };
}

/** Returns the function's result expression, if the function evaluates nothing else. */
function resultOf({ body, params, ...kind }: FunctionNode): AnyNode | undefined {
  const isPlain = (param: AnyNode): boolean =>
    param.type === "Identifier" ||
    (param.type === "ObjectPattern" &&
      param.properties.every(
        (each) => each.type === "Property" && !each.computed && each.value.type === "Identifier",
      ));
  if (kind.generator || kind["async"] || !params.every(isPlain)) return undefined;
  if (body.type !== "BlockStatement") return body;
  const [only, ...others] = body.body;
  return only?.type === "ReturnStatement" && others.length === 0 ? (only.argument ?? undefined) : undefined;
}

function conjunctsOf(node: AnyNode): readonly AnyNode[] {
  return node.type === "LogicalExpression" && node.operator === "&&"
    ? [node.left, node.right].flatMap(conjunctsOf)
    : [node];
}

class Terms {
  readonly #filter: ResolvedFunction;
  readonly #fields: readonly ColumnSpec[];

  constructor(filter: ResolvedFunction, fields: readonly ColumnSpec[]) {
    this.#filter = filter;
    this.#fields = fields;
  }

  isInert(node: AnyNode): boolean {
    if (node.type === "UnaryExpression" && node.operator === "!") return this.isInert(node.argument);
    if (
      node.type === "LogicalExpression" ||
      (node.type === "BinaryExpression" && /^(?:[=!]==?|[<>]=?)$/.test(node.operator))
    )
      return this.isInert(node.left) && this.isInert(node.right);
    if (node.type === "Literal" || (node.type === "Identifier" && node.name === "undefined")) return true;
    if (this.#fieldOf(node) !== undefined) return true;
    const value = this.#filter.evaluate(node);
    return isDateObject(value) || ["string", "number", "bigint", "boolean"].includes(typeof value);
  }

  conditionOf(node: AnyNode): FieldCondition | undefined {
    if (node.type !== "BinaryExpression") return undefined;
    const sides = [node.left, node.right];
    const at = sides.findIndex((side) => this.#fieldOf(side) !== undefined);
    const is = meanings[node.operator]?.[at];
    if (is === undefined) return undefined;
    const [field, given] = [this.#fieldOf(sides[at]!)!, this.#filter.evaluate(sides[1 - at]!)];
    const type = typeOf(field, given);
    const value = String(isDateObject(given) ? given.getTime() : given);
    return type === undefined || Math.max(value.length, field.name.length) > valueCharsMax
      ? undefined
      : { field: field.name, is, type, value };
  }

  /** Returns the field that an expression reads, if its values are scalars or Dates. */
  #fieldOf(node: AnyNode): ColumnSpec | undefined {
    const date = timeReceiver(node);
    const name = sourceOf(date ?? node, this.#filter.tree.params[0]);
    const field = this.#fields.find((each) => each.name === name);
    if (field === undefined || field.elements !== undefined || field.type === "any" || field.type === "bytes")
      return undefined;
    // An optional date does not qualify, because calling `getTime` on a missing value throws.
    return date === undefined || (isDateType(field.type) && !field.isOptional) ? field : undefined;
  }
}

/**
 * Returns the type in which a field and a constant are compared. Returns undefined if JavaScript would coerce
 * either of them, except from a Date to its timestamp.
 */
function typeOf({ type }: ColumnSpec, value: unknown): FieldCondition["type"] | undefined {
  if (isDateType(type)) return isDateObject(value) || typeof value === "number" ? "time" : undefined;
  if (type === "boolean") return typeof value === "boolean" ? type : undefined;
  // Files order strings by UTF-8, and JavaScript by UTF-16. The two orders agree on every comparison with a
  // string whose characters are all below the surrogate range.
  if (type === "string")
    return typeof value === "string" && !/[\ud800-\uffff]/.test(value) ? type : undefined;
  if (!["number", "int32", "float32", "bigint"].includes(type) && !isExactTime(type)) return undefined;
  return typeof value === "number" ? "number" : typeof value === "bigint" ? "bigint" : undefined;
}
