/** Decodes objects into columns, without making the objects or their strings. */

import { DecodedColumn } from "../codec/decoded-column.js";
import { viewOf } from "../codec/utf8-texts.js";
import { decodeValueAt } from "../codec/value-decoder.js";
import { valueObject } from "../codec/value-tags.js";
import type { Column } from "../columns.js";
import { type FieldHead, headsOf, rowFieldsMax } from "./field-heads.js";

/** Collects the encoded objects that have the same fields as the first one. */
export class RowColumns {
  readonly #capacity: number;
  #names: readonly string[] | undefined;
  #heads: readonly FieldHead[] = [];
  #columns: readonly DecodedColumn[] = [];
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = viewOf(this.#bytes);

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Returns false for any other value. The earlier rows stay valid, but `clear` must precede the next call. */
  read(row: number, bytes: Buffer, start: number, end: number): boolean {
    if (bytes[start] !== valueObject) return false;
    if (this.#names === undefined) this.#learn(Object.keys(decodeValueAt(bytes, start, end) as object));
    // Words are read beyond the end.
    if (end + 4 > bytes.length)
      return this.read(row, Buffer.concat([bytes.subarray(start, end)], end - start + 4), 0, end - start);
    if (bytes !== this.#bytes) [this.#bytes, this.#view] = [bytes, viewOf(bytes)];
    const heads = this.#heads;
    const view = this.#view;
    let at = start;
    for (let n = 0; n < heads.length; n++) {
      const head = heads[n]!;
      if (at + head.length >= end || !head.isAt(view, at)) return false;
      at = this.#columns[n]!.read(row, bytes, view, at + head.length);
    }
    return at === end;
  }

  columns(count: number): readonly Column[] {
    return this.#columns.map((column, n) => column.column(this.#names![n]!, count));
  }

  clear(): void {
    for (const column of this.#columns) column.clear();
  }

  #learn(names: readonly string[]): void {
    this.#names = names.length > rowFieldsMax ? [] : names;
    this.#heads = headsOf(this.#names);
    this.#columns = this.#names.map(() => new DecodedColumn(this.#capacity, true));
  }
}
