/**
 * Runs a function on abstract objects (a points-to analysis). It ignores conditions and the order of statements, and
 * repeats the function until no variable gains a value. Each call of a helper has its own variables.
 */

import {
  type AnyNode,
  calledName,
  disposes,
  type FunctionNode,
  forEachChild,
  leavesOf,
} from "../source/syntax-tree.js";
import { callMethod, callValue, globals, writingMethods } from "./built-ins.js";
import { fillsCache } from "./caches.js";
import { type Answer, allAnswers, type Effects, effectNames, type PlainArguments } from "./effects.js";
import type { FieldUses, Takes } from "./field-uses.js";
import { type Call, Heap, type Kind, Thing, union, type Value } from "./heap.js";
import { isParams, keyName, type Scopes, type Variable } from "./scopes.js";
import { UseNotes } from "./use-notes.js";

type NodeOf<T extends AnyNode["type"]> = Extract<AnyNode, { type: T }>;

/** One call of a function. The frame without a function has all outer variables. */
interface Frame {
  readonly f?: FunctionNode;
  readonly outer?: Frame;
  readonly isLoaded: boolean;
  readonly cells: Map<Variable | "this" | "result", Set<Thing>>;
  readonly made: Map<string, Thing>;
}

/** Beyond these limits, all effects are unknown. They keep the analysis within some tens of milliseconds, and within the stack. */
const [stepsMax, depthMax, argumentsMax] = [100_000, 400, 16];

/** Syntax without effects of its own, which gives a primitive or nothing. */
const inert =
  /^((Block|Break|Continue|DoWhile|Empty|Expression|For|If|Labeled|Try|While)Statement|SwitchCase|VariableDeclaration)$/;
/** The names of unknown functions that certainly draw, and of those that probably do. */
const drawing =
  /(^|\.)(performance\.now|hrtime(\.bigint)?|random(UUID|Bytes)|getRandomValues|nanoid|v[47]_default|uuid\.v[47])$/;
const likelyDrawing = /(^|\.)(random[A-Z]|uuid)\w*$/;
const reporting = /^(counters\d*\.add|log\d*\.(debug|info|warn|error))$/;

export class Interpreter {
  readonly #scopes: Scopes;
  readonly #heap: Heap;
  readonly #module: Frame = { isLoaded: true, cells: new Map(), made: new Map() };
  /** Whether the value of each outer variable is drawn. */
  readonly #loaded = new Map<Variable, Answer>();
  readonly #drawn = new Map<string, string>();
  readonly #thrown = new Thing("instance");
  #notes: UseNotes | undefined;
  #steps = 0;
  #depth = 0;

  constructor(scopes: Scopes, plain: PlainArguments) {
    this.#scopes = scopes;
    this.#heap = new Heap(plain);
  }

  effectsOf(node: AnyNode): Effects {
    const heap = this.#heap;
    const args = Array.from({ length: argumentsMax }, (_, n) => [n === 0 ? heap.row : heap.given]);
    for (const thing of heap.within([...this.#run(node, args), heap.row]))
      if (thing.is("foreign", "result", "content", "given")) heap.note("unknown", "leaks");
      else if (thing.isOuter || thing.is("instance", "pattern", "function")) heap.note("does", "leaks");
    return { ...heap.answers, drawn: [...this.#drawn] };
  }

  /** See `JobCode.effectsOfAdd`. */
  effectsOfAdd(node: AnyNode): Effects {
    const [heap, state] = [this.#heap, new Thing("data")];
    for (const thing of heap.within([...this.#run(node, [[state], [heap.row]]), state]))
      if (thing.isArgument || thing.isView) heap.note("unknown", "keeps", "keepsRow");
      else if (thing.isOuter || !thing.is("record", "list", "numbers", "data")) heap.note("unknown", "leaks");
    if (heap.comparesArguments) heap.note("unknown", "comparesParts");
    return { ...heap.answers, drawn: [...this.#drawn] };
  }

  /** Returns undefined for a function beyond the limits. */
  usesOf(node: AnyNode, takes: Takes): FieldUses | undefined {
    const [heap, notes] = [this.#heap, new UseNotes(this.#heap.row)];
    heap.notes = this.#notes = notes;
    const first = takes === "batch" ? heap.filled(new Thing("list"), [heap.row]) : [heap.row];
    const result = this.#run(node, [first, [takes === "pair" ? notes.right : notes.second], [heap.given]]);
    return this.#steps > stepsMax ? undefined : notes.end(result, heap);
  }

  #run(node: AnyNode, args: readonly Value[]): Value {
    const [heap, f] = [this.#heap, node as FunctionNode];
    const frame: Frame = { f, outer: this.#module, isLoaded: false, cells: new Map(), made: new Map() };
    const call = { self: [heap.foreign], args, make: this.#maker(node, frame) };
    if (
      !this.#notes &&
      args[0]!.includes(heap.row) &&
      /^(Object|Array)Pattern$/.test(f.params[0]?.type ?? "")
    )
      for (const leaf of leavesOf(f.params[0]!)) this.#assign(leaf, [heap.named], frame);
    let result: Value;
    do {
      [heap.hasGrown, heap.answers] = [false, allAnswers("cannot")];
      this.#loaded.clear();
      this.#notes?.restart();
      result = this.#enter(frame, this.#closure(node, this.#module), call, true);
    } while (heap.hasGrown && this.#steps <= stepsMax);
    if (this.#steps > stepsMax) heap.note("unknown", ...effectNames);
    return result;
  }

  #value(node: AnyNode | null | undefined, frame: Frame): Value {
    if (!node) return [];
    if (node.type === "Literal" && !node.regex) return this.#notes?.literal(node.value) ?? [];
    if (this.#depth >= depthMax) this.#steps = stepsMax;
    if (++this.#steps > stepsMax) return [];
    this.#depth += 1;
    this.#notes?.see(node);
    const value = this.#expression(node, frame) ?? this.#statement(node, frame) ?? [];
    this.#depth -= 1;
    return this.#notes && value.length === 0 ? this.#notes.primitiveOf(node) : value;
  }

  #expression(node: AnyNode, frame: Frame): Value | undefined {
    const [heap, value] = [this.#heap, (child?: AnyNode | null): Value => this.#value(child, frame)];
    switch (node.type) {
      case "Identifier":
        return this.#variable(node, frame);
      case "ThisExpression": {
        let at = frame;
        while (at.f?.type === "ArrowFunctionExpression") at = at.outer!;
        return at.f === undefined ? [heap.foreign] : heap.add(at.cells, "this");
      }
      case "Literal":
        if (heap.isLoading && node.regex!.flags.includes("y")) return heap.escape([]);
        return [this.#maker(node, frame)(node.regex!.flags.includes("g") ? "pattern" : "instance")];
      case "MemberExpression":
        return this.#member(node, frame);
      case "CallExpression":
      case "NewExpression":
        return this.#call(node, frame);
      case "ArrowFunctionExpression":
      case "FunctionExpression":
        return this.#closure(node, frame);
      case "ArrayExpression":
        return heap.filled(this.#maker(node, frame)("list"), node.elements.flatMap(value));
      case "SpreadElement":
        return heap.iterate(value(node.argument));
      case "ObjectExpression":
        return this.#object(node, node.properties, frame);
      case "ClassExpression":
        return union(
          this.#object(
            node,
            node.body.body.filter(({ type }) => type === "MethodDefinition"),
            frame,
          ),
          this.#unknown(),
        );
      case "AwaitExpression":
        return this.#notes && value(node.argument);
      case "ChainExpression":
        return value(node.expression);
      case "SequenceExpression":
        return node.expressions.map(value).at(-1);
      case "ConditionalExpression":
        this.#test(node.test, frame);
        return this.#maybe(() => union(value(node.consequent), value(node.alternate)));
      case "LogicalExpression": {
        const [left, right] = [value(node.left), this.#maybe(() => value(node.right))];
        if (node.operator === "&&") this.#notes?.test(left);
        else this.#notes?.choose(left, right);
        return union(left, right);
      }
      case "AssignmentExpression": {
        const [old, given] = [node.operator === "=" ? [] : value(node.left), value(node.right)];
        const isArithmetic = !["=", "||=", "&&=", "??="].includes(node.operator);
        if (isArithmetic) this.#notes?.operate(node.operator.slice(0, -1), old, given);
        else this.#notes?.test(old);
        this.#writing(node, frame, () =>
          this.#assign(node.left, isArithmetic ? this.#computed : given, frame),
        );
        return isArithmetic ? [] : union(old, given);
      }
      default:
        return undefined;
    }
  }

  /** Runs a statement, or an expression that gives a primitive. It returns a value only for unknown syntax. */
  #statement(node: AnyNode, frame: Frame): Value | undefined {
    const [heap, value] = [this.#heap, (child?: AnyNode | null): Value => this.#value(child, frame)];
    if (disposes(node)) this.#unknown();
    if (node.type === "BinaryExpression") {
      const [left, right] = [value(node.left), value(node.right)];
      if (/^[=!]==$/.test(node.operator)) this.#notes?.compare(left, right, node.right);
      if (node.operator === "in") this.#notes?.ask(node.left, right);
      if (/^[=!]=/.test(node.operator)) heap.compare(left, right, node.operator);
      else this.#notes?.operate(node.operator, left, right);
      if (/^[-+*/%]/.test(node.operator)) return this.#notes?.derive(this.#computed, [...left, ...right]);
    } else if (node.type === "SwitchStatement") {
      heap.compare(
        value(node.discriminant),
        node.cases.flatMap(({ test }) => value(test)),
      );
      this.#notes?.branch();
      node.cases.forEach(value);
    } else if (node.type === "UpdateExpression" || node.type === "UnaryExpression") {
      const argument = value(node.argument);
      if (node.operator === "typeof") this.#notes?.operate("typeof", argument, []);
      if (node.operator === "!") this.#notes?.test(argument);
      if (/^[-+~]$/.test(node.operator)) this.#notes?.operate("convert", argument, []);
      if (["++", "--", "delete"].includes(node.operator))
        this.#writing(node, frame, () => this.#assign(node.argument, this.#computed, frame));
      if (node.operator === "+") return this.#notes?.derive(this.#computed, argument);
    } else if (node.type === "VariableDeclarator") this.#assign(node.id, value(node.init), frame);
    else if (node.type === "FunctionDeclaration") this.#assign(node.id!, this.#closure(node, frame), frame);
    else if (node.type === "ForOfStatement" || node.type === "ForInStatement") {
      const [{ left }, all] = [node, value(node.right)];
      const target = left.type === "VariableDeclaration" ? left.declarations[0]!.id : left;
      this.#assign(target, node.type === "ForOfStatement" ? heap.iterate(all) : [], frame);
      value(node.body);
    } else if (node.type === "ReturnStatement") heap.add(frame.cells, "result", value(node.argument));
    else if (node.type === "YieldExpression") {
      const given = value(node.argument);
      // `next()` passes its argument through the same list.
      const list = heap.filled(
        this.#maker(frame.f!.body, frame)("list"),
        node.delegate ? heap.iterate(given) : given,
      );
      return heap.read(list);
    } else if (node.type === "TemplateLiteral")
      for (const part of node.expressions.map(value)) this.#notes?.operate("convert", part, []);
    else if (node.type === "ThrowStatement") heap.filled(this.#thrown, value(node.argument));
    else if (node.type === "CatchClause") {
      if (node.param) this.#assign(node.param, heap.within([this.#thrown]), frame);
      value(node.body);
    } else {
      forEachChild(node, (child, place) => {
        if (place === "test") this.#test(child, frame);
        else if (place !== "label") value(child);
        if (place === "test") this.#notes?.branch();
      });
      if (!inert.test(node.type)) return this.#unknown();
    }
    return undefined;
  }

  /** Evaluates a condition. A field that is tested may be missing on purpose. */
  #test(node: AnyNode, frame: Frame): void {
    const tested = this.#value(node, frame);
    this.#notes?.test(tested);
  }

  #maybe(evaluate: () => Value): Value {
    return this.#notes ? this.#notes.inBranch(evaluate) : evaluate();
  }

  get #computed(): Value {
    return this.#notes ? [this.#notes.computed] : [];
  }

  #unknown(): Value {
    this.#heap.note("unknown", ...effectNames);
    return this.#heap.escape([]);
  }

  #maker({ start, end }: AnyNode, { made, isLoaded }: Frame): Call["make"] {
    return (kind: Kind) =>
      made.getOrInsertComputed(`${start} ${end} ${kind}`, () => new Thing(kind, isLoaded));
  }

  /** Evaluates a key, and returns its name. */
  #key(key: AnyNode, isComputed: boolean, frame: Frame): string | undefined {
    if (isComputed) this.#value(key, frame);
    return keyName(key, isComputed);
  }

  #derived(result: Value, given: Value): Value {
    if (!this.#notes || given.length === 0) return result;
    return this.#notes.derive(result.length === 0 ? this.#computed : result, given);
  }

  #member(node: NodeOf<"MemberExpression">, frame: Frame): Value {
    const [heap, object] = [this.#heap, this.#value(node.object, frame)];
    const key = node.computed ? this.#value(node.property, frame) : [];
    const name = keyName(node.property, node.computed);
    if (node.optional) this.#notes?.test(object);
    this.#notes?.operate("key", key, []);
    const isWriter =
      writingMethods.test(name ?? "") && object.some((thing) => thing.is("list", "numbers", "data"));
    if (!isWriter) return this.#derived(heap.read(object, name), key);
    // A method that is passed on, as in `ids.forEach(seen.add, seen)`.
    const method = this.#maker(node, frame)("function");
    method.invoke = ({ self, args }) => {
      heap.write(object, undefined, args.flat());
      return heap.escape(union(self, ...args));
    };
    return [method, ...heap.read(object, name)];
  }

  #object(node: AnyNode, members: readonly AnyNode[], frame: Frame): Value {
    const [heap, thing] = [this.#heap, this.#maker(node, frame)("record")];
    let others: Value = [];
    for (const each of members) {
      if (each.type === "SpreadElement") heap.spread(thing, this.#value(each.argument, frame));
      if (!("key" in each && "computed" in each)) continue;
      const [name, value] = [this.#key(each.key, each.computed, frame), this.#value(each.value, frame)];
      heap.write([thing], name, value);
      // An accessor runs without a visible call, and so may a method with a computed name.
      const isAccessor = "kind" in each && (each.kind === "get" || each.kind === "set");
      if (isAccessor || (name === undefined && value.some(({ invoke }) => invoke))) others = this.#unknown();
    }
    return [thing, ...others];
  }

  #assign(target: AnyNode | null, value: Value, frame: Frame): void {
    if (target === null) return;
    const heap = this.#heap;
    const rest = (node: NodeOf<"RestElement">, kind: Kind): void =>
      this.#assign(node.argument, heap.spread(this.#maker(node, frame)(kind), value), frame);
    if (target.type === "Identifier") {
      const variable = this.#scopes.variableOf(target);
      const home = this.#frameOf(variable, frame);
      if (variable !== undefined) heap.add(home.cells, variable, value);
      // A helper of a compiler replaces itself by the built-in, as in `__assign = Object.assign || function () {…}`.
      const replacesItself =
        frame.f !== undefined &&
        variable?.definitions.some((each) => each !== variable.owner && isWithin(frame.f!, each));
      if (home.isLoaded) heap.keep(value, replacesItself ? "unknown" : "does");
    } else if (target.type === "MemberExpression")
      heap.write(
        this.#value(target.object, frame),
        this.#key(target.property, target.computed, frame),
        value,
      );
    else if (target.type === "ChainExpression") this.#assign(target.expression, value, frame);
    else if (target.type === "AssignmentPattern") {
      this.#notes?.test(value);
      this.#assign(target.left, union(value, this.#value(target.right, frame)), frame);
    } else if (target.type === "ArrayPattern") {
      const elements = heap.iterate(value);
      for (const each of target.elements)
        if (each?.type === "RestElement") rest(each, "list");
        else this.#assign(each, elements, frame);
    } else if (target.type === "ObjectPattern")
      for (const each of target.properties)
        if (each.type === "RestElement") rest(each, "record");
        else {
          const read = (): Value => heap.read(value, this.#key(each.key, each.computed, frame));
          const field = this.#notes?.inPattern(read) ?? read();
          // Beside a rest, a field may be named only to leave it out.
          if (target.properties.at(-1)!.type === "RestElement") this.#notes?.operate("omit", field, []);
          this.#assign(each.value, field, frame);
        }
    else this.#unknown();
  }

  #frameOf(variable: Variable | undefined, frame: Frame): Frame {
    let at = frame;
    while (at.outer !== undefined && at.f !== variable?.owner) at = at.outer;
    return at;
  }

  #variable(node: NodeOf<"Identifier">, frame: Frame): Value {
    const [heap, { name }, variable] = [this.#heap, node, this.#scopes.variableOf(node)];
    if (variable === undefined) {
      if (["undefined", "NaN", "Infinity"].includes(name)) return [];
      if (name === "arguments" || name === "eval") return this.#unknown();
      return globals.test(name) && !this.#scopes.isShadowed(name) ? heap.builtIn(name) : [heap.foreign];
    }
    if (variable.imported !== undefined)
      return /^(crypto|path|perf_hooks)(\.|$)/.test(variable.imported)
        ? heap.builtIn(variable.imported)
        : [heap.foreign];
    const home = this.#frameOf(variable, frame);
    if (home === this.#module) this.#load(variable, node);
    // A function can be called before its declaration.
    else
      for (const each of variable.definitions)
        if (each.type === "FunctionDeclaration" && each !== variable.owner)
          heap.add(home.cells, variable, this.#closure(each, home));
    if (!home.isLoaded || !variable.isChanged) return heap.add(home.cells, variable);
    heap.note("unknown", "draws");
    return heap.add(home.cells, variable, variable.definitions.length > 1 ? [heap.foreign] : []);
  }

  /** Evaluates the definitions of an outer variable. Of their effects, only a draw matters to the call. */
  #load(variable: Variable, use: AnyNode): void {
    const [heap, { name, owner, definitions, sources }] = [this.#heap, variable];
    const { answers, isLoading } = heap;
    if (!this.#loaded.has(variable)) {
      this.#loaded.set(variable, "cannot");
      [heap.answers, heap.isLoading] = [allAnswers("cannot"), true];
      for (const each of definitions) {
        const hasValue =
          each.type === "VariableDeclarator" ? each.init : /^(Assignment|FunctionDecl)/.test(each.type);
        if (hasValue && each !== owner && this.#scopes.ownerOf(each) === owner)
          this.#value(each, this.#module);
        else heap.add(this.#module.cells, variable, [isParams(variable) ? heap.params : heap.foreign]);
      }
      for (const each of sources) this.#value(each, this.#module);
      this.#loaded.set(variable, heap.answers.draws);
      [heap.answers, heap.isLoading] = [answers, isLoading];
    }
    const draws = this.#loaded.get(variable)!;
    heap.note(draws, "draws");
    if (draws !== "does" || isLoading || variable.isChanged || this.#scopes.isSideUse(use)) return;
    const places = [...definitions.filter((each) => each !== owner), ...sources];
    this.#drawn.set(name, places.map(({ start, end }) => this.#scopes.source.slice(start, end)).join(" … "));
  }

  #call(node: NodeOf<"CallExpression" | "NewExpression">, frame: Frame): Value {
    const heap = this.#heap;
    const callee = node.callee.type === "ChainExpression" ? node.callee.expression : node.callee;
    const isMethod = callee.type === "MemberExpression" && node.type === "CallExpression";
    const [name, target] = [calledName(callee), this.#value(isMethod ? callee.object : callee, frame)];
    if (isMethod && callee.optional) this.#notes?.test(target);
    let args = node.arguments.map((each) => this.#value(each, frame));
    if (node.arguments.some(({ type }) => type === "SpreadElement")) {
      args = new Array(argumentsMax).fill(union(...args));
      if (target.some((thing) => thing.name === "Date")) heap.note("unknown", "draws", "acts");
    }
    // A length is not a buffer.
    if (/\dArray$/.test(name) && args.length === 1 && calledName(node.arguments[0]!).endsWith(".length"))
      args = [];
    if (reporting.test(name) && target.length === 1 && target[0] === heap.given) {
      heap.note("does", "acts");
      return [];
    }
    const draws = drawing.test(name) || (!heap.isLoading && likelyDrawing.test(name));
    if (draws && !target.every(({ invoke }) => invoke)) heap.note("does", "draws");
    const [make, modelled] = [this.#maker(node, frame), this.#notes?.resultOf(node, name, args, heap)];
    if (modelled !== undefined) return modelled;
    const [call, given] = [{ self: isMethod ? target : [], args, make }, args.flat()];
    if (!isMethod) return this.#derived(callValue(heap, target, call, node.type === "NewExpression"), given);
    const method = this.#key(callee.property, callee.computed, frame);
    if (method !== undefined) this.#notes?.call(method, target, node, heap);
    return this.#derived(
      this.#writing(node, frame, () => callMethod(heap, method, call)),
      given,
    );
  }

  #writing<T>(node: AnyNode, { f }: Frame, write: () => T): T {
    const hadState = this.#heap.answers.hasState === "does";
    const [result, { answers }] = [write(), this.#heap];
    if (
      !hadState &&
      answers.hasState === "does" &&
      (fillsCache(node, f, this.#scopes) || this.#scopes.isOnlyLogged(node))
    )
      answers.hasState = "unknown";
    return result;
  }

  #closure(node: AnyNode, outer: Frame): Value {
    const [heap, thing] = [this.#heap, this.#maker(node, outer)("function")];
    const frames = new Map<Thing, Frame>();
    let running: Frame | undefined;
    thing.invoke ??= (call) => {
      // A recursive call shares the variables of the running one.
      if (running?.isLoaded === heap.isLoading) return this.#enter(running, [thing], call, false);
      const [place, before] = [call.make("function"), running];
      running = frames.getOrInsertComputed(place, () => ({
        f: node as FunctionNode,
        outer,
        isLoaded: heap.isLoading,
        cells: new Map(),
        made: new Map(),
      }));
      const result = this.#enter(running, [thing], call, true);
      running = before;
      return result;
    };
    return [thing];
  }

  #enter(frame: Frame, own: Value, { self, args }: Call, runsBody: boolean): Value {
    const [heap, f] = [this.#heap, frame.f!];
    heap.add(frame.cells, "this", self);
    if (f.type === "FunctionExpression" && f.id) this.#assign(f.id, own, frame);
    for (const [n, param] of f.params.entries())
      if (param.type !== "RestElement") this.#assign(param, args[n] ?? [], frame);
      else
        this.#assign(param.argument, heap.filled(this.#maker(param, frame)("list"), ...args.slice(n)), frame);
    const result = heap.add(frame.cells, "result", runsBody ? this.#value(f.body, frame) : []);
    // For the notes, a promise stands for its value.
    if (f.async && this.#notes) return result;
    if (f.async || f.params.length >= argumentsMax || (f.generator && heap.isLoading)) return this.#unknown();
    return f.generator ? heap.filled(this.#maker(f.body, frame)("list"), result) : result;
  }
}

function isWithin(inner: FunctionNode, outer: AnyNode): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}
