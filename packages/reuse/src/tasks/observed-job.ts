/**
 * Loads a job's code while observing what it reads, and computes a hash of each stage's code.
 *
 * The preferred, *narrow* hash covers only the values that a stage can reach, including any data that loading
 * has put into them. If that hash cannot be computed, the hash covers the whole bundle, with the files and
 * environment variables that were read during loading. If those are unknown too, the stage cannot be cached.
 *
 * A version stands for whatever the steps before it read. So these rules apply only to a stage's other steps.
 */

import { type Compiled, type StageOfTask, targetOf } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, isSwitchedOff } from "@fanfold/job";
import { bundleParts } from "@fanfold/planner";
import { observeWith, watchAccess } from "../tracking/access-watch.js";
import { builtInName, isWrapper, noteGlobals, type Patch, patches } from "../tracking/built-ins.js";
import { codeOf, importsOf, listedPackages } from "../tracking/bundle-text.js";
import { type Entry, placeOf } from "../tracking/callers.js";
import { type Access, accesses, accessesThrough } from "../tracking/known-built-ins.js";
import { Observations, reasonOf, type Sighting } from "../tracking/observations.js";
import { runtimeOf } from "../tracking/runtime.js";
import { digestOf, ValueGraph } from "../tracking/value-graph.js";
import { fileOfModule } from "../tracking/variables.js";
import { watcherProof } from "../tracking/watcher-proof.js";
import { type StageCode, StageCodes } from "./stage-code.js";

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
  /** The kinds of access that may come from a step without a version. */
  readonly risks: ReadonlySet<Access>;
  /** Whether the values that those steps can reach are hashed. */
  readonly isRestHashed: boolean;
}

interface Loading {
  readonly text: string;
  readonly seen: Observations;
  /** An external package that the bundle imports. */
  readonly external: string | undefined;
  /** Why accesses may go unseen; `undefined` if the watcher has been shown to work. */
  readonly whyUnwatched: string | undefined;
}

export class ObservedJob {
  readonly code: LoadedCode;
  readonly seen: Observations;
  /** Identifies Fanfold, Node, outside packages, the time zone and the locale. */
  readonly runtime: string;
  readonly #loading: Loading;
  readonly #engineNames: ReadonlySet<string>;
  readonly #graph: ValueGraph;
  readonly #codes: StageCodes;
  readonly #patches: readonly Patch[];
  readonly #stages = new Map<number | string, HashedStage>();
  #origin: string | undefined;

  /**
   * Loads a job while its accesses are observed.
   *
   * @param load loads the job, and must evaluate the bundle anew
   * @throws what `load` throws
   */
  static async load(bundlePath: string, load: () => Promise<LoadedCode>): Promise<ObservedJob> {
    const text = codeOf(bundlePath);
    // An optional package that is not installed reads nothing.
    const isAbsent = (name: string): boolean =>
      /^[@\w][\w@./-]*$/.test(name) && fileOfModule(name, bundlePath) === undefined;
    const external = listedPackages(text)[0] ?? importsOf(text).find((name) => !isAbsent(name));
    const seen = new Observations(text, external !== undefined);
    noteGlobals();
    observeWith(undefined);
    const unwatchable = watchAccess(text, seen.hasOtherFiles);
    const isProven = await watcherProof();
    observeWith(seen);
    const code = await load();
    const untracked = isProven() ? unwatchable() : runtimeName();
    observeWith(seen);
    seen.phase = "planning";
    const whyUnwatched = untracked && `cannot be tracked, with ${untracked}`;
    return new ObservedJob(code, { text, seen, external, whyUnwatched });
  }

  private constructor(code: LoadedCode, loading: Loading) {
    this.code = code;
    this.seen = loading.seen;
    this.runtime = runtimeOf(code.packages);
    this.#loading = loading;
    this.#engineNames = engineNamesIn(loading.text);
    this.#graph = new ValueGraph(this.#engineNames);
    this.#codes = new StageCodes(code.compiled);
    this.#patches = this.#patchesNow();
    // Read the job's values now, before any task can change a variable, so that every process gets the same
    // hashes.
    if (!isSwitchedOff("analysis")) this.#graph.visit([this.#patches, code.params, ...this.#codes.all]);
  }

  stage(stage: StageOfTask): HashedStage {
    const name = stage.steps === undefined ? stage.kind : JSON.stringify(stage.steps);
    return this.#stages.getOrInsertComputed(name, () => this.#hashed(this.#codes.of(stage)));
  }

  /**
   * Returns why a task that has just run cannot be cached; `undefined` if it can. Even a task that made no
   * outside access may have used data that an earlier task or a late callback has left in a variable.
   */
  whyUncachedAfter({ unversioned, risks, isRestHashed }: HashedStage): string | undefined {
    const { ofTask, ofAnyTask, lateRead } = this.seen;
    const firstOf = (all: Iterable<Sighting>): Sighting | undefined =>
      [...all].find(({ access }) => risks.has(access));
    const [own, earlier] = [firstOf(ofTask.values()), firstOf(ofAnyTask.values())];
    if (own !== undefined || !isRestHashed) return earlier && reasonOf(own ?? earlier);
    if (unversioned === undefined || (earlier === undefined && lateRead === undefined)) return undefined;
    const before = this.#graph.hash([unversioned, this.#patches], "usersChildren");
    const now = new ValueGraph(this.#engineNames).hash([unversioned, this.#patchesNow()], "usersChildren");
    if (now !== undefined && now === before) return undefined;
    return earlier === undefined ? `loads data late, in ${placeOf(lateRead!.caller)}` : reasonOf(earlier);
  }

  /** Identifies the bundle, and the files and variables that it has read while loading. */
  get origin(): string {
    this.#origin ??= digestOf(this.#loading.text, ...[...this.seen.loaded].sort());
    return this.#origin;
  }

  /** Returns why the job's values may differ between two loads with the same `origin`. */
  whyUnrepeatable(): string | undefined {
    const { unrepeatable } = this.seen;
    return unrepeatable && reasonOf(unrepeatable, " while loading");
  }

  #hashed(code: StageCode): HashedStage {
    const { unversioned, parts, functions } = code;
    const narrow = this.#narrowHash(parts);
    // A stage with a version is cached even if loading is not repeatable, so its other steps need their own hash.
    const rest = unversioned === parts || narrow !== undefined ? narrow : this.#narrowHash(unversioned);
    const hash = narrow ?? digestOf(this.origin, this.#graph.hash(this.#patches) ?? "", rest ?? "");
    const isRestHashed = rest !== undefined;
    const hashed = { ...code, hash, isNarrow: narrow !== undefined, isRestHashed };
    if (unversioned === undefined) return { ...hashed, risks: new Set(), whyUncached: undefined };
    const { external, whyUnwatched } = this.#loading;
    const risks =
      unversioned === parts && whyUnwatched === undefined ? new Set(accesses) : this.#risksOf(unversioned);
    // A step's function may itself be a watched built-in, as in `map(Math.random)`. No user code is then on
    // the stack, so the access would go unnoticed.
    const direct = functions
      .map((each) => (typeof each === "function" ? targetOf(each as Entry) : undefined))
      .find(isWrapper);
    const whyUncached =
      (direct && `reads outside data, with ${builtInName(direct) ?? direct.name}`) ??
      (risks.size > 0 || !isRestHashed ? whyUnwatched : undefined) ??
      // The reads of external packages cannot be tracked: a package is loaded once for all jobs, and native
      // code reads files unobserved.
      (isRestHashed
        ? undefined
        : external
          ? `uses an external package, ${external.slice(-200)}`
          : this.whyUnrepeatable());
    return { ...hashed, risks, whyUncached };
  }

  #narrowHash(parts: unknown): string | undefined {
    const { opened } = this.seen;
    if (isSwitchedOff("analysis") || opened.includes(undefined)) return undefined;
    return this.#graph.hash([parts, this.#patches, this.code.params, opened]);
  }

  /** Returns the kinds of access for which these values hold a built-in. */
  #risksOf(parts: unknown): ReadonlySet<Access> {
    const roots = [parts, this.#patches, this.code.params];
    const names = isSwitchedOff("analysis") ? undefined : this.#graph.builtInsOf(roots);
    return new Set(names === undefined ? accesses : [...names].flatMap(accessesThrough));
  }

  #patchesNow(): readonly Patch[] {
    return patches((text) => this.#loading.text.includes(text));
  }
}

/** Hashes what a job does with its rows. Equal hashes prove equal behaviour; `undefined` proves nothing. */
export function hashOfSteps(compiled: Compiled, bundle: string): string | undefined {
  noteGlobals();
  const parts = [new StageCodes(compiled).all, compiled.sinks];
  return new ValueGraph(engineNamesIn(bundle)).hash(parts, "usersChildren");
}

function runtimeName(): string {
  const { bun, deno, node } = process.versions;
  return bun ? `Bun ${bun}` : deno ? `Deno ${deno}` : `Node ${node}`;
}

function engineNamesIn(text: string): ReadonlySet<string> {
  return new Set(Array.from(bundleParts(text).engine.matchAll(/^var ([\w$]+)/gm), ([, name]) => name!));
}
