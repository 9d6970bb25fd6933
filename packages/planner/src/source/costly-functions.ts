import type { UserFunction } from "../user-function.js";
import { isQuick, usesParameter } from "./function-source.js";
import { type AnyNode, nodesOf, treeOf } from "./syntax-tree.js";

/** Whether a call may take much longer than reading its row. The answer decides only how work is divided. */
export function mayBeCostly(f: UserFunction): boolean {
  if (!isQuick(f)) return true;
  // A side value may be a model, or have one.
  return usesParameter(f, 1) && nodesOf(treeOf(f) as AnyNode).some(({ type }) => type === "CallExpression");
}
