/** Validates the pairs that a job emits, and writes them to its main output. */
import { isPlainScalar, KeyEncoder, ValueEncoder } from "@fanfold/records";
import type { EmitTarget } from "../shuffle-spec.js";
import type { AttemptOutputs } from "./attempt-outputs.js";

export class MainOutput implements EmitTarget {
  readonly #outputs: AttemptOutputs;
  readonly #keys: KeyEncoder | undefined;
  readonly #values: ValueEncoder = new ValueEncoder();

  /**
   * Pairs from `map` must have valid shuffle keys, although no shuffle follows. `reduce` may emit any value
   * as a key.
   */
  constructor(outputs: AttemptOutputs, emitter: "map" | "reduce") {
    this.#outputs = outputs;
    this.#keys = emitter === "map" ? new KeyEncoder() : undefined;
  }

  emit(key: unknown, value: unknown): void {
    this.check(key, value);
    this.#outputs.writePair(key, value);
  }

  check(key: unknown, value: unknown): void {
    if (this.#keys !== undefined) this.#keys.encode(key);
    else if (!isPlainScalar(key)) this.#values.encode(key);
    if (!isPlainScalar(value)) this.#values.encode(value);
  }
}
