/**
 * The collector's strategy for jobs without a combiner, which stores a repeated key only once. The first
 * pairs show whether that is worthwhile.
 */
import { GroupedBuffer, type GroupedBufferOptions } from "./grouped-buffer.js";
import type { SinglePairs } from "./single-pairs.js";
import { isRecord, type Strategy } from "./strategy.js";
import type { Numbers } from "./text-numberer.js";

type Options = Pick<GroupedBufferOptions, "keepsFirst" | "trialRecords">;

export class GroupedPairs implements Strategy {
  readonly #single: SinglePairs;
  readonly #options: Options;
  readonly #onLeft: () => void;
  /** The buffer is created on first use, because a task that only appends encoded records never needs it. */
  #buffer: GroupedBuffer | undefined;
  #isSure = false;
  #number = -1;
  #texts: readonly string[] = [];

  /** @param onLeft is called when all further pairs should go to `single` */
  constructor(single: SinglePairs, options: Options, onLeft: () => void) {
    this.#single = single;
    this.#options = options;
    this.#onLeft = onLeft;
  }

  get isGrouped(): boolean {
    return this.#buffer !== undefined;
  }

  expectTexts({ texts }: Numbers): void {
    this.#texts = texts;
    (this.#buffer ?? this.#open()).expectTexts(texts);
  }

  expectRecord(number: number): void {
    this.#number = number;
  }

  emit(key: unknown, value: unknown): void {
    const buffer = this.#buffer ?? this.#open();
    const isTaken = isRecord(key, this.#texts, this.#number)
      ? buffer.appendText(this.#number, key as string, value)
      : buffer.append(key, value);
    if (isTaken) {
      if (!this.#isSure && buffer.canTell) this.#decide(buffer);
    } else if (this.#isSure) {
      this.#spill(buffer);
      this.emit(key, value);
    } else {
      // The buffer filled up during the initial sample, so the values are too large for grouping to help.
      this.leave();
      this.#single.emit(key, value);
    }
  }

  /** Gives up grouping: moves the buffered pairs to `SinglePairs`, which takes all further ones. */
  leave(): void {
    const [buffer, single] = [this.#buffer, this.#single];
    this.#buffer = undefined;
    this.#onLeft();
    if (buffer === undefined) return;
    single.open();
    buffer.forEach((partition, keys, start, end) => {
      single.append(partition, keys, start, end, single.values);
    });
    buffer.release();
  }

  finish(): GroupedBuffer | undefined {
    if (!this.#isSure && this.#buffer?.pays === false) this.leave();
    const buffer = this.#buffer;
    if (buffer === undefined || this.#single.runs.count === 0) return buffer;
    if (buffer.count > 0) this.#spill(buffer);
    return undefined;
  }

  release(): void {
    this.#buffer?.release();
    this.#buffer = undefined;
  }

  #open(): GroupedBuffer {
    const { options, keys, values } = this.#single;
    this.#buffer = new GroupedBuffer({ ...options, ...this.#options, keys, values });
    return this.#buffer;
  }

  #decide(buffer: GroupedBuffer): void {
    this.#isSure = buffer.pays;
    if (this.#isSure) buffer.settle();
    else this.leave();
  }

  #spill(buffer: GroupedBuffer): void {
    this.#single.runs.add((writer) => buffer.writeTo(writer), true);
  }
}
