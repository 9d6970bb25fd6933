/** Finds the mistakes that the text of a function shows, whatever its rows are. */
import { type AnyNode, calledName, nodesOf, treeOf } from "./source/syntax-tree.js";
import type { UserFunction } from "./user-function.js";

export function returnsNothing(f: UserFunction): boolean {
  const tree = treeOf(f);
  if (tree?.body.type !== "BlockStatement" || tree.body.body.length === 0 || tree.generator) return false;
  return nodesOf(tree.body).every(({ type }) => type !== "ReturnStatement" && type !== "ThrowStatement");
}

const givingNumbers =
  /^(?:Number|parseInt|parseFloat|Math\.\w+)$|\.(?:get(?:UTC)?(?:FullYear|Month|Date|Day|Hours|Minutes)|getTime|indexOf)$/;
// `slice` may give a list, which is no number either.
const givingTexts = /^String$|\.(?:slice|substring|charAt|trim|padStart|to(?:Fixed|\w*String|\w+erCase))$/;

function typeOf(node: AnyNode): "number" | "text" | undefined {
  if (node.type === "ChainExpression") return typeOf(node.expression);
  if (node.type === "Literal")
    return typeof node.value === "number" ? "number" : typeof node.value === "string" ? "text" : undefined;
  if (node.type === "BinaryExpression") return /^[-*/%]$/.test(node.operator) ? "number" : undefined;
  if (node.type === "TemplateLiteral") return "text";
  if (node.type !== "CallExpression") return undefined;
  const name = calledName(node.callee);
  return givingNumbers.test(name) ? "number" : givingTexts.test(name) ? "text" : undefined;
}

/** Whether a function has `===` between a number and a text, as in `day.getUTCDay() === "0"`. */
export function comparesNumberWithText(f: UserFunction): boolean {
  const tree = treeOf(f);
  return (tree === undefined ? [] : nodesOf(tree.body)).some(
    (node) =>
      node.type === "BinaryExpression" &&
      /^[=!]==$/.test(node.operator) &&
      String([typeOf(node.left), typeOf(node.right)].sort()) === "number,text",
  );
}
