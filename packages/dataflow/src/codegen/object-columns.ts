/** Buffers the rows of a sort as columns, as long as they are objects with the same fields as the first row. */

import { type Column, DecodedColumn, decodeValueAt, encodeValue, valueObject } from "@fanfold/records";
import type { PendingObjects } from "../program/program.js";
import type { RecordView } from "../segment/record-view.js";
import { DecodedRows, decodedRowsMax, ViewCache } from "./decoded-rows.js";
import { encodedCellsMax } from "./encoding-code.js";

interface Field {
  readonly name: string;
  readonly encodedName: Uint8Array;
  readonly column: DecodedColumn;
}

export class ObjectColumns extends DecodedRows implements PendingObjects {
  readonly #views = new ViewCache();
  #fields: readonly Field[] | undefined;

  add(record: RecordView): boolean {
    if (!this.isOn) return false;
    this.isOn = this.#read(record);
    this.bytes += record.valueEnd - record.valueStart;
    if (this.isOn) this.endRow(undefined);
    else this.flush();
    return this.isOn;
  }

  protected columns(): readonly Column[] {
    return this.#fields!.map(({ name, column }) => column.column(name, this.count, undefined));
  }

  protected clear(): void {
    for (const { column } of this.#fields ?? []) column.clear();
  }

  #read({ bytes, valueStart, valueEnd }: RecordView): boolean {
    if (bytes[valueStart] !== valueObject || bytes[valueStart + 1]! > encodedCellsMax) return false;
    this.#fields ??= Object.keys(decodeValueAt(bytes, valueStart, valueEnd) as object).map((name) => ({
      name,
      encodedName: encodeValue(name),
      column: new DecodedColumn(decodedRowsMax),
    }));
    const [fields, view] = [this.#fields, this.#views.of(bytes)];
    let at = bytes[valueStart + 1] === fields.length ? valueStart + 2 : -1;
    for (let n = 0; n < fields.length && at >= 0; n++) {
      const { column, encodedName } = fields[n]!;
      for (let i = 0; i < encodedName.length; i++) if (bytes[at + i] !== encodedName[i]) return false;
      at = column.read(this.count, bytes, view, at + encodedName.length);
    }
    return at >= 0;
  }
}
