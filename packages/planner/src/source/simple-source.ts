/**
 * A date or a nested field that a function reads keeps its planned type only if the function's source is *simple*. These
 * lists decide the bytes of outputs, so they stay as released, however much the analysis of effects can prove.
 */

import type { UserFunction } from "../user-function.js";
import {
  type AnyNode,
  assignedBy,
  calledName,
  declarationsOf,
  disposes,
  nodesOf,
  perFunction,
} from "./syntax-tree.js";

const otherSyntax =
  /^(Await|Class|Debugger|Function|Import|Labeled|Meta|Tagged|This|Throw|Try|ArrowFunction)/;
const functions =
  /^(Number|String|Boolean|BigInt|isNaN|isFinite|parse(Int|Float)|Math\.(?!random)\w+|Number\.\w+|Array\.(isArray|from)|Date\.(UTC|parse)|JSON\.(parse|stringify)|Object\.(keys|values|entries|fromEntries))$/;
const methods = (
  "at charAt charCodeAt codePointAt concat endsWith entries every filter find findIndex flat flatMap get getTime getUTCDate getUTCDay " +
  "getUTCFullYear getUTCHours getUTCMonth has includes indexOf join keys lastIndexOf localeCompare map match padEnd padStart reduce repeat " +
  "replace replaceAll slice some split startsWith substring test toFixed toISOString toLowerCase toReversed toSorted toString toUpperCase trim values"
).split(" ");

export const hasSimpleSource: (f: UserFunction) => boolean = perFunction((tree) => {
  if (tree === undefined) return false;
  const [nodes, declarations] = [nodesOf(tree as AnyNode).slice(1), declarationsOf(tree)];
  const given = new Set<AnyNode>(nodes.flatMap((node) => ("arguments" in node ? node.arguments : [])));
  const isOwn = (node: AnyNode): boolean => {
    if (node.type !== "Identifier") return node.type !== "MemberExpression" || isOwn(node.object);
    const start = declarations.get(node)?.start ?? Number.NaN;
    return start < (tree.params[1] ?? tree.body).start || start >= tree.body.start;
  };
  return nodes.every((node) => {
    if (disposes(node)) return false;
    if (otherSyntax.test(node.type)) return node.type === "ArrowFunctionExpression" && given.has(node);
    if (!("callee" in node)) return assignedBy(node).every((target) => declarations.has(target));
    const [{ callee }, name] = [node, calledName(node.callee)];
    if (node.type === "NewExpression")
      return name === "Date"
        ? (node.arguments[0]?.type ?? "SpreadElement") !== "SpreadElement"
        : /^(Set|Map)$/.test(name);
    if (functions.test(name)) return true;
    return (
      callee.type === "MemberExpression" &&
      !callee.computed &&
      isOwn(callee) &&
      methods.includes(calledName(callee.property))
    );
  });
});
