/** Finds the uses of dates in a function that need no `Date` object. */
import type { UserFunction } from "../user-function.js";
import {
  type AnyNode,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  nameOf,
  nodesOf,
  perFunction,
  sourceOf,
  treeOf,
} from "./syntax-tree.js";

/** A date can be replaced by its `number`, or an object with its `getters`, which are `getTime` and `getUTCFullYear`. */
type TimeStandIn = "number" | "getters";

/** These call `valueOf()` of a date, whatever the other operand is. `+` and `==` would ask for its text. */
const numeric = /^(?:[<>]=?|[-*/%])$/;

/** Returns the fields of the row that would give the same result with a stand-in, if they are dates. */
export const timeStandInsOf: (f: UserFunction) => ReadonlyMap<string, TimeStandIn> = perFunction((tree) => {
  const reads = tree && readsIn(tree);
  if (reads === undefined) return new Map();
  const [parents, declarations] = [parentsIn(tree!), declarationsOf(tree!)];
  const isMissing = (node: AnyNode): boolean =>
    node.type === "Literal"
      ? node.raw === "null"
      : node.type === "Identifier"
        ? node.name === "undefined" && !declarations.has(node)
        : node.type === "UnaryExpression" && node.operator === "void";
  const standInAt = (read: AnyNode): TimeStandIn | undefined => {
    const parent = parents.get(read)!;
    if (parent.type === "UnaryExpression") return /^[-+]$/.test(parent.operator) ? "number" : undefined;
    if (parent.type === "BinaryExpression") {
      const isTest = /^[=!]=/.test(parent.operator) && [parent.left, parent.right].some(isMissing);
      return isTest || numeric.test(parent.operator) ? "number" : undefined;
    }
    const call = parents.get(parent);
    if (parent.type !== "MemberExpression" || call?.type !== "CallExpression" || call.callee !== parent)
      return undefined;
    const name = parent.object === read ? nameOf(parent.property, parent.computed) : undefined;
    return name === "getTime" || name === "getUTCFullYear" ? "getters" : undefined;
  };
  return new Map(
    [...Map.groupBy(reads, ([field]) => field)].flatMap(([field, own]) => {
      const needs = own.map(([, read]) => standInAt(read));
      return needs.includes(undefined)
        ? []
        : [[field, needs.includes("getters") ? "getters" : "number"] as const];
    }),
  );
});

/** Returns each expression that stands for a field; undefined if there may be others, or if one may run after the call. */
function readsIn(tree: FunctionNode): readonly (readonly [field: string, read: AnyNode])[] | undefined {
  const [[row], nodes] = [tree.params, nodesOf(tree as AnyNode).slice(1)];
  const defers = (node: AnyNode): boolean => "params" in node || node.type === "ClassBody";
  if (row === undefined || tree.async || tree.generator || nodes.some(defers)) return undefined;
  if (row.type === "ObjectPattern" ? !isFlat(row) : row.type !== "Identifier") return undefined;
  const own = new Set(nodesOf(row));
  const reads = nodes.flatMap((node) => {
    const field = own.has(node) ? undefined : sourceOf(node, row);
    return field === undefined ? [] : [[field, node] as const];
  });
  const isRow = (node: AnyNode): boolean =>
    node !== row && node.type === "Identifier" && row.type === "Identifier" && node.name === row.name;
  const isHidden = (node: AnyNode): boolean =>
    node.type === "Identifier" && /^(?:arguments|eval)$/.test(node.name);
  const isComplete = row.type === "ObjectPattern" || nodes.filter(isRow).length === reads.length;
  return isComplete && !nodes.some(isHidden) ? reads : undefined;
}

function isFlat({ properties }: Extract<AnyNode, { type: "ObjectPattern" }>): boolean {
  return properties.every(
    (each) =>
      each.type === "Property" &&
      each.value.type === "Identifier" &&
      nameOf(each.key, each.computed) !== undefined,
  );
}

function parentsIn(tree: FunctionNode): ReadonlyMap<AnyNode, AnyNode> {
  const parents = new Map<AnyNode, AnyNode>();
  for (const node of nodesOf(tree as AnyNode)) forEachChild(node, (child) => parents.set(child, node));
  return parents;
}

/**
 * Returns the source of a test such as `(row) => row.day < new Date("2026-03-02")` with a number for each such date, which it
 * would otherwise parse for each row. Undefined unless the test has nothing but fields, literals and operators, so that it
 * needs no outer variable.
 */
export function withoutDateLiterals(f: UserFunction): string | undefined {
  const tree = treeOf(f) as AnyNode | undefined;
  if (tree?.type !== "ArrowFunctionExpression" || tree.params.length !== 1 || !readsIn(tree))
    return undefined;
  const dates: (readonly [node: AnyNode, ms: number])[] = [];
  const isPlain = (node: AnyNode, isNumeric: boolean): boolean => {
    if (node.type === "BinaryExpression" || node.type === "LogicalExpression")
      return [node.left, node.right].every((side) => isPlain(side, numeric.test(node.operator)));
    if (node.type === "UnaryExpression")
      return /^(?:[-+!]|void)$/.test(node.operator) && isPlain(node.argument, false);
    if (node.type === "Identifier" && node.name === "undefined") return true;
    if (node.type !== "NewExpression")
      return node.type === "Literal" || sourceOf(node, tree.params[0]) !== undefined;
    const [{ callee }, [given, other]] = [node, node.arguments];
    const isDate =
      callee.type === "Identifier" && callee.name === "Date" && !declarationsOf(tree).has(callee);
    const value = isDate && isNumeric && given?.type === "Literal" && !other ? given.value : undefined;
    if (typeof value !== "string" && typeof value !== "number") return false;
    dates.push([node, new Date(value).getTime()]);
    return true;
  };
  if (!isPlain(tree.body, false) || dates.length === 0) return undefined;
  return dates.reduceRight(
    (text, [{ start, end }, ms]) => `${text.slice(0, start)}(${ms})${text.slice(end)}`,
    Function.prototype.toString.call(f),
  );
}
