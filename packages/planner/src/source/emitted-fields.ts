/** Recognizes a `map` function that does nothing but emit fields of its record, so that a kernel can do the same on the input's bytes. */
import { type FieldName, isSwitchedOff, type MapperSpec } from "@fanfold/job";
import type { UserFunction } from "../user-function.js";
import { type AnyNode, type FunctionNode, perFunction } from "./syntax-tree.js";

/**
 * Returns the built-in mapper that is equivalent to `map`, if there is one. The whole body must be one call
 * of `emit`, whose key is a field or an array of fields, and whose value is a field or 1. Such a body uses
 * nothing but its parameters, so its text alone determines what it does.
 */
export function builtInEqualTo(map: UserFunction): MapperSpec | undefined {
  return isSwitchedOff("analysis") ? undefined : specOf(map);
}

const specOf = perFunction((tree): MapperSpec | undefined => {
  if (tree === undefined || tree["async"] || tree.generator || tree.params.length !== 2) return undefined;
  const [record, emit] = tree.params as readonly AnyNode[] as [AnyNode, AnyNode];
  const call = onlyExpressionOf(tree);
  if (emit.type !== "Identifier" || call?.type !== "CallExpression" || call.arguments.length !== 2)
    return undefined;
  if (!isNamed(call.callee, emit.name) || isNamed(record, emit.name)) return undefined;
  const [key, value] = call.arguments as readonly AnyNode[] as [AnyNode, AnyNode];
  const isTuple = key.type === "ArrayExpression";
  const fields = (isTuple ? key.elements : [key]).map((node) => fieldAt(node, record));
  if (fields.length === 0 || !fields.every((field) => field !== undefined)) return undefined;
  // `countEach` treats a single field as a plain key, so it cannot stand for a tuple of one field.
  if (value.type === "Literal" && value.value === 1 && isTuple === fields.length > 1)
    return { kind: "countEach", fields };
  const picked = fieldAt(value, record);
  return picked === undefined ? undefined : { kind: "keyBy", fields, isTuple, pick: [picked] };
});

function onlyExpressionOf({ body }: FunctionNode): AnyNode | undefined {
  if (body.type !== "BlockStatement") return body;
  const [statement, ...others] = body.body;
  return statement?.type === "ExpressionStatement" && others.length === 0 ? statement.expression : undefined;
}

/** Returns the field that an expression reads: `row.name`, `row["name"]`, `row[0]`, or a variable of the parameter `{ name }`. */
function fieldAt(node: AnyNode | null, record: AnyNode): FieldName | undefined {
  if (node?.type === "MemberExpression" && record.type === "Identifier")
    return isNamed(node.object, record.name) ? nameOf(node.property, node.computed) : undefined;
  if (node?.type !== "Identifier" || record.type !== "ObjectPattern") return undefined;
  let field: FieldName | undefined;
  for (const property of record.properties) {
    // Defaults, nested patterns and computed names could run code, or throw.
    if (property.type !== "Property" || property.computed || property.value.type !== "Identifier")
      return undefined;
    if (property.value.name === node.name) field = nameOf(property.key, false);
  }
  return field;
}

function nameOf(node: AnyNode, isComputed: boolean): FieldName | undefined {
  if (node.type === "Identifier") return isComputed ? undefined : node.name;
  const value = node.type === "Literal" ? node.value : undefined;
  return typeof value === "string" || typeof value === "number" ? value : undefined;
}

function isNamed(node: AnyNode, name: string): boolean {
  return node.type === "Identifier" && node.name === name;
}
