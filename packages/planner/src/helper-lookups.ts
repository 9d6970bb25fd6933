/**
 * Finds functions that pass their row to a helper which may depend on its object identity. For example, in
 * `(row) => noteOf(row)`, the helper may use the row as the key of a `Map`. Such functions must get the
 * original row, not a copy.
 */
import {
  type AnyNode,
  calledName,
  declarationsOf,
  type FunctionNode,
  lookups,
  nodesOf,
  perFunction,
  sourceCharsMax,
  treeOf,
  valuesByName,
} from "./syntax-tree.js";
import type { UserFunction } from "./user-function.js";

/** Built-in functions that do not depend on the identity of their arguments. */
const blindPattern =
  /^(String|Number|Boolean|structuredClone|(JSON|Math|Array|Reflect|console)\.\w+|Object\.(?!is$)\w+|.*\.(push|unshift|concat|hasOwnProperty))$/;

interface Search {
  /** The helper parameters that the search has already visited, so that it ends for recursive helpers. */
  readonly seen: Set<AnyNode>;
  /** The result to assume for a helper whose source is not known. */
  readonly ifUnknown: boolean;
}

export class HelperLookups {
  readonly #source: string;
  #values: ReadonlyMap<string, readonly AnyNode[]> | undefined;

  /** @param source the job's bundle. Without it, every helper is unknown. */
  constructor(source: string) {
    this.#source = source.length <= sourceCharsMax ? source : "";
  }

  /**
   * Whether `f` may look up its row by object identity. A helper whose source is unknown is assumed to do so.
   * The exception is when `f` or an earlier function stores a reference to the row, because those functions
   * certainly need their own copy of it.
   *
   * @param earlier the functions that get the row before `f` in the same branch of the pipeline
   */
  mayLookUp(f: UserFunction, earlier: readonly UserFunction[] = []): boolean {
    const [tree, ifUnknown] = [treeOf(f), ![f, ...earlier].some(keepsRow)];
    if (tree === undefined) return ifUnknown && !blindPattern.test(f.name);
    return this.#looksUp(tree, 0, { seen: new Set(), ifUnknown });
  }

  #looksUp(tree: FunctionNode, position: number, search: Search): boolean {
    if (tree.params.slice(0, position + 1).some(({ type }) => type === "RestElement"))
      return search.ifUnknown;
    const row = parameterAt(tree, position);
    if (row === undefined || search.seen.has(row)) return false;
    search.seen.add(row);
    const declarations = declarationsOf(tree);
    const isRow = (node: AnyNode): boolean => declarations.get(node) === row;
    return nodesOf(tree as AnyNode).some((node) => {
      if (node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator))
        return [node.left, node.right].some(isRow) && ![node.left, node.right].some(isPrimitive);
      if (node.type !== "CallExpression") return false;
      return node.arguments.some((each, at) => isRow(each) && this.#callLooksUp(node.callee, at, search));
    });
  }

  #callLooksUp(callee: AnyNode, position: number, search: Search): boolean {
    const whole = calledName(callee);
    if (blindPattern.test(whole)) return false;
    const name = whole.split(".").at(-1)!;
    if (lookups.includes(name)) return true;
    this.#values ??= valuesByName(this.#source);
    const values = this.#values.get(name);
    const looksUp = (value: AnyNode): boolean =>
      "params" in value ? this.#looksUp(value, position, search) : search.ifUnknown;
    return values?.some(looksUp) ?? search.ifUnknown;
  }
}

function parameterAt(tree: FunctionNode, position: number): AnyNode | undefined {
  const param = tree.params[position];
  const name = param?.type === "AssignmentPattern" ? param.left : param;
  return name?.type === "Identifier" ? name : undefined;
}

/**
 * Whether a function stores a reference to its row, by an assignment or by appending it to an array. A row
 * inside a literal counts too, as in `list.push({ row })`.
 */
const keepsRow = perFunction((tree) => {
  if (tree === undefined) return false;
  const [row, declarations] = [parameterAt(tree, 0), declarationsOf(tree)];
  const holdsRow = (node: AnyNode | null): boolean => {
    if (node?.type === "ArrayExpression") return node.elements.some(holdsRow);
    if (node?.type === "ObjectExpression") return node.properties.some(holdsRow);
    if (node?.type === "Property") return holdsRow(node.value);
    return node !== null && row !== undefined && declarations.get(node) === row;
  };
  return nodesOf(tree.body).some((node) => {
    if (node.type === "AssignmentExpression") return holdsRow(node.right);
    const appends = node.type === "CallExpression" && /\.(push|unshift)$/.test(calledName(node.callee));
    return appends && node.arguments.some(holdsRow);
  });
});

function isPrimitive(node: AnyNode): boolean {
  return node.type === "Literal" || node.type === "UnaryExpression" || calledName(node) === "undefined";
}
