/**
 * Writes each group of rows as an Arrow record batch. The Arrow library (Flechette) encodes the rows as a whole
 * stream, and the batch is extracted from that.
 */
import { type ArrowSpec, FanfoldError, isDecimalType } from "@fanfold/job";
import type { Batch } from "@uwdata/flechette";
import { type ArrowLibrary, arrowType, metadataOf } from "../columns/arrow-types.js";
import { type ColumnBuffer, ValueBuffer } from "../columns/column-buffers.js";
import { type ColumnType, hasMap } from "../columns/column-types.js";
import { ListBuffer } from "../columns/nested-buffers.js";
import type { TypedColumn } from "../columns/table-schema.js";
import type { TableEncoder } from "../columns/table-sink.js";
import { flatBuffersOf } from "./arrow-buffers.js";
import { loadedArrowLibrary } from "./arrow-library.js";
import { type Block, fileEnd, fileStart, headerOf, streamEnd } from "./ipc-messages.js";

export class ArrowEncoder implements TableEncoder {
  readonly #library: ArrowLibrary = loadedArrowLibrary();
  readonly #spec: ArrowSpec;
  readonly #columns: readonly TypedColumn[];
  readonly #append: (bytes: Uint8Array) => void;
  readonly #schema: Buffer;
  readonly #batches: Block[] = [];
  #position = 0;

  constructor(spec: ArrowSpec, columns: readonly TypedColumn[], append: (bytes: Uint8Array) => void) {
    if (columns.some(({ type }) => hasMap(type)))
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        'arrow() cannot write mapOf(): declare that column as "json", or use parquet()',
      );
    this.#spec = spec;
    this.#columns = columns;
    this.#append = append;
    const empty = this.#streamOf(columns.map(() => new ValueBuffer()));
    this.#schema = empty.subarray(0, headerOf(empty).headBytes);
    if (!spec.isStream) this.#put(fileStart);
    this.#put(this.#schema);
  }

  write(buffers: readonly ColumnBuffer[]): void {
    const batch = this.#streamOf(buffers).subarray(this.#schema.length);
    const { headBytes, bodyBytes } = headerOf(batch);
    this.#batches.push({ start: this.#position, headBytes, bodyBytes });
    this.#put(batch.subarray(0, headBytes + bodyBytes));
  }

  finish(): void {
    this.#put(streamEnd);
    if (!this.#spec.isStream) this.#put(fileEnd(this.#schema, this.#batches));
  }

  #put(bytes: Uint8Array): void {
    this.#append(bytes);
    this.#position += bytes.length;
  }

  /** Returns a flat column, or complete lists of one, without making their values. */
  #batchOf(buffer: ColumnBuffer, of: ColumnType): Batch<unknown> | undefined {
    const type = arrowType(of, this.#library, true);
    if (!(buffer instanceof ListBuffer) || buffer.missing.length > 0) {
      const flat = isDecimalType(of.kind) ? undefined : flatBuffersOf(buffer);
      return flat && new this.#library.Batch({ ...flat, type });
    }
    const items = this.#batchOf(buffer.items, buffer.item.type);
    const own = {
      length: buffer.rows,
      nullCount: 0,
      validity: new Uint8Array(),
      offsets: Int32Array.from([0, ...buffer.ends]),
    };
    return items && new this.#library.Batch({ ...own, type, children: [items] });
  }

  /** Gives each missing vector its share of the items, which a fixed-size list has and its stand-in lacks. */
  #padVectors({ children, offsets, length: rows, nullCount }: Batch<unknown>, type: ColumnType): void {
    if (type.kind === "object")
      for (const [index, field] of [...type.fields.values()].entries())
        this.#padVectors(children![index]!, field);
    if (type.kind !== "list") return;
    const items = children![0]!;
    if (type.length === undefined) this.#padVectors(items, type.item);
    else if (nullCount > 0) {
      const values = new Float32Array(rows * type.length);
      for (let row = 0; row < rows; row++)
        values.set(
          (items.values as Float32Array).subarray(Number(offsets![row]), Number(offsets![row + 1])),
          row * type.length,
        );
      children![0] = new this.#library.Batch({
        length: values.length,
        nullCount: 0,
        validity: new Uint8Array(),
        type: items.type,
        values,
      });
    }
  }

  #streamOf(buffers: readonly ColumnBuffer[]): Buffer {
    const library = this.#library;
    const columns = this.#columns.map(({ name, type }, index) => {
      const standIn = arrowType(type, library, true);
      const batch = this.#batchOf(buffers[index]!, type);
      const data = batch ? [batch] : library.columnFromArray(buffers[index]!.toArray(), standIn).data;
      for (const each of data) this.#padVectors(each, type);
      return [name, new library.Column([...data], arrowType(type, library, false))] satisfies [
        string,
        unknown,
      ];
    });
    const { LZ4_FRAME, ZSTD } = library.CompressionType;
    const codec = { lz4: LZ4_FRAME, zstd: ZSTD, none: null }[this.#spec.compression ?? "none"];
    const table = library.tableFromColumns(columns);
    for (const { name, type } of this.#columns.filter((column) => column.type.kind === "json"))
      table.schema.fields.find((field) => field.name === name)!.metadata = metadataOf(type)!;
    const bytes = library.tableToIPC(table, { format: "stream", codec })!;
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }
}
