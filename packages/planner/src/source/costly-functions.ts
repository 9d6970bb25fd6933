import type { UserFunction } from "../user-function.js";
import { isQuick, reachesOutside, usesParameter } from "./function-source.js";
import { type AnyNode, assignedBy, nodesOf, treeOf } from "./syntax-tree.js";

/** Whether a call may take much longer than reading its row. The answer decides only how work is divided. */
export function mayBeCostly(f: UserFunction): boolean {
  if (!isQuick(f)) return true;
  const nodes = nodesOf(treeOf(f) as AnyNode);
  // A function that keeps state may fill a cache, and a side value may be a model.
  if (reachesOutside(f) && nodes.some((node) => assignedBy(node).length > 0)) return true;
  return usesParameter(f, 1) && nodes.some(({ type }) => type === "CallExpression");
}
