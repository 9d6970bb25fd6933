/**
 * Limits the bytes of large messages in flight: enough to use the bandwidth, but too few to fill the
 * network's queues, where all other messages would have to wait.
 *
 * Data beyond the network's capacity only queues, which lengthens the round trip. So the window grows while
 * the round trip is near its minimum, and shrinks as it rises. This is the rule of FAST TCP (Wei et al.,
 * 2006) with LEDBAT's bound on the added delay (RFC 6817). TCP's own window is not enough: it fills the
 * queues, and the kernel buffers megabytes that nothing can overtake.
 */
import { partBytes } from "./part-frame.js";

/** The target queueing delay that parts may add for other messages. */
const queueMs = 50;
const partsPerWindow = 32;
const firstBytes: number = 2 * partBytes;
/** The largest window: enough for 600 Mbit/s at a round trip around the world. */
const bytesMax: number = 16 * 1024 * 1024;
/**
 * The minimum of this many round trips is used, because one part may be late for other reasons, such as a
 * busy process.
 */
const recentTrips = 4;
/** The lower bound of a measured round trip, which can be below the clock's resolution. */
const tookMinMs = 0.01;

export class SendWindow {
  #bytes = firstBytes;
  #leastMs = Number.POSITIVE_INFINITY;
  readonly #recentMs: number[] = [];
  /** The window doubles with every round trip until queueing is first detected. */
  #isStarting = true;

  get bytes(): number {
    return this.#bytes;
  }

  /** The size of the next part. It grows with the window, so fast networks need few parts. */
  get partBytes(): number {
    return Math.max(partBytes, Math.floor(this.#bytes / partsPerWindow));
  }

  /**
   * Records that `bytes` were acknowledged after `tookMs`. `isWanted` means that the window was limiting the
   * sender.
   */
  taken(bytes: number, tookMs: number, isWanted: boolean): void {
    this.#recentMs.push(Math.max(tookMs, tookMinMs));
    if (this.#recentMs.length > recentTrips) this.#recentMs.shift();
    const tripMs = Math.min(...this.#recentMs);
    this.#leastMs = Math.min(this.#leastMs, tripMs);
    if (!isWanted) return;
    if (tripMs - this.#leastMs > queueMs / 2) this.#isStarting = false;
    const growth = this.#isStarting ? 1 : Math.min(1, (this.#leastMs + queueMs) / tripMs - 1);
    this.#bytes = Math.min(bytesMax, Math.max(partBytes, this.#bytes + bytes * growth));
  }
}
