/** The writer of `jsonLines()`. */
import type { RecordSink, SinkSummary } from "@fanfold/dataflow";
import type { DateColumns } from "@fanfold/job";
import { OutputFile } from "../../bytes/output-file.js";
import { DateWriter } from "../columns/date-writer.js";
import { isFields, jsonTextOf } from "../columns/json-text.js";
/** `{"key":…,"value":…}` a line, or the bare value; `json-text.ts` says how values look. */
export class JsonLinesSink implements RecordSink {
  readonly kernelLines?: "jsonLines";
  readonly #file: OutputFile;
  readonly #dates: DateWriter | undefined;

  constructor(path: string, dates?: DateColumns) {
    if (dates === undefined) this.kernelLines = "jsonLines";
    else this.#dates = new DateWriter("jsonLines", dates);
    this.#file = new OutputFile(path);
  }

  writePair(key: unknown, value: unknown): void {
    this.#file.writeRecord(`{"key":${this.#textOf(key, "key")},"value":${this.#textOf(value, "value")}}\n`);
  }

  writeLines(bytes: Buffer, start: number, end: number, lines: number): void {
    this.#file.writeRange(bytes, start, end, lines);
  }

  writeValue(value: unknown): void {
    this.#file.writeRecord(`${this.#textOf(value, "value")}\n`);
  }

  /** As for reading, only the fields at the top of an object are declared. */
  #textOf(value: unknown, name: string): string {
    const dates = this.#dates;
    if (dates === undefined) return jsonTextOf(value);
    if (!isFields(value)) return jsonTextOf(dates.textOf(value, name) ?? value);
    const fields = Object.entries(value).map(([field, inner]) => [
      field,
      dates.textOf(inner, field) ?? inner,
    ]);
    return jsonTextOf(Object.fromEntries(fields));
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  close(): SinkSummary {
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }
}
