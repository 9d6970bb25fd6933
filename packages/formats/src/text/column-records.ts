/**
 * Makes batches of the columns that a WebAssembly kernel has read, and of the lines that it has left to the
 * JavaScript parser.
 */

import { isAscii } from "node:buffer";
import {
  columnTimeOf,
  dateField,
  type FieldSpec,
  isDateType,
  isExactTime,
  isSwitchedOff,
  notePath,
  ZoneOffsets,
} from "@fanfold/job";
import {
  type Column,
  type ColumnReader,
  FallbackLines,
  type FieldLayout,
  type RecordBatch,
  type RecordBlock,
  rowsOf,
  type TextNumberer,
  valueAt,
} from "@fanfold/records";
import { ColumnsBatch } from "../columns/table-columns.js";
import { dateValue } from "../values/date-values.js";
import { exactTime } from "../values/exact-values.js";
import { isoTimeAt } from "../values/iso-bytes.js";
import type { MadeRecords } from "./block-batch.js";

const lineFeed = 10;
const timesMax = 10_000;

/** Parses lines into columns with a kernel. */
export class ColumnRecords {
  readonly #layout: FieldLayout;
  /** Whether records are arrays instead of objects. */
  readonly #isTuple: boolean;
  readonly #reads: ReadonlySet<string> | undefined;
  readonly #keepsBytes: boolean = !isSwitchedOff("text-bytes");
  readonly #fallbackLines: FallbackLines = new FallbackLines();
  /** For each field, a cache of recently parsed times. */
  readonly #times: Map<string, number>[] = [];
  #reader: { readonly of: TextNumberer; readonly reader: ColumnReader } | undefined;

  /** @param reads the fields that records need; the others are only checked */
  constructor(layout: FieldLayout, shape: "object" | "tuple", reads?: readonly string[]) {
    this.#layout = layout;
    this.#isTuple = shape === "tuple";
    this.#reads = reads && new Set(reads);
  }

  read(block: RecordBlock, numberer: TextNumberer): MadeRecords {
    let records: readonly unknown[] = [];
    const parts: { readonly first: number; readonly batch: RecordBatch }[] = [];
    for (const batch of this.parts(block, numberer, { path: "", inputBytes: 0 }, false)) {
      parts.push({ first: records.length, batch });
      const more = batch.columns === undefined ? batch.records : rowsOf(batch.columns, this.#isTuple);
      if (records.length === 0) records = batch.columns === undefined ? [...more] : more;
      else for (const record of more) (records as unknown[]).push(record);
    }
    const starts = (index: number): number => {
      const { first, batch } = parts.findLast((part) => part.first <= index)!;
      return batch.offsetOf(index - first) - block.offset;
    };
    return { records, starts };
  }

  /**
   * Yields the block's records as batches of columns. The columns of a batch are valid until the next one is
   * requested.
   */
  *parts(
    block: RecordBlock,
    numberer: TextNumberer,
    { path, inputBytes }: Pick<RecordBatch, "path" | "inputBytes">,
    keepsBytes: boolean = this.#keepsBytes,
  ): Generator<RecordBatch, void, undefined> {
    const reader = this.#readerOf(numberer);
    const from = numberer.load(block.bytes, block.start, block.end, lineFeed);
    const to = from + block.end - block.start;
    for (let at = from; at < to;) {
      const scan = reader.scan(at, to, block.layout);
      // Escapes have been replaced by now.
      const text = numberer.kernel.bytes.subarray(at, scan.end);
      const form = keepsBytes && !text.includes(0) ? { isAscii: isAscii(text) } : undefined;
      const columns = this.#columns(reader, scan.records, form);
      if (columns !== undefined) {
        const starts = reader.starts(scan.records).slice();
        const offsetOf = (index: number): number => block.offset + block.start + starts[index]! - from;
        const own = Math.floor((inputBytes * (scan.end - at)) / (to - from));
        yield new ColumnsBatch({ path, offsetOf, inputBytes: own }, { count: scan.records, columns });
        at = scan.end;
        if (!scan.needsFallback) continue;
      }
      const lines = columns === undefined ? scan.records : this.#fallbackLines.next(scan.records);
      const { batch, end } = block.linesAt(block.start + at - from, lines);
      yield batch;
      at = from + end - block.start;
    }
  }

  #readerOf(numberer: TextNumberer): ColumnReader {
    if (this.#reader?.of !== numberer) {
      this.#reader = { of: numberer, reader: numberer.readerOf(this.#layout) };
    }
    return this.#reader.reader;
  }

  /**
   * Returns the columns that were read; undefined if a text is not a date that a column can hold. The JavaScript parser
   * then reads these lines again, and reports a bad record.
   */
  #columns(
    reader: ColumnReader,
    count: number,
    bytes: { readonly isAscii: boolean } | undefined,
  ): Column[] | undefined {
    const columns: Column[] = [];
    for (const [index, field] of this.#layout.fields.entries()) {
      const { name, type } = field;
      const isRead = this.#reads?.has(name) ?? true;
      if (isDateType(type)) {
        const column = this.#timesOf(reader, index, count);
        if (column === undefined) return undefined;
        if (isRead) columns.push(field.isTemporal ? temporalColumn(column, count, field) : column);
      } else if (isExactTime(type)) {
        const texts = reader.texts(index, count);
        const values = texts.map((text) => (text === undefined ? text : exactTime(text, field, type)));
        if (values.some((value, row) => value === undefined && texts[row] !== undefined)) return undefined;
        if (isRead) columns.push({ name, values, holds: "scalars" });
      } else if (isRead && type === "string" && bytes !== undefined) {
        notePath("text-bytes");
        columns.push(reader.textBytes(index, count, bytes.isAscii));
      } else if (isRead) columns.push(reader.column(index, count));
    }
    return columns;
  }

  #timesOf(reader: ColumnReader, index: number, count: number): Column | undefined {
    const field = this.#layout.fields[index]!;
    const [bytes, places] = reader.places(index, count);
    const [values, indices] = [new Float64Array(count), new Int32Array(count)];
    const isDay = field.type === "date";
    const zone = isDay || field.timeZone === undefined ? undefined : ZoneOffsets.of(field.timeZone);
    let texts: readonly (string | undefined)[] | undefined;
    for (let row = 0; row < count; row++) {
      const start = places[2 * row]!;
      indices[row] = start === 0 ? count : row;
      if (start === 0) continue;
      values[row] =
        field.dateFormat === undefined
          ? isoTimeAt(bytes, start, places[2 * row + 1]!, !isDay, zone)
          : Number.NaN;
      if (!Number.isNaN(values[row])) continue;
      texts ??= reader.texts(index, count);
      values[row] = this.#timeOf(texts[row]!, index);
      if (Number.isNaN(values[row])) return undefined;
    }
    return { name: field.name, values, indices, holds: isDay ? "days" : "times" };
  }

  #timeOf(text: string, index: number): number {
    this.#times[index] ??= new Map();
    const known = this.#times[index];
    let time = known.get(text);
    if (time !== undefined) return time;
    const date = dateValue(text, this.#layout.fields[index]!);
    time = date === undefined ? Number.NaN : columnTimeOf(date);
    if (known.size < timesMax) known.set(text, time);
    return time;
  }
}

function temporalColumn(dates: Column, count: number, field: FieldSpec): Column {
  const values = Array.from({ length: count }, (_, row) => {
    const date = valueAt(dates, row) as Date | undefined;
    return date && dateField(date, field);
  });
  return { name: dates.name, values, holds: "any" };
}
