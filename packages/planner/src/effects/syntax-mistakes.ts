/** Finds the mistakes that an expression shows by itself, whatever the rows are. */
import type { Warning } from "@fanfold/job";
import { type AnyNode, calledName } from "../source/syntax-tree.js";
import { literalOf } from "./field-uses.js";

const givingNumbers =
  /^(?:Number|parseInt|parseFloat|Math\.\w+)$|\.(?:get(?:UTC)?(?:FullYear|Month|Date|Day|Hours|Minutes)|getTime|indexOf)$/;
// `slice` may give a list, which is no number either.
const givingTexts = /^String$|\.(?:slice|substring|charAt|trim|padStart|to(?:Fixed|\w*String|\w+erCase))$/;

function typeOf(node: AnyNode): "number" | "text" | undefined {
  if (node.type === "ChainExpression") return typeOf(node.expression);
  if (node.type === "Literal")
    return typeof node.value === "number" ? "number" : typeof node.value === "string" ? "text" : undefined;
  if (node.type === "TemplateLiteral") return "text";
  if (node.type === "BinaryExpression") {
    const isSum = node.operator === "+" && typeOf(node.left) === "number" && typeOf(node.right) === "number";
    return isSum || /^[-*/%]$/.test(node.operator) ? "number" : undefined;
  }
  const name = node.type === "CallExpression" ? calledName(node.callee) : "";
  return givingNumbers.test(name) ? "number" : givingTexts.test(name) ? "text" : undefined;
}

const numberWithText: Warning = {
  code: "TYPES_MIXED",
  text: "compares a number with a text, which is never equal to one. Convert one of them.",
};

export function mistakeIn(node: AnyNode): Warning | undefined {
  if (node.type === "BinaryExpression" && /^[=!]==$/.test(node.operator))
    return String([typeOf(node.left), typeOf(node.right)].sort()) === "number,text"
      ? numberWithText
      : undefined;
  if (node.type === "SwitchStatement") {
    const values = node.cases.map(({ test }) => (test?.type === "Literal" ? test.value : undefined));
    // `case 2: case "2":` handles both types.
    const isOdd = (value: unknown): boolean =>
      literalOf(value) === "numeral" && !values.includes(Number(value));
    return values.some(isOdd) && values.some((value) => typeof value === "number")
      ? numberWithText
      : undefined;
  }
  const text = node.type === "CallExpression" ? misreadArgument(node) : undefined;
  return text === undefined ? undefined : { code: "ARGUMENT_MISREAD", text };
}

function misreadArgument({
  callee,
  arguments: [first, second],
}: Extract<AnyNode, { type: "CallExpression" }>): string | undefined {
  const name = calledName(callee);
  if (name.endsWith(".map") && first !== undefined && /^(?:Number\.)?parseInt$/.test(calledName(first)))
    return "has map(parseInt), which takes each index for a base. Use map(Number).";
  if (second === undefined) return undefined;
  if (/^Math\.(?:round|floor|ceil|trunc|abs|sqrt)$/.test(name))
    return `gives ${name}() a second argument, which it ignores. For two decimals, write Math.round(x * 100) / 100.`;
  if (name === ".test" && callee.type === "MemberExpression" && callee.object.type === "Literal")
    return "gives test() a second argument, which it ignores. Flags belong behind the pattern, as in /a/i.";
  if (
    /\.(?:includes|startsWith|endsWith)$/.test(name) &&
    typeOf(first!) === "text" &&
    typeOf(second) === "text"
  )
    return `gives ${name.split(".").at(-1)}() a second text, which it takes for a position. Test each text, and join the tests with ||.`;
  return undefined;
}
