/**
 * Records the files, environment variables and services that a job's code has accessed in this process, both
 * while it was loaded and in the current task.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { type Access, type AccessObserver, type FileRead, valueOfVariable } from "./access-watch.js";
import { digestOf } from "./value-graph.js";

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

export class Observations implements AccessObserver {
  readonly hasPackages: boolean;
  phase: Phase = "loading";
  /** Digests of the files and variables that were read while loading. */
  readonly loaded: Map<string, string> = new Map();
  /**
   * The first access during loading whose result cannot be recorded in `loaded`, such as a read of the clock.
   */
  unrepeatable: Access | undefined;
  /**
   * Digests of the files that were opened during loading; `undefined` for one whose content is unknown. A
   * task may later read such a file by its descriptor, which is only a number in the hash of the code.
   */
  readonly opened: (string | undefined)[] = [];
  /**
   * Whether the code started an asynchronous read while loading. Its result may arrive after the code was
   * hashed.
   */
  hasLateReads = false;
  /**
   * The environment variables that any task has read. They count for all later tasks too, which may use a
   * value that an earlier one has kept.
   */
  readonly variables: Set<string> = new Set();
  /** The first outside access by the current task. `firstAccess` is the first by any task. */
  access: Access | undefined;
  firstAccess: Access | undefined;

  constructor(hasPackages: boolean) {
    this.hasPackages = hasPackages;
  }

  wants(access: Access): boolean {
    if (this.phase === "loading") return access !== this.unrepeatable;
    return this.phase !== "versioned" && this.access === undefined;
  }

  knows(variable: string): boolean {
    return this.phase === "loading" ? this.loaded.has(`$${variable}`) : this.variables.has(variable);
  }

  sawVariable(variable: string): void {
    if (this.phase === "loading")
      this.loaded.set(`$${variable}`, JSON.stringify([valueOfVariable(variable)]));
    else this.variables.add(variable);
  }

  saw(access: Access, read?: FileRead): void {
    const state = read === undefined || this.phase === "running" ? undefined : stateOf(read);
    const name = `${read?.method} ${String(read?.given[0])} ${state}`;
    if (this.phase !== "loading") {
      if (state !== undefined && this.loaded.has(name)) return;
      this.access = access;
      this.firstAccess ??= access;
      return;
    }
    if (state === undefined) this.unrepeatable ??= access;
    else this.loaded.set(name, "");
    if (read?.method.startsWith("open")) this.opened.push(state);
    const mayBeLate = access === "calls a service" || access === "starts a program";
    this.hasLateReads ||= mayBeLate || (read !== undefined && !read.method.endsWith("Sync"));
  }
}

/** Returns a digest of the result of a file operation; `undefined` if that cannot be determined. */
function stateOf({ method, given: [path, options], result }: FileRead): string | undefined {
  if (method.endsWith("Sync") && result instanceof Error)
    return String((result as NodeJS.ErrnoException).code);
  if (/^(?:readFile|exists|access|readlink|realpath)Sync$/.test(method))
    return digestOf(result instanceof Uint8Array ? result : String(result));
  const isDescribed = /^(?:readFile|open|createReadStream|readdir|stat|access)(?:Sync)?$/.test(method);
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
