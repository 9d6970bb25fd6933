/** Notices that a link has been silent for too long. */
import type { Cancel, Clock } from "@fanfold/transport";

export interface SilenceHandlers {
  /** Called once, when nothing has arrived for the silence timeout. */
  onSilent(): void;
  /**
   * Returns the bytes received so far. If it is given, part of an incomplete message also counts as activity.
   */
  receivedBytes?(): number;
  /** Called periodically while data arrives. */
  onMoved?(): void;
}

/** The number of checks per silence timeout. */
const looks = 4;

export class Silence {
  readonly #clock: Clock;
  readonly #silenceMs: number;
  #heardMs: number;
  #hasMoved = false;
  #cancel: Cancel | undefined;

  constructor(clock: Clock, silenceMs: number) {
    this.#clock = clock;
    this.#silenceMs = silenceMs;
    this.#heardMs = clock.elapsedMs();
  }

  heard(): void {
    this.#heardMs = this.#clock.elapsedMs();
    this.#hasMoved = true;
  }

  watch({ onSilent, receivedBytes, onMoved }: SilenceHandlers): void {
    this.#heardMs = this.#clock.elapsedMs();
    let knownBytes = 0;
    const look = (): void => {
      const bytes = receivedBytes?.() ?? 0;
      if (bytes !== knownBytes) this.heard();
      knownBytes = bytes;
      if (this.#hasMoved) onMoved?.();
      this.#hasMoved = false;
      if (this.#clock.elapsedMs() - this.#heardMs < this.#silenceMs) return;
      this.end();
      onSilent();
    };
    this.#cancel = this.#clock.every(this.#silenceMs / looks, look, true);
  }

  end(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
