/**
 * Records the files, environment variables and services that a job's code has accessed in this process, both
 * while it was loaded and in the current task.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import type { AccessObserver, FileRead } from "./access-watch.js";
import { type Caller, isCallRateGuard, placeOf } from "./callers.js";
import type { Access } from "./known-built-ins.js";
import { digestOf } from "./value-graph.js";
import { valueOfVariable } from "./variables.js";

/**
 * The phase in which an access of user code happens. `loading`: the top level and `plan` run for the first
 * time. `planning`: `plan` may run again, and may repeat its reads. `running`: a task runs. `versioned`: a
 * source reads a split whose version is known.
 */
export type Phase = "loading" | "planning" | "running" | "versioned";

/**
 * The largest file that is read a second time to hash its content. The content of a larger one counts as
 * unknown.
 */
const hashedBytesMax: number = 256 * 1024 * 1024;

export interface Sighting {
  readonly access: Access;
  readonly caller: Caller;
}

/** Returns a reason such as `reads the clock, in job.ts:12`. */
export function reasonOf({ access, caller }: Sighting, when = ""): string {
  return `${access}${when}, in ${placeOf(caller).slice(0, 200)}`;
}

export class Observations implements AccessObserver {
  hasOtherFiles: boolean;
  phase: Phase = "loading";
  /** The files and variables that were read while loading, each with every state in which it was read. */
  readonly loaded: Set<string> = new Set();
  /**
   * The first access during loading whose result cannot be recorded in `loaded`, such as a read of the clock.
   */
  unrepeatable: Sighting | undefined;
  /**
   * Digests of the files that were opened during loading; `undefined` for one whose content is unknown. A
   * task may later read such a file by its descriptor, which is only a number in the hash of the code.
   */
  readonly opened: (string | undefined)[] = [];
  /** The first asynchronous read that the code started while loading. Its result may arrive after the code was hashed. */
  lateRead: Sighting | undefined;
  /**
   * The variables that any task has read, with the value that it found first. They count for all later tasks too,
   * which may use a value that an earlier one has kept.
   */
  readonly variables: Map<string, string | undefined> = new Map();
  /** The first access of each kind by the current task, and by any task. */
  readonly ofTask: Map<Access, Sighting> = new Map();
  readonly ofAnyTask: Map<Access, Sighting> = new Map();
  readonly #bundle: string;
  #lines: readonly string[] | undefined;
  readonly #guards = new Map<string, boolean>();

  /** @param bundle the job's code */
  constructor(bundle: string, hasOtherFiles: boolean) {
    this.#bundle = bundle;
    this.hasOtherFiles = hasOtherFiles;
  }

  wants(access: Access): boolean {
    if (this.phase === "loading") return access !== "uses random numbers" || this.unrepeatable === undefined;
    return this.phase !== "versioned" && !this.ofTask.has(access);
  }

  knows(variable: string): boolean {
    return this.phase === "loading" ? this.loaded.has(readOf(variable)) : this.variables.has(variable);
  }

  needsNoClock(caller: Caller): boolean {
    const place = `${caller.line} ${caller.file}`;
    this.#lines ??= this.#bundle.split("\n");
    if (!this.#guards.has(place)) this.#guards.set(place, isCallRateGuard(caller, this.#lines));
    return this.#guards.get(place)!;
  }

  sawVariable(variable: string): void {
    if (this.phase === "loading") this.loaded.add(readOf(variable));
    else this.variables.set(variable, valueOfVariable(variable));
  }

  saw(access: Access, caller: Caller, read?: FileRead): void {
    const state = read === undefined || this.phase === "running" ? undefined : stateOf(read);
    const name = `${read?.method} ${String(read?.given[0])} ${state}`;
    const sighting = { access, caller };
    if (this.phase !== "loading") {
      if (state !== undefined && this.loaded.has(name)) return;
      this.ofTask.set(access, sighting);
      if (!this.ofAnyTask.has(access)) this.ofAnyTask.set(access, sighting);
      return;
    }
    if (state === undefined) this.unrepeatable ??= sighting;
    else this.loaded.add(name);
    if (read?.method.startsWith("open")) this.opened.push(state);
    const mayBeLate = access === "calls a service" || access === "starts a program";
    if (mayBeLate || (read !== undefined && !read.method.endsWith("Sync"))) this.lateRead ??= sighting;
  }
}

function readOf(variable: string): string {
  return JSON.stringify([variable, valueOfVariable(variable)]);
}

/** Returns a digest of the result of a file operation; `undefined` if that cannot be determined. */
function stateOf({ method, given: [path, options], result }: FileRead): string | undefined {
  if (method.endsWith("Sync") && result instanceof Error)
    return String((result as NodeJS.ErrnoException).code);
  if (/^(?:readFile|exists|access|readlink|realpath)Sync$/.test(method))
    return digestOf(result instanceof Uint8Array ? result : String(result));
  const isDescribed = /^(?:readFile|loadEnvFile|open|createReadStream|readdir|stat|access)(?:Sync)?$/.test(
    method,
  );
  const isRecursive = (options as { readonly recursive?: boolean } | undefined)?.recursive === true;
  if (!isDescribed || isRecursive || !(typeof path === "string" || path instanceof URL)) return undefined;
  try {
    const stats = statSync(path);
    if (method.startsWith("stat")) return [stats.size, stats.mtimeMs, stats.ctimeMs].join();
    if (stats.isDirectory())
      return digestOf(
        ...readdirSync(path, { withFileTypes: true }).map((each) => `${each.isFile()} ${each.name}`),
      );
    return stats.isFile() && stats.size <= hashedBytesMax ? digestOf(readFileSync(path)) : undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}
