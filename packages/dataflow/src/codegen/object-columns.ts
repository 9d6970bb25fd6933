/** Buffers whole rows of a shuffle as columns, if they are objects with the same fields as the first row. */
import { type Column, RowColumns } from "@fanfold/records";
import type { PendingObjects } from "../program/program.js";
import type { RecordView } from "../segment/record-view.js";
import { DecodedRows, decodedRowsMax } from "./decoded-rows.js";

/** Each other row ends a batch, which costs about what this many rows have saved. */
const rowsPerMiss = 64;

export class ObjectColumns extends DecodedRows implements PendingObjects {
  readonly #rows = new RowColumns(decodedRowsMax);
  #savedRows = 8 * rowsPerMiss;

  add({ bytes, valueStart, valueEnd }: RecordView): boolean {
    if (this.#savedRows < 0) return false;
    const isRead = this.#rows.read(this.count, bytes, valueStart, valueEnd);
    this.#savedRows += isRead ? 1 : -rowsPerMiss;
    this.bytes += valueEnd - valueStart;
    if (isRead) this.endRow(undefined);
    else this.flush();
    return isRead;
  }

  protected columns(): readonly Column[] {
    return this.#rows.columns(this.count);
  }

  protected clear(): void {
    this.#rows.clear();
  }
}
