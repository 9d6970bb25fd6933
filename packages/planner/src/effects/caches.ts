/**
 * Recognizes the writes that only fill a cache: a lazy constant, or an entry that depends on nothing but its key. Each process may have its own
 * copy of such a variable, so it deserves no warning. It is still no reason for an optimization.
 */
import { type AnyNode, type FunctionNode, forEachChild, nameOf, nodesOf } from "../source/syntax-tree.js";
import type { Scopes } from "./scopes.js";

/** @param node an assignment or a call in the function `f` */
export function fillsCache(node: AnyNode, f: FunctionNode | undefined, scopes: Scopes): boolean {
  if (f === undefined) return false;
  if (node.type === "CallExpression") {
    const [{ callee }, [key, value]] = [node, node.arguments];
    if (callee.type !== "MemberExpression" || nameOf(callee.property, callee.computed) !== "set")
      return false;
    return value !== undefined && isEntry({ table: callee.object, key: key!, value }, f, scopes);
  }
  if (node.type !== "AssignmentExpression" || !["=", "??=", "||="].includes(node.operator)) return false;
  const { left, right: value } = node;
  if (left.type === "MemberExpression" && left.computed)
    return isEntry({ table: left.object, key: left.property, value }, f, scopes);
  // `seen = true` is a flag.
  const isMade = node.operator !== "=" || value.type === "NewExpression" || value.type === "CallExpression";
  return isMade && left.type === "Identifier" && usesOfKey({ table: left, value }, f, scopes) === 0;
}

interface Entry {
  readonly table: AnyNode;
  readonly key?: AnyNode;
  readonly value: AnyNode;
}

/** A value that ignores its key, as in `seen.set(id, true)`, marks what has been seen. */
function isEntry(entry: Entry, f: FunctionNode, scopes: Scopes): boolean {
  const reads = nodesOf(f.body).filter((node) => isLookUp(node, entry));
  return reads.length > 0 && usesOfKey(entry, f, scopes) > 0;
}

function isLookUp(node: AnyNode, { table, key }: Entry): boolean {
  if (node.type === "MemberExpression")
    return node.computed && areSame(node.object, table) && areSame(node.property, key);
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return false;
  const { object, property, computed } = node.callee;
  return nameOf(property, computed) === "get" && areSame(object, table) && areSame(node.arguments[0], key);
}

/** Counts how often the value uses the key. Returns `NaN` if it uses the table, or another variable of the function. */
function usesOfKey(entry: Entry, f: FunctionNode, scopes: Scopes): number {
  const followed = new Set<unknown>();
  const usesIn = (node: AnyNode): number => {
    if (areSame(node, entry.key)) return 1;
    if (areSame(node, entry.table)) return Number.NaN;
    if (node.type === "MemberExpression" && !node.computed) return usesIn(node.object);
    if (node.type === "Property" && !node.computed) return usesIn(node.value);
    const variable = scopes.variableOf(node);
    let uses = 0;
    if (variable?.owner !== f)
      forEachChild(node, (child) => {
        uses += usesIn(child);
      });
    else if (followed.size < followed.add(variable).size)
      for (const each of variable.definitions) {
        const isPlain = each.type === "AssignmentExpression" && ["=", "??=", "||="].includes(each.operator);
        const given = each.type === "VariableDeclarator" ? each.init : isPlain ? each.right : each;
        if (given) uses += given === each ? Number.NaN : isLookUp(given, entry) ? 0 : usesIn(given);
      }
    return uses;
  };
  return usesIn(entry.value);
}

function areSame(a: AnyNode | undefined, b: AnyNode | undefined): boolean {
  const textOf = (node: unknown): string =>
    JSON.stringify(node, (name, value) =>
      name === "start" || name === "end" ? undefined : typeof value === "bigint" ? String(value) : value,
    );
  return (
    a !== undefined && a.type === b?.type && a.end - a.start === b.end - b.start && textOf(a) === textOf(b)
  );
}
