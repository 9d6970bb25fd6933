/** Gives the tasks of a run one text writer, whose bytes go to a stream. It is closed only when all checks have passed. */
import { basename } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import type { InternalWriterSpec, RecordSink, SinkFactory } from "@fanfold/records";
import type { TakenOutput } from "./taken-output.js";

const noFile: RecordSink = {
  writeValue: () => undefined,
  writePair: () => undefined,
  close: () => ({ path: "", bytes: 0, records: 0, sha256: "" }),
  abort: () => undefined,
};

export class StreamSinks implements SinkFactory {
  rows = 0;
  readonly #outlet: TakenOutput;
  readonly #formats = createSinkFactory();
  #sink: RecordSink | undefined;
  #writeEmpty: (() => unknown) | undefined;
  #flushing: NodeJS.Immediate | undefined;

  constructor(outlet: TakenOutput) {
    this.#outlet = outlet;
  }

  load(writers: readonly InternalWriterSpec[]): Promise<void> | undefined {
    return this.#formats.load?.(writers);
  }

  open(writer: InternalWriterSpec, stem: string): RecordSink {
    // The other output has the skipped records.
    if (basename(stem) !== "rows") return noFile;
    this.#sink ??= this.#formats.open(this.#diverted(writer), stem);
    const sink = this.#sink;
    return {
      ...noFile,
      writeValue: (value) => {
        sink.writeValue(value);
        this.#count(1);
      },
      writePair: (key, value) => {
        sink.writePair(key, value);
        this.#count(1);
      },
      writeColumns: (batch) => {
        const isWritten = sink.writeColumns?.(batch) === true;
        if (isWritten) this.#count(batch.count);
        return isWritten;
      },
      get hasNothing() {
        return sink.hasNothing === true;
      },
    };
  }

  writeEmpty(writer: InternalWriterSpec, stem: string, fields?: readonly string[]): undefined {
    this.#writeEmpty = () => this.#formats.writeEmpty?.(this.#diverted(writer), stem, fields);
  }

  /** Writes the last rows, and the end of the format. */
  finish(): void {
    if (this.#sink?.hasNothing) this.#writeEmpty?.();
    else this.#sink?.close();
  }

  close(): void {
    clearImmediate(this.#flushing);
    this.#sink?.abort();
  }

  #diverted(writer: InternalWriterSpec): InternalWriterSpec {
    return Object.assign({ outlet: this.#outlet }, writer);
  }

  /** Rows can come from timers while the input is silent, so they are flushed whenever the run yields. */
  #count(rows: number): void {
    this.rows += rows;
    this.#flushing ??= setImmediate(() => {
      this.#flushing = undefined;
      try {
        this.#sink!.flush!();
      } catch (error) {
        this.#outlet.stop.abort(error);
      }
    });
  }
}
