/** Writes encoded rows to a sink, as columns where it takes them. */
import { type RecordSink, RowColumns, rowsOf } from "@fanfold/records";

const batchRows = 1024;
const batchBytes = 2 ** 20;
/** The number of rows that are written one by one at the start of a file, and after an unusual row. Small files need no batch. */
const singleRows = 64;

export class BatchedRows {
  readonly #columns = new RowColumns(batchRows);
  #count = 0;
  #bytes = 0;
  #singleLeft = singleRows;

  /** Returns false if the caller must write the row itself. All earlier rows are written then. */
  add(sink: RecordSink, bytes: Buffer, start: number, end: number): boolean {
    if (this.#singleLeft > 0 && this.#singleLeft-- > 0) return false;
    if (!this.#columns.read(this.#count, bytes, start, end)) {
      this.end(sink);
      return false;
    }
    this.#bytes += end - start;
    if (++this.#count === batchRows || this.#bytes > batchBytes) this.#flush(sink);
    return true;
  }

  end(sink: RecordSink): void {
    if (this.#singleLeft === 0) this.#flush(sink);
    this.#singleLeft = singleRows;
  }

  #flush(sink: RecordSink): void {
    const batch = { count: this.#count, columns: this.#columns.columns(this.#count) };
    if (batch.count > 0 && sink.writeColumns?.(batch) !== true)
      for (const row of rowsOf(batch)) sink.writeValue(row);
    this.#columns.clear();
    this.#count = this.#bytes = 0;
  }
}
