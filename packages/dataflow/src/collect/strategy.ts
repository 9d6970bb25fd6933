/**
 * A strategy stores a collector's pairs more cheaply than as separate records: it aggregates numbers
 * (`NumberPairs`), or stores a repeated key only once (`GroupedPairs`).
 */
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
   * Announces the next batch of input records, which are strings. The reader has given each distinct string a
   * number (see `TextNumberer`). If `map` emits a record itself as the key, that number replaces the hash
   * look-up.
   */
  expectTexts(numbers: Numbers, position: RecordPosition): void;
  /**
   * Tells the strategy which input string is mapped next, by the number that the reader gave it (see
   * `expectTexts`). The number is negative if the record has none.
   */
  expectRecord(number: number): void;
  /**
   * Returns a writer for the whole segment, if the strategy holds all pairs. If it does not, it moves its
   * pairs to `SinglePairs` or to a spill file, and returns `undefined`.
   */
  finish(): { writeTo(writer: SegmentWriter): void } | undefined;
  release(): void;
}

/**
 * Returns whether `key` is the current input record, which is the string `texts[number]`. `Object.is`
 * compares references first, and does not read the string if they are equal. `===` would read the string's
 * type, which is a CPU cache miss for most strings.
 */
export function isRecord(key: unknown, texts: readonly string[], number: number): boolean {
  return number >= 0 && Object.is(key, texts[number]);
}
