/**
 * Shows that a function keeps no state between calls. All code that it can reach must be known, write only to its own
 * variables and objects, and call only listed built-ins. Anything else, such as a package, may have state.
 */
import { parse } from "acorn";
import {
  type AnyNode,
  calledName,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  isReadAt,
  nodesOf,
  treeOf,
} from "./syntax-tree.js";
import type { UserFunction } from "./user-function.js";

const anyOf = (words: string): RegExp => new RegExp(`^(${words.replaceAll(" ", "|")})$`);

const globals = anyOf(
  "undefined NaN Infinity Number String Boolean BigInt isNaN isFinite parseInt parseFloat Math JSON Array Object Date " +
    "Set Map URL Decimal (Type|Range)?Error (en|de)codeURI(Component)? structuredClone (Float|Int|Uint)\\d+Array",
);
const readingCalls = anyOf(
  "(Math|Number|String|Date|JSON|((Float|Int|Uint)\\d+)?Array|Decimal)\\.\\w+ Object\\.(freeze|fromEntries|hasOwn|is) counters\\.add",
);
const readingMethods = anyOf(
  "at charAt charCodeAt codePointAt concat endsWith entries every exec filter find(Last)?(Index)? flat flatMap forEach get " +
    "get(UTC)?(Time|Date|Day|FullYear|Hours|Minutes|Month|Seconds) has includes indexOf join keys lastIndexOf localeCompare " +
    "map match matchAll normalize padEnd padStart reduce repeat replace replaceAll slice some split startsWith substring test " +
    "to[A-Z]\\w* trim(Start|End)? values plus minus times",
);
const writingMethods = anyOf(
  "add clear delete fill pop push reverse set([A-Z]\\w*)? shift sort splice unshift",
);
const copyingMethods = anyOf("concat entries filter flat flatMap from keys map slice split toSorted values");
const unknownSyntax = anyOf("ThisExpression Class\\w+ ImportExpression TaggedTemplateExpression");
/** The places where a value is only compared or converted, so that it cannot be called later. */
const consuming = anyOf("(BinaryExpression|UnaryExpression|TemplateLiteral)\\.\\w+ \\w+\\.(test|property)");

export class StatelessCode {
  readonly #functions = new Map<string, AnyNode[]>();
  readonly #scopes: Scopes;

  /** @param source the job's own modules; empty if they are not known */
  constructor(source: string) {
    const program = programOf(source);
    this.#scopes = scopesOf(program);
    for (const node of nodesOf(program).filter((each) => "params" in each)) {
      const text = source.slice(node.start, node.end);
      this.#functions.get(text)?.push(node) ?? this.#functions.set(text, [node]);
    }
  }

  /** @param ownsRow whether the first argument is known to share no object with other calls */
  has(f: UserFunction, ownsRow: boolean): boolean {
    const found = this.#functions.get(Function.prototype.toString.call(f));
    if (found !== undefined) return found.every((node) => new Proof(node, this.#scopes, ownsRow).holds());
    const tree = treeOf(f) as AnyNode | undefined;
    return tree !== undefined && new Proof(tree, scopesOf(tree), ownsRow).holds();
  }
}

function programOf(source: string): AnyNode {
  try {
    return parse(source, { ecmaVersion: "latest", sourceType: "module" });
  } catch {
    return programOf("");
  }
}

interface Scopes {
  readonly declarations: ReadonlyMap<AnyNode, AnyNode>;
  /** The expressions that are assigned to each declared variable. A parameter has no entry. */
  readonly values: ReadonlyMap<AnyNode | undefined, readonly AnyNode[]>;
  /** The expressions that are assigned to the members of each variable. */
  readonly members: ReadonlyMap<AnyNode | undefined, readonly AnyNode[]>;
  /** The variables that take a part of their value, or get another value later. */
  readonly unsure: ReadonlySet<AnyNode | undefined>;
}

function scopesOf(root: AnyNode): Scopes {
  const [nodes, declarations] = [nodesOf(root), declarationsOf(root as FunctionNode)];
  const values = new Map<AnyNode | undefined, AnyNode[]>();
  const members = new Map<AnyNode | undefined, AnyNode[]>();
  const unsure = new Set<AnyNode | undefined>();
  for (const node of nodes) {
    if (node.type === "FunctionDeclaration" && node.id) values.set(node.id, [node]);
    if (node.type !== "VariableDeclarator" || !node.init) continue;
    for (const name of nodesOf(node.id)) {
      values.set(name, [node.init]);
      if (name !== node.id) unsure.add(name);
    }
  }
  for (const node of nodes) {
    if (node.type !== "AssignmentExpression") continue;
    for (const name of nodesOf(node.left).flatMap((each) => declarations.get(each) ?? [])) {
      if (node.left.type === "MemberExpression")
        members.get(name)?.push(node.right) ?? members.set(name, [node.right]);
      else {
        values.get(name)?.push(node.right);
        unsure.add(name);
      }
    }
  }
  return { declarations, values, members, unsure };
}

interface Position {
  /** The function whose variables end with its call; undefined in code that runs when the module is loaded. */
  readonly owner: AnyNode | undefined;
  readonly isRead: boolean;
  readonly isConsumed: boolean;
}

class Proof {
  readonly #scopes: Scopes;
  readonly #reached: Set<AnyNode>;
  readonly #row: AnyNode | undefined;

  constructor(f: AnyNode, scopes: Scopes, ownsRow: boolean) {
    this.#scopes = scopes;
    this.#reached = new Set([f]);
    this.#row = ownsRow ? (f as FunctionNode).params[0] : undefined;
  }

  holds(): boolean {
    for (const node of this.#reached)
      if (!this.#allows(node, { owner: undefined, isRead: true, isConsumed: false })) return false;
    // A global or sticky pattern remembers where its last match ended.
    const nodes = [...this.#reached].flatMap(nodesOf);
    return !(
      nodes.some((node) => node.type === "Literal" && /[gy]/.test(node.regex?.flags ?? "")) &&
      nodes.some((node) => /\.(test|exec)$/.test(calledName(node)))
    );
  }

  #allows(node: AnyNode, at: Position): boolean {
    if (node.type === "Identifier") return this.#allowsName(node, at);
    if (unknownSyntax.test(node.type)) return false;
    // A new typed array over the memory of another is not fresh.
    if (methodOf(node) === "buffer" || (node.type === "Property" && calledName(node.key) === "buffer"))
      return false;
    if (node.type === "MemberExpression" && !at.isRead && !this.#isFresh(node.object, at)) return false;
    if (node.type === "CallExpression" || node.type === "NewExpression") {
      // Parsed text is only data, wherever it has come from.
      if (at.owner === undefined && calledName(node.callee) === "JSON.parse") return true;
      const passesWriter = node.arguments.some((each) => writingMethods.test(methodOf(each)));
      if (passesWriter || !this.#allowsCall(node.callee, at)) return false;
    }
    const owner = at.owner ?? ("params" in node ? node : undefined);
    let isAllowed = true;
    forEachChild(node, (child, place) => {
      if (place === "label" || (place === "id" && "params" in node)) return;
      const isRead = place === "callee" || isReadAt(node, place, at.isRead);
      const isConsumed = consuming.test(`${node.type}.${place}`) || (place === "object" && at.isConsumed);
      isAllowed &&= this.#allows(child, { owner, isRead, isConsumed });
    });
    return isAllowed;
  }

  #allowsName(node: AnyNode & { readonly name: string }, at: Position): boolean {
    const { declarations, values, members } = this.#scopes;
    const declared = declarations.get(node);
    if (isWithin(declared, at.owner)) return true;
    if (!at.isRead) return false;
    const known = values.get(declared);
    // A job's parameters are plain data.
    if (known === undefined)
      return at.isConsumed || node.name === "params" || (declared === undefined && globals.test(node.name));
    for (const value of [...known, ...(members.get(declared) ?? [])]) this.#reached.add(value);
    return true;
  }

  #allowsCall(callee: AnyNode, at: Position): boolean {
    if (callee.type === "Identifier" && !this.#scopes.declarations.has(callee))
      return globals.test(callee.name);
    const method = methodOf(callee);
    if (readingCalls.test(calledName(callee)) || readingMethods.test(method)) return true;
    if (callee.type === "MemberExpression" && writingMethods.test(method))
      return this.#isFresh(callee.object, at);
    // A helper that runs at load time may return a closure over its variables, or an iterator.
    return at.owner !== undefined && "params" in this.#valueOf(callee);
  }

  /** Returns the expression that a constant, or a member of an object literal, stands for; otherwise the node itself. */
  #valueOf(node: AnyNode): AnyNode {
    const { declarations, values, unsure } = this.#scopes;
    const object =
      node.type === "MemberExpression" && !node.computed ? this.#valueOf(node.object) : undefined;
    for (const each of object?.type === "ObjectExpression" ? object.properties : [])
      if (each.type === "Property" && calledName(each.key) === methodOf(node))
        return this.#valueOf(each.value);
    const declared = declarations.get(node);
    return (unsure.has(declared) ? undefined : values.get(declared)?.[0]) ?? node;
  }

  /** Whether an expression gives an object that no other call sees. */
  #isFresh(node: AnyNode, { owner }: Position): boolean {
    const declared = this.#scopes.declarations.get(node);
    if (node.type === "MemberExpression" || (node.type === "Identifier" && !isWithin(declared, owner)))
      return false;
    if (declared !== undefined && declared === this.#row) return !this.#scopes.unsure.has(declared);
    const value = this.#valueOf(node);
    return value.type === "CallExpression"
      ? copyingMethods.test(methodOf(value.callee))
      : /^(Array|Object|New)Expression$/.test(value.type);
  }
}

function methodOf(node: AnyNode): string {
  return node.type === "MemberExpression" && !node.computed ? calledName(node.property) : "";
}

/** A function's own name is declared outside it. */
function isWithin(name: AnyNode | undefined, owner: AnyNode | undefined): boolean {
  if (name === undefined || owner === undefined || name === (owner as FunctionNode).id) return false;
  return name.start >= owner.start && name.end <= owner.end;
}
