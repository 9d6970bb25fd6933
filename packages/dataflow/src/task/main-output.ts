/** Takes the pairs of a job that go to its main output. */
import { KeyEncoder } from "../codec/key-encoder.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { isPlainScalar } from "../codec/value-tags.js";
import type { AttemptOutputs } from "./attempt-outputs.js";
import type { EmitTarget } from "./emitter.js";

export class MainOutput implements EmitTarget {
  readonly #outputs: AttemptOutputs;
  readonly #keys: KeyEncoder | undefined;
  readonly #values: ValueEncoder = new ValueEncoder();

  /** The keys of `map` must be keys, as if a shuffle followed. Those of `reduce` may be any values. */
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
