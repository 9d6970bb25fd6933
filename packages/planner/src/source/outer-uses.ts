/** Finds which parts of its captured variables a function reads, and which it changes. */
import { parsedFunction } from "./parsed-function.js";
import { type AnyNode, declarationsOf, type FunctionNode, forEachChild, nodesOf } from "./syntax-tree.js";

/** A variable, or `this`, with the names of the members that follow it: `["params", "model"]` for `params.model`. */
export type OuterPath = readonly [name: string, ...members: string[]];

export interface OuterUses {
  /** The syntax tree as text, without its layout, and with numbers for the names that a bundler may change. */
  readonly shapeWith: (isCaptured: (name: string) => boolean) => string;
  /** In the order of the source. */
  readonly read: readonly OuterPath[];
  /** The paths that are assigned, or whose object is changed by a method such as `push`. */
  readonly changed: readonly OuterPath[];
  /** Its string literals. */
  readonly texts: readonly string[];
}

const changingMethods = /^(?:push|pop|shift|unshift|splice|set|add|delete|clear|getOrInsert\w*)$/;

/** Returns `undefined` if the text is not that of a function, method or class. */
export function outerUsesOf(text: string): OuterUses | undefined {
  const tree = parsedFunction(text);
  if (tree === undefined) return undefined;
  const declarations = declarationsOf(tree as FunctionNode);
  const parents = new Map<AnyNode, AnyNode>();
  const nodes = nodesOf(tree).toSorted((a, b) => a.start - b.start);
  for (const node of nodes) forEachChild(node, (child) => void parents.set(child, node));
  const outer = nodes.filter(
    (node) => node.type === "ThisExpression" || (node.type === "Identifier" && !declarations.has(node)),
  );
  // A constructor gives an instance its settings, which are no state.
  const isInConstructor = (node: AnyNode | undefined): boolean =>
    node !== undefined &&
    ((node.type === "MethodDefinition" && node.kind === "constructor") || isInConstructor(parents.get(node)));
  const uses = outer
    .filter((node) => node.type !== "ThisExpression" || !isInConstructor(node))
    .map((node) => useOf(node, parents));
  return {
    shapeWith(isCaptured) {
      const captured = new Set<AnyNode>(outer.filter((node) => isCaptured(nameOf(node))));
      const numbers = new Map<unknown, number>();
      return JSON.stringify(tree, (key, value: AnyNode | undefined) => {
        if (["start", "end", "raw", "shorthand"].includes(key)) return undefined;
        if (key === "id" && value === (tree as { id?: AnyNode }).id) return null;
        if (
          value?.type === "UnaryExpression" &&
          value.operator === "void" &&
          value.argument.type === "Literal"
        )
          return "undefined";
        if (value?.type === "Identifier" && value.name === "undefined" && key !== "key" && key !== "property")
          return "undefined";
        const text = textOf(value);
        if (text !== undefined) return `"${text}`;
        const named = value && (declarations.get(value) ?? (captured.has(value) ? nameOf(value) : undefined));
        if (named) return numbers.getOrInsert(named, numbers.size);
        return typeof value === "bigint" ? `${value}n` : value;
      });
    },
    read: uses.flatMap(({ paths, isChanged }) => (isChanged ? [] : paths)),
    texts: nodes.flatMap((node) => textOf(node) ?? []),
    changed: uses.flatMap(({ paths, isChanged }) => (isChanged ? paths : [])),
  };
}

/** Returns the value of a string literal, or of a sum of such literals, which a bundler joins. */
function textOf(node: AnyNode | undefined): string | undefined {
  if (node?.type === "Literal") return typeof node.value === "string" ? node.value : undefined;
  if (node?.type === "TemplateLiteral" && node.expressions.length === 0)
    return node.quasis[0]!.value.cooked ?? undefined;
  if (node?.type !== "BinaryExpression" || node.operator !== "+") return undefined;
  const right = textOf(node.right);
  const left = right === undefined ? undefined : textOf(node.left);
  return left === undefined ? undefined : left + right;
}

function nameOf(node: AnyNode): string {
  return node.type === "Identifier" ? node.name : "this";
}

function useOf(
  start: AnyNode,
  parents: ReadonlyMap<AnyNode, AnyNode>,
): { readonly paths: readonly OuterPath[]; readonly isChanged: boolean } {
  const members: string[] = [];
  let [node, isExact] = [start, true];
  for (
    let up = parents.get(node);
    up?.type === "MemberExpression" && up.object === node;
    up = parents.get(node)
  ) {
    const key = keyOf(up.property, up.computed);
    isExact &&= key !== undefined;
    if (isExact) members.push(key!);
    node = up;
  }
  const [parent, path] = [parents.get(node), [nameOf(start), ...members] as const];
  if (isTarget(node, parent)) return { paths: [path], isChanged: true };
  const method = node.type === "MemberExpression" ? keyOf(node.property, node.computed) : undefined;
  if (parent?.type === "CallExpression" && parent.callee === node && changingMethods.test(method ?? ""))
    return { paths: [isExact ? [nameOf(start), ...members.slice(0, -1)] : path], isChanged: true };
  const taken = isExact && parent?.type === "VariableDeclarator" && parent.init === node && keysOf(parent.id);
  return { paths: taken ? taken.map((key) => [...path, key]) : [path], isChanged: false };
}

function isTarget(node: AnyNode, parent: AnyNode | undefined): boolean {
  if (parent?.type === "AssignmentExpression") return parent.left === node;
  return (
    parent?.type === "UpdateExpression" ||
    (parent?.type === "UnaryExpression" && parent.operator === "delete")
  );
}

function keyOf(key: AnyNode, isComputed: boolean): string | undefined {
  if (key.type === "Literal") return String(key.value);
  if (key.type === "PrivateIdentifier") return `#${key.name}`;
  return !isComputed && key.type === "Identifier" ? key.name : undefined;
}

/** Returns the members that a pattern such as `{ model, prompt }` takes; `undefined` if it may take any. */
function keysOf(pattern: AnyNode): readonly string[] | undefined {
  if (pattern.type !== "ObjectPattern") return undefined;
  const keys = pattern.properties.map((each) =>
    each.type === "Property" ? keyOf(each.key, each.computed) : undefined,
  );
  return keys.every((key) => key !== undefined) ? keys : undefined;
}
