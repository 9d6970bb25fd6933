import { parse } from "acorn";
import { nodesOf } from "./syntax-tree.js";

/**
 * Returns the modules that a part of a bundle imports, with `undefined` for a name that it computes. Returns
 * `undefined` if the text is not a list of whole statements.
 */
export function importsIn(source: string): readonly (string | undefined)[] | undefined {
  // As a module, the part could not export what another part declares.
  const options = { allowImportExportEverywhere: true, allowAwaitOutsideFunction: true };
  try {
    return nodesOf(parse(source, { ecmaVersion: "latest", ...options })).flatMap((node) => {
      if (node.type !== "ImportExpression" && node.type !== "ImportDeclaration") return [];
      return [node.source.type === "Literal" ? String(node.source.value) : undefined];
    });
  } catch {
    return undefined;
  }
}
