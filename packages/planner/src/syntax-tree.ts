/** Reads the source of users' functions. */
import { type AnyNode, type Function as FunctionNode, parse, parseExpressionAt } from "acorn";

export type { AnyNode, FunctionNode };

/** Returns `undefined` for methods, bound functions and native ones, which are not expressions. */
export function treeOf(text: string): FunctionNode | undefined {
  try {
    const tree = parseExpressionAt(text, 0, { ecmaVersion: "latest" });
    return isFunction(tree) && tree.end === text.length ? tree : undefined;
  } catch {
    return undefined;
  }
}

function isFunction(node: AnyNode | null | undefined): node is AnyNode & FunctionNode {
  return node?.type === "ArrowFunctionExpression" || node?.type === "FunctionExpression";
}

/** Calls `visit` with each child and its place. It leaves out names that are not variables, as `b` in `a.b` and `{ b: 1 }`. */
export function forEachChild(node: AnyNode, visit: (child: AnyNode, place: string) => void): void {
  const hasName = "computed" in node && !node.computed;
  for (const place in node) {
    const value: unknown = node[place as keyof AnyNode];
    if (typeof value !== "object" || (hasName && (place === "key" || place === "property"))) continue;
    for (const child of (Array.isArray(value) ? value : [value]) as readonly (AnyNode | null)[])
      if (typeof child?.type === "string") visit(child, place);
  }
}

/** Parsing more would delay the start of a job. */
const sourceCharsMax = 1_000_000;
/** Places where a name is certainly neither declared nor assigned. */
const plainUses: ReadonlySet<string> = new Set([
  "CallExpression.callee",
  "CallExpression.arguments",
  "ExportSpecifier.local",
  "ExportSpecifier.exported",
]);

/** The functions at the top level of a job's bundle. */
export class TopFunctions {
  readonly #source: string;
  #functions: ReadonlyMap<string, FunctionNode> | undefined;

  constructor(source: string) {
    this.#source = source.length <= sourceCharsMax ? source : "";
  }

  /** Whether a function with this text is from the bundle. */
  has(text: string): boolean {
    return this.#source.includes(text);
  }

  /** Returns the function that a name means everywhere in the bundle, at all times. */
  named(name: string): FunctionNode | undefined {
    this.#functions ??= this.#found();
    return this.#functions.get(name);
  }

  #found(): ReadonlyMap<string, FunctionNode> {
    const functions = new Map<string, FunctionNode>();
    /** By name: how often it may be declared or assigned. */
    const bindings = new Map<string, number>();
    const visit = (node: AnyNode, isLiteral = false): void =>
      forEachChild(node, (child, place) => {
        if (child.type !== "Identifier") visit(child, node.type === "ObjectExpression");
        else if (!isLiteral && !plainUses.has(`${node.type}.${place}`))
          bindings.set(child.name, (bindings.get(child.name) ?? 0) + 1);
      });
    try {
      const tree = parse(this.#source, { ecmaVersion: "latest", sourceType: "module" });
      for (const node of tree.body) {
        if (node.type === "FunctionDeclaration") functions.set(node.id.name, node);
        for (const { id, init } of node.type === "VariableDeclaration" ? node.declarations : [])
          if (id.type === "Identifier" && isFunction(init)) functions.set(id.name, init);
      }
      visit(tree);
    } catch {
      return new Map();
    }
    return new Map([...functions].filter(([name]) => bindings.get(name) === 1));
  }
}
