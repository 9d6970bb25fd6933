import { parseExpressionAt } from "acorn";
import type { AnyNode } from "./syntax-tree.js";

/**
 * The wrappers in which a function's text is parsed, because it may be an expression, a method of an object,
 * or a private method.
 */
const frames: readonly (readonly [string, string])[] = [
  ["", ""],
  ["{", "}"],
  ["class{", "}"],
];

/** Returns the syntax tree of a function, method or class; `undefined` for any other text. */
export function parsedFunction(text: string): AnyNode | undefined {
  for (const [before, after] of frames) {
    const whole = before + text + after;
    try {
      const tree = parseExpressionAt(whole, 0, { ecmaVersion: "latest", checkPrivateFields: false });
      if (tree.end === whole.length && (before !== "" || /(Function|Class)Expression$/.test(tree.type)))
        return tree;
    } catch {
      // Try the next wrapper.
    }
  }
  return undefined;
}
