/** Sends listings over one link, one part per turn of the event loop, because encoding a large one takes long. */
import { listingParts, type WorkerToCoordinator } from "@fanfold/protocol";
import type { Clock, Link } from "@fanfold/transport";

export class ListingSender {
  readonly #link: Pick<Link<WorkerToCoordinator>, "send" | "isOpen">;
  readonly #clock: Clock;
  /** One queue for all listings, because their parts must not mix. */
  readonly #parts: WorkerToCoordinator[] = [];

  constructor(link: Pick<Link<WorkerToCoordinator>, "send" | "isOpen">, clock: Clock) {
    this.#link = link;
    this.#clock = clock;
  }

  /** If the link closes meanwhile, the rest is dropped, and the leader repeats its order. */
  send(listing: WorkerToCoordinator): void {
    const wasIdle = this.#parts.length === 0;
    this.#parts.push(...listingParts(listing));
    if (wasIdle) this.#sendNext();
  }

  #sendNext(): void {
    this.#link.send(this.#parts.shift()!);
    if (!this.#link.isOpen) this.#parts.length = 0;
    if (this.#parts.length > 0) this.#clock.after(0, () => this.#sendNext());
  }
}
