/** Simple questions about the text of a function. `effects/` answers what it does when it runs. */

import type { UserFunction } from "../user-function.js";
import { type AnyNode, calledName, declarationsOf, nodesOf, perFunction, treeOf } from "./syntax-tree.js";

/** Whether a function may use the parameter at index `from`, or any later one. */
export function usesParameter(f: UserFunction, from: number): boolean {
  const tree = treeOf(f);
  if (tree === undefined || tree.params.some(({ type }) => type === "RestElement")) return true;
  const start = tree.params[from]?.start ?? tree.body.start;
  const declarations = declarationsOf(tree);
  return nodesOf(tree as AnyNode).some((node) => {
    const declared = declarations.get(node);
    if (declared === undefined)
      return node.type === "Identifier" && ["arguments", "eval"].includes(node.name);
    return declared !== node && declared.start >= start && declared.start < tree.body.start;
  });
}

const valueGlobals =
  /^(undefined|NaN|Infinity|Math|Number|String|Boolean|BigInt|Date|parseInt|parseFloat|isNaN|isFinite|Array|Object|Map|Set|JSON)$/;

/** Whether a function may reach an object of the job other than its arguments: a constant, or a helper that knows one. */
export const reachesOutside: (f: UserFunction) => boolean = perFunction((tree) => {
  if (tree === undefined) return true;
  const declarations = declarationsOf(tree);
  return nodesOf(tree as AnyNode).some(
    (node) =>
      node.type === "ThisExpression" ||
      (node.type === "Identifier" && !declarations.has(node) && !valueGlobals.test(node.name)),
  );
});

/** Whether a function's time is about that of reading its row: it has no loop, and calls nothing of the job's own. */
export function isQuick(f: UserFunction): boolean {
  const tree = treeOf(f);
  if (tree === undefined) return false;
  const types = nodesOf(tree as AnyNode).map(({ type }) => type);
  const calls = types.some((type) => /^(?:Call|New|TaggedTemplate)Expression$/.test(type));
  return !types.some((type) => /^(?:For|While|DoWhile|Await)/.test(type)) && !(calls && reachesOutside(f));
}

/**
 * Whether a function calls `sort` on its first argument before it uses it in any other way. Such a function
 * cannot know the original order.
 */
export function sortsFirst(f: UserFunction): boolean {
  const tree = treeOf(f);
  if (tree === undefined) return false;
  const [declarations, nodes] = [declarationsOf(tree), nodesOf(tree.body)];
  const uses = nodes.filter((node) => declarations.has(node) && declarations.get(node) === tree.params[0]);
  const first = uses.toSorted((a, b) => a.start - b.start)[0];
  return nodes.some(
    (node) =>
      node.type === "MemberExpression" && node.object === first && calledName(node.property) === "sort",
  );
}

export function hasDefaultAt(f: UserFunction, position: number): boolean {
  return treeOf(f)?.params[position]?.type === "AssignmentPattern";
}

/** Returns a text that stays the same if a function is laid out differently, or if a bundler renames its own variables. */
export function canonicalSource(f: UserFunction): string {
  const tree = treeOf(f);
  if (tree === undefined) return String(f);
  const declarations = declarationsOf(tree);
  const numbers = new Map([...new Set(declarations.values())].map((declared, index) => [declared, index]));
  return JSON.stringify(tree, (name, value: unknown) => {
    if (["start", "end", "raw", "shorthand"].includes(name)) return undefined;
    const declared = declarations.get(value as AnyNode);
    return declared !== undefined ? numbers.get(declared) : typeof value === "bigint" ? `${value}n` : value;
  });
}
