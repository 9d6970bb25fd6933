/**
 * Runs the garbage collector between tasks. V8 waits until its old generation has grown fourfold, which may happen
 * during a task. After a task, few objects are alive, and the process waits for the next one anyway.
 */
import { getHeapSpaceStatistics } from "node:v8";
import { collectGarbage } from "@fanfold/dataflow";
import type { Clock } from "@fanfold/transport";

/** The old generation must have grown by this many bytes for a collection to be worthwhile. */
const grownBytesLeast: number = 4 * 1024 * 1024;
/** The old generation must have grown by this fraction since the last collection. */
const grownShareLeast = 0.5;
/** The largest fraction of the time for collections. If user code keeps a large heap, it is collected rarely. */
const timeShareMost = 0.005;

export interface Heap {
  /** The size of the old generation in bytes, including garbage, without large objects. */
  oldBytes(): number;
  /** An old generation below this size is not worth the optimized code that a collection discards. */
  readonly smallBytes?: number;
  collect(): void;
}

export class HeapCollector {
  readonly #heap: Heap;
  readonly #clock: Pick<Clock, "elapsedMs">;
  #leastBytes: number;
  #restsUntilMs = 0;

  /**
   * Create the collector before the first task, because it records the initial heap size and a task may leave
   * a lot of garbage.
   */
  constructor(clock: Pick<Clock, "elapsedMs">, heap: Heap = ownHeap()) {
    this.#clock = clock;
    this.#heap = heap;
    this.#leastBytes = heap.oldBytes();
  }

  /** Collects garbage if that is worthwhile. Call it when a task has ended and its result was sent. */
  tidy(): void {
    const bytes = this.#heap.oldBytes();
    this.#leastBytes = Math.min(this.#leastBytes, bytes);
    if (bytes < (this.#heap.smallBytes ?? 0)) return;
    const grown = bytes - this.#leastBytes;
    if (grown < Math.max(grownBytesLeast, this.#leastBytes * grownShareLeast)) return;
    const startMs = this.#clock.elapsedMs();
    if (startMs < this.#restsUntilMs) return;
    this.#heap.collect();
    const endMs = this.#clock.elapsedMs();
    this.#restsUntilMs = endMs + (endMs - startMs) / timeShareMost;
    this.#leastBytes = this.#heap.oldBytes();
  }
}

function ownHeap(): Heap {
  return {
    oldBytes: () =>
      getHeapSpaceStatistics().find((space) => space.space_name === "old_space")?.space_used_size ?? 0,
    smallBytes: 24 * 1024 * 1024,
    collect: collectGarbage,
  };
}
