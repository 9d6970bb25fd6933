/**
 * Bounds the requests in flight to one host. As in TCP, a refusal halves the limit, and answers raise it. After a single
 * refusal it doubles with each round trip, because S3 refuses a few requests at any rate. After repeated ones it grows by one.
 */

/**
 * A `read` waits for its turn, and ends with its run. An `upload` is invisible to readers, so it may wait too. A `change`
 * takes up room but never waits, because its caller may just have checked a lease.
 */
export type RequestClass = "read" | "upload" | "change";

/** Refusals with fewer answers between them count as repeated. */
const calmAnswers = 32;
/** One refusal among a few requests says little about the host, so it leaves at least this limit. */
const afterOneRefusal = 16;

export class RequestLimit {
  readonly #max: number;
  #limit: number;
  #inFlight = 0;
  readonly #retries = new Set<() => void>();
  readonly #firstTries = new Set<() => void>();
  #answers = calmAnswers;
  #isRepeated = false;
  #cuts = 0;

  constructor(max: number) {
    this.#max = max;
    this.#limit = max;
  }

  /** Whether a new limit could take its place. */
  get isAtRest(): boolean {
    return this.#inFlight === 0 && this.#limit === this.#max;
  }

  /** The number of times that the limit was lowered. */
  get cuts(): number {
    return this.#cuts;
  }

  /** Returns a promise only if the request must wait. Unless that rejects, the caller must `leave`. */
  enter(kind: RequestClass, signal?: AbortSignal, isRetry = false): Promise<void> | undefined {
    signal?.throwIfAborted();
    if (kind === "change" || this.#inFlight + 1 <= this.#limit) {
      this.#inFlight += 1;
      return undefined;
    }
    const queue = isRetry ? this.#retries : this.#firstTries;
    return new Promise((resolve, reject) => {
      const abort = (): void => {
        queue.delete(admit);
        reject(signal!.reason);
      };
      const admit = (): void => {
        signal?.removeEventListener("abort", abort);
        resolve();
      };
      signal?.addEventListener("abort", abort, { once: true });
      queue.add(admit);
    });
  }

  leave(): void {
    this.#answers += 1;
    const isWary = this.#isRepeated && this.#answers < calmAnswers;
    this.#limit = Math.min(this.#max, this.#limit + (isWary ? 1 / this.#limit : 1));
    this.#makeRoom();
  }

  /** @param cuts its value when the request was sent. Requests that were in flight together lower the limit once. */
  leaveRefused(cuts: number): void {
    this.#isRepeated = this.#answers < calmAnswers;
    this.#answers = 0;
    if (cuts === this.#cuts) {
      this.#cuts += 1;
      const load = Math.max(this.#inFlight, 2 * afterOneRefusal);
      this.#limit = Math.max(1, Math.min(this.#limit, load) / 2);
    }
    this.#makeRoom();
  }

  #makeRoom(): void {
    this.#inFlight -= 1;
    for (const queue of [this.#retries, this.#firstTries])
      for (const admit of queue) {
        if (this.#inFlight + 1 > this.#limit) return;
        this.#inFlight += 1;
        queue.delete(admit);
        admit();
      }
  }
}
