/**
 * Lets a loop sleep until it is woken, or until a deadline. The timer is reused, because most sleeps end
 * early.
 */
export class Alarm {
  #wake: (() => void) | undefined;
  #wasRung = false;
  #timer: NodeJS.Timeout | undefined;
  #timerMs = Number.POSITIVE_INFINITY;

  readonly ring = (): void => {
    this.#wasRung = this.#wake === undefined;
    this.#wake?.();
    this.#wake = undefined;
  };

  /**
   * Sleeps until the deadline, or until it is woken. It returns immediately if it was woken since the last sleep.
   * @param untilMs the deadline, on the clock of `performance.now()`
   */
  sleep(untilMs: number): Promise<void> | undefined {
    if (this.#wasRung) {
      this.#wasRung = false;
      return undefined;
    }
    if (untilMs < this.#timerMs) {
      clearTimeout(this.#timer);
      this.#timerMs = untilMs;
      this.#timer = setTimeout(this.#expire, Math.max(1, Math.ceil(untilMs - performance.now())));
    }
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  readonly #expire = (): void => {
    this.#timerMs = Number.POSITIVE_INFINITY;
    this.ring();
  };
}
