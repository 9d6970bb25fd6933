/**
 * Extracts conditions such as `row.price > 10` from a filter function. Each compares a field with a constant,
 * and holds for every row that passes the filter.
 */

import {
  asDate,
  type ColumnSpec,
  type Comparison,
  type FieldCondition,
  finerNanosOf,
  isDateObject,
  isDateType,
  isExactTime,
  timeKindOf,
} from "@fanfold/job";
import { temporalFrom } from "./constant-calls.js";
import { type ResolvedFunction, timeReceiver } from "./plan-constants.js";
import { type AnyNode, type FunctionNode, nameOf, sourceOf } from "./syntax-tree.js";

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
 * @param fields the input's fields that have a known type; `undefined` if only its source knows the types. That source must
 *   then check that the conditions cannot throw: see `ScanContext`.
 */
export function conditionsOf(
  filter: ResolvedFunction,
  fields: readonly ColumnSpec[] | undefined,
): FilterConditions {
  const result = resultOf(filter.tree);
  if (result === undefined) return { where: [], isInert: false };
  const terms = new Terms(filter, fields);
  const all = conjunctsOf(result);
  const end = all.findIndex((term) => !terms.isInert(term) && terms.conditionOf(term) === undefined);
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
  readonly #fields: readonly ColumnSpec[] | undefined;

  constructor(filter: ResolvedFunction, fields: readonly ColumnSpec[] | undefined) {
    this.#filter = filter;
    this.#fields = fields;
  }

  isInert(node: AnyNode): boolean {
    if (this.#temporalCall(node) !== undefined) return true;
    if (node.type === "UnaryExpression" && node.operator === "!") return this.isInert(node.argument);
    if (
      node.type === "LogicalExpression" ||
      (node.type === "BinaryExpression" && /^(?:[=!]==?|[<>]=?)$/.test(node.operator))
    )
      return this.isInert(node.left) && this.isInert(node.right) && !this.#coercesUntyped(node);
    if (node.type === "Literal" || (node.type === "Identifier" && node.name === "undefined")) return true;
    if ((this.#fieldOf(node) ?? this.#untyped(node)) !== undefined) return true;
    const value = this.#filter.evaluate(node);
    return isDateObject(value) || ["string", "number", "bigint", "boolean"].includes(typeof value);
  }

  conditionOf(node: AnyNode): FieldCondition | undefined {
    const condition = this.#temporalCondition(node) ?? this.#plainCondition(node);
    return condition && Math.max(condition.value.length, condition.field.length) <= valueCharsMax
      ? condition
      : undefined;
  }

  #plainCondition(node: AnyNode): FieldCondition | undefined {
    if (node.type !== "BinaryExpression") return undefined;
    const sides = [node.left, node.right];
    const at = sides.findIndex((side) => (this.#fieldOf(side) ?? this.#untyped(side)) !== undefined);
    const is = meanings[node.operator]?.[at];
    if (is === undefined) return undefined;
    const [field, given] = [this.#fieldOf(sides[at]!), this.#filter.evaluate(sides[1 - at]!)];
    const type = field === undefined ? typeOfConstant(given) : typeOf(field, given);
    const value = String(isDateObject(given) ? given.getTime() : given);
    return type && { field: field?.name ?? this.#untyped(sides[at]!)!, is, type, value };
  }

  /** Understands `row.day.equals(x)`, and a comparison of `compare(row.at, x)` with 0. */
  #temporalCondition(node: AnyNode): FieldCondition | undefined {
    if (node.type !== "BinaryExpression") {
      const call = this.#temporalCall(node);
      return call?.name === "equals" ? temporalCondition(call, "===") : undefined;
    }
    const sides = [node.left, node.right];
    const at = sides.findIndex((side) => this.#temporalCall(side)?.name === "compare");
    if (at < 0 || this.#filter.evaluate(sides[1 - at]!) !== 0) return undefined;
    const call = this.#temporalCall(sides[at]!)!;
    const is = meanings[node.operator]?.[at === call.position ? 0 : 1];
    return is && temporalCondition(call, is);
  }

  /** Recognizes a call of `compare` or `equals` with a Temporal field and a constant, if it cannot throw. */
  #temporalCall(node: AnyNode): TemporalCall | undefined {
    if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
    const { callee } = node;
    const name = nameOf(callee.property, callee.computed);
    if (name !== "compare" && name !== "equals") return undefined;
    const operands: readonly AnyNode[] =
      name === "equals" ? [callee.object, ...node.arguments] : node.arguments;
    const position = operands.findIndex((operand) => this.#named(operand)?.isTemporal);
    if (operands.length !== 2 || position < 0) return undefined;
    const field = this.#named(operands[position]!)!;
    const [kind, given] = [
      field.type === "date" ? ("PlainDate" as const) : ("Instant" as const),
      this.#filter.evaluate(operands[1 - position]!),
    ];
    const isOfKind =
      name === "compare"
        ? this.#filter.temporalFunction(callee)?.kind === kind
        : position === 0 || timeKindOf(given) === kind;
    const constant = isOfKind && !field.isOptional ? asDate(temporalFrom(kind, given)) : undefined;
    return constant && { name, field, position, constant };
  }

  /** Returns the name of the field that an expression reads, if the types of the fields are unknown. */
  #untyped(node: AnyNode): string | undefined {
    return this.#fields === undefined ? sourceOf(node, this.#filter.tree.params[0]) : undefined;
  }

  /** Whether an operator may convert a field of unknown type to a primitive value, which throws for some objects. */
  #coercesUntyped(node: AnyNode): boolean {
    if (node.type !== "BinaryExpression" || node.operator.length === 3) return false;
    const sides = [node.left, node.right];
    const isNull = (side: AnyNode): boolean => side.type === "Literal" && side.raw === "null";
    if (/^[=!]=$/.test(node.operator) && sides.some(isNull)) return false;
    const mayBeField = (side: AnyNode): boolean =>
      side.type === "LogicalExpression"
        ? [side.left, side.right].some(mayBeField)
        : this.#untyped(side) !== undefined;
    return sides.some(mayBeField);
  }

  /** Returns the field that an expression reads, unless it is a list. */
  #named(node: AnyNode): ColumnSpec | undefined {
    const name = sourceOf(node, this.#filter.tree.params[0]);
    const field = this.#fields?.find((each) => each.name === name);
    return field?.elements === undefined ? field : undefined;
  }

  /** Returns the field that an expression reads, if its values are scalars or Dates. */
  #fieldOf(node: AnyNode): ColumnSpec | undefined {
    const date = timeReceiver(node);
    const field = this.#named(date ?? node);
    // Comparing a Temporal value with an operator throws.
    if (field === undefined || field.isTemporal || field.type === "any" || field.type === "bytes")
      return undefined;
    // An optional date does not qualify, because calling `getTime` on a missing value throws.
    return date === undefined || (isDateType(field.type) && !field.isOptional) ? field : undefined;
  }
}

interface TemporalCall {
  readonly name: "compare" | "equals";
  readonly field: ColumnSpec;
  /** Whether the field is the first or the second operand, counted from 0. */
  readonly position: number;
  readonly constant: Date;
}

/**
 * Temporal compares nanoseconds, and two times that differ by some may have the same double. So a comparison stays strict only
 * for days, and for `<` with whole milliseconds, as the minimum of bounds has them.
 */
function temporalCondition({ field, constant }: TemporalCall, given: Comparison): FieldCondition {
  const isExact = field.type === "date" || (given === "<" && finerNanosOf(constant) === 0);
  const is = isExact ? given : given === "<" ? "<=" : given === ">" ? ">=" : given;
  return {
    field: field.name,
    is,
    type: "time",
    value: String(constant.getTime() + finerNanosOf(constant) / 1e6),
  };
}

/**
 * Returns the type in which a field and a constant are compared. Returns undefined if JavaScript would coerce
 * either of them, except from a Date to its timestamp.
 */
function typeOf({ type }: ColumnSpec, value: unknown): FieldCondition["type"] | undefined {
  if (isDateType(type)) return isDateObject(value) || typeof value === "number" ? "time" : undefined;
  const given = typeOfConstant(value);
  if (type === "boolean" || type === "string") return given === type ? type : undefined;
  if (!["number", "int32", "float32", "bigint"].includes(type) && !isExactTime(type)) return undefined;
  return given === "number" || given === "bigint" ? given : undefined;
}

function typeOfConstant(value: unknown): FieldCondition["type"] | undefined {
  if (isDateObject(value)) return "time";
  // Files order strings by UTF-8, and JavaScript by UTF-16. The two orders agree on every comparison with a
  // string whose characters are all below the surrogate range.
  if (typeof value === "string") return /[\ud800-\uffff]/.test(value) ? undefined : "string";
  const type = typeof value;
  return type === "number" || type === "bigint" || type === "boolean" ? type : undefined;
}
