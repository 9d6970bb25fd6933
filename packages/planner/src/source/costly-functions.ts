import type { UserFunction } from "../user-function.js";
import { hasSimpleSource } from "./simple-source.js";
import { type AnyNode, nodesOf, perFunction } from "./syntax-tree.js";

const hasLoop: (f: UserFunction) => boolean = perFunction((tree) =>
  nodesOf(tree as AnyNode).some(({ type }) => /^(For|While|DoWhile)/.test(type)),
);

/** Whether a call may take much longer than reading its row. The answer decides only how work is divided. */
export function mayBeCostly(f: UserFunction): boolean {
  return !hasSimpleSource(f) || hasLoop(f);
}
