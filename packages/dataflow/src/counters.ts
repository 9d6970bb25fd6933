import { FanfoldError } from "@fanfold/job";
import { counterNameMax, countersMax } from "@fanfold/records";

export class Counters {
  readonly #values: Map<string, number> = new Map();

  /**
   * @throws `USER_CODE_FAILED` for an invalid name or a number that is not finite, `LIMIT_EXCEEDED` for too
   *   many names
   */
  add(name: string, n = 1): void {
    if (typeof name !== "string" || name === "" || name.length > counterNameMax) {
      throw new FanfoldError(
        "USER_CODE_FAILED",
        `a counter's name must be 1 to ${counterNameMax} characters`,
      );
    }
    // Messages between processes carry counter names as object keys, and `__proto__` would be lost there.
    if (name === "__proto__") {
      throw new FanfoldError("USER_CODE_FAILED", 'a counter cannot be named "__proto__"');
    }
    if (!Number.isFinite(n)) {
      throw new FanfoldError(
        "USER_CODE_FAILED",
        `counter "${name}" can only be incremented by a finite number`,
      );
    }
    const value = this.#values.get(name);
    if (value === undefined && this.#values.size >= countersMax) {
      throw new FanfoldError("LIMIT_EXCEEDED", `more than ${countersMax} counters`);
    }
    this.#values.set(name, (value ?? 0) + n);
  }

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  /** Returns the counters as an object, in which every name is an own property. */
  toRecord(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#values);
  }
}
