import { currentStoreRun } from "../store-run.js";
import { copiedVariables, liveVariables, type Variables } from "../store-variables.js";

/** A script may alternate between accounts. One that renews its own keys never returns to earlier ones. */
const sourcesMax = 16;

/** @param afterSearch must be called after each search for credentials */
type MakeSource<Source> = (variables: Variables, afterSearch: () => void) => Source;

/** Keeps a source of credentials for each setting of a store's variables, so that runs with the same ones share its tokens. */
export class AccessSources<Source> {
  readonly #names: RegExp;
  readonly #make: MakeSource<Source>;
  /** The least recently used first. */
  readonly #shared = new Map<string, Source>();
  readonly #ofRuns = new WeakMap<Variables, Source>();

  constructor(names: RegExp, make: MakeSource<Source>) {
    this.#names = names;
    this.#make = make;
  }

  /** Returns the source for the variables of the current run, or else of the process. */
  current(): Source {
    const variables = currentStoreRun()?.variables;
    if (variables === undefined) return this.#sourceFor(liveVariables());
    return this.#ofRuns.getOrInsertComputed(variables, () => this.#sourceFor(variables));
  }

  #sourceFor(given: Variables): Source {
    const variables = copiedVariables(given, this.#names);
    const key = JSON.stringify(variables);
    // The clouds' libraries read the process's variables themselves. If those have changed, later runs must not get that identity.
    const afterSearch = (): void => {
      if (JSON.stringify(copiedVariables(liveVariables(), this.#names)) !== key) this.#shared.delete(key);
    };
    const source = this.#shared.get(key) ?? this.#make(variables, afterSearch);
    this.#shared.delete(key);
    this.#shared.set(key, source);
    if (this.#shared.size > sourcesMax) this.#shared.delete(this.#shared.keys().next().value!);
    return source;
  }
}
