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
    if (!this.#known.has(f)) {
      const own = this.#ownPartOf(this.#hidden.scriptOf(f));
      this.#known.set(f, typeof own === "string" ? own.includes(Function.prototype.toString.call(f)) : own);
    }
    return this.#known.get(f)!;
  }

  #ownPartOf(scriptId: string | undefined): boolean | string {
    if (scriptId === undefined) return false;
    if (!this.#scripts.has(scriptId)) {
      const { url, source } = this.#hidden.script(scriptId);
      const path = url.startsWith("file:") ? fileURLToPath(url) : url;
      const isEngine = path.includes(engineRoot) && path.includes("/dist/");
      const isOwn = !isEngine && !/^node:|[/\\]node_modules[/\\]/.test(path);
      this.#scripts.set(scriptId, bundleParts(source).engine === "" ? isOwn : ownModules(source).own);
    }
    return this.#scripts.get(scriptId)!;
  }
}
