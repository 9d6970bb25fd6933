/** Tells the functions of a user's own files from those of packages, Node and Fanfold, in a script as well as in a job's bundle. */
import { fileURLToPath } from "node:url";
import { bundleParts, ownModules } from "@fanfold/planner";
import { engineRoot } from "./engine-root.js";
import type { HiddenState } from "./hidden-state.js";

export class UsersCode {
  readonly #hidden: HiddenState;
  readonly #known = new Map<object, boolean>();
  /** For each script: whether it is the user's, or else the user's part of a bundle. */
  readonly #scripts = new Map<string, boolean | string>();

  constructor(hidden: HiddenState) {
    this.#hidden = hidden;
  }

  has(f: object): boolean {
    return this.#known.getOrInsertComputed(f, () => {
      const own = this.#ownPartOf(this.#hidden.scriptOf(f));
      return typeof own === "string" ? own.includes(Function.prototype.toString.call(f)) : own;
    });
  }

  #ownPartOf(scriptId: string | undefined): boolean | string {
    if (scriptId === undefined) return false;
    return this.#scripts.getOrInsertComputed(scriptId, () => {
      const { url, source } = this.#hidden.script(scriptId);
      const path = url.startsWith("file:") ? fileURLToPath(url) : url;
      const isEngine = path.includes(engineRoot) && path.includes("/dist/");
      const isOwn = !isEngine && !/^node:|[/\\]node_modules[/\\]/.test(path);
      return bundleParts(source).engine === "" ? isOwn : ownModules(source).own;
    });
  }
}
