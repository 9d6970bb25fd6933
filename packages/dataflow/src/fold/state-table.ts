/**
 * Aggregates values before the shuffle by any aggregator that can merge its states. It holds a state per key, and passes the states on when
 * they outgrow their memory. They reach the reducer in input order, so aggregators such as `first()` give the same result as without it.
 */
import { type Aggregator, copyOf, savedOf } from "@fanfold/job";
import { KeyEncoder } from "../codec/key-encoder.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { KeyIndex } from "../group/key-index.js";
import type { EmitTarget } from "../task/emitter.js";
import { compiledAggregator, methodOf } from "./compiled-aggregator.js";

/** The heap that a key takes besides its state, and how much larger a state is on the heap than encoded. Both are rough. */
const entryBytes = 250;
const heapFactor = 8;
/** The size of the states is estimated after this many values, and then each time that their number has doubled. */
const valuesToFirstLook = 256;
const statesSampled = 32;
/** A table grows beyond this many keys only if it has found earlier keys again, and not just the latest. */
const trialKeys = 16_384;
/** With fewer such values per key than this, a large table is not worth its cost. */
const returnsPerKeyMin = 1 / 128;
/** A table that does not pay stays this small, so that its states die young. It still joins neighbours with equal keys. */
const smallTableKeys = 256;
/** After so many small tables, a large one is tried again. */
const smallTables = 1024;

export class StateTable implements EmitTarget {
  readonly #by: Aggregator<unknown, unknown>;
  /** The aggregator's `add`. Code that reads it from there would be optimized anew for each task. */
  readonly #addTo: Aggregator<unknown, unknown>["add"];
  readonly #target: EmitTarget;
  readonly #bytesMax: number;
  readonly #keysMax: number;
  readonly #keyEncoder = new KeyEncoder();
  readonly #values = new ValueEncoder();
  #index = new KeyIndex();
  #keys: unknown[] = [];
  #states: unknown[] = [];
  #keyBytes = 0;
  #added = 0;
  /** Values whose key a small table would have lost. */
  #returns = 0;
  #smallLeft = 0;
  #nextLook = valuesToFirstLook;

  constructor(by: Aggregator<unknown, unknown>, target: EmitTarget, bytesMax: number) {
    this.#by = compiledAggregator(by);
    this.#addTo = methodOf(this.#by, "add");
    this.#target = target;
    this.#bytesMax = bytesMax;
    this.#keysMax = Math.max(1, Math.floor(bytesMax / (2 * entryBytes)));
  }

  emit(key: unknown, value: unknown): void {
    let entry = this.#index.find(key);
    if (entry < 0) entry = this.#add(key);
    else if (entry < this.#states.length - smallTableKeys) this.#returns += 1;
    const states = this.#states;
    states[entry] = this.#addTo(states[entry] as never, value);
    if (++this.#added >= this.#nextLook) this.#look(entry);
  }

  check(key: unknown, value: unknown): void {
    this.#target.check(key, null);
    this.#by.add(this.#by.initial() as never, value);
  }

  /** Passes all states on. */
  flush(): void {
    const [keys, states] = [this.#keys, this.#states];
    for (let i = 0; i < keys.length; i++) this.#target.emit(keys[i], savedOf(this.#by, states[i]));
    this.#index = new KeyIndex();
    this.#keys = [];
    this.#states = [];
    this.#keyBytes = 0;
    this.#added = 0;
    this.#returns = 0;
    this.#nextLook = this.#smallLeft > 0 ? 16 * valuesToFirstLook : valuesToFirstLook;
  }

  #add(key: unknown): number {
    const keyBytes = this.#keyEncoder.encode(key);
    if (this.#isFull()) this.flush();
    this.#keyBytes += keyBytes;
    this.#states.push(this.#by.initial());
    this.#keys.push(typeof key === "object" ? copyOf(key) : key);
    return this.#index.add(key);
  }

  #isFull(): boolean {
    const keys = this.#keys.length;
    const isAtLimit = keys >= this.#keysMax || this.#keyBytes > this.#bytesMax / 2;
    if (this.#smallLeft > 0) {
      if (keys >= smallTableKeys) this.#smallLeft -= 1;
      return isAtLimit || keys >= smallTableKeys;
    }
    const isWasted =
      keys === trialKeys ? this.#returns < returnsPerKeyMin * keys : isAtLimit && this.#returns < keys / 2;
    if (isWasted) this.#smallLeft = smallTables;
    return isAtLimit || isWasted;
  }

  /** The latest entry counts by itself, because a frequent key has the largest state. */
  #look(latest: number): void {
    this.#nextLook = 2 * this.#added;
    const keys = this.#keys.length;
    const sampled = Math.min(keys, statesSampled);
    let bytes = 0;
    for (let entry = 0; entry < sampled; entry++) bytes += this.#bytesOf(entry);
    if (heapFactor * ((keys * bytes) / sampled + this.#bytesOf(latest)) > this.#bytesMax) this.flush();
  }

  #bytesOf(entry: number): number {
    return this.#values.encode(savedOf(this.#by, this.#states[entry]));
  }
}
