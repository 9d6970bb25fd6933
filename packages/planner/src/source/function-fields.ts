/**
 * Analyzes which fields a user's function reads from its row, and which fields its result has. If the syntax
 * tree does not prove the answer, the result is `undefined` and the function gets whole rows.
 */
import { type Aggregator, isSwitchedOff, partsWithin } from "@fanfold/job";
import type { UserFunction } from "../user-function.js";
import {
  type AnyNode,
  assignedBy,
  type FunctionNode,
  forEachChild,
  isReadAt,
  nameOf,
  nodesOf,
  perFunction,
  sourceOf,
} from "./syntax-tree.js";

/** Names of fields; `undefined` stands for the whole row. */
export type Fields = ReadonlySet<string> | undefined;

/**
 * The functions at the top level of a job's bundle. This interface avoids the parser's types, because the
 * package's type declarations would otherwise depend on them.
 */
export interface BundledFunctions {
  has(text: string): boolean;
  named(name: string): object | undefined;
  valueNamed(name: string): object | undefined;
  count(text: string): number;
  isOnlyExported(text: string): boolean;
}

export function unionOf(...all: readonly Fields[]): Fields {
  return all.includes(undefined) ? undefined : new Set(all.flatMap((fields) => [...fields!]));
}

/**
 * Returns the fields that a function reads from its row, which is its argument at `position`. Returns `undefined` if
 * it may modify the row or pass it on. If `top` is given, the analysis follows the row into helper functions
 * of the bundle, so passing it to them is allowed.
 */
export function fieldsReadBy(f: UserFunction, top?: BundledFunctions, position = 0): Fields {
  const { tree, reads: ofFirst } = factsOf(f);
  const reads = position === 0 ? ofFirst : tree && readsOf(tree, position);
  if (reads !== undefined || tree === undefined) return reads;
  return top?.has(Function.prototype.toString.call(f))
    ? readsOf(tree, position, { top, depth: 0 })
    : undefined;
}

/**
 * Whether a function does nothing with its row but read fields, by any names, before it returns. Nothing then refers to
 * the row afterwards, not even the result.
 */
export function onlyReadsFields(f: UserFunction): boolean {
  const { tree } = factsOf(f);
  if (tree === undefined || tree.generator || tree.async) return false;
  const [own] = tree.params;
  if (own !== undefined && own.type !== "Identifier" && own.type !== "ObjectPattern") return false;
  const row = own?.type === "Identifier" ? own.name : undefined;
  let escapes = false;
  const visit = (node: AnyNode, isRead: boolean, mayRunLater: boolean): void => {
    if (node.type === "Identifier") escapes ||= [row, "arguments", "eval"].includes(node.name);
    else if (
      node.type === "MemberExpression" &&
      node.object.type === "Identifier" &&
      node.object.name === row
    ) {
      escapes ||= !isRead || mayRunLater;
      if (node.computed) visit(node.property, true, mayRunLater);
    } else {
      const defers = mayRunLater || "params" in node || node.type === "ClassBody";
      forEachChild(node, (child, place) => visit(child, isReadAt(node, place, isRead), defers));
    }
  };
  for (const node of [...tree.params.slice(row === undefined ? 0 : 1), tree.body]) visit(node, true, false);
  return !escapes;
}

/**
 * Whether a function may add fields to its row. This check runs even if the analysis of functions is switched
 * off, because it decides which errors are reported.
 */
export function mayAddFields(f: UserFunction): boolean {
  return fieldsNamedIn(f) === undefined;
}

/** Like `fieldsReadBy`, but it does not follow helpers, and works even if the analysis is switched off. */
export function fieldsNamedIn(f: UserFunction): Fields {
  return factsOfSource(f).reads;
}

/**
 * Maps each field that a function copies unchanged from its row to the source field. For example,
 * `(row) => ({ a: row.b, c: 1 })` maps `a` to `b`.
 */
function copiesIn(f: UserFunction): ReadonlyMap<string, string> {
  const { tree } = factsOfSource(f);
  const copies = new Map<string, string>();
  if (tree?.body.type !== "ObjectExpression" || literalOf(tree) === undefined || assigns(tree.body))
    return copies;
  for (const each of tree.body.properties) {
    if (each.type !== "Property") continue;
    const [name, source] = [nameOf(each.key, each.computed)!, sourceOf(each.value, tree.params[0])];
    if (source === undefined) copies.delete(name);
    else copies.set(name, source);
  }
  return copies;
}

/** For each part of the key that a function returns, gives the field that it is a copy of, if there is one. */
export function fieldsReturnedBy(f: UserFunction): readonly (string | undefined)[] {
  const { tree } = factsOfSource(f);
  const result = tree && resultOf(tree);
  if (result === undefined || assigns(tree!.body)) return [];
  const parts = result.type === "ArrayExpression" ? result.elements : [result];
  // The positions of the parts after a spread are not known.
  const spread = parts.findIndex((part) => part?.type === "SpreadElement");
  return parts.map((part, n) =>
    part === null || (spread >= 0 && n > spread) ? undefined : copiedField(part, tree!),
  );
}

export interface ReturnedObject {
  /** Maps each field to the field of the row that it is a copy of, if there is one. */
  readonly fields: ReadonlyMap<string, string | undefined>;
  /** Whether the literal also has unknown fields, as from `...row`. */
  readonly hasOthers: boolean;
  /** Whether the literal also has all fields of the row. */
  readonly spreadsRow: boolean;
  /** Whether it has no unknown fields but those. */
  readonly isComplete: boolean;
}

/** Describes the object literal that a function returns, from an expression or a block. */
export function objectReturnedBy(f: UserFunction): ReturnedObject | undefined {
  const { tree } = factsOfSource(f);
  const result = tree && resultOf(tree);
  if (result?.type !== "ObjectExpression") return undefined;
  const [row] = tree!.params;
  const fields = new Map<string, string | undefined>();
  const isChanged = assigns(tree!.body);
  for (const each of result.properties) {
    const name = each.type === "Property" ? nameOf(each.key, each.computed) : undefined;
    if (each.type === "Property" && name !== undefined)
      fields.set(name, isChanged ? undefined : copiedField(each.value, tree!));
  }
  const spreadsRow = result.properties.some(
    (each) =>
      each.type === "SpreadElement" &&
      each.argument.type === "Identifier" &&
      row?.type === "Identifier" &&
      each.argument.name === row.name,
  );
  const isComplete = !isChanged && result.properties.length === fields.size + Number(spreadsRow);
  return { fields, hasOthers: literalOf(tree!) === undefined, spreadsRow, isComplete };
}

/** Like `sourceOf`, but it also follows the constants of a block, as in `const { price } = row`. */
function copiedField(value: AnyNode, { params: [row], body }: FunctionNode): string | undefined {
  const statements = body.type === "BlockStatement" ? body.body : [];
  const constants = statements.flatMap((each) =>
    each.type === "VariableDeclaration" && each.kind === "const" ? each.declarations : [],
  );
  const sources = constants.map(({ id, init }) => {
    if (!init || value.type !== "Identifier") return undefined;
    if (id.type === "Identifier") return id.name === value.name ? sourceOf(init, row) : undefined;
    return init.type === "Identifier" && row?.type === "Identifier" && init.name === row.name
      ? sourceOf(value, id)
      : undefined;
  });
  return sourceOf(value, row) ?? sources.find((source) => source !== undefined);
}

function assigns(node: AnyNode): boolean {
  return nodesOf(node).some((each) => assignedBy(each).length > 0);
}

/** Returns the fields of the object literal that a function returns, if it can return nothing else. */
export function fieldsMadeBy(f: UserFunction): readonly string[] | undefined {
  const { tree } = factsOf(f);
  return tree && literalOf(tree);
}

/**
 * Like `fieldsMadeBy`, but it works even if the analysis is switched off, because errors and field names
 * depend on it.
 */
export function fieldsWrittenIn(f: UserFunction): readonly string[] | undefined {
  const { tree } = factsOfSource(f);
  return tree && literalOf(tree);
}

/** For a function that only copies or renames fields of its row, maps each new name to its source field. */
export function fieldsCopiedBy(f: UserFunction): ReadonlyMap<string, string> | undefined {
  const { tree, reads } = factsOf(f);
  const [own, ...others] = tree?.params ?? [];
  if (reads === undefined || own === undefined || others.length > 0) return undefined;
  const { body } = tree!;
  // Integer keys would change the order of the fields.
  if (body.type !== "ObjectExpression" || literalOf(tree!)?.every((name) => !/^\d+$/.test(name)) !== true)
    return undefined;
  const parts = own.type === "ObjectPattern" ? own.properties : [];
  if (parts.some((each) => each.type !== "Property" || each.value.type !== "Identifier")) return undefined;
  const copies = copiesIn(f);
  return copies.size === body.properties.length ? copies : undefined;
}

export function fieldsOfAggregators(
  aggregators: readonly Aggregator<never, unknown>[],
  top?: BundledFunctions,
): Fields {
  return unionOf(
    ...aggregators.flatMap(partsWithin).map(({ field, of, by }) => {
      if (of !== undefined) return fieldsReadBy(of, top);
      if (field !== undefined) return new Set([field]);
      return by.kind === "count" ? new Set<string>() : by.fields && new Set(by.fields);
    }),
  );
}

const factsOfSource = perFunction((tree) => ({ tree, reads: tree && readsOf(tree, 0) }));

function factsOf(f: UserFunction): Partial<ReturnType<typeof factsOfSource>> {
  return isSwitchedOff("analysis") ? {} : factsOfSource(f);
}

/**
 * The maximum depth to which calls of helper functions are followed. It also stops the analysis of recursive
 * helpers.
 */
const depthMax = 4;

/**
 * Returns the fields read from one parameter. A variable that shadows the row counts as the row, which errs
 * on the safe side.
 */
function readsOf(
  { params, body }: FunctionNode,
  position: number,
  calls?: { readonly top: BundledFunctions; readonly depth: number },
): Fields {
  if (params.slice(0, position).some(({ type }) => type === "RestElement")) return undefined;
  const own = params[position];
  const row = own?.type === "Identifier" ? own.name : undefined;
  const names = own === undefined || row !== undefined ? [] : namesIn(own);
  const isRow = (node: AnyNode | null | undefined): boolean =>
    node?.type === "Identifier" && node.name === row;
  const visitCall = ({ callee, arguments: given }: Extract<AnyNode, { type: "CallExpression" }>): void => {
    const isFollowed =
      callee.type === "Identifier" &&
      calls!.depth < depthMax &&
      given.every(({ type }) => type !== "SpreadElement");
    const helper = isFollowed ? (calls!.top.named(callee.name) as FunctionNode | undefined) : undefined;
    for (const [index, each] of given.entries()) {
      if (!isRow(each)) visit(each, true);
      else
        names.push(
          ...((helper && readsOf(helper, index, { top: calls!.top, depth: calls!.depth + 1 })) ?? [
            undefined,
          ]),
        );
    }
  };
  const visit = (node: AnyNode, isRead: boolean): void => {
    if (node.type === "Identifier") {
      if ([row, "arguments", "eval"].includes(node.name)) names.push(undefined);
    } else if (node.type === "MemberExpression" && isRow(node.object))
      names.push(isRead ? nameOf(node.property, node.computed) : undefined);
    else if (node.type === "VariableDeclarator" && isRow(node.init)) {
      names.push(...namesIn(node.id));
      visit(node.id, true);
    } else if (calls !== undefined && node.type === "CallExpression" && node.arguments.some(isRow))
      visitCall(node);
    else forEachChild(node, (child, place) => visit(child, isReadAt(node, place, isRead)));
  };
  for (const node of [...params.filter((param) => param !== own || row === undefined), body])
    visit(node, true);
  const isPlain = (name: string | undefined): name is string =>
    name !== undefined && !(name in Object.prototype);
  return names.every(isPlain) ? new Set(names) : undefined;
}

/** Returns the fields that a destructuring pattern reads, with `undefined` for each unknown one. */
function namesIn(pattern: AnyNode): (string | undefined)[] {
  if (pattern.type !== "ObjectPattern") return [undefined];
  return pattern.properties.map((each) =>
    each.type === "Property" ? nameOf(each.key, each.computed) : undefined,
  );
}

/** Returns the expression that a function returns, if it has only one. Otherwise it returns the body. */
function resultOf({ body, generator }: FunctionNode): AnyNode | undefined {
  const last = body.type === "BlockStatement" ? body.body.at(-1) : undefined;
  if (generator) return undefined;
  return last?.type === "ReturnStatement" && returnsIn(body) === 1 ? (last.argument ?? undefined) : body;
}

function literalOf(tree: FunctionNode): readonly string[] | undefined {
  const result = resultOf(tree);
  if (result?.type !== "ObjectExpression") return undefined;
  const names = result.properties.map((each) =>
    each.type === "Property" && each.kind === "init" ? nameOf(each.key, each.computed) : undefined,
  );
  return names.every((name): name is string => name !== undefined && name !== "__proto__")
    ? [...new Set(names)]
    : undefined;
}

function returnsIn(node: AnyNode): number {
  let count = node.type === "ReturnStatement" ? 1 : 0;
  if (!("params" in node))
    forEachChild(node, (child) => {
      count += returnsIn(child);
    });
  return count;
}
