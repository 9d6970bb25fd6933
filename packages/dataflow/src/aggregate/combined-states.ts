/**
 * Lets a kernel combine the partial results of each key as they leave a merge. JavaScript then sees about one
 * record per key, instead of one per key and map task. It merges whatever the kernel has left.
 */

import type { Kernel } from "@fanfold/records";
import { type PlaceSource, placesMax } from "../segment/places-stream.js";
import { type CellKind, cellKinds } from "./accumulator.js";

/** The most numbers in a state that the kernel has room for. */
export const stateCellsMax = 64;
const doubleBytes = 9;

/** Copies the kinds of a state's numbers to the kernel's memory, and returns their address. */
export function allocateKinds(kernel: Kernel, kinds: readonly CellKind[]): number {
  const at = kernel.allocate(kinds.length);
  for (const [n, kind] of kinds.entries()) kernel.bytes[at + n] = cellKinds.indexOf(kind);
  return at;
}

export function stateBytesMax(kinds: readonly CellKind[]): number {
  return 1 + doubleBytes * kinds.length;
}

export class CombinedStates implements PlaceSource {
  readonly kernel: Kernel;
  readonly placesAt: number;
  /** The number of records that were merged into others. */
  removed = 0;
  readonly #source: PlaceSource;
  readonly #width: number;
  readonly #kindsAt: number;
  readonly #valuesAt: number;

  constructor(source: PlaceSource, kinds: readonly CellKind[]) {
    const { kernel, placesAt } = source;
    this.kernel = kernel;
    this.placesAt = placesAt;
    this.#source = source;
    this.#width = kinds.length;
    this.#kindsAt = allocateKinds(kernel, kinds);
    // Each new value replaces at least two records.
    this.#valuesAt = kernel.allocate((placesMax / 2) * stateBytesMax(kinds));
  }

  nextPlaces(): number {
    const count = this.#source.nextPlaces();
    const left = this.kernel.calls.combineStates(
      this.placesAt,
      count,
      this.#kindsAt,
      this.#width,
      this.#valuesAt,
    );
    this.removed += count - left;
    return left;
  }
}
