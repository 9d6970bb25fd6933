/**
 * A job's code, loaded while its reads were observed, and the hash of each stage's code.
 *
 * The narrow hash covers the values that a stage can reach, so it also covers whatever loading has put into them. If it is unsure,
 * the hash is that of the whole bundle with the files and variables that loading has read. If those are unknown too, there is none.
 */
import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename } from "node:path";
import { bundleParts, type Compiled, type StageCode, StageCodes, type StageOfTask } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, isSwitchedOff } from "@fanfold/job";
import { observeWith, valueOfVariable, watchAccess } from "./access-watch.js";
import { isWrapper, noteGlobals, type Patch, patches } from "./built-ins.js";
import { Observations } from "./observations.js";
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
  /** Why the hash does not identify the code. */
  readonly doubt: string | undefined;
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

  /** @param load must evaluate the bundle anew @throws what `load` throws */
  static async load(bundlePath: string, load: () => Promise<LoadedCode>): Promise<ObservedJob> {
    const all = readFileSync(bundlePath, "utf8");
    // The source map and attached files follow the code.
    const end = all.lastIndexOf("\n//# sourceMappingURL=");
    const text = end < 0 ? all : all.slice(0, end);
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
    // Before any task can change a variable, so that every process gets the same hashes.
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
   * Returns why a task that has just run cannot be cached. Without an access of its own, it may still have used what an earlier
   * task or a late callback has left in a variable.
   */
  doubtAfter({ versions, isNarrow, parts }: HashedStage): string | undefined {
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
    // As in `map(Math.random)`, where no frame of the user's shows the access.
    const direct = code.functions.some(isWrapper) ? "reads outside data" : undefined;
    const doubtOf = (doubt: string | undefined): string | undefined =>
      code.versions.length > 0 ? undefined : doubt;
    if (narrow !== undefined) return { ...code, hash: narrow, isNarrow: true, doubt: doubtOf(direct) };
    const reads = [...loaded].map((entry) => JSON.stringify(entry)).sort();
    // A package is loaded once for all jobs, and native code reads files unseen.
    const unseen = hasPackages ? "uses an external package" : unrepeatable && `${unrepeatable} while loading`;
    const hash = digestOf(this.#text, this.#graph.hash(this.#patches) ?? "", ...reads);
    return { ...code, hash, isNarrow: false, doubt: doubtOf(direct ?? unseen) };
  }

  #patchesNow(): readonly Patch[] {
    return patches((text) => this.#text.includes(text));
  }
}

/** Whether a bundle imports anything but Node's own modules. */
function importsPackages(text: string): boolean {
  const imports = text.matchAll(/^import (?:[^"]*? from )?"([^"]*)"|(?<![\w$.])import\((?:"([^"]*)"\))?/gm);
  return text.includes("\n//# fanfoldPackages=") || [...imports].some(([, a, b]) => !isBuiltin(a ?? b ?? ""));
}

function engineNamesIn(text: string): ReadonlySet<string> {
  return new Set(Array.from(bundleParts(text).engine.matchAll(/^var ([\w$]+)/gm), ([, name]) => name!));
}

function runtimeOf(packages: readonly string[]): string {
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();
  const settings = ["TZ", "NODE_OPTIONS", "FANFOLD_KERNELS", "FANFOLD_ANALYSIS"].map(valueOfVariable);
  const { versions, platform, arch } = process;
  return digestOf(
    JSON.stringify([engineBuild(), versions, platform, arch, timeZone, locale, settings, packages]),
  );
}

/** The executor's file is named by its content, so it tells builds apart that have the same version number. */
function engineBuild(): string | undefined {
  const isProgram = (name: string): boolean => /^executor-[\da-f]+\.cjs$/.test(name);
  const own = basename(import.meta.url);
  // The folder may hold a newer build than the one that runs.
  return isProgram(own)
    ? own
    : readdirSync(new URL(".", import.meta.resolve("@fanfold/worker/executor"))).find(isProgram);
}
