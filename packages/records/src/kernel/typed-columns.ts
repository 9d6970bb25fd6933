/** Columns of one type each in a kernel's memory, laid out for `assembly/typed-columns.ts`. */
import type { DecodedColumn } from "../codec/decoded-column.js";
import type { Kernel } from "./kernel.js";

export interface TypedField {
  readonly column: DecodedColumn;
  readonly encodedName?: Uint8Array;
  /** For the result of an aggregator: how many numbers its state has. */
  readonly cells?: number;
}

/** The most rows, and the most bytes of one column's texts, that a kernel processes in one call. */
export const typedRowsMax = 1024;
export const typedTextBytesMax: number = 64 * 1024;

const columnWords = 8;
const [form, values, textsAt, textsEnd, textsEndMax] = [0, 1, 2, 3, 4];
const valueBytes = 8 * typedRowsMax;
/** Kernels copy and compare 16 bytes at a time. */
const slackBytes = 16;

export class TypedColumns {
  /** The address of the columns' descriptions. */
  readonly at: number;
  readonly #kernel: Kernel;
  readonly #fields: readonly TypedField[];

  constructor(kernel: Kernel, fields: readonly TypedField[]) {
    this.#kernel = kernel;
    this.#fields = fields;
    this.at = kernel.allocate(4 * columnWords * fields.length);
    for (const [n, { encodedName = [], cells = 0 }] of fields.entries()) {
      const valuesAt = kernel.allocate(valueBytes + typedTextBytesMax + slackBytes);
      const nameAt = kernel.allocate(encodedName.length + slackBytes);
      kernel.bytes.set(encodedName, nameAt);
      this.#words().set([0, valuesAt, 0, 0, 0, nameAt, encodedName.length, cells], n * columnWords);
    }
  }

  /** Prepares the columns for rows that follow the first `row` ones. Returns false if one has no single type. */
  startAt(row: number): boolean {
    const [fields, words] = [this.#fields, this.#words()];
    for (let n = 0, at = 0; n < fields.length; n++, at += columnWords) {
      const { column } = fields[n]!;
      const start = column.textStartOf(row);
      words[at + form] = column.typedForm;
      if (words[at + form] === 0) return false;
      words[at + textsAt] = words[at + values]! + valueBytes - start;
      words[at + textsEnd] = start;
      words[at + textsEndMax] = start + typedTextBytesMax;
    }
    return true;
  }

  /** Copies the rows `[from, to)` between the kernel and the fields' columns, after `startAt(from)`. */
  copy(direction: "copyFrom" | "copyTo", from: number, to: number): void {
    const [fields, words, { buffer }] = [this.#fields, this.#words(), this.#kernel.bytes];
    for (let n = 0; n < fields.length; n++) {
      const valuesAt = words[n * columnWords + values]!;
      fields[n]!.column[direction]({ buffer, valuesAt, textsAt: valuesAt + valueBytes }, from, to);
    }
  }

  #words(): Uint32Array {
    return this.#kernel.words(this.at, columnWords * this.#fields.length);
  }
}
