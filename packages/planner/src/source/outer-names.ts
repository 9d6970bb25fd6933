/**
 * Finds the variables that a function or a class captures from enclosing scopes. The result may include extra
 * names, but never misses one.
 */
import { parse } from "acorn";
import { parsedFunction } from "./parsed-function.js";
import {
  type AnyNode,
  assignedBy,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  nodesOf,
} from "./syntax-tree.js";

export interface OuterNames {
  readonly used: readonly string[];
  /** The names in `used` that the function or class may assign. */
  readonly assigned: readonly string[];
  readonly usesSuper: boolean;
}

/** Returns `undefined` if the text is not JavaScript, or depends on more than variables: `eval`, `import()`, an outer `this`. */
export function outerNamesOf(text: string): OuterNames | undefined {
  const tree = parsedFunction(text);
  if (tree === undefined || usesOuterReceiver(tree)) return undefined;
  const nodes = nodesOf(tree);
  if (nodes.some(({ type }) => type === "ImportExpression")) return undefined;
  const declarations = declarationsOf(tree as FunctionNode);
  const outerIn = (all: readonly AnyNode[]): readonly string[] => [
    ...new Set(
      all.flatMap((node) => (node.type === "Identifier" && !declarations.has(node) ? node.name : [])),
    ),
  ];
  const used = outerIn(nodes);
  const usesSuper = nodes.some(({ type }) => type === "Super");
  return used.includes("eval")
    ? undefined
    : { used, assigned: outerIn(nodes.flatMap(assignedBy)), usesSuper };
}

/** Returns the text of each function, method and class of a module, with its result of `outerNamesOf` if it has one. */
export function outerNamesIn(source: string): readonly (readonly [text: string, names: OuterNames])[] {
  const isMethod = (node: AnyNode): boolean =>
    node.type === "MethodDefinition" || (node.type === "Property" && (node.method || node.kind !== "init"));
  const texts = nodesOf(parse(source, { ecmaVersion: "latest", sourceType: "module" }))
    .filter(
      (node) => /^(?:Arrow)?(?:Function|Class)(?:Declaration|Expression)$/.test(node.type) || isMethod(node),
    )
    .map(({ start, end }) => source.slice(start, end));
  return [...new Set(texts)].flatMap((text) => {
    const names = outerNamesOf(text);
    return names === undefined ? [] : [[text, names] as const];
  });
}

/** Whether an arrow function uses the `this` or `arguments` of its enclosing function. */
function usesOuterReceiver(node: AnyNode): boolean {
  if (node.type === "ThisExpression" || node.type === "MetaProperty") return true;
  if (node.type === "Identifier") return node.name === "arguments";
  if (["FunctionExpression", "FunctionDeclaration", "ClassBody"].includes(node.type)) return false;
  let isUsed = false;
  forEachChild(node, (child) => {
    isUsed ||= usesOuterReceiver(child);
  });
  return isUsed;
}
