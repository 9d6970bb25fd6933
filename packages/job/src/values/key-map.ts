import { identityOf } from "./key-order.js";

/**
 * A map that compares keys by value, as a shuffle does, including tuples and dates. `toMap()` returns one if
 * any key is an object.
 */
export class KeyMap extends Map<unknown, unknown> {
  readonly #keys = new Map<unknown, unknown>();

  constructor(pairs: Iterable<readonly [unknown, unknown]>) {
    super();
    for (const [key, value] of pairs) this.set(key, value);
  }

  override set(key: unknown, value: unknown): this {
    const known = this.#known(key);
    this.#keys.set(identityOf(key), known);
    return super.set(known, value);
  }

  override get(key: unknown): unknown {
    return super.get(this.#known(key));
  }

  override getOrInsert(key: unknown, value: unknown): unknown {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: unknown, compute: (key: unknown) => unknown): unknown {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key);
  }

  override has(key: unknown): boolean {
    return super.has(this.#known(key));
  }

  override delete(key: unknown): boolean {
    return super.delete(this.#known(key));
  }

  #known(key: unknown): unknown {
    return this.#keys.get(identityOf(key)) ?? key;
  }
}
