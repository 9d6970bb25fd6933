/**
 * Aggregates values before the shuffle by any aggregator that can merge its states. It holds a state per key, and passes the states on when
 * they outgrow their memory. They reach the reducer in input order, so aggregators such as `first()` give the same result as without it.
 */
import { type Aggregator, savedOf } from "@fanfold/job";
import { decodeKeyAt } from "../codec/key-decoder.js";
import { KeyEncoder } from "../codec/key-encoder.js";
import { latin1Slice } from "../codec/native-text.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import type { EmitTarget } from "../task/emitter.js";

interface Entry {
  state: unknown;
}

/** The heap that a key takes besides its state, and how much larger a state is on the heap than encoded. Both are rough. */
const entryBytes = 250;
const heapFactor = 8;
/** The size of the states is estimated after this many values, and then each time that their number has doubled. */
const valuesToFirstLook = 256;
const statesSampled = 32;
/** With fewer values per key than this, a full table is not worth its cost. */
const valuesPerKeyMin = 1.5;
/** A table that does not pay stays this small. It still joins neighbours with equal keys. */
const smallTableKeys = 512;

export class StateTable implements EmitTarget {
  readonly #by: Aggregator<unknown, unknown>;
  readonly #target: EmitTarget;
  readonly #bytesMax: number;
  /** Strings, numbers and the like are their own keys here. Dates, bytes and tuples are in the other map, by their encoding. */
  readonly #scalars = new Map<unknown, Entry>();
  readonly #encoded = new Map<string, Entry>();
  readonly #keys = new KeyEncoder();
  readonly #values = new ValueEncoder();
  #keysMax: number;
  #keyBytes = 0;
  #added = 0;
  #nextLook = valuesToFirstLook;

  constructor(by: Aggregator<unknown, unknown>, target: EmitTarget, bytesMax: number) {
    this.#by = by;
    this.#target = target;
    this.#bytesMax = bytesMax;
    this.#keysMax = Math.max(1, Math.floor(bytesMax / (2 * entryBytes)));
  }

  emit(key: unknown, value: unknown): void {
    const entry = this.#entryOf(key);
    entry.state = this.#by.add(entry.state as never, value);
    this.#added += 1;
    if (this.#added >= this.#nextLook) this.#look(entry);
  }

  check(key: unknown, value: unknown): void {
    this.#target.check(key, null);
    this.#by.add(this.#by.initial() as never, value);
  }

  /** Passes all states on. */
  flush(): void {
    for (const [key, { state }] of this.#scalars) this.#target.emit(key, savedOf(this.#by, state));
    for (const [text, { state }] of this.#encoded)
      this.#target.emit(decodeKeyAt(Buffer.from(text, "latin1"), 0, text.length), savedOf(this.#by, state));
    this.#scalars.clear();
    this.#encoded.clear();
    this.#keyBytes = 0;
    this.#added = 0;
    this.#nextLook = valuesToFirstLook;
  }

  #entryOf(key: unknown): Entry {
    if (typeof key !== "object" || key === null)
      return this.#scalars.get(key) ?? this.#add(this.#scalars, key, this.#keys.encode(key));
    const length = this.#keys.encode(key);
    const text = latin1Slice(this.#keys.bytes, 0, length);
    return this.#encoded.get(text) ?? this.#add(this.#encoded, text, length);
  }

  #add<K>(entries: Map<K, Entry>, key: K, keyBytes: number): Entry {
    const keys = this.#scalars.size + this.#encoded.size;
    if (keys >= this.#keysMax || this.#keyBytes > this.#bytesMax / 2) {
      if (this.#added < valuesPerKeyMin * keys) this.#keysMax = Math.min(this.#keysMax, smallTableKeys);
      this.flush();
    }
    const entry = { state: this.#by.initial() };
    entries.set(key, entry);
    this.#keyBytes += keyBytes;
    return entry;
  }

  /** The latest entry counts by itself, because a frequent key has the largest state. */
  #look(latest: Entry): void {
    this.#nextLook = 2 * this.#added;
    const keys = this.#scalars.size + this.#encoded.size;
    let [bytes, sampled] = [0, 0];
    for (const entry of (this.#scalars.size > 0 ? this.#scalars : this.#encoded).values()) {
      bytes += this.#bytesOf(entry);
      if (++sampled === statesSampled) break;
    }
    if (heapFactor * ((keys * bytes) / sampled + this.#bytesOf(latest)) > this.#bytesMax) this.flush();
  }

  #bytesOf({ state }: Entry): number {
    return this.#values.encode(savedOf(this.#by, state));
  }
}
