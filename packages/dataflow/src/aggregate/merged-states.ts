/**
 * Merges all partial results of each key that leaves a merge into one record. A kernel does most keys, and JavaScript
 * the others. Both give the same bytes, so that a segment does not depend on the machine that wrote it.
 */

import type { Kernel } from "@fanfold/records";
import { copyBuffer, decodeKeyAt, ValueEncoder } from "@fanfold/records";
import { looseBytes } from "../segment/block-gatherer.js";
import { lengthMask, type PlaceSource, placesMax, placeWords } from "../segment/places-stream.js";
import { thrownByUser } from "../user-error.js";
import { cellKinds } from "./accumulator.js";
import type { Accumulators } from "./accumulators.js";

/** The most numbers in a state that the kernel has room for. */
export const stateCellsMax = 64;
const doubleBytes = 9;
const placeBytes: number = 4 * placeWords;

export class MergedStates implements PlaceSource {
  readonly kernel: Kernel;
  readonly placesAt: number;
  readonly #source: PlaceSource;
  readonly #states: Accumulators;
  readonly #width: number;
  readonly #kindsAt: number;
  readonly #valuesAt: number;
  readonly #encoder = new ValueEncoder();
  /** The memory for a record that JavaScript has merged. */
  #room = { at: 0, bytes: 0 };
  /** The size of the source's batch, and how many of its places are merged. */
  #count = 0;
  #next = 0;

  /** @param states must have `kinds` */
  constructor(source: PlaceSource, states: Accumulators) {
    const [{ kernel }, kinds] = [source, states.kinds!];
    this.kernel = kernel;
    this.#source = source;
    this.#states = states;
    this.#width = kinds.length;
    this.#kindsAt = kernel.allocate(kinds.length);
    for (const [n, kind] of kinds.entries()) kernel.bytes[this.#kindsAt + n] = cellKinds.indexOf(kind);
    this.placesAt = kernel.allocate(placesMax * placeBytes);
    this.#valuesAt = kernel.allocate(placesMax * (1 + doubleBytes * kinds.length) + looseBytes);
  }

  nextPlaces(): number {
    if (!this.#hasPlace()) return 0;
    const { calls } = this.kernel;
    const left = this.#count - this.#next;
    const keys = calls.mergeStates(
      this.#placeAt,
      left,
      this.#kindsAt,
      this.#width,
      this.#valuesAt,
      this.placesAt,
    );
    this.#next += calls.mergedStates();
    if (keys > 0) return keys;
    this.#mergeKey();
    return 1;
  }

  get #placeAt(): number {
    return this.#source.placesAt + this.#next * placeBytes;
  }

  /** Whether a record is left. It may fetch the next batch, which invalidates the places that were returned. */
  #hasPlace(): boolean {
    if (this.#next === this.#count) [this.#count, this.#next] = [this.#source.nextPlaces(), 0];
    return this.#count > 0;
  }

  /** Merges the records of the next key, which may span batches, into the first place. */
  #mergeKey(): void {
    const [{ kernel }, states, encoder] = [this, this.#states, this.#encoder];
    const word = (index: number): number => kernel.bytes.readUInt32LE(this.#placeAt + 4 * index);
    const key = Buffer.from(kernel.bytes.subarray(word(0), word(0) + (word(1) & lengthMask)));
    states.size = 0;
    states.growTo(1);
    try {
      do {
        states.merge(0, kernel.bytes, word(2), word(2) + word(3));
        this.#next += 1;
      } while (this.#hasPlace() && word(1) > lengthMask);
      states.write(0, encoder);
    } catch (thrown) {
      throw thrownByUser(thrown, { function: "combine", key: decodeKeyAt(key, 0, key.length) });
    }
    const bytes = key.length + encoder.length + looseBytes;
    if (bytes > this.#room.bytes) this.#room = { at: kernel.allocate(2 * bytes), bytes: 2 * bytes };
    const { at } = this.#room;
    copyBuffer(key, kernel.bytes, at);
    copyBuffer(encoder.bytes, kernel.bytes, at + key.length, 0, encoder.length);
    kernel.words(this.placesAt, placeWords).set([at, key.length, at + key.length, encoder.length]);
  }
}
