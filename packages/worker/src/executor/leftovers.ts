/** Finds what jobs have left in this process that loading a bundle anew does not reset. */
import { createRequire } from "node:module";
import { patches } from "@fanfold/reuse";
import { hasLastingLoads } from "./load-job.js";

const { cache } = createRequire(import.meta.url);

/** Create it before any user code runs, and after `noteGlobals`. */
export class Leftovers {
  readonly #ownModules: ReadonlySet<string> = new Set(Object.keys(cache));
  /** Incremental jobs replace `process.env` by a proxy that observes reads. */
  readonly #environment = process.env;
  readonly #ownVariables = JSON.stringify(process.env);
  readonly #ownConnections = connectionCount();
  #checked = "";

  /** Call it after each attempt. */
  areThere(jobStart: string): boolean {
    if (Object.keys(cache).some((file) => !this.#ownModules.has(file) && !file.includes("lz4-napi")))
      return true;
    // Each load could open them again, until the server refuses or the port is taken.
    if (connectionCount() > this.#ownConnections) return true;
    // The other checks are too slow for every attempt.
    const state = `${jobStart} ${Reflect.ownKeys(globalThis).length}`;
    if (state === this.#checked) return false;
    this.#checked = state;
    // A loader of `.env` files keeps the variables that are already set.
    if (JSON.stringify(this.#environment) !== this.#ownVariables) return true;
    return hasLastingLoads() || patches(() => false).length > 0;
  }
}

/** Counts the sockets, servers and child processes that keep this process alive. */
function connectionCount(): number {
  return process.getActiveResourcesInfo().filter((kind) => /^(?:TCP|UDP|Process)/.test(kind)).length;
}
