/** The writer of `jsonLines()`. */
import { isDeepStrictEqual } from "node:util";
import { type DateColumns, isByteArray, isDateObject, isSwitchedOff } from "@fanfold/job";
import type { ColumnBatch, RecordSink, SinkSummary } from "@fanfold/records";
import { type Compress, type Outlet, OutputFile } from "@fanfold/stores";
import { type LineFormat, LineWriter } from "../columns/line-writer.js";
import { DateWriter } from "../values/date-writer.js";
import { isFields, isPlainJson, jsonColumnText, jsonFieldText, jsonTextOf } from "../values/json-text.js";

/** Once per this many rows on the slow path, the current row's shape is used to set up the fast path. */
const slowRowsPerShape = 64;

/**
 * Writes `{"key":…,"value":…}` or the bare value on each line. `json-text.ts` documents how values are
 * written.
 */
export class JsonLinesSink implements RecordSink {
  readonly kernelLines?: "jsonLines";
  readonly #file: OutputFile;
  readonly #dates: DateWriter | undefined;
  /** The fast writer for objects, with the field names that it was created for. */
  #lines: { readonly names: readonly string[]; readonly writer: LineWriter } | undefined;
  #slowRows = 0;
  readonly #jsonOf: (value: unknown) => string;

  constructor(to: string | Outlet, dates?: DateColumns, compress?: Compress, bigints?: "number" | "string") {
    this.#jsonOf = bigints === "number" ? jsonColumnText : jsonTextOf;
    if (dates === undefined && bigints !== "number") this.kernelLines = "jsonLines";
    if (dates !== undefined) this.#dates = new DateWriter("jsonLines", dates);
    this.#file = new OutputFile(to, compress);
  }

  writePair(key: unknown, value: unknown): void {
    this.#lines?.writer.flush();
    this.#file.writeRecord(`{"key":${this.#textOf(key, "key")},"value":${this.#textOf(value, "value")}}\n`);
  }

  writeLines(bytes: Buffer, start: number, end: number, lines: number): void {
    this.#lines?.writer.flush();
    this.#file.writeRange(bytes, start, end, lines);
  }

  writeValue(value: unknown): void {
    if (this.#lines?.writer.writeObject(value) === true) return;
    this.#lines?.writer.flush();
    this.#file.writeRecord(`${this.#textOf(value, "value")}\n`);
    this.#slowRows += 1;
    if (this.#slowRows % slowRowsPerShape !== 0) return;
    this.#lines = undefined;
    if (!isFields(value)) return;
    // One call of `JSON.stringify` is faster for a nested row, unless it has a Date or another value that JSON lacks.
    if (Object.values(value).every(isFlat) || !isPlainJson(value, 0)) this.#writerFor(Object.keys(value));
  }

  writeColumns({ columns, count }: ColumnBatch): boolean {
    // Order the columns as an object would: each name once, and integer-like names first.
    const ordered = Object.values(Object.fromEntries(columns.map((column) => [column.name, column])));
    return this.#writerFor(ordered.map(({ name }) => name))?.writeColumns(ordered, count) ?? false;
  }

  #writerFor(names: readonly string[]): LineWriter | undefined {
    if (names.length === 0 || isSwitchedOff("generated-code")) return undefined;
    if (!isDeepStrictEqual(this.#lines?.names, names)) {
      this.#lines?.writer.flush();
      this.#lines = {
        names,
        writer: new LineWriter(this.#file, lineFormat(names, this.#dates, this.#jsonOf === jsonTextOf)),
      };
    }
    return this.#lines!.writer;
  }

  /**
   * Returns a value's JSON, with declared dates formatted.
   */
  #textOf(value: unknown, name: string): string {
    const dates = this.#dates;
    if (dates === undefined) return this.#jsonOf(value);
    if (!isFields(value)) return this.#jsonOf(dates.jsonOf(value, name));
    const fields = { ...value };
    for (const field of Object.keys(fields)) {
      const stored = dates.jsonOf(fields[field], field);
      if (stored !== fields[field]) fields[field] = stored;
    }
    return this.#jsonOf(fields);
  }

  flush(): void {
    this.#lines?.writer.flush();
    this.#file.flush();
  }

  settled(): Promise<void> {
    this.#lines?.writer.flush();
    return this.#file.settled();
  }

  close(): SinkSummary {
    this.#lines?.writer.flush();
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }
}

/** Whether a value has no nested lists or objects. */
function isFlat(value: unknown): boolean {
  return typeof value !== "object" || value === null || isDateObject(value) || isByteArray(value);
}

function lineFormat(
  names: readonly string[],
  dates: DateWriter | undefined,
  quotesBigints: boolean,
): LineFormat {
  const jsonOf = quotesBigints ? jsonFieldText : jsonColumnText;
  return {
    names,
    frame: [...names.map((name, n) => `${n === 0 ? "{" : ","}${JSON.stringify(name)}:`), "}\n"],
    special: '"\\',
    quotesStrings: true,
    refusesEmpty: false,
    nestsJson: quotesBigints,
    isOrdinary: () => true,
    forms: dates && names.map((name) => dates.formOf(name)),
    textOf: (value, field) => jsonOf(dates ? dates.jsonOf(value, names[field]!) : value),
  };
}
