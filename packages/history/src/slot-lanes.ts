/**
 * Assigns each attempt to a lane in its worker's timeline. Workers do not report slots, so an attempt takes
 * the lowest free lane. A worker thus never shows more lanes than it ran attempts at once.
 */
export class SlotLanes {
  /**
   * For each worker, the time until which each of its lanes is occupied; Infinity while an attempt runs in
   * it.
   */
  readonly #lanes = new Map<string, number[]>();

  /** Takes a lane for an attempt that starts now. */
  take(workerId: string, startMs: number): number {
    const lanes = this.#of(workerId);
    const free = lanes.findIndex((until) => until <= startMs);
    const lane = free < 0 ? lanes.length : free;
    lanes[lane] = Number.POSITIVE_INFINITY;
    return lane;
  }

  /** Reserves the lane of an attempt that was running when this process started. */
  hold(workerId: string, lane: number): void {
    const lanes = this.#of(workerId);
    while (lanes.length < lane) lanes.push(Number.NEGATIVE_INFINITY);
    lanes[lane] = Number.POSITIVE_INFINITY;
  }

  release(workerId: string, lane: number, endMs: number): void {
    const lanes = this.#of(workerId);
    if (lane < lanes.length) lanes[lane] = endMs;
  }

  /**
   * Finds a lane (a row in the worker's timeline) for an attempt that is first seen after it ended. It takes
   * the lane that has been free for the shortest time.
   */
  place(workerId: string, startMs: number, endMs: number): number {
    const lanes = this.#of(workerId);
    let best = -1;
    lanes.forEach((until, lane) => {
      if (until <= startMs && (best < 0 || until > lanes[best]!)) best = lane;
    });
    const lane = best < 0 ? lanes.length : best;
    lanes[lane] = endMs;
    return lane;
  }

  forget(workerId: string): void {
    this.#lanes.delete(workerId);
  }

  #of(workerId: string): number[] {
    let lanes = this.#lanes.get(workerId);
    if (lanes === undefined) {
      lanes = [];
      this.#lanes.set(workerId, lanes);
    }
    return lanes;
  }
}
