/** Makes records of the columns that a kernel has read, and of the lines that it has left to the fallback. */

import {
  type ColumnReader,
  FallbackLines,
  type FieldLayout,
  type RecordBlock,
  type TextNumberer,
} from "@fanfold/dataflow";
import { type FieldSpec, isDateType } from "@fanfold/job";
import { dateValue } from "../columns/date-values.js";
import type { ColumnsMaker, ColumnValues, RecordShape } from "../columns/record-makers.js";
import { columnsMaker } from "../columns/record-makers.js";
import type { MadeRecords } from "./block-batch.js";

/** Reads lines by a kernel into records. */
export class ColumnRecords {
  readonly #layout: FieldLayout;
  readonly #append: ColumnsMaker;
  readonly #fallbackLines: FallbackLines = new FallbackLines();
  #reader: { readonly of: TextNumberer; readonly reader: ColumnReader } | undefined;

  constructor(layout: FieldLayout, shape: RecordShape) {
    this.#layout = layout;
    this.#append = columnsMaker(layout.fields, shape);
  }

  read(block: RecordBlock, numberer: TextNumberer): MadeRecords {
    const reader = this.#readerOf(numberer);
    const records: unknown[] = [];
    /** Where in the block the records from the `first` on start. */
    const parts: { readonly first: number; readonly startOf: (index: number) => number }[] = [];
    const from = numberer.load(block.bytes, block.start, block.end, lineFeed);
    const to = from + block.end - block.start;
    for (let at = from; at < to; ) {
      const scan = reader.scan(at, to);
      const columns = this.#columns(reader, scan.records);
      if (columns !== undefined) {
        const starts = reader.starts(scan.records).slice();
        parts.push({ first: records.length, startOf: (index) => block.start + starts[index]! - from });
        this.#append(columns, scan.records, records);
        at = scan.end;
        if (!scan.needsFallback) continue;
      }
      const lines = columns === undefined ? scan.records : this.#fallbackLines.next(scan.records);
      const { batch, end } = block.linesAt(block.start + at - from, lines);
      parts.push({ first: records.length, startOf: (index) => batch.offsetOf(index) - block.offset });
      for (const record of batch.records) records.push(record);
      at = from + end - block.start;
    }
    const starts = (index: number): number => {
      const part = parts.findLast(({ first }) => first <= index)!;
      return part.startOf(index - part.first);
    };
    return { records, starts };
  }

  #readerOf(numberer: TextNumberer): ColumnReader {
    if (this.#reader?.of !== numberer) {
      this.#reader = { of: numberer, reader: numberer.readerOf(this.#layout) };
    }
    return this.#reader.reader;
  }

  /** Returns undefined if a text is not a date. The fallback then reads these lines again, and reports the record. */
  #columns(reader: ColumnReader, count: number): ColumnValues[] | undefined {
    const columns = this.#layout.fields.map((field, index) => {
      const { type } = field;
      if (isDateType(type)) return datesOf(reader.texts(index, count), count, field);
      if (type === "string") return reader.texts(index, count);
      return type === "bigint" ? reader.bigints(index, count) : reader.numbers(index, count);
    });
    return columns.every((column) => column !== undefined) ? columns : undefined;
  }
}

function datesOf(
  texts: readonly (string | undefined)[],
  count: number,
  field: FieldSpec,
): ColumnValues | undefined {
  const dates: (Date | undefined)[] = [];
  for (let index = 0; index < count; index += 1) {
    const text = texts[index];
    const date = text === undefined ? undefined : dateValue(text, field);
    if (date === undefined && text !== undefined) return undefined;
    dates.push(date);
  }
  return dates;
}

const lineFeed = 10;
