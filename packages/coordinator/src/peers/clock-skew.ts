/** Measures how far the clock at the other end of a link is ahead of this one, from the times in its heartbeats. */
import { type Clock, clockSkewText, clockSkewToldMs } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";

/**
 * The skew is the largest difference within this window, because a delayed message makes its sender's clock
 * look late.
 */
const windowMs = 2_000;

export class ClockSkew {
  readonly #node: string;
  readonly #clock: Clock;
  readonly #log: NodeLog;
  #window: { readonly sinceMs: number; mostMs: number } | undefined;
  #skewMs: number | undefined;

  /** `node` names the other end in the log. */
  constructor(node: string, clock: Clock, log: NodeLog) {
    this.#node = node;
    this.#clock = clock;
    this.#log = log;
  }

  /** Returns the skew as a field of the node's description; empty while the clocks agree. */
  get field(): { readonly clockSkewMs?: number } {
    return this.#skewMs === undefined ? {} : { clockSkewMs: this.#skewMs };
  }

  heard(theirMs: number): void {
    const nowMs = this.#clock.elapsedMs();
    // The window starts again after a pause of either process: the messages that are read then are old.
    if (this.#window === undefined || nowMs - this.#window.sinceMs > 2 * windowMs)
      this.#window = { sinceMs: nowMs, mostMs: Number.NEGATIVE_INFINITY };
    const window = this.#window;
    window.mostMs = Math.max(window.mostMs, theirMs - this.#clock.nowMs());
    if (nowMs - window.sinceMs < windowMs) return;
    this.#window = undefined;
    const skewMs = Math.abs(window.mostMs) < clockSkewToldMs ? undefined : window.mostMs;
    if (skewMs !== undefined && this.#skewMs === undefined) {
      const text = `the clock of ${this.#node} is ${clockSkewText(skewMs)} this coordinator's: synchronise them, or tokens may be refused`;
      this.#log.warn({ skewMs }, text);
    } else if (skewMs === undefined && this.#skewMs !== undefined)
      this.#log.info({}, `the clock of ${this.#node} agrees with this coordinator's again`);
    this.#skewMs = skewMs;
  }
}
