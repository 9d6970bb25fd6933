/**
 * A chain records calls of steps, and checks nothing, because the fields of its files are not known before it runs.
 * `chain-pipeline.ts` then repeats the calls on the handles of a plan. Its methods are taken from those handles, so a new
 * step needs no code here.
 */
import {
  CallSite,
  FanfoldError,
  type Guess,
  isPromiseObject,
  ownPathsOf,
  type Reader,
  type Source,
  withoutQuery,
} from "@fanfold/job";
import { InputRows, KeyedRows, PlannedRows } from "../builder/planned-rows.js";
import { stepsMax } from "../builder/step-list.js";
import { shown } from "../schema.js";

/** The arguments of one call of `from()`. */
export type ChainInput =
  | {
      readonly type: "files";
      readonly paths: readonly string[];
      readonly format: Reader<unknown> | undefined;
      readonly corrected?: Guess;
    }
  | {
      readonly type: "bytes";
      /** A stream, a buffer, a Blob, or standard input. */
      readonly bytes: object | "-";
      readonly format: Reader<unknown> | undefined;
      readonly corrected?: Guess;
    }
  | { readonly type: "source"; readonly format: Source<unknown> }
  | { readonly type: "rows"; readonly rows: Iterable<unknown> | AsyncIterable<unknown> };

/** One round of a loop. The chains that its function makes belong to it. */
export interface ChainRound {
  returned?: unknown;
  loop?: Chain;
}

export type Link =
  | ChainInput
  | { readonly type: "value"; readonly value: unknown }
  | { readonly type: "step"; readonly of: Chain; readonly method: string; readonly given: readonly unknown[] }
  | { readonly type: "branch"; readonly of: Chain; readonly label: string }
  | {
      readonly type: "loop";
      readonly of: Chain;
      readonly name: string;
      readonly rounds: readonly ChainRound[];
    }
  /** The first argument of a round's function. */
  | { readonly type: "last" };

const runMethods = ["toArray", "count", "iterate", "show", "save"] as const;

/** Implements `Runnable` and `RunnableWrite` of `job`. */
export type ChainRunner = Readonly<
  Record<(typeof runMethods)[number] | "run", (chain: Chain, ...given: never[]) => unknown>
>;

/** The call that made each chain. It is no field, because an incremental run hashes the variables that a function uses. */
export const chainSites: WeakMap<Chain, CallSite> = new WeakMap();

let chainsMade = 0;
let openRound: ChainRound | undefined;
let openChecks: Chain[] | undefined;

export class Chain {
  readonly link: Link;
  readonly runner: ChainRunner;
  /** Steps are planned in the order in which they were written, as in a `plan` function. */
  readonly number: number = chainsMade++;
  readonly round: ChainRound | undefined = openRound;
  /** The checks that every run of these rows includes (see `chain-checks.ts`). */
  readonly guards: Set<Chain> = new Set();
  /** The checks after these rows that no run has judged. */
  readonly unjudged: Set<Chain> = new Set();
  /** For a check whose result is dropped: the chain that has it among its `guards`. */
  guarded: Chain | undefined;

  constructor(link: Link, runner: ChainRunner) {
    this.link = link;
    this.runner = runner;
    for (const used of "of" in link ? [link.of, ...(link.type === "step" ? link.given : [])] : [])
      if (used instanceof Chain) used.markUsed();
    if (!isCheck(this)) return;
    this.guard(lineOf(this).at(-1));
    awaitVerdict(this);
    openChecks?.push(this);
  }

  /** Makes this check a part of every run of `rows`, instead of those that it has guarded so far. */
  guard(rows: Chain | undefined): void {
    this.guarded?.guards.delete(this);
    this.guarded = rows;
    rows?.guards.add(this);
  }

  /** A check whose result is used runs only with that result. */
  markUsed(): void {
    this.guard(undefined);
  }

  [Symbol.asyncIterator](): unknown {
    return this.runner.iterate(this);
  }

  /** Returns the steps as code. */
  toString(): string {
    return lineOf(this)
      .map(({ link }) => codeOf(link))
      .reverse()
      .join("\n  ");
  }

  static {
    const define = (name: PropertyKey, value: (this: Chain, ...given: never[]) => unknown): unknown =>
      Object.defineProperty(Chain.prototype, name, { value, configurable: true, writable: true });
    for (const { prototype } of [PlannedRows, KeyedRows, InputRows])
      for (const method of Object.getOwnPropertyNames(prototype))
        if (method !== "constructor")
          define(method, function step(...given) {
            return withStep(this, method, given, new CallSite(1, step));
          });
    for (const method of runMethods)
      define(method, function (...given) {
        return this.runner[method](this, ...given);
      });
    define(Symbol.for("nodejs.util.inspect.custom"), Chain.prototype.toString);
  }
}

/** A chain that ends in `writeBatches`. It can be awaited, because `await` would otherwise silently write nothing. */
export class WritingChain extends Chain {
  #awaited: Promise<unknown> | undefined;

  run(...given: never[]): Promise<unknown> {
    return this.runner.run(this, ...given) as Promise<unknown>;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is meant to be awaited
  then(...handlers: Parameters<Promise<unknown>["then"]>): Promise<unknown> {
    this.#awaited ??= this.run();
    return this.#awaited.then(...handlers);
  }

  catch(handler?: (reason: unknown) => unknown): Promise<unknown> {
    return this.then(undefined, handler);
  }

  finally(handler?: () => void): Promise<unknown> {
    return this.then().finally(handler);
  }
}

function withStep(of: Chain, method: string, given: readonly unknown[], site: CallSite): unknown {
  const Kind = method === "writeBatches" ? WritingChain : Chain;
  // A sink or a job may keep state in its own fields.
  const kept = given.map((each, n) =>
    method === "through" || (method === "write" && n === 0) ? each : asItIsNow(each),
  );
  const next = new Kind({ type: "step", of, method, given: kept }, of.runner);
  chainSites.set(next, site);
  if (method !== "split") return next;
  const labels = [...Object.keys(given[0] ?? {}), "rest"];
  return Object.fromEntries(
    labels.map((label) => [label, new Chain({ type: "branch", of: next, label }, of.runner)]),
  );
}

/** The deepest options are those of a window function: `{ n: { given: [{ rows }] } }`. */
const optionLevels = 4;

/** A plan reads its arguments at once, so a program may change its lists and options for the next step. */
function asItIsNow(given: unknown, levels = optionLevels): unknown {
  if (levels === 0 || given instanceof Chain) return given;
  if (Array.isArray(given)) return given.map((each) => asItIsNow(each, levels - 1));
  if (typeof given !== "object" || given === null) return given;
  const isAggregator = "add" in given && "finish" in given && typeof given.add === "function";
  const prototype = Object.getPrototypeOf(given) as object | null;
  if (isAggregator || (prototype !== null && Object.getPrototypeOf(prototype) !== null)) return given;
  return Object.fromEntries(Object.entries(given).map(([name, each]) => [name, asItIsNow(each, levels - 1)]));
}

export function isCheck({ link }: Chain): boolean {
  return link.type === "step" && link.method === "check";
}

/** Lists a check as unjudged at each of its inputs. */
export function awaitVerdict(check: Chain): void {
  for (const { link, unjudged } of ancestorsOf([check])) if (!("of" in link)) unjudged.add(check);
}

/** Calls `make`, and then removes the checks that it has added to earlier chains, so that another call gives the same. */
export function withOwnChecks<T>(make: () => T): T {
  const [first, checks] = [chainsMade, [] as Chain[]];
  openChecks = checks;
  try {
    return make();
  } finally {
    openChecks = undefined;
    for (const check of checks) {
      if (lineOf(check).at(-1)!.number < first) check.guard(undefined);
      for (const { unjudged } of ancestorsOf([check])) unjudged.delete(check);
    }
  }
}

/** Returns a chain and those that it continues, back to its `from()`. */
export function lineOf(chain: Chain): readonly Chain[] {
  const line = [chain];
  for (const { link } of line) if ("of" in link) line.push(link.of);
  return line;
}

/** Returns the chains and all that they use. */
export function ancestorsOf(chains: readonly Chain[]): ReadonlySet<Chain> {
  const found = new Set(chains);
  for (const chain of found) for (const used of usedBy(chain)) found.add(used);
  return found;
}

export function usedBy({ link, round }: Chain): readonly Chain[] {
  const used = [...("of" in link ? [link.of] : []), ...(round?.loop ? [round.loop] : [])];
  const given =
    link.type === "step"
      ? link.given
      : link.type === "loop"
        ? link.rounds.map(({ returned }) => returned)
        : [];
  for (const each of given) withChainsReplaced(each, (chain) => used.push(chain));
  return used;
}

/** An argument is a chain, has chains as its fields, or has them in a field such as `side`. Any other keeps its identity. */
export function withChainsReplaced(given: unknown, replace: (chain: Chain) => unknown, depth = 2): unknown {
  if (given instanceof Chain) return replace(given);
  if (depth === 0 || Object.prototype.toString.call(given) !== "[object Object]") return given;
  const entries = Object.entries(given as object);
  const replaced = entries.map(
    ([name, value]) => [name, withChainsReplaced(value, replace, depth - 1)] as const,
  );
  return replaced.every(([, value], n) => Object.is(value, entries[n]![1]))
    ? given
    : Object.fromEntries(replaced);
}

/** Implements `from()`. @throws `USAGE` */
export function chainFrom(runner: ChainRunner, given: unknown, format?: unknown): Chain {
  return given instanceof Chain && format === undefined ? given : new Chain(inputOf(given, format), runner);
}

function inputOf(given: unknown, format: unknown): ChainInput {
  const kindOf = (each: unknown): string | undefined =>
    (each as Partial<Reader<unknown>> | undefined)?.reader?.kind;
  const usage = (text: string): FanfoldError => new FanfoldError("USAGE", `from() ${text}.`);
  const isGuess = Object.hasOwn(Object(format), "guess");
  if (format !== undefined && !isGuess && (kindOf(format) ?? "source") === "source")
    throw usage(`takes a reader such as csv() as its second argument, not ${shown(format)}`);
  if (given === "-" || (format !== undefined && isBytes(given))) {
    if (isGuess) return { type: "bytes", bytes: given, format: undefined, corrected: format as Guess };
    const { reader } = (format ?? {}) as Partial<Reader<unknown>>;
    if (reader && (reader.table || reader.folders || reader.newFiles || reader.kind === "files"))
      throw usage("needs a path for a reader of folders or tables, not bytes");
    return { type: "bytes", bytes: given, format: format as Reader<unknown> | undefined };
  }
  if (pathOf(given) !== undefined || format !== undefined) {
    const paths = [given].flat().map(pathOf);
    if (paths.length === 0 || !paths.every((path): path is string => Boolean(path)))
      throw usage(
        `takes a path or, with a reader, a list of paths, a stream of bytes, a Buffer or a Blob, not ${shown(given)}`,
      );
    if (isGuess) return { type: "files", paths, format: undefined, corrected: format as Guess };
    return { type: "files", paths, format: format as Reader<unknown> | undefined };
  }
  if (Symbol.iterator in Object(given) || Symbol.asyncIterator in Object(given))
    return { type: "rows", rows: given as Iterable<unknown> };
  if (isBytes(given))
    throw usage("needs a reader for bytes, as in from(bytes, csv()) or from(bytes, guess())");
  if (kindOf(given) === "source") return { type: "source", format: given as Source<unknown> };
  const own = kindOf(given) && ownPathsOf(given as object);
  if (own) return { type: "files", paths: own, format: given as Reader<unknown> };
  if (kindOf(given) !== undefined)
    throw usage('needs the path before the reader, as in from("sales.csv", csv())');
  throw usage(
    `takes a path, a source or an iterable of rows, not ${isPromiseObject(given) ? "a promise; wait for it first" : shown(given)}`,
  );
}

function isBytes(given: unknown): given is object {
  // A chain gives rows, and readline gives lines without their ends.
  if (typeof given !== "object" || given === null || given instanceof Chain || "question" in given)
    return false;
  return (
    [Symbol.asyncIterator, "getReader", "byteLength"].some((name) => name in given) ||
    ("stream" in given && "size" in given)
  );
}

function pathOf(given: unknown): string | undefined {
  return typeof given === "string" || Object.prototype.toString.call(given) === "[object URL]"
    ? String(given)
    : undefined;
}

/** In a job, two functions of the bundle are between the user's code and `chainLoop`. */
const loopFrames = 3;

/** Implements `repeat()`. It calls `round` at once for every round, as the tool of a plan does. @throws `USAGE` */
export function chainLoop(
  name: string,
  start: unknown,
  most: number,
  round: (last: never, number: number) => unknown,
): Chain {
  if (!(start instanceof Chain))
    throw new FanfoldError(
      "USAGE",
      "repeat() must start with a chain or a value(). In a pipeline, take repeat from the second argument of plan.",
    );
  if (!Number.isInteger(most) || most < 1 || most > stepsMax)
    throw new FanfoldError("USAGE", `repeat("${name}") takes 1 to ${stepsMax} rounds, not ${shown(most)}.`);
  const outer = openRound;
  const rounds = Array.from({ length: most }, (): ChainRound => ({}));
  try {
    for (const [index, each] of rounds.entries()) {
      openRound = each;
      each.returned = round(new Chain({ type: "last" }, start.runner) as never, index + 1);
    }
  } finally {
    openRound = outer;
  }
  const loop = new Chain({ type: "loop", of: start, name, rounds }, start.runner);
  chainSites.set(loop, new CallSite(loopFrames, chainLoop));
  for (const each of rounds) each.loop = loop;
  return loop;
}

const argumentCharsMax = 60;

function codeOf(link: Link): string {
  switch (link.type) {
    case "files":
      // The query of a URL may be a credential.
      return `from(${link.paths.map((path) => JSON.stringify(withoutQuery(path))).join(", ")})`;
    case "source":
      return `from(${link.format.reader.name}(…))`;
    case "bytes":
      return link.bytes === "-" ? 'from("-")' : "from(bytes)";
    case "rows":
      return "from(rows)";
    case "value":
      return `value(${argumentCode(link.value)})`;
    case "step":
      return `.${link.method}(${link.given.map(argumentCode).join(", ")})`;
    case "branch":
      return `.${link.label}`;
    case "loop":
      return `repeated as "${link.name}", in up to ${link.rounds.length} rounds`;
    case "last":
      return "the previous round";
  }
}

function argumentCode(given: unknown): string {
  if (given instanceof Chain) {
    let { link } = given;
    while ("of" in link) link = link.of.link;
    return codeOf(link) + (link === given.link ? "" : "…");
  }
  if (Array.isArray(given)) return `[${given.slice(0, 10).map(shown).join(", ")}]`;
  if (typeof given === "object" && given !== null) return `{ ${Object.keys(given).join(", ")} }`;
  const text = typeof given === "string" ? JSON.stringify(given) : String(given).replace(/\s+/g, " ");
  return text.length > argumentCharsMax ? `${text.slice(0, argumentCharsMax)}…` : text;
}
