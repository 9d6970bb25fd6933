/** Tells people the lines of records, which Fanfold knows by their offsets. */
import type { LineNumbers } from "@fanfold/dataflow";
import type { ReaderSpec, Split } from "@fanfold/job";
import { LineCounter } from "../../bytes/line-counter.js";
import { type OpenInput, openRange } from "../open-input.js";
import { plainInputOf, unitsOf } from "./text-input.js";

/** Further on, looking for a line takes longer than a message is worth, and hardly an editor opens the file. */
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
    if (offset > countedBytesMax) return undefined;
    try {
      const counter = await this.#counterOf(path, offset);
      // Before an element of a JSON array, there may be line ends.
      return await counter?.lineAt(offset, this.#reader.kind === "jsonLines");
    } catch {
      // What cannot be read any more has been told.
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
