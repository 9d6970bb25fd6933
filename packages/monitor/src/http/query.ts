/** A strict parser for a URL's query string. Unknown names and invalid values are refused. */
import { FanfoldError } from "@fanfold/job";

export class Query {
  readonly #values = new Map<string, string>();
  readonly #read = new Set<string>();

  /** @throws `USAGE` for a name that comes twice. */
  constructor(search: string) {
    for (const [name, value] of new URLSearchParams(search)) {
      if (this.#values.has(name)) throw new FanfoldError("USAGE", `The parameter "${name}" is given twice.`);
      this.#values.set(name, value);
    }
  }

  text(name: string): string | undefined {
    this.#read.add(name);
    return this.#values.get(name);
  }

  /** @throws `USAGE` */
  whole(name: string): number | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    if (/^\d{1,15}$/.test(value)) return Number(value);
    throw new FanfoldError("USAGE", `The parameter "${name}" must be a whole number.`);
  }

  /** Call it after reading all known parameters. @throws `USAGE` if others remain. */
  refuseOthers(): void {
    for (const name of this.#values.keys()) {
      if (!this.#read.has(name))
        throw new FanfoldError("USAGE", `Unknown parameter "${name.slice(0, 100)}".`);
    }
  }
}
