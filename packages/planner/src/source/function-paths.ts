/**
 * Analyzes which nested values a user's function reads from its row. It follows `event.repo.name`, variables
 * and patterns that take a part of the row, and helper functions that get one. A value that is used in any
 * other way is needed whole.
 */
import { type Aggregator, type FieldPath, partsWithin } from "@fanfold/job";
import type { UserFunction } from "../user-function.js";
import { type BundledFunctions, type Fields, fieldsOfAggregators, fieldsReadBy } from "./function-fields.js";
import { type AnyNode, type FunctionNode, forEachChild, isReadAt, nameOf, treeOf } from "./syntax-tree.js";

/** The most variables and helper functions through which a value is followed. It also ends recursion. */
const stepsMax = 6;

/** Returns the paths that a function reads. They mean nothing if `fieldsReadBy` says that it needs whole rows. */
export function pathsReadBy(f: UserFunction, top: BundledFunctions): readonly FieldPath[] {
  const [fields, tree] = [fieldsReadBy(f, top), treeOf(f)];
  if (fields === undefined || tree?.params[0] === undefined) return [];
  const reads = new PathReads(top.has(Function.prototype.toString.call(f)) ? top : undefined);
  reads.bind(tree.params[0], { path: [], scope: tree, steps: 0 });
  return withFields(reads.paths.some(({ length }) => length === 0) ? [] : reads.paths, fields);
}

export function pathsOfAggregators(
  aggregators: readonly Aggregator<never, unknown>[],
  top: BundledFunctions,
): readonly FieldPath[] {
  return aggregators.flatMap(partsWithin).flatMap(({ field, of, by }) => {
    if (of !== undefined) return pathsReadBy(of, top);
    return withFields([], field === undefined ? fieldsOfAggregators([by], top) : new Set([field]));
  });
}

/** Returns the paths within `fields`, and a path for each field that has none. */
export function withFields(paths: readonly FieldPath[], fields: Fields): readonly FieldPath[] {
  return [...(fields ?? [])].flatMap((field) => {
    const own = paths.filter(([first]) => first === field);
    return own.length === 0 ? [[field]] : own;
  });
}

/** Returns the paths sorted, and without those that lie within another. */
export function outermost(paths: readonly FieldPath[]): readonly FieldPath[] {
  const byText = new Map(paths.map((path) => [JSON.stringify(path), path]));
  const isWithin = (path: FieldPath): boolean =>
    path.some((_, length) => byText.has(JSON.stringify(path.slice(0, length))));
  return [...byText.keys()]
    .sort()
    .map((text) => byText.get(text)!)
    .filter((path) => !isWithin(path));
}

/** A part of the row, and the function in which a name for it is visible. */
interface Part {
  readonly path: FieldPath;
  readonly scope: FunctionNode;
  readonly steps: number;
}

class PathReads {
  readonly paths: FieldPath[] = [];
  readonly #top: BundledFunctions | undefined;

  constructor(top: BundledFunctions | undefined) {
    this.#top = top;
  }

  /** Records what is read through the variables of a pattern that receives a part. */
  bind(pattern: AnyNode, part: Part): void {
    const before = this.paths.length;
    if (part.steps > stepsMax) this.paths.push(part.path);
    else if (pattern.type === "Identifier") this.#follow(pattern, part);
    else if (pattern.type === "AssignmentPattern") this.bind(pattern.left, part);
    else if (pattern.type === "ObjectPattern")
      for (const each of pattern.properties) {
        const name = each.type === "Property" ? keyOf(each.key, each.computed) : undefined;
        if (each.type !== "Property" || name === undefined) this.paths.push(part.path);
        else this.bind(each.value, { ...part, path: [...part.path, name] });
      }
    // A pattern may throw, or use its default, even if nothing reads its variables.
    if (this.paths.length === before) this.paths.push(part.path);
  }

  /** Every variable of this name in the function counts as the part, which can only add paths. */
  #follow(variable: Extract<AnyNode, { type: "Identifier" }>, part: Part): void {
    /** Returns the names in `variable.a.b`; `undefined` for any other expression. */
    const namesIn = (node: AnyNode | null | undefined): readonly string[] | undefined => {
      if (node?.type === "ChainExpression") return namesIn(node.expression);
      if (node?.type === "Identifier") return node.name === variable.name ? [] : undefined;
      if (node?.type !== "MemberExpression") return undefined;
      const [outer, name] = [namesIn(node.object), keyOf(node.property, node.computed)];
      return outer && name !== undefined ? [...outer, name] : undefined;
    };
    const partOf = (names: readonly string[], scope = part.scope): Part => ({
      path: [...part.path, ...names],
      scope,
      steps: part.steps + 1,
    });
    const visit = (node: AnyNode, isRead: boolean): void => {
      if (node === variable) return;
      const names = namesIn(node);
      // The object of a method or of an assignment is needed whole.
      if (names !== undefined) this.paths.push([...part.path, ...(isRead ? names : names.slice(0, -1))]);
      else if (node.type === "Identifier" && ["arguments", "eval"].includes(node.name))
        this.paths.push(part.path);
      else if (node.type === "VariableDeclarator" && namesIn(node.init) !== undefined) {
        this.bind(node.id, partOf(namesIn(node.init)!));
        visit(node.id, true);
      } else {
        const helper = node.type === "CallExpression" ? this.#helperOf(node) : undefined;
        forEachChild(node, (child, place) => {
          const given = helper && place === "arguments" ? namesIn(child) : undefined;
          const index = given && (node as { arguments: readonly AnyNode[] }).arguments.indexOf(child);
          const parameter = index === undefined ? undefined : helper!.params[index];
          if (parameter === undefined) visit(child, isReadAt(node, place, isRead));
          else this.bind(parameter, partOf(given!, helper));
        });
      }
    };
    for (const node of [...part.scope.params, part.scope.body]) visit(node, true);
  }

  #helperOf({
    callee,
    arguments: given,
  }: Extract<AnyNode, { type: "CallExpression" }>): FunctionNode | undefined {
    if (callee.type !== "Identifier" || given.some(({ type }) => type === "SpreadElement")) return undefined;
    const helper = this.#top?.named(callee.name) as FunctionNode | undefined;
    return helper?.params.some(({ type }) => type === "RestElement") ? undefined : helper;
  }
}

/** Returns the name of a property, unless it is computed or every object inherits it. */
function keyOf(key: AnyNode, isComputed: boolean): string | undefined {
  const name = nameOf(key, isComputed);
  return name === undefined || name in Object.prototype ? undefined : name;
}
