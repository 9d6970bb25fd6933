/** Resolves the names in some source to their variables, and finds where each variable gets its values. */
import {
  type AnyNode,
  assignedBy,
  calledName,
  forEachChild,
  leavesOf,
  nameOf,
  nodesOf,
} from "../source/syntax-tree.js";
import { changedBy } from "./built-ins.js";

export interface Variable {
  readonly name: string;
  /** The function that declares it, or else the root. */
  readonly owner: AnyNode;
  /** The nodes that declare or assign it. For a parameter, the first is its function. */
  readonly definitions: AnyNode[];
  /** Expressions whose values may reach it otherwise: the arguments for a parameter, and what its owner assigns to its fields. */
  readonly sources: AnyNode[];
  /** Whether a function inside its owner visibly assigns it or modifies its object. */
  isChanged: boolean;
  /** For an import, its module and name, such as `crypto.randomUUID`. */
  imported?: string;
}

const blocks = /^(BlockStatement|StaticBlock|SwitchStatement|For\w*Statement)$/;

const called = (node: AnyNode): string => (node.type === "CallExpression" ? calledName(node.callee) : "");
const isLog = (node: AnyNode): boolean => /^(console|log\d*|counters\d*|stderr)\./.test(called(node));

function onlyLogs(node: AnyNode): boolean {
  if (node.type === "BlockStatement") return node.body.every(onlyLogs);
  if (node.type === "IfStatement")
    return onlyLogs(node.consequent) && (!node.alternate || onlyLogs(node.alternate));
  if (node.type === "ExpressionStatement") return onlyLogs(node.expression);
  return isLog(node.type === "LogicalExpression" ? node.right : node);
}

export class Scopes {
  readonly source: string;
  readonly hasOuterNames: boolean;
  readonly #packages: string;
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #declared = new Map<AnyNode, Map<string, Variable>>();
  readonly #functions: AnyNode[] = [];

  /** @param packages the source of other modules, whose top-level variables are in scope too */
  constructor(root: AnyNode, source = "", packages = "") {
    this.source = source;
    this.#packages = packages;
    const nodes = [root];
    for (const node of nodes)
      forEachChild(node, (child) => {
        this.#parents.set(child, node);
        nodes.push(child);
      });
    for (const node of nodes) this.#declareIn(node);
    for (const node of nodes) {
      for (const target of assignedBy(node)) this.variableOf(target)?.definitions.push(node);
      for (let target of changedBy(node)) {
        while (target.type === "MemberExpression") target = target.object;
        const variable = this.variableOf(target);
        if (variable !== undefined && variable.owner !== this.ownerOf(node)) variable.isChanged = true;
        else if (node.type === "AssignmentExpression" && node.left !== target)
          variable?.sources.push(node.right);
      }
      if (node.type === "CallExpression") this.#noteArguments(node.callee, node.arguments);
    }
    this.hasOuterNames = nodes.some((node) => node.type === "Identifier" && !this.variableOf(node));
  }

  variableOf(node: AnyNode): Variable | undefined {
    if (node.type !== "Identifier") return undefined;
    return this.#declared
      .get(this.#around(node, (at) => this.#declared.get(at)?.has(node.name)))
      ?.get(node.name);
  }

  ownerOf(node: AnyNode): AnyNode {
    return this.#around(node, (at) => "params" in at);
  }

  /** Whether a use of a variable cannot bring a drawn value into rows: it is logged, starts a duration, or picks a literal field. */
  isSideUse(use: AnyNode): boolean {
    const parent = this.#parents.get(use)!;
    if (isLog(this.#around(use, (at) => isLog(at) || "params" in at))) return true;
    if (parent.type === "BinaryExpression")
      return parent.operator === "-" && called(parent.left).endsWith(".now");
    const {
      definitions: [definition],
      sources,
    } = this.variableOf(use)!;
    const object = definition?.type === "VariableDeclarator" ? definition.init : undefined;
    if (parent.type !== "MemberExpression" || object?.type !== "ObjectExpression" || sources.length > 0)
      return false;
    const name = nameOf(parent.property, parent.computed);
    return object.properties.some(
      (each) =>
        each.type === "Property" && each.value.type === "Literal" && nameOf(each.key, each.computed) === name,
    );
  }

  /** Whether a node changes an outer variable whose value goes nowhere but into the log, as that of a progress counter. */
  isOnlyLogged(change: AnyNode): boolean {
    const changed = (node: AnyNode): (Variable | undefined)[] =>
      changedBy(node).map((target) => {
        while (target.type === "MemberExpression") target = target.object;
        return this.variableOf(target);
      });
    const [variable] = changed(change);
    const definition = variable?.definitions[0];
    // Any other value may be an object that has a second name.
    const isFresh =
      definition?.type === "VariableDeclarator" &&
      /^(Literal|(Object|Array|New)Expression)$/.test(definition.init?.type ?? "");
    if (!isFresh) return false;
    return this.#parents.keys().every((use) => {
      if (use === definition.id || this.variableOf(use) !== variable) return true;
      const holder = this.#around(
        use,
        (at) => isLog(at) || /(Statement|Declaration)$/.test(at.type) || "params" in at,
      );
      const isUpdate = holder.type === "ExpressionStatement" && changed(holder.expression).includes(variable);
      return (
        (isUpdate || onlyLogs(holder)) &&
        nodesOf(holder)
          .flatMap(changed)
          .every((each) => each === variable)
      );
    });
  }

  /** Whether a package declares a variable with the name of this built-in. */
  isShadowed(name: string): boolean {
    return new RegExp(`^(var|function) ${name}\\b`, "m").test(this.#packages);
  }

  functionsWith(text: string): readonly AnyNode[] {
    const hasText = ({ start, end }: AnyNode): boolean =>
      end - start === text.length && this.source.startsWith(text, start);
    // The text of a method begins with its name.
    return this.#functions.filter((node) => {
      const parent = this.#parents.get(node)!;
      return hasText(node) || ("key" in parent && hasText(parent));
    });
  }

  /** Returns the nearest node around this one that passes the test, or else the root. */
  #around(node: AnyNode, test: (at: AnyNode) => boolean | undefined): AnyNode {
    let at = this.#parents.get(node) ?? node;
    while (!test(at) && this.#parents.has(at)) at = this.#parents.get(at)!;
    return at;
  }

  #noteArguments(callee: AnyNode, given: readonly AnyNode[]): void {
    const variable = this.variableOf(callee);
    const definition = variable?.definitions[0];
    const f = definition?.type === "VariableDeclarator" ? definition.init : definition;
    if (!f || !("params" in f) || f === variable!.owner) return;
    for (const [n, param] of f.params.slice(0, given.length).entries())
      this.variableOf(param)?.sources.push(given[n]!);
  }

  #declareIn(node: AnyNode): void {
    const block = (): AnyNode => this.#around(node, ({ type }) => blocks.test(type));
    if ("params" in node) {
      this.#functions.push(node);
      for (const param of node.params) this.#declare(param, node, node);
    }
    if (node.type === "VariableDeclaration")
      for (const each of node.declarations)
        this.#declare(each.id, node.kind === "var" ? this.ownerOf(node) : block(), each);
    else if (node.type === "CatchClause" && node.param) this.#declare(node.param, node, node);
    else if (node.type === "ImportDeclaration")
      for (const each of node.specifiers) {
        this.#declare(each.local, block(), each);
        const member = each.type === "ImportSpecifier" ? `.${nameOf(each.imported, false)}` : "";
        this.variableOf(each.local)!.imported = String(node.source.value).replace(/^node:/, "") + member;
      }
    else if ("body" in node && "id" in node && node.id)
      this.#declare(node.id, node.type.endsWith("Declaration") ? block() : node, node);
  }

  #declare(pattern: AnyNode, scope: AnyNode, definition: AnyNode): void {
    const variables = this.#declared.getOrInsert(scope, new Map());
    const owner = "params" in scope ? scope : this.ownerOf(scope);
    for (const leaf of leavesOf(pattern)) {
      const name = nameOf(leaf, false)!;
      const fresh: Variable = { name, owner, definitions: [], sources: [], isChanged: false };
      variables.getOrInsert(name, fresh).definitions.push(definition);
    }
  }
}

/** Whether a variable is the `params` of `plan(inputs, { params })`. */
export function isParams({ name, owner, definitions }: Variable): boolean {
  const tools =
    "params" in owner && definitions.length === 1 && definitions[0] === owner ? owner.params[1] : undefined;
  const params = (tools?.type === "ObjectPattern" ? tools.properties : []).find(
    (each) => each.type === "Property" && nameOf(each.key, each.computed) === "params",
  );
  return params !== undefined && leavesOf(params).some((leaf) => nameOf(leaf, false) === name);
}

/** Returns `undefined` for a key that is computed, or may be an index. */
export function keyName(key: AnyNode, isComputed: boolean): string | undefined {
  return nameOf(key, isComputed)?.replace(/^\d+$/, "") || undefined;
}
