/**
 * Evaluates constant expressions in a function that is defined inside `plan`, without calling any user code.
 * A closure's variables cannot be inspected, but the source of `plan` shows which of them are job parameters,
 * or constants derived from those. For a job of chains, the exported function takes the place of `plan`.
 */

import { isDateObject } from "@fanfold/job";
import type { PipelineSteps } from "../pipeline-steps.js";
import type { UserFunction } from "../user-function.js";
import {
  computed,
  dateOf,
  isScalar,
  resultOfGlobal,
  resultOfMethod,
  temporalFrom,
} from "./constant-calls.js";
import type { BundledFunctions } from "./function-fields.js";
import {
  type AnyNode,
  calledName,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  nameOf,
  nodesOf,
  treeOf,
} from "./syntax-tree.js";

/** Returns the constant value of an expression; `undefined` if it is not known. */
export type Evaluate = (node: AnyNode) => unknown;

/** A function's syntax tree, with an evaluator for the constant expressions in it. */
export interface ResolvedFunction {
  readonly tree: FunctionNode;
  readonly evaluate: Evaluate;
  /** Recognizes a callee such as `Temporal.Instant.compare`. */
  readonly temporalFunction: (callee: AnyNode) => TemporalFunction | undefined;
}

export interface TemporalFunction {
  readonly kind: "Instant" | "PlainDate";
  readonly name: string | undefined;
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
    const { params, isExported } = origin!;
    const given = isExported ? [params] : [undefined, { params }];
    // If the job calls its exported function too, the closure may be that of a call with other parameters.
    const isKnown = !hidesParams && (!isExported || top.isOnlyExported(String(origin!.plan)));
    const constants = new Constants(plan!, top, isKnown ? { given, holders: [params, given[1]] } : undefined);
    return resolvedWith(places[0]!, constants);
  }
  const tree = treeOf(f);
  if (tree === undefined) return undefined;
  return resolvedWith(tree, new Constants(tree, top.has(text) ? top : undefined));
}

function resolvedWith(tree: FunctionNode, constants: Constants): ResolvedFunction {
  return {
    tree,
    evaluate: (node) => constants.valueOf(node),
    temporalFunction: (callee) => constants.temporalFunction(callee),
  };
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

/** The arguments of a function, as far as they are known. */
interface Call {
  readonly given: readonly unknown[];
  /** The objects among them whose fields are known. */
  readonly holders: readonly unknown[];
}

class Constants {
  readonly #tree: FunctionNode;
  readonly #top: BundledFunctions | undefined;
  readonly #call: Call | undefined;
  readonly #declarations: ReadonlyMap<AnyNode, AnyNode>;
  readonly #parents = new Map<AnyNode, AnyNode>();
  /** Set while a helper function is followed statement by statement: its variables, by their declarations. */
  #locals: Map<AnyNode, unknown> | undefined;

  constructor(tree: FunctionNode, top: BundledFunctions | undefined, call?: Call) {
    this.#tree = tree;
    this.#top = top;
    this.#call = call;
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
      case "BinaryExpression":
        return computed(node.operator, inner(node.left), inner(node.right));
      case "TemplateLiteral": {
        const parts = node.expressions.map(inner);
        if (!parts.every(isScalar)) return undefined;
        return node.quasis.map(({ value }, n) => `${value.cooked}${parts[n] ?? ""}`).join("");
      }
      case "MemberExpression": {
        const holder = inner(node.object);
        // A variable's list may have been modified, unlike the result of `split()`.
        if (node.object.type === "CallExpression" && Array.isArray(holder) && node.computed) {
          const index = inner(node.property);
          return typeof index === "number" ? holder[index] : undefined;
        }
        return this.#member(holder, nameOf(node.property, node.computed));
      }
      case "Identifier":
        return this.#variable(node, depth);
      case "NewExpression": {
        const [value, ...others] = node.arguments.map(inner);
        return this.#isGlobal(node.callee, "Date") && others.length === 0 ? dateOf(value) : undefined;
      }
      case "CallExpression":
        return this.#result(node.callee, node.arguments, depth + 1);
      default:
        return undefined;
    }
  }

  temporalFunction(callee: AnyNode): TemporalFunction | undefined {
    if (callee.type !== "MemberExpression" || callee.object.type !== "MemberExpression") return undefined;
    const { object, property, computed: isComputed } = callee.object;
    const [kind, name] = [nameOf(property, isComputed), nameOf(callee.property, callee.computed)];
    return this.#isGlobal(object, "Temporal") && (kind === "Instant" || kind === "PlainDate")
      ? { kind, name }
      : undefined;
  }

  #result(callee: AnyNode, nodes: readonly AnyNode[], depth: number): unknown {
    const temporal = this.temporalFunction(callee);
    if (temporal?.name === "from" && nodes.length === 1)
      return temporalFrom(temporal.kind, this.valueOf(nodes[0]!, depth));
    const isMethod = callee.type === "MemberExpression" && !callee.computed;
    const receiver = isMethod ? this.valueOf(callee.object, depth) : undefined;
    if (isMethod && receiver !== undefined) {
      const given = nodes.map((node) =>
        node.type === "Literal" && node.regex ? node.value : this.valueOf(node, depth),
      );
      return resultOfMethod(
        receiver,
        nameOf(callee.property, false) ?? "",
        given,
        this.#locals !== undefined,
      );
    }
    const start = isMethod ? callee.object : callee;
    // Only in a bundle is the meaning of an outer name known.
    if (this.#top === undefined || start.type !== "Identifier" || this.#declarations.has(start))
      return undefined;
    const given = nodes.map((node) => this.valueOf(node, depth));
    if (given.includes(undefined)) return undefined;
    const helper = isMethod ? undefined : (this.#top.named(start.name) as FunctionNode | undefined);
    return helper === undefined
      ? resultOfGlobal(calledName(callee), given)
      : new Constants(helper, this.#top).#follow(given, depth);
  }

  /**
   * Returns the result of a helper such as `dayBefore`, if it has no branches and all its values are known. It may
   * modify a Date, because one that is passed to a function is known only if nothing else refers to it.
   */
  #follow(given: readonly unknown[], depth: number): unknown {
    const { params, body, ...kind } = this.#tree;
    if (kind.generator || kind["async"] || params.some(({ type }) => type !== "Identifier")) return undefined;
    const locals = new Map(params.map((param, n) => [param as AnyNode, given[n]]));
    this.#locals = locals;
    if (body.type !== "BlockStatement") return this.valueOf(body, depth);
    // Such a declaration would hide a name before the statement that has it.
    if (nodesOf(body).some(({ type }) => type === "ClassDeclaration")) return undefined;
    for (const statement of body.body) {
      if (statement.type === "ReturnStatement")
        return statement.argument ? this.valueOf(statement.argument, depth) : undefined;
      if (statement.type === "ExpressionStatement") {
        if (this.valueOf(statement.expression, depth) === undefined) return undefined;
      } else if (statement.type === "VariableDeclaration" && statement.kind !== "var") {
        for (const { id, init } of statement.declarations) {
          const value = init && id.type === "Identifier" ? this.valueOf(init, depth) : undefined;
          if (value === undefined) return undefined;
          locals.set(id, value);
        }
      } else return undefined;
    }
    return undefined;
  }

  /**
   * Only the top-level parameters are known to be unchanged by `plan`. Values nested in them may have
   * changed.
   */
  #member(holder: unknown, name: string | undefined): unknown {
    if (holder === undefined || name === undefined) return undefined;
    if (holder === null || !this.#call?.holders.includes(holder)) return undefined;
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
    if (this.#locals !== undefined) return this.#locals.get(declared);
    const value = this.#bound(declared, depth + 1);
    if (Array.isArray(value)) return undefined;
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
    const position = (this.#tree.params as readonly AnyNode[]).indexOf(pattern);
    if (position >= 0) return this.#call?.given[position];
    const parent = this.#parents.get(pattern);
    // A value that is known is not `undefined`, so the default does not apply.
    if (parent?.type === "AssignmentPattern") return this.#bound(parent, depth);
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
