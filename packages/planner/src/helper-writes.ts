/**
 * Finds out what a function and its helpers write to. It follows names through the job's own files, and takes every
 * value that a name has anywhere in them. Packages are assumed to leave rows alone, and to have no state that
 * changes a result. Only `isStateless` assumes the worst of unknown code.
 */
import { bundleParts } from "./bundle-parts.js";
import { StatelessCode } from "./stateless-code.js";
import {
  type AnyNode,
  calledName,
  declarationsOf,
  type FunctionNode,
  nodesOf,
  sourceCharsMax,
  treeOf,
  valuesByName,
} from "./syntax-tree.js";
import type { UserFunction } from "./user-function.js";

const bundled = new WeakMap<object, HelperWrites>();

/** Notes the bundle that a definition was loaded from. `read` is called only if its source is needed. */
export function noteBundle(definition: object, read: () => string): void {
  if (!bundled.has(definition)) bundled.set(definition, new HelperWrites(read));
}

export function helperWritesOf(definition: object): HelperWrites {
  return bundled.get(definition) ?? new HelperWrites(() => "");
}

const takesCallback = /\.(every|filter|find|findIndex|flatMap|map|reduce|some|toSorted)$/;
const takesSecondCallback = /^(Array\.from|JSON\.stringify)$/;
const builtIn =
  /^(Number|String|Boolean|BigInt|isNaN|isFinite|parseInt|parseFloat|Math|JSON|Array|Object|Date)(\.|$)/;
const writesArgument = /^(Object\.(assign|definePropert\w+)|Reflect\.(set|\w+Property))$/;
const writesReceiver =
  /(?<!counters)\.(add|clear|delete|fill|next|pop|push|set([A-Z]\w*)?|shift|splice|unshift)$/;
const containers: readonly string[] = ["ArrayExpression", "NewExpression", "ObjectExpression"];

export class HelperWrites {
  readonly #read: () => string;
  #found: ReadonlyMap<string, readonly AnyNode[]> | undefined;
  #stateless: StatelessCode | undefined;

  constructor(read: () => string) {
    this.#read = read;
  }

  /** Whether a helper that `f` passes by name, as in `items.map(priced)`, may modify its arguments. */
  passesModifier(f: UserFunction): boolean {
    const tree = treeOf(f);
    return (tree === undefined ? [] : nodesOf(tree as AnyNode)).some((call) => {
      if (call.type !== "CallExpression") return false;
      const method = calledName(call.callee);
      const given =
        call.arguments[takesCallback.test(method) ? 0 : takesSecondCallback.test(method) ? 1 : -1];
      if (
        given === undefined ||
        given.type === "Literal" ||
        "params" in given ||
        builtIn.test(calledName(given))
      )
        return false;
      const named = this.#values.get(lastName(given)) ?? [];
      // The source is not known, or the callback is a parameter.
      if (
        this.#values.size === 0 ||
        named.some(
          (value) =>
            value.type === "Identifier" && value.name === calledName(given) && !named.some(isFunction),
        )
      )
        return true;
      const hasAccumulator = method.endsWith(".reduce") && call.arguments.length > 1;
      const accumulators: readonly unknown[] = hasAccumulator
        ? named.filter(isFunction).map(({ params }) => params[0])
        : [];
      return this.#reached([given, ...named])
        .flatMap(writesIn)
        .some((to) => to !== "outside" && !accumulators.includes(to));
    });
  }

  /** Whether the bundle suggests that `f` writes to something that outlives its call, such as a `Set` at the top of a file. */
  hasState(f: UserFunction): boolean {
    const tree = treeOf(f);
    const reached = tree === undefined || this.#values.size === 0 ? [] : this.#reached([tree as AnyNode]);
    // A helper may get the state as an argument.
    const isPassed = reached.some(({ type }) => containers.includes(type));
    return reached.some(
      (value) =>
        isBoundWriter(value) ||
        writesIn(value).some(
          (to) => to === "outside" || isOuterAlias(to, value) || (isPassed && value !== tree),
        ),
    );
  }

  /** Whether `f` and its helpers are shown to have no state. Use this for plans, and `hasState` for warnings. */
  isStateless(f: UserFunction, ownsRow = false): boolean {
    this.#stateless ??= new StatelessCode(this.#ownSource());
    return this.#stateless.has(f, ownsRow);
  }

  #ownSource(): string {
    const modules = bundleParts(this.#read()).users.split(/(?=\n\/\/ )/);
    const own = modules.filter((text) => !/^\n\/\/ .*node_modules\//.test(text)).join("");
    return own.length <= sourceCharsMax ? own : "";
  }

  get #values(): ReadonlyMap<string, readonly AnyNode[]> {
    this.#found ??= valuesByName(this.#ownSource());
    return this.#found;
  }

  /** Returns these values, all that they refer to, and the functions that those return. */
  #reached(starts: readonly AnyNode[]): readonly AnyNode[] {
    const reached = new Set(starts);
    for (const value of reached) {
      const declarations = declarationsOf(value as FunctionNode);
      for (const node of nodesOf(value)) {
        const used =
          node.type === "CallExpression" ? node.callee : node.type === "Identifier" ? node : undefined;
        const isOuter =
          used !== undefined && !declarations.has(rootOf(used)) && !builtIn.test(calledName(used));
        // The methods of a class are found by their own names.
        for (const each of (isOuter && this.#values.get(lastName(used))) || [])
          if (each.type !== "ClassExpression") reached.add(each);
        if (node.type === "ReturnStatement" && node.argument && isFunction(node.argument))
          reached.add(node.argument);
        if (isFunction(node) && isFunction(node.body)) reached.add(node.body);
      }
    }
    return [...reached];
  }
}

/** For each write of a function, returns the variable through which it goes. Objects that the function has made do not count. */
function writesIn(value: AnyNode): readonly (AnyNode | "outside")[] {
  const [nodes, declarations] = [nodesOf(value), declarationsOf(value as FunctionNode)];
  const made = new Set<unknown>(
    nodes.flatMap((node) => (node.type === "VariableDeclarator" && isMade(node.init) ? node.id : [])),
  );
  return nodes.flatMap((node): readonly (AnyNode | "outside")[] => {
    const target = assignedBy(node);
    if (target?.type === "Identifier") return declarations.has(target) ? [] : ["outside"];
    const object = target?.type === "MemberExpression" ? target.object : changedByCall(node);
    if (object === undefined || isMade(object) || made.has(declarations.get(object))) return [];
    const root = rootOf(object);
    return [
      declarations.get(root) ??
        (root.type === "Identifier" || root.type === "ThisExpression" ? "outside" : root),
    ];
  });
}

/** Whether a variable of `f` is set to an outer object or a part of one, as in `const { seen } = state`. */
function isOuterAlias(variable: AnyNode, f: AnyNode): boolean {
  return nodesOf(f).some((node) => {
    if (node.type !== "VariableDeclarator" || !node.init || !nodesOf(node.id).includes(variable))
      return false;
    if (node.init.type === "CallExpression" && !/\.(at|find|get)$/.test(calledName(node.init.callee)))
      return false;
    const root = rootOf(node.init);
    const declared = declarationsOf(f as FunctionNode).get(root);
    return declared === undefined
      ? root.type === "Identifier"
      : declared.end <= node.start && isOuterAlias(declared, f);
  });
}

function isBoundWriter(node: AnyNode): boolean {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return false;
  return lastName(node.callee) === "bind" && writesReceiver.test(calledName(node.callee.object));
}

function isMade(node: AnyNode | null | undefined): boolean {
  if (node?.type !== "CallExpression") return containers.includes(node?.type ?? "");
  return /^structuredClone$|\.(concat|filter|from|map|parse|slice|split|to[A-Z]\w*)$/.test(
    calledName(node.callee),
  );
}

function assignedBy(node: AnyNode): AnyNode | undefined {
  if (node.type === "AssignmentExpression") return node.left;
  return node.type === "UpdateExpression" || (node.type === "UnaryExpression" && node.operator === "delete")
    ? node.argument
    : undefined;
}

function changedByCall(node: AnyNode): AnyNode | undefined {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const name = calledName(node.callee);
  if (writesArgument.test(name)) return node.arguments[0];
  return writesReceiver.test(name) ? node.callee.object : undefined;
}

/** Returns `a` for an expression such as `a.b(c).d`. */
function rootOf(node: AnyNode): AnyNode {
  if (node.type === "MemberExpression") return rootOf(node.object);
  return node.type === "CallExpression" ? rootOf(node.callee) : node;
}

function lastName(node: AnyNode): string {
  return calledName(node).split(".").at(-1)!;
}

function isFunction(node: AnyNode): node is AnyNode & FunctionNode {
  return "params" in node;
}
