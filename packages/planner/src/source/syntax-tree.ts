/** Reads the source of users' functions. */
import { type AnyNode, type Function as FunctionNode, parse, parseExpressionAt } from "acorn";
import type { UserFunction } from "../user-function.js";
import { bundleParts } from "./bundle-parts.js";

export type { AnyNode, FunctionNode };

/** Bounds the cache of syntax trees. */
const textsMax = 10_000;
const trees = new Map<string, FunctionNode | undefined>();

/**
 * Applies `compute` to the syntax tree of a user's function, and caches the result by source text. Bound and
 * native functions have no tree.
 */
export function perFunction<T>(compute: (tree: FunctionNode | undefined) => T): (f: UserFunction) => T {
  const results = new WeakMap<FunctionNode, T>();
  return (f) => {
    const text = Function.prototype.toString.call(f);
    if (trees.size >= textsMax) trees.clear();
    const tree = trees.getOrInsertComputed(text, parsed);
    return tree === undefined ? compute(undefined) : results.getOrInsertComputed(tree, compute);
  };
}

function parsed(text: string): FunctionNode | undefined {
  const plain = expressionOf(text);
  if (isFunction(plain)) return plain;
  const holder = expressionOf(`{${text}}`);
  const method = holder?.type === "ObjectExpression" ? holder.properties[0] : undefined;
  return method?.type === "Property" && isFunction(method.value) ? method.value : undefined;
}

function expressionOf(text: string): AnyNode | undefined {
  try {
    const tree = parseExpressionAt(text, 0, { ecmaVersion: "latest" });
    return tree.end === text.length ? tree : undefined;
  } catch {
    return undefined;
  }
}

function isFunction(node: AnyNode | null | undefined): node is AnyNode & FunctionNode {
  return node?.type === "ArrowFunctionExpression" || node?.type === "FunctionExpression";
}

/**
 * Calls `visit` with each child of a node, and the name of the property that holds it, such as `left`. It
 * skips names that are not variables, such as `b` in `a.b` and `{ b: 1 }`.
 */
export function forEachChild(node: AnyNode, visit: (child: AnyNode, place: string) => void): void {
  const hasName = "computed" in node && !node.computed;
  for (const place in node) {
    const value: unknown = node[place as keyof AnyNode];
    if (typeof value !== "object" || (hasName && (place === "key" || place === "property"))) continue;
    for (const child of (Array.isArray(value) ? value : [value]) as readonly (AnyNode | null)[])
      if (typeof child?.type === "string") visit(child, place);
  }
}

/** Returns the last two parts of a name such as `a.b.c`; empty for another expression. */
export function calledName(node: AnyNode): string {
  // Bundlers call an import as `(0, module.name)()`.
  if (node.type === "SequenceExpression") return calledName(node.expressions.at(-1)!);
  if (node.type !== "MemberExpression") return node.type === "Identifier" ? node.name : "";
  return `${calledName(node.object).split(".").at(-1)}.${calledName(node.property)}`;
}

/** Returns the syntax tree of a function; `undefined` if it has no source. */
export const treeOf: (f: UserFunction) => FunctionNode | undefined = perFunction((tree) => tree);

/** Returns the syntax tree of some modules of a bundle; an empty one if they cannot be parsed. */
export function moduleOf(source: string): Extract<AnyNode, { type: "Program" }> {
  try {
    return parse(source, { ecmaVersion: "latest", sourceType: "module" });
  } catch {
    return moduleOf("");
  }
}

/** Returns the variables and fields that a node assigns or deletes, apart from declarations. */
export function assignedBy(node: AnyNode): readonly AnyNode[] {
  if (node.type === "UpdateExpression" || (node.type === "UnaryExpression" && node.operator === "delete"))
    return leavesOf(node.argument);
  const assigns =
    node.type === "AssignmentExpression" || node.type === "ForInStatement" || node.type === "ForOfStatement";
  return assigns && node.left.type !== "VariableDeclaration" ? leavesOf(node.left) : [];
}

/** Whether a node declares a variable with `using`, which calls a method of its value at the end of the block. */
export function disposes(node: AnyNode): boolean {
  if (node.type === "ForOfStatement") return disposes(node.left);
  return node.type === "VariableDeclaration" && node.kind.endsWith("using");
}

/** Returns the variables and fields of a pattern. */
export function leavesOf(pattern: AnyNode): readonly AnyNode[] {
  if (pattern.type === "Identifier" || pattern.type === "MemberExpression") return [pattern];
  const leaves: AnyNode[] = [];
  forEachChild(pattern, (child, place) => {
    if (place !== "right" && place !== "key") leaves.push(...leavesOf(child));
  });
  return leaves;
}

/** Returns a node and all nodes below it. */
export function nodesOf(root: AnyNode): readonly AnyNode[] {
  const nodes = [root];
  for (const node of nodes) forEachChild(node, (child) => nodes.push(child));
  return nodes;
}

/**
 * Maps each identifier in a function to the identifier of its declaration. A `var` is resolved only within
 * its block, and is unknown outside.
 */
export function declarationsOf(tree: FunctionNode): ReadonlyMap<AnyNode, AnyNode> {
  const declarations = new Map<AnyNode, AnyNode>();
  const visit = (node: AnyNode, outer: ReadonlyMap<string, AnyNode>): void => {
    if (node.type === "Identifier" && outer.has(node.name)) declarations.set(node, outer.get(node.name)!);
    const own = declaredIn(node)
      .flatMap(leavesOf)
      .filter((id) => id.type === "Identifier");
    const scope = own.length === 0 ? outer : new Map([...outer, ...own.map((id) => [id.name, id] as const)]);
    forEachChild(node, (child) => visit(child, scope));
  };
  visit(tree as AnyNode, new Map());
  return declarations;
}

/**
 * Returns the declarations whose scope is this node: its parameters, or the variables and functions that are
 * declared directly in it.
 */
function declaredIn(node: AnyNode): readonly AnyNode[] {
  if ("params" in node) return node.params;
  if (node.type === "CatchClause") return node.param ? [node.param] : [];
  const patterns: AnyNode[] = [];
  forEachChild(node, (child) => {
    if (child.type === "VariableDeclaration") patterns.push(...child.declarations.map(({ id }) => id));
    else if (child.type === "FunctionDeclaration" && child.id) patterns.push(child.id);
  });
  return patterns;
}

/** The maximum length of a source that is parsed. Parsing more would delay the start of a job. */
export const sourceCharsMax = 1_000_000;
/** The positions in a syntax tree where a name is only read, and never declared or assigned. */
const plainUses: ReadonlySet<string> = new Set([
  "CallExpression.callee",
  "CallExpression.arguments",
  "BinaryExpression.left",
  "BinaryExpression.right",
  "ExportSpecifier.local",
  "ExportSpecifier.exported",
]);

function isArithmetic(node: AnyNode): boolean {
  return nodesOf(node).every(({ type }) => type === "Literal" || type === "BinaryExpression");
}

/** The functions at the top level of a job's bundle. */
export class TopFunctions {
  readonly #source: string;
  /**
   * The bundle's source, divided so that Fanfold's own modules are parsed only when needed. They are most of
   * a small bundle, and parsing them takes a tenth of a second.
   */
  readonly #parts: { readonly engine: string; readonly users: string };
  readonly #values = new Map<string, ReadonlyMap<string, AnyNode>>();

  constructor(source: string) {
    this.#source = source.length <= sourceCharsMax ? source : "";
    this.#parts = bundleParts(this.#source);
  }

  /** Whether a function with this text is from the bundle. */
  has(text: string): boolean {
    return this.#source.includes(text);
  }

  /** Returns the function with this name, if the name refers to it everywhere and is never reassigned. */
  named(name: string): FunctionNode | undefined {
    const value = this.valueNamed(name);
    return value !== undefined && "params" in value ? value : undefined;
  }

  /** Like `named`, but it also finds literals, and arithmetic on them. */
  valueNamed(name: string): AnyNode | undefined {
    const { engine, users } = this.#parts;
    const value = this.#valuesIn(users).get(name);
    const word = `${RegExp.escape(name)}(?![\\w$])`;
    if (value === undefined) {
      const isEngines = new RegExp(`^(?:var|(?:async )?function\\*?) ${word}`, "m").test(engine);
      return isEngines ? this.#valuesIn(this.#source).get(name) : undefined;
    }
    // Only the statements that mention the name can give it another meaning.
    const mention = new RegExp(`(?<![\\w$])${word}`);
    const others = engine.split(/\n(?=(?:var|function) )/).filter((text) => mention.test(text));
    return this.#valuesIn([`var ${name} = 0;`, ...others].join("\n")).has(name) ? value : undefined;
  }

  /** Returns how often a text occurs in the bundle. */
  count(text: string): number {
    return this.#source.split(text).length - 1;
  }

  /** Whether the function with this text is at the top level, and a job never calls it or passes it on. */
  isOnlyExported(text: string): boolean {
    const { users } = this.#parts;
    const hasText = (node: AnyNode): boolean => users.slice(node.start, node.end) === text;
    const parts = moduleOf(users).body.flatMap((node): readonly AnyNode[] =>
      node.type === "VariableDeclaration" ? node.declarations : [node],
    );
    const own = parts.find((node) => hasText((node.type === "VariableDeclarator" && node.init) || node));
    if (own?.type !== "VariableDeclarator" && own?.type !== "FunctionDeclaration") return false;
    const inner =
      own.type === "VariableDeclarator" && own.init!.type === "FunctionExpression" && own.init!.id;
    const ids: readonly AnyNode[] = [own.id!, inner || own.id!];
    const names = ids.map(calledName);
    const isHarmless = (node: AnyNode): boolean =>
      node.type === "ExportNamedDeclaration" ||
      (node.type === "VariableDeclarator" &&
        node.init?.type === "Identifier" &&
        calledName(node.id).endsWith("_default")) ||
      (node.type === "IfStatement" &&
        !node.alternate &&
        node.test.type === "CallExpression" &&
        calledName(node.test.callee) === "isMain");
    return parts
      .filter((node) => !isHarmless(node))
      .flatMap(nodesOf)
      .every((node) => node.type !== "Identifier" || !names.includes(node.name) || ids.includes(node));
  }

  #valuesIn(source: string): ReadonlyMap<string, AnyNode> {
    return this.#values.getOrInsertComputed(source, () => this.#found(source));
  }

  #found(source: string): ReadonlyMap<string, AnyNode> {
    const functions = new Map<string, AnyNode>();
    /** For each name, the number of places that may declare it or assign to it. */
    const bindings = new Map<string, number>();
    const visit = (node: AnyNode, isLiteral = false): void =>
      forEachChild(node, (child, place) => {
        if (child.type !== "Identifier") visit(child, node.type === "ObjectExpression");
        else if (!isLiteral && !plainUses.has(`${node.type}.${place}`))
          bindings.set(child.name, (bindings.get(child.name) ?? 0) + 1);
      });
    try {
      const tree = parse(source, { ecmaVersion: "latest", sourceType: "module" });
      for (const node of tree.body) {
        if (node.type === "FunctionDeclaration") functions.set(node.id.name, node);
        for (const { id, init } of node.type === "VariableDeclaration" ? node.declarations : [])
          if (id.type === "Identifier" && init && (isArithmetic(init) || isFunction(init)))
            functions.set(id.name, init);
      }
      visit(tree);
    } catch {
      return new Map();
    }
    return new Map([...functions].filter(([name]) => bindings.get(name) === 1));
  }
}

/** If the expression `value` reads one field of the parameter `row`, returns the name of that field. */
export function sourceOf(value: AnyNode, row: AnyNode | undefined): string | undefined {
  const isSame = (a: AnyNode, b: AnyNode | undefined): boolean =>
    a.type === "Identifier" && b?.type === "Identifier" && a.name === b.name;
  if (value.type === "MemberExpression")
    return isSame(value.object, row) ? nameOf(value.property, value.computed) : undefined;
  for (const each of row?.type === "ObjectPattern" ? row.properties : [])
    if (each.type === "Property" && isSame(value, each.value)) return nameOf(each.key, each.computed);
  return undefined;
}

/** Returns the name of a property key, as in `a.b` or `a["b"]`; undefined if it is only known at run time. */
export function nameOf(key: AnyNode, isComputed: boolean): string | undefined {
  if (key.type === "Literal") return typeof key.value === "string" ? key.value : undefined;
  return key.type === "Identifier" && !isComputed ? key.name : undefined;
}

/**
 * The positions in a syntax tree where `row.field` is not just read: it is assigned, or called with the row
 * as `this`.
 */
const notReads: ReadonlySet<string> = new Set([
  "AssignmentExpression.left",
  "AssignmentPattern.left",
  "UpdateExpression.argument",
  "ForInStatement.left",
  "ForOfStatement.left",
  "ArrayPattern.elements",
  "RestElement.argument",
  "CallExpression.callee",
  "TaggedTemplateExpression.tag",
]);

export function isReadAt(parent: AnyNode, place: string, isParentRead: boolean): boolean {
  if (parent.type === "ChainExpression" || parent.type === "Property") return isParentRead;
  if (parent.type === "UnaryExpression") return parent.operator !== "delete";
  return parent.type !== "ObjectPattern" && !notReads.has(`${parent.type}.${place}`);
}
