/**
 * Analyzes the syntax tree of a user's function to find its possible side effects.
 *
 * Only the syntax and the built-in functions on this file's allowlists count as harmless. A function that
 * uses anything else is assumed to modify its arguments, to keep references to them, and to have state. A
 * listed method counts as built-in only if it is called on plain data. The names of globals are reserved in a
 * bundle (see `job/pipeline/pipeline.ts`), so a new one must be listed there too.
 */
import { type Aggregator, aggregatorFacts, isSwitchedOff, partsWithin } from "@fanfold/job";
import { type AnyNode, declarationsOf, type FunctionNode, forEachChild, perFunction } from "./syntax-tree.js";
import type { UserFunction } from "./user-function.js";

/** A placeholder for functions whose source is unavailable, such as those inside a custom aggregator. */
export const opaque: UserFunction = (() => undefined).bind(undefined);

/** Returns the user's functions within an aggregator. */
export function functionsOfAggregator(by: Aggregator<never, unknown>): readonly UserFunction[] {
  return partsWithin(by).flatMap(({ of, by }) =>
    [of, by.rank, aggregatorFacts(by).state === "custom" && opaque].filter((f) => typeof f === "function"),
  );
}

/**
 * Whether a function is known to neither modify an object nor keep a reference to one.
 *
 * @param isPlain whether its first argument is known to be plain data
 */
export function isHarmless(f: UserFunction, isPlain: boolean): boolean {
  const { isUnknown, modifies, callsMethods, takesOutside } = effectsOf(f);
  const knowsMethods = !callsMethods || (isPlain && !takesOutside);
  return !isUnknown && !modifies && knowsMethods && !isSwitchedOff("analysis");
}

/**
 * Whether a function may modify a built-in object that it receives, such as a `Date`. This check runs even if
 * the analysis of functions is switched off.
 */
export function mayModifyObjects(f: UserFunction): boolean {
  const { isUnknown, modifies } = effectsOf(f);
  return isUnknown || modifies;
}

/** Whether a function is harmless, and also known to give the same result for the same arguments. */
export function isPure(f: UserFunction, isPlain: boolean): boolean {
  return isHarmless(f, isPlain) && !effectsOf(f).readsOutside;
}

/**
 * Whether a function, given plain data, stores and returns only plain data, without objects from outside the
 * call.
 */
export function isSelfContained(f: UserFunction): boolean {
  const { isUnknown, takesOutside } = effectsOf(f);
  return !isUnknown && !takesOutside;
}

interface Effects {
  /**
   * Whether the effects are unknown: the function uses syntax or calls a function that is not on this file's
   * allowlists, or it assigns to an outer variable.
   */
  isUnknown: boolean;
  /** Whether the function may modify an object. */
  modifies: boolean;
  callsMethods: boolean;
  /** Whether an expression in the function may evaluate to a function, or to an object from outside it. */
  takesOutside: boolean;
  /** Whether the function reads a property of an outer object, which may be a getter. */
  readsOutside: boolean;
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

const syntax = words(
  "ArrayExpression ArrayPattern AssignmentPattern BlockStatement BreakStatement ContinueStatement DoWhileStatement EmptyStatement " +
    "ForStatement Literal ObjectExpression ObjectPattern Property RestElement ReturnStatement SequenceExpression SpreadElement SwitchCase " +
    "SwitchStatement TemplateElement VariableDeclaration VariableDeclarator WhileStatement YieldExpression BinaryExpression " +
    "TemplateLiteral ExpressionStatement IfStatement ConditionalExpression LogicalExpression ChainExpression UnaryExpression " +
    "AssignmentExpression UpdateExpression ForInStatement ForOfStatement",
);
/** Global conversion functions, whose results are always primitives. */
const conversions = words("Number String Boolean BigInt isNaN isFinite parseInt parseFloat");
const conversionPattern =
  /^(Math\.(?!random)\w+|Number\.\w+|Array\.isArray|Date\.(UTC|parse)|JSON\.stringify)$/;
const makers = words("JSON.parse Object.keys Object.values Object.entries Object.fromEntries Array.from");
const constructors = words("Date Set Map");
const constantPattern = /^(undefined|NaN|Infinity|(Math|Number)\.[A-Z][A-Z\d_]*)$/;
/** Built-in methods that modify nothing. Those of the first list return primitives, whatever their arguments are. */
const searches = words("includes indexOf lastIndexOf startsWith endsWith has test toFixed localeCompare");
const readers = words(
  "at charAt charCodeAt codePointAt concat entries every filter find findIndex flat flatMap get getTime getUTCDate getUTCDay " +
    "getUTCFullYear getUTCHours getUTCMonth join keys map match padEnd padStart reduce repeat replace replaceAll slice some split " +
    "substring toISOString toLowerCase toReversed toSorted toString toUpperCase trim values",
);

/** Syntax whose operands are only compared, converted or discarded. */
const consuming = words("BinaryExpression UnaryExpression TemplateLiteral ExpressionStatement test");
/** Syntax nodes that evaluate to one of their operands. */
const passing = words("ConditionalExpression LogicalExpression ChainExpression");
const targets = words(
  "AssignmentExpression.left UpdateExpression.argument ForInStatement.left ForOfStatement.left",
);

const noEffects: Effects = {
  isUnknown: false,
  modifies: false,
  callsMethods: false,
  takesOutside: false,
  readsOutside: false,
};

const effectsOfTree = perFunction((tree) => tree && new EffectFinder(tree).effects);

function effectsOf(f: UserFunction): Effects {
  const isConversion = [Number, String, Boolean, BigInt].includes(f as never);
  return effectsOfTree(f) ?? { ...noEffects, isUnknown: !isConversion };
}

class EffectFinder {
  readonly effects: Effects = { ...noEffects };
  readonly #declarations: ReadonlyMap<AnyNode, AnyNode>;
  /** The source range of the parameters that hold side values and the context, which all rows share. */
  readonly #sides: readonly [start: number, end: number];

  constructor(tree: FunctionNode) {
    const { params, body } = tree;
    this.#declarations = declarationsOf(tree);
    this.#sides = [params[params[0]?.type === "RestElement" ? 0 : 1]?.start ?? body.start, body.start];
    this.#visitChildren(tree as AnyNode, false);
  }

  /** @param isConsumed whether the node's value is only compared, converted or discarded */
  #visit(node: AnyNode, isConsumed: boolean): void {
    if (constantPattern.test(this.#globalName(node))) return;
    if (node.type === "Identifier") this.#visitName(node, isConsumed);
    else if (node.type === "CallExpression" || node.type === "NewExpression") this.#visitCall(node);
    else if (node.type === "MemberExpression") {
      if (this.#isFree(node.object)) this.effects.readsOutside = true;
      this.#visit(node.object, isConsumed);
      if (node.computed) this.#visit(node.property, true);
    } else if (syntax.has(node.type)) this.#visitChildren(node, isConsumed);
    else this.effects.isUnknown = true;
  }

  #visitChildren(node: AnyNode, isConsumed: boolean): void {
    forEachChild(node, (child, place) => {
      const isDeleted = node.type === "UnaryExpression" && node.operator === "delete";
      if (isDeleted || targets.has(`${node.type}.${place}`)) this.#visitTarget(child);
      // Skip a name at the place where it is declared, because that is not a use of the variable.
      if (this.#declarations.get(child) === child || (place === "id" && "params" in node)) return;
      const isTested = consuming.has(node.type) || consuming.has(place);
      this.#visit(child, isTested || (isConsumed && passing.has(node.type)));
    });
  }

  #visitName(node: AnyNode & { readonly name: string }, isConsumed: boolean): void {
    if (node.name === "arguments") this.effects.isUnknown = true;
    if (isConsumed || !this.#isOutside(node)) return;
    this.effects.takesOutside = true;
    if (this.#isFree(node)) this.effects.readsOutside = true;
  }

  #visitTarget(node: AnyNode): void {
    if (node.type === "MemberExpression") this.effects.modifies = true;
    else if (this.#isFree(node)) this.effects.isUnknown = true;
    else forEachChild(node, (child) => this.#visitTarget(child));
  }

  #visitCall(node: Extract<AnyNode, { type: "CallExpression" | "NewExpression" }>): void {
    const { callee, arguments: given } = node;
    const name = this.#globalName(callee);
    let consumes = conversions.has(name) || conversionPattern.test(name);
    if (node.type === "NewExpression") {
      const readsClock = name === "Date" && (given.length === 0 || given[0]!.type === "SpreadElement");
      if (!constructors.has(name) || readsClock) this.effects.isUnknown = true;
      consumes = name === "Date";
    } else if (!consumes && !makers.has(name)) {
      const isMethod = callee.type === "MemberExpression" && !callee.computed;
      if (!isMethod || this.#isOutside(callee.object)) this.effects.isUnknown = true;
      else {
        const { name: method } = callee.property as { readonly name: string };
        consumes = searches.has(method);
        this.effects.callsMethods = true;
        if (!consumes && !readers.has(method)) this.effects.modifies = true;
        this.#visit(callee.object, false);
      }
    }
    for (const [index, each] of given.entries()) {
      // A nested function can be analyzed only if it is an arrow function that is written directly as a
      // callback.
      if (each.type === "ArrowFunctionExpression") this.#visitChildren(each, false);
      else if (!conversions.has(this.#globalName(each)))
        this.#visit(each, consumes && (index === 0 || name !== "JSON.stringify"));
    }
    // `JSON.stringify(row, f)` and `Array.from(list, f)` call their last argument.
    if (name !== "" && given.length > 1 && /^(JSON|Array)\./.test(name)) this.effects.callsMethods = true;
  }

  #isFree(node: AnyNode): boolean {
    return node.type === "Identifier" && !this.#declarations.has(node);
  }

  /** Whether an expression such as `a.b[c]` starts with a variable that outlives the call. */
  #isOutside(node: AnyNode): boolean {
    if (node.type === "MemberExpression") return this.#isOutside(node.object);
    const start = this.#declarations.get(node)?.start ?? -1;
    return this.#isFree(node) || (start >= this.#sides[0] && start < this.#sides[1]);
  }

  /**
   * Returns the global name that an expression refers to, such as `Number` or `Math.max`. Returns an empty
   * string for any other expression, and for a name that the function declares itself.
   */
  #globalName(node: AnyNode): string {
    if (node.type === "Identifier") return this.#isFree(node) ? node.name : "";
    if (node.type !== "MemberExpression" || node.computed || !this.#isFree(node.object)) return "";
    return `${this.#globalName(node.object)}.${(node.property as { readonly name: string }).name}`;
  }
}
