/** Converts the byte offsets of records to line numbers, for messages. */

import type { ReaderSpec, Split } from "@fanfold/job";
import type { LineNumbers } from "@fanfold/records";
import { LineCounter } from "@fanfold/stores";
import { type OpenableRange, type OpenInput, openRange } from "../open-input.js";
import { plainInputOf, unitsOf } from "./text-input.js";

/**
 * Beyond this offset, lines are not counted. It would take too long, and few editors can open such a file.
 */
const countedBytesMax = 256 * 1024 * 1024;

export class SplitLineNumbers implements LineNumbers {
  readonly #reader: ReaderSpec;
  readonly #split: Split;
  /** The file that was last asked about. */
  #open: { readonly path: string; readonly input: OpenInput; readonly counter: LineCounter } | undefined;

  constructor(reader: ReaderSpec, split: Split) {
    this.#reader = reader;
    this.#split = split;
  }

  async at(path: string, offset: number): Promise<number | undefined> {
    // An element of a JSON array may be preceded by line ends, which are skipped.
    const isWithoutBlanks = this.#reader.kind === "jsonLines";
    const stream = (this.#split.ranges[0] as OpenableRange | undefined)?.stream;
    if (stream !== undefined) return stream.lineAt(offset, isWithoutBlanks);
    if (offset > countedBytesMax) return undefined;
    try {
      const counter = await this.#counterOf(path, offset);
      return await counter?.lineAt(offset, isWithoutBlanks);
    } catch {
      // If the file has become unreadable, that was already reported.
      return undefined;
    }
  }

  close(): void {
    this.#open?.input.close();
    this.#open = undefined;
  }

  async #counterOf(path: string, offset: number): Promise<LineCounter | undefined> {
    if (this.#open?.path === path && this.#open.counter.position <= offset) return this.#open.counter;
    this.close();
    const range = this.#split.ranges.find((each) => each.path === path);
    if (range === undefined) return undefined;
    const input = await openRange({ ...range, start: 0, end: range.fileBytes });
    try {
      const { bytes, form } = await plainInputOf(input, this.#reader);
      const counter = new LineCounter(bytes, unitsOf(form));
      this.#open = { path, input, counter };
      return counter;
    } catch (error) {
      input.close();
      throw error;
    }
  }
}
