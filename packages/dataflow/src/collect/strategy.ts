/** The interface of a collector's strategies, which hold pairs more cheaply than one by one. */
import type { SegmentWriter } from "../segment/segment-writer.js";
import type { RecordPosition } from "../task-context.js";
import type { Numbers } from "./text-numberer.js";

export interface Strategy {
  /** Whether the strategy's spill files and segment store each key only once. */
  readonly isGrouped: boolean;
  /**
   * Takes a pair, or passes it to `SinglePairs`. If the data does not suit the strategy, it moves all its
   * pairs there and tells the collector to stop using it.
   */
  emit(key: unknown, value: unknown): void;
  /**
   * Announces a batch of records whose texts the reader has numbered, giving equal texts the same number (see
   * `TextNumberer`). A record that is emitted as its own key then needs no hash look-up.
   */
  expectTexts(numbers: Numbers, position: RecordPosition): void;
  /** Sets the number that the reader gave to the current record's text; negative if it has none. */
  expectRecord(number: number): void;
  /**
   * Returns a writer for the whole segment, if the strategy holds all pairs. If it does not, it moves its
   * pairs to `SinglePairs` or to a spill file, and returns `undefined`.
   */
  finish(): { writeTo(writer: SegmentWriter): void } | undefined;
  release(): void;
}

/**
 * Whether a key is the text of the current record. `Object.is` compares references first and reads nothing if they are equal. `===` would
 * read the type, which is a cache miss for most strings.
 */
export function isRecord(key: unknown, texts: readonly string[], number: number): boolean {
  return number >= 0 && Object.is(key, texts[number]);
}
