/**
 * Evaluates constant expressions in a function that is defined inside `plan`, without calling any user code.
 * A closure's variables cannot be inspected, but the source of `plan` shows which of them are job parameters,
 * or constants derived from those.
 */

import { isDateObject } from "@fanfold/job";
import type { BundledFunctions } from "./function-fields.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import {
  type AnyNode,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  nameOf,
  nodesOf,
  treeOf,
} from "./syntax-tree.js";
import type { UserFunction } from "./user-function.js";

/** Returns the constant value of an expression; `undefined` if it is not known. */
export type Evaluate = (node: AnyNode) => unknown;

/** A function's syntax tree, with an evaluator for the constant expressions in it. */
export interface ResolvedFunction {
  readonly tree: FunctionNode;
  readonly evaluate: Evaluate;
}

export function resolved(
  f: UserFunction,
  { origin }: PipelineSteps,
  top: BundledFunctions,
  hidesParams = false,
): ResolvedFunction | undefined {
  const text = Function.prototype.toString.call(f);
  const plan = origin && treeOf(origin.plan);
  const places = plan === undefined ? [] : placesOf(text, origin!.plan, plan);
  // Resolve variables only if the function's text is unique, because a function with the same text elsewhere
  // would have other variables.
  if (places.length === 1 && top.count(text) === 1) {
    const constants = new Constants(plan!, top, hidesParams ? undefined : { params: origin!.params });
    return { tree: places[0]!, evaluate: (node) => constants.valueOf(node) };
  }
  const tree = treeOf(f);
  if (tree === undefined) return undefined;
  const constants = new Constants(tree, top.has(text) ? top : undefined);
  return { tree, evaluate: (node) => constants.valueOf(node) };
}

function placesOf(text: string, plan: UserFunction, tree: FunctionNode): readonly FunctionNode[] {
  const source = Function.prototype.toString.call(plan);
  // Correct the positions, because a method's text was wrapped in braces for parsing.
  const shift = tree.end - source.length;
  return nodesOf(tree.body).filter(
    (node): node is AnyNode & FunctionNode =>
      "params" in node && source.slice(node.start - shift, node.end - shift) === text,
  );
}

/**
 * The maximum depth of evaluation. Constants that refer to each other in a cycle would throw at run time, but
 * must not hang the planner.
 */
const depthMax = 32;

class Constants {
  readonly #tree: FunctionNode;
  readonly #top: BundledFunctions | undefined;
  readonly #tools: object | undefined;
  readonly #declarations: ReadonlyMap<AnyNode, AnyNode>;
  readonly #parents = new Map<AnyNode, AnyNode>();

  /**
   * @param tools the object that `plan` gets as its second argument; given only if `tree` is that of `plan`
   */
  constructor(tree: FunctionNode, top: BundledFunctions | undefined, tools?: object) {
    this.#tree = tree;
    this.#top = top;
    this.#tools = tools;
    this.#declarations = declarationsOf(tree);
    for (const node of nodesOf(tree as AnyNode))
      forEachChild(node, (child) => this.#parents.set(child, node));
  }

  valueOf(node: AnyNode, depth = 0): unknown {
    if (depth > depthMax) return undefined;
    const inner = (child: AnyNode): unknown => this.valueOf(child, depth + 1);
    switch (node.type) {
      case "Literal":
        return typeof node.value === "object" ? undefined : node.value;
      case "UnaryExpression": {
        const value = node.operator === "-" ? inner(node.argument) : undefined;
        return typeof value === "number" || typeof value === "bigint" ? -value : undefined;
      }
      case "MemberExpression":
        return this.#member(inner(node.object), nameOf(node.property, node.computed));
      case "Identifier":
        return this.#variable(node, depth);
      case "NewExpression": {
        const [value, ...others] = node.arguments.map(inner);
        return this.#isGlobal(node.callee, "Date") && others.length === 0 ? dateOf(value) : undefined;
      }
      case "CallExpression": {
        const date = timeReceiver(node);
        const value = date && inner(date);
        return isDateObject(value) ? value.getTime() : undefined;
      }
      default:
        return undefined;
    }
  }

  /**
   * Only the top-level parameters are known to be unchanged by `plan`. Values nested in them may have
   * changed.
   */
  #member(holder: unknown, name: string | undefined): unknown {
    if (holder === undefined || name === undefined) return undefined;
    if (holder !== this.#tools && holder !== (this.#tools as { params?: unknown })?.params) return undefined;
    return Object.getOwnPropertyDescriptor(holder, name)?.value;
  }

  #isGlobal(node: AnyNode, name: string): boolean {
    return node.type === "Identifier" && node.name === name && !this.#declarations.has(node);
  }

  #variable(node: AnyNode & { readonly name: string }, depth: number): unknown {
    const declared = this.#declarations.get(node);
    if (declared === undefined) {
      const literal = this.#top?.valueNamed(node.name) as AnyNode | undefined;
      return literal && this.valueOf(literal, depth + 1);
    }
    const value = this.#bound(declared, depth + 1);
    const uses = [...this.#declarations].flatMap(([use, own]) =>
      own === declared && use !== declared ? use : [],
    );
    // Give up if the function uses `var`. It can redeclare a name in another block, so some uses of the
    // variable might be missed.
    const isVar = (each: AnyNode): boolean => each.type === "VariableDeclaration" && each.kind === "var";
    if (nodesOf(this.#tree.body).some(isVar)) return undefined;
    return uses.every((use) => this.#isOnlyRead(use, value)) ? value : undefined;
  }

  /** Returns the value that is bound to a destructuring pattern, or to a part of one. */
  #bound(pattern: AnyNode, depth: number): unknown {
    if (pattern === this.#tree.params[1]) return this.#tools;
    const parent = this.#parents.get(pattern);
    if (parent?.type === "VariableDeclarator")
      return parent.init ? this.valueOf(parent.init, depth) : undefined;
    if (parent?.type !== "Property") return undefined;
    return this.#member(this.#bound(this.#parents.get(parent)!, depth), nameOf(parent.key, parent.computed));
  }

  /**
   * Whether this use only reads the value: it does not assign to it, and cannot modify it if it is or
   * contains a Date.
   */
  #isOnlyRead(use: AnyNode, value: unknown): boolean {
    const parent = this.#parents.get(use)!;
    if (parent.type === "MemberExpression" && parent.object === use) {
      const name = nameOf(parent.property, parent.computed);
      return isDateObject(value)
        ? /^(get|to)[A-Z]/.test(name ?? "")
        : this.#isOnlyRead(parent, this.#member(value, name));
    }
    if (isDateObject(value)) return parent.type === "BinaryExpression" || this.#isCopied(use, parent);
    if (parent.type === "Property") return this.#parents.get(parent)!.type !== "ObjectPattern";
    if ("left" in parent && parent.left === use)
      return parent.type === "BinaryExpression" || parent.type === "LogicalExpression";
    if (parent.type === "UnaryExpression") return parent.operator !== "delete";
    return !["UpdateExpression", "ArrayPattern", "RestElement"].includes(parent.type);
  }

  #isCopied(use: AnyNode, parent: AnyNode): boolean {
    return parent.type === "NewExpression" && parent.callee !== use && this.#isGlobal(parent.callee, "Date");
  }
}

/** Given the expression `date.getTime()`, returns the node of `date`. */
export function timeReceiver(node: AnyNode): AnyNode | undefined {
  if (node.type !== "CallExpression" || node.arguments.length > 0 || node.callee.type !== "MemberExpression")
    return undefined;
  return nameOf(node.callee.property, node.callee.computed) === "getTime" ? node.callee.object : undefined;
}

/**
 * Matches a date, or a time with a zone. Other texts mean a time in the local zone, which may differ between
 * the client and the workers.
 */
const absoluteTime = /^\d{4}-\d\d-\d\d(?:T[\d:.]+(?:Z|[+-]\d\d:\d\d))?$/;

function dateOf(value: unknown): Date | undefined {
  const isKnown =
    typeof value === "number" ||
    isDateObject(value) ||
    (typeof value === "string" && absoluteTime.test(value));
  return isKnown ? new Date(value) : undefined;
}
