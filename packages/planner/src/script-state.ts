/**
 * Finds state that a job uses, but that only the submitting process has: its command line, its environment, and the variables that the
 * `isMain` block of a script changes. Tasks load the file again without those. The result is only used for warnings.
 *
 * The bundler gives each top-level variable a name that nothing shadows, so a path such as `config.limit` identifies a value.
 */

import { changedBy } from "./effects/built-ins.js";
import { ownModules } from "./source/bundle-parts.js";
import {
  type AnyNode,
  declarationsOf,
  type FunctionNode,
  forEachChild,
  leavesOf,
  moduleOf,
  nameOf,
  nodesOf,
  sourceCharsMax,
} from "./source/syntax-tree.js";

/** Top-level code, with the paths to which it gives a value. */
interface Definition {
  readonly paths: readonly string[];
  readonly node: AnyNode;
}

const mentions = /\bisMain|Meta\.main|\bargv\b|\bparseArgs|Deno\.args|\.parse(?:Sync|Async)?\(\)/;
const advice = "Pass the value in params.";

/** Returns the warnings for a job's bundle. @param hasArguments whether this process has command-line arguments */
export function scriptWarnings(bundle: string, hasArguments: boolean): readonly string[] {
  const { script, job } = jobIn(bundle, mentions);
  const used = [...job].flatMap(pathsIn);
  // Code that the job reaches too, such as a function that fills a cache, also runs in the tasks.
  const changed = [...script.reachedFrom(script.mainBlocks, job)]
    .filter((node) => script.mainBlocks.includes(node) || "params" in node)
    .flatMap((node) => script.changedBy(node, job))
    .filter((path) => used.some((other) => overlap(path, other)));
  const warnings = [...new Set(changed)].map(
    (path) =>
      `The job uses ${path}, which the isMain block changes. Tasks do not run that block, so they do not see the change. ${advice}`,
  );
  if (hasArguments && [...job].some(readsArguments))
    warnings.push(
      `The job uses a value from the command line (process.argv), but tasks load it without those arguments. ${advice}`,
    );
  return warnings;
}

/** Returns the environment variables that the job's own code reads by name, outside the `isMain` block. */
export function variablesReadIn(bundle: string): readonly string[] {
  const isEnv = (node: AnyNode | null | undefined): boolean =>
    /^(?:process\d*\.)?env\d*$/.test((node && pathOf(node)) ?? "");
  const names = [...jobIn(bundle, /\benv\b/).job].flatMap(nodesOf).flatMap((node) => {
    if (node.type === "MemberExpression")
      return isEnv(node.object) ? [nameOf(node.property, node.computed)] : [];
    const isPattern =
      node.type === "VariableDeclarator" && node.id.type === "ObjectPattern" && isEnv(node.init);
    return isPattern
      ? nodesOf(node.id).map((each) =>
          each.type === "Property" ? nameOf(each.key, each.computed) : undefined,
        )
      : [];
  });
  return [...new Set(names)].filter((name) => name !== undefined);
}

/** Returns the user's own modules, and the part that the default export uses. Both are empty unless the source has what is `sought`. */
function jobIn(
  bundle: string,
  sought: RegExp,
): { readonly script: Script; readonly job: ReadonlySet<AnyNode> } {
  const { own } = ownModules(bundle);
  const statements: readonly AnyNode[] =
    own.length <= sourceCharsMax && sought.test(own) ? moduleOf(own).body : [];
  const script = new Script(statements);
  const exported = statements
    .flatMap((node) => (node.type === "ExportNamedDeclaration" ? node.specifiers : []))
    .filter((each) => nameOf(each.exported, false) === "default");
  return { script, job: script.reachedFrom(exported.map(({ local }) => local)) };
}

class Script {
  readonly mainBlocks: AnyNode[] = [];
  readonly #definitions: Definition[];
  /** The names of the user's methods that change their object. */
  readonly #mutators = new Set<string | undefined>();

  constructor(statements: readonly AnyNode[]) {
    this.#definitions = statements.flatMap(definitionsIn);
    for (const node of statements.flatMap(nodesOf))
      if ((node.type === "MethodDefinition" || node.type === "Property") && changes(node.value, "this"))
        this.#mutators.add(nameOf(node.key, node.computed));
    for (const node of statements.filter(({ type }) => !type.endsWith("Declaration"))) {
      const block = this.#mainBlockOf(node);
      if (block) this.mainBlocks.push(block);
      else this.#definitions.push({ paths: this.changedBy(node, new Set()), node });
    }
  }

  /** Returns the roots, and the definitions of all that they use. */
  reachedFrom(roots: readonly AnyNode[], except?: ReadonlySet<AnyNode>): ReadonlySet<AnyNode> {
    const [reached, seen] = [new Set(roots), new Set<string>()];
    for (const from of reached) {
      const used = pathsIn(from).filter((path) => !seen.has(path) && seen.add(path));
      for (const { paths, node } of this.#definitions)
        if (!except?.has(node) && paths.some((path) => used.some((other) => overlap(path, other))))
          reached.add(node);
    }
    return reached;
  }

  /** Returns the top-level values that some code changes, apart from calls of methods that `job` calls too. */
  changedBy(code: AnyNode, job: ReadonlySet<AnyNode>): readonly string[] {
    const locals = declarationsOf(code as FunctionNode);
    const isOwnMutator = (name: string | undefined): boolean =>
      name !== undefined &&
      this.#mutators.has(name) &&
      ![...job].flatMap(nodesOf).some((node) => methodOf(node)?.name === name);
    const targets = nodesOf(code).flatMap((node) => {
      const method = methodOf(node);
      return isOwnMutator(method?.name) ? method!.object : [...targetsOf(node), ...this.#filledBy(node)];
    });
    return (
      targets
        .filter((target) => !locals.has(rootOf(target)))
        .flatMap((target) => pathsIn(target).slice(0, 1))
        // Local tasks inherit the environment.
        .filter((path) => !/^(?:this|process\d*|console|JSON)(?:\.|$)/.test(path))
    );
  }

  /** Returns the arguments that a call of a top-level function changes. */
  #filledBy(call: AnyNode): readonly AnyNode[] {
    if (call.type !== "CallExpression") return [];
    const called = this.#valueOf(call.callee);
    if (called === undefined || !("params" in called)) return [];
    return call.arguments.filter((_, at) => changes(called, called.params[at] && pathOf(called.params[at])));
  }

  #valueOf(node: AnyNode): AnyNode | undefined {
    const path = pathOf(node);
    return path === undefined ? undefined : this.#definitions.find(({ paths }) => paths.includes(path))?.node;
  }

  #mainBlockOf(node: AnyNode): AnyNode | null | undefined {
    if (node.type === "ExpressionStatement") return this.#isGuard(node.expression) ? node : undefined;
    if (node.type !== "IfStatement") return undefined;
    if (this.#isGuard(node.test)) return node.consequent;
    return node.test.type === "UnaryExpression" && this.#isGuard(node.test.argument)
      ? node.alternate
      : undefined;
  }

  #isGuard(test: AnyNode): boolean {
    if (test.type === "LogicalExpression")
      return test.operator === "&&" && (this.#isGuard(test.left) || this.#isGuard(test.right));
    return [test, this.#valueOf(test) ?? test].some((node) =>
      /\bisMain\d*$|^fanfoldMeta\d*\.main$/.test(
        pathOf(node.type === "CallExpression" ? node.callee : node) ?? "",
      ),
    );
  }
}

function definitionsIn(node: AnyNode): Definition[] {
  if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration")
    return [{ paths: [node.id!.name], node }];
  if (node.type === "ImportDeclaration")
    return node.specifiers.map((each) => ({ paths: [each.local.name], node: each }));
  if (node.type !== "VariableDeclaration") return [];
  return node.declarations.flatMap((declarator) => {
    const { id, init } = declarator;
    if (id.type !== "Identifier" || init?.type !== "ObjectExpression")
      return init
        ? { paths: leavesOf(id).flatMap(pathsIn), node: id.type === "Identifier" ? init : declarator }
        : [];
    // One object often holds the settings of both the script and the job.
    return init.properties.map((each): Definition => {
      const name = each.type === "Property" ? nameOf(each.key, each.computed) : undefined;
      return { paths: [name === undefined ? id.name : `${id.name}.${name}`], node: each };
    });
  });
}

/** Returns the expressions whose values a node assigns or modifies. */
function targetsOf(node: AnyNode): readonly AnyNode[] {
  const method = methodOf(node);
  // A parser of the command line keeps its result, as in `program.option(…).parse()`.
  if (method?.name?.startsWith("parse") && readsArguments(node)) return [method.object];
  return changedBy(node).filter((target) => pathOf(rootOf(target)));
}

/** Whether a function modifies the object that `name` holds. */
function changes(f: AnyNode, name: string | undefined): boolean {
  if (!("params" in f) || name === undefined) return false;
  return nodesOf(f).some((node) =>
    targetsOf(node).some(
      (target) =>
        pathOf(rootOf(target)) === name && (target.type !== "Identifier" || node.type === "CallExpression"),
    ),
  );
}

function readsArguments(code: AnyNode): boolean {
  return nodesOf(code).some((node) => {
    if (node.type === "ImportSpecifier") return nameOf(node.imported, false) === "argv";
    if (node.type === "VariableDeclarator")
      return node.init && pathOf(node.init) === "process" && /\bargv/.test(pathsIn(node.id).join());
    if (node.type === "CallExpression")
      return node.arguments.length === 0
        ? /^parse(?:Sync|Async)?$/.test(methodOf(node)?.name ?? "")
        : /\bparseArgs\d*$/.test(pathOf(node.callee) ?? "");
    return /^(?:(?:process\d*|Bun)\.argv|Deno\.args)$/.test(pathOf(node) ?? "");
  });
}

function methodOf(
  node: AnyNode,
): { readonly object: AnyNode; readonly name: string | undefined } | undefined {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  return { object: node.callee.object, name: nameOf(node.callee.property, node.callee.computed) };
}

function rootOf(node: AnyNode): AnyNode {
  const method = methodOf(node);
  // A map returns its own value, while methods such as `slice` return a copy.
  if (method?.name === "get") return rootOf(method.object);
  return node.type === "MemberExpression" ? rootOf(node.object) : node;
}

/** Returns the text of an expression such as `a.b.c`; undefined for any other. */
function pathOf(node: AnyNode): string | undefined {
  if (node.type === "ThisExpression") return "this";
  if (node.type !== "MemberExpression") return node.type === "Identifier" ? node.name : undefined;
  const [object, name] = [pathOf(node.object), nameOf(node.property, node.computed)];
  return object === "globalThis" || object === "global" ? name : object && name && `${object}.${name}`;
}

/** Returns the paths that some code uses. A call of a method uses its whole object. */
function pathsIn(code: AnyNode): readonly string[] {
  const paths: string[] = [];
  const visit = (node: AnyNode, place = ""): void => {
    const path = place === "callee" && node.type === "MemberExpression" ? undefined : pathOf(node);
    if (path === undefined) forEachChild(node, visit);
    else paths.push(path);
  };
  visit(code);
  return paths;
}

function overlap(a: string, b: string): boolean {
  return a.length <= b.length ? b.startsWith(a) && (b[a.length] ?? ".") === "." : overlap(b, a);
}
