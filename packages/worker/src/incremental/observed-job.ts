/**
 * Loads a job's code while observing what it reads, and computes a hash of each stage's code.
 *
 * The preferred, *narrow* hash covers only the values that a stage can reach, including any data that loading
 * has put into them. If that hash cannot be computed, the hash covers the whole bundle, with the files and
 * environment variables that were read during loading. If those are unknown too, the stage cannot be cached.
 */
import { bundleParts, type Compiled, type StageCode, StageCodes, type StageOfTask } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, isSwitchedOff } from "@fanfold/job";
import { codeOf, importsPackages } from "../bundle-text.js";
import { observeWith, watchAccess } from "./access-watch.js";
import { isWrapper, noteGlobals, type Patch, patches } from "./built-ins.js";
import { Observations } from "./observations.js";
import { runtimeOf } from "./runtime.js";
import { digestOf, ValueGraph } from "./value-graph.js";

export interface LoadedCode {
  readonly definition: AnyJob | AnyPipeline;
  readonly params: unknown;
  readonly compiled: Compiled;
  /** The names and versions of the packages outside the bundle. */
  readonly packages: readonly string[];
}

export interface HashedStage extends StageCode {
  readonly hash: string;
  readonly isNarrow: boolean;
  /**
   * Why the hash may stay the same although the code behaves differently; `undefined` if the hash is
   * reliable.
   */
  readonly whyUncached: string | undefined;
}

export class ObservedJob {
  readonly code: LoadedCode;
  readonly seen: Observations;
  /** Identifies Fanfold, Node, outside packages, the time zone and the locale. */
  readonly runtime: string;
  readonly #text: string;
  readonly #engineNames: ReadonlySet<string>;
  readonly #graph: ValueGraph;
  readonly #codes: StageCodes;
  readonly #patches: readonly Patch[];
  readonly #stages = new Map<number | string, HashedStage>();

  /**
   * Loads a job while its accesses are observed.
   *
   * @param load loads the job, and must evaluate the bundle anew
   * @throws what `load` throws
   */
  static async load(bundlePath: string, load: () => Promise<LoadedCode>): Promise<ObservedJob> {
    const text = codeOf(bundlePath);
    const seen = new Observations(importsPackages(text));
    noteGlobals();
    watchAccess(text, seen.hasPackages);
    observeWith(seen);
    const code = await load();
    seen.phase = "planning";
    return new ObservedJob(text, code, seen);
  }

  private constructor(text: string, code: LoadedCode, seen: Observations) {
    this.code = code;
    this.seen = seen;
    this.runtime = runtimeOf(code.packages);
    this.#text = text;
    this.#engineNames = engineNamesIn(text);
    this.#graph = new ValueGraph(this.#engineNames);
    this.#codes = new StageCodes(code.compiled);
    this.#patches = this.#patchesNow();
    // Read the job's values now, before any task can change a variable, so that every process gets the same
    // hashes.
    if (!isSwitchedOff("FANFOLD_ANALYSIS"))
      this.#graph.visit([this.#patches, code.params, ...this.#codes.all]);
  }

  stage(stage: StageOfTask): HashedStage {
    const name = stage.steps === undefined ? stage.kind : JSON.stringify(stage.steps);
    const known = this.#stages.get(name) ?? this.#hashed(this.#codes.of(stage));
    this.#stages.set(name, known);
    return known;
  }

  /**
   * Returns why a task that has just run cannot be cached; `undefined` if it can. Even a task that made no
   * outside access may have used data that an earlier task or a late callback has left in a variable.
   */
  whyUncachedAfter({ versions, isNarrow, parts }: HashedStage): string | undefined {
    const { access, firstAccess, hasLateReads } = this.seen;
    if (versions.length > 0) return undefined;
    if (access !== undefined || !isNarrow) return access ?? firstAccess;
    if (firstAccess === undefined && !hasLateReads) return undefined;
    const before = this.#graph.hash([parts, this.#patches], "usersChildren");
    const now = new ValueGraph(this.#engineNames).hash([parts, this.#patchesNow()], "usersChildren");
    return now !== undefined && now === before ? undefined : (firstAccess ?? "loads data late");
  }

  #hashed(code: StageCode): HashedStage {
    const { loaded, opened, unrepeatable, hasPackages } = this.seen;
    const roots = [code.parts, this.#patches, this.code.params, opened];
    const narrow =
      isSwitchedOff("FANFOLD_ANALYSIS") || opened.includes(undefined) ? undefined : this.#graph.hash(roots);
    // A step's function may itself be a watched built-in, as in `map(Math.random)`. No user code is then on
    // the stack, so the access would go unnoticed.
    const direct = code.functions.some(isWrapper) ? "reads outside data" : undefined;
    const unlessVersioned = (whyUncached: string | undefined): string | undefined =>
      code.versions.length > 0 ? undefined : whyUncached;
    if (narrow !== undefined)
      return { ...code, hash: narrow, isNarrow: true, whyUncached: unlessVersioned(direct) };
    const reads = [...loaded].map((entry) => JSON.stringify(entry)).sort();
    // The reads of external packages cannot be tracked: a package is loaded once for all jobs, and native
    // code reads files unobserved.
    const unseen = hasPackages ? "uses an external package" : unrepeatable && `${unrepeatable} while loading`;
    const hash = digestOf(this.#text, this.#graph.hash(this.#patches) ?? "", ...reads);
    return { ...code, hash, isNarrow: false, whyUncached: unlessVersioned(direct ?? unseen) };
  }

  #patchesNow(): readonly Patch[] {
    return patches((text) => this.#text.includes(text));
  }
}

function engineNamesIn(text: string): ReadonlySet<string> {
  return new Set(Array.from(bundleParts(text).engine.matchAll(/^var ([\w$]+)/gm), ([, name]) => name!));
}
