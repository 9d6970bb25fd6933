/** Finds the functions that may look up their row by its identity in a helper, as `(row) => noteOf(row)` may. A copy of the row would not do. */
import { parse } from "acorn";
import type { UserFunction } from "./step-kind.js";
import {
  type AnyNode,
  calledName,
  declarationsOf,
  type FunctionNode,
  lookups,
  nodesOf,
  sourceCharsMax,
  treeOf,
} from "./syntax-tree.js";

/** Built-in functions that do not ask which object they got. */
const blindPattern =
  /^(String|Number|Boolean|structuredClone|(JSON|Math|Array|Reflect|console)\.\w+|Object\.(?!is$)\w+|.*\.(push|unshift|concat|hasOwnProperty))$/;

export class HelperLookups {
  readonly #source: string;
  #values: ReadonlyMap<string, readonly AnyNode[]> | undefined;

  /** @param source the job's bundle. Without it, every helper is unknown, and is assumed to look up its arguments. */
  constructor(source: string) {
    this.#source = source.length <= sourceCharsMax ? source : "";
  }

  mayLookUp(f: UserFunction): boolean {
    const tree = treeOf(f);
    return tree === undefined ? !blindPattern.test(f.name) : this.#looksUp(tree, 0, new Set());
  }

  #looksUp(tree: FunctionNode, position: number, seen: Set<AnyNode>): boolean {
    if (tree.params.slice(0, position + 1).some(({ type }) => type === "RestElement")) return true;
    const param = tree.params[position];
    const row = param?.type === "AssignmentPattern" ? param.left : param;
    if (row?.type !== "Identifier" || seen.has(row)) return false;
    seen.add(row);
    const declarations = declarationsOf(tree);
    const isRow = (node: AnyNode): boolean => declarations.get(node) === row;
    return nodesOf(tree as AnyNode).some((node) => {
      if (node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator))
        return [node.left, node.right].some(isRow) && ![node.left, node.right].some(isPrimitive);
      if (node.type !== "CallExpression") return false;
      return node.arguments.some((each, at) => isRow(each) && this.#callLooksUp(node.callee, at, seen));
    });
  }

  #callLooksUp(callee: AnyNode, position: number, seen: Set<AnyNode>): boolean {
    const whole = calledName(callee);
    if (blindPattern.test(whole)) return false;
    const name = whole.split(".").at(-1)!;
    if (lookups.includes(name)) return true;
    this.#values ??= valuesByName(this.#source);
    const values = this.#values.get(name);
    return values?.some((value) => !("params" in value) || this.#looksUp(value, position, seen)) ?? true;
  }
}

function isPrimitive(node: AnyNode): boolean {
  return node.type === "Literal" || node.type === "UnaryExpression" || calledName(node) === "undefined";
}

/** Returns everything that a name is given anywhere in the source: as a variable, a parameter, a member or a method. */
function valuesByName(source: string): ReadonlyMap<string, readonly AnyNode[]> {
  const values = new Map<string, AnyNode[]>();
  const note = (target: AnyNode | null | undefined, value: AnyNode | null | undefined): void => {
    const name = target && calledName(target).split(".").at(-1)!;
    if (name && value) values.get(name)?.push(value) ?? values.set(name, [value]);
  };
  try {
    for (const node of nodesOf(parse(source, { ecmaVersion: "latest", sourceType: "module" }))) {
      if ("params" in node) for (const param of node.params) note(param, param);
      if (node.type === "FunctionDeclaration") note(node.id, node);
      else if (node.type === "VariableDeclarator") note(node.id, node.init);
      else if (node.type === "AssignmentExpression") note(node.left, node.right);
      else if ("key" in node) note(node.key, node.value);
    }
  } catch {
    // All helpers are then unknown.
    values.clear();
  }
  return values;
}
