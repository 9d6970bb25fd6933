/** Finds a function in its job's own files, so that the analysis can follow its helpers and constants. */
import { ownModules } from "../source/bundle-parts.js";
import { type AnyNode, moduleOf, sourceCharsMax, treeOf } from "../source/syntax-tree.js";
import type { UserFunction } from "../user-function.js";
import { allAnswers, type Effects, joinedEffects, noEffects, type PlainArguments } from "./effects.js";
import type { FieldUses, Takes } from "./field-uses.js";
import { Interpreter } from "./interpreter.js";
import { Scopes } from "./scopes.js";

const unknown: Effects = { ...allAnswers("unknown"), drawn: [] };
const natives = new Map<unknown, Effects>([
  ...[Number, String, Boolean, BigInt].map((f) => [f, noEffects] as const),
  [Math["random"], { ...noEffects, draws: "does", acts: "does" }],
]);

type Question = "effectsOf" | "effectsOfAdd";

export class JobCode {
  readonly #read: () => string;
  #bundle: { readonly scopes: Scopes; readonly packages: string } | undefined;
  readonly #found = new WeakMap<object, Partial<Record<`${Question} ${PlainArguments}`, Effects>>>();
  readonly #uses = new Map<Takes, WeakMap<object, FieldUses | undefined>>();

  /** @param read returns the job's bundle. It is called only for a function that uses an outer name. */
  constructor(read: () => string) {
    this.#read = read;
  }

  effectsOf(f: UserFunction, plain: PlainArguments = "none"): Effects {
    return this.#answer("effectsOf", f, plain);
  }

  /**
   * Returns the effects of an aggregator's `add(state, row)`, given a state of plain data that nothing else refers to. Changing
   * that state is no effect. If it neither `keeps` nor `leaks`, the next state is of that kind too.
   */
  effectsOfAdd(add: UserFunction, plain: PlainArguments): Effects {
    return this.#answer("effectsOfAdd", add, plain);
  }

  /** Returns what a function does with the fields of its row; undefined if that is not known. */
  usesOf(f: UserFunction, takes: Takes = "row"): FieldUses | undefined {
    const tree = treeOf(f) as AnyNode | undefined;
    if (tree === undefined) return undefined;
    const uses = this.#uses.getOrInsertComputed(takes, () => new WeakMap());
    return uses.getOrInsertComputed(tree, () => {
      const { scopes, nodes } = this.#placesOf(tree, f);
      // Functions with the same text may have different outer variables.
      const [own, node] = nodes.length === 1 ? [scopes, nodes[0]!] : [new Scopes(tree), tree];
      return new Interpreter(own, "all").usesOf(node, takes);
    });
  }

  /** Returns the code in which the checks analyze a function. Unlike a plan, they may depend on the values of a script's variables. */
  checked(f: UserFunction, isWhole = false): JobCode {
    const tree = this === withoutBundle ? (treeOf(f) as AnyNode | undefined) : undefined;
    if (tree === undefined || readHelpers === undefined) return this;
    const { own, whole } = helpers.getOrInsertComputed(f, readHelpers);
    const source = isWhole ? whole : own;
    if (source === undefined) return this;
    if (withHelpers.size >= sourcesMax) withHelpers.clear();
    return withHelpers.getOrInsertComputed(source, () => new JobCode(() => source));
  }

  #answer(question: Question, f: UserFunction, plain: PlainArguments): Effects {
    const tree = treeOf(f) as AnyNode | undefined;
    if (tree === undefined) return natives.get(f) ?? unknown;
    const found = this.#found.getOrInsert(tree, {});
    const key = `${question} ${plain}` as const;
    if (found[key] === undefined) {
      const { scopes, nodes } = this.#placesOf(tree, f);
      found[key] = joinedEffects(nodes.map((node) => new Interpreter(scopes, plain)[question](node)));
    }
    return found[key];
  }

  #placesOf(tree: AnyNode, f: UserFunction): { readonly scopes: Scopes; readonly nodes: readonly AnyNode[] } {
    const [own, text] = [new Scopes(tree), Function.prototype.toString.call(f)];
    if (own.hasOuterNames) {
      this.#bundle ??= parsed(this.#read());
      const { scopes, packages } = this.#bundle;
      // Only its text identifies a function, so it may be any of those that have this text.
      const places = packages.includes(text) ? [] : scopes.functionsWith(text);
      if (places.length > 0) return { scopes, nodes: places };
    }
    return { scopes: own, nodes: [tree] };
  }
}

function parsed(bundle: string): { readonly scopes: Scopes; readonly packages: string } {
  const { own, packages } = ownModules(bundle);
  const source = own.length <= sourceCharsMax ? own : "";
  return { scopes: new Scopes(moduleOf(source), source, packages), packages };
}

/** Analyzes functions by their own source alone, as in a script. */
export const withoutBundle: JobCode = new JobCode(() => "");

/** Modules that have a function with its helpers and constants. `own` has only those of its file. Undefined if it has none. */
export interface Helpers {
  readonly own?: string | undefined;
  readonly whole?: string | undefined;
}

const sourcesMax = 1_000;
const helpers = new WeakMap<UserFunction, Helpers>();
const withHelpers = new Map<string, JobCode>();
let readHelpers: ((f: UserFunction) => Helpers) | undefined;

/** A script has no bundle, so its host must find the helpers of its functions. */
export function findHelpersWith(read: (f: UserFunction) => Helpers): void {
  readHelpers = read;
}

const bundled = new WeakMap<object, JobCode>();

/** Notes the bundle that a definition was loaded from. */
export function noteBundle(definition: object, read: () => string): void {
  if (!bundled.has(definition)) bundled.set(definition, new JobCode(read));
}

export function codeOf(definition: object): JobCode {
  return bundled.get(definition) ?? withoutBundle;
}
