/**
 * Writes each group of rows as an Arrow record batch. The Arrow library (Flechette) encodes the rows as a whole
 * stream, and the batch is extracted from that.
 */
import { type ArrowSpec, digitsOf, FanfoldError, isDecimalType, isExactTime } from "@fanfold/job";
import type { Batch, DataType, Field } from "@uwdata/flechette";
import { type ColumnBuffer, ValueBuffer } from "../columns/column-buffers.js";
import type { ColumnType } from "../columns/column-types.js";
import { ListBuffer } from "../columns/nested-buffers.js";
import type { TypedColumn } from "../columns/table-schema.js";
import type { TableEncoder } from "../columns/table-sink.js";
import { flatBuffersOf } from "./arrow-buffers.js";
import { type ArrowLibrary, loadedArrowLibrary } from "./arrow-library.js";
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

  #streamOf(buffers: readonly ColumnBuffer[]): Buffer {
    const library = this.#library;
    const columns = this.#columns.map(({ name, type }, index) => {
      const standIn = arrowType(type, library, true);
      const batch = this.#batchOf(buffers[index]!, type);
      const data = batch ? [batch] : library.columnFromArray(buffers[index]!.toArray(), standIn).data;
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

/** Marks text as JSON, with Arrow's canonical extension type. */
function metadataOf({ kind }: ColumnType): Map<string, string> | undefined {
  return kind === "json"
    ? new Map([
        ["ARROW:extension:name", "arrow.json"],
        ["ARROW:extension:metadata", ""],
      ])
    : undefined;
}

/** Arrow's TimeUnit. */
const timeUnits = { timestamp: 1, timestamp_us: 2, timestamp_ns: 3 } as const;

/**
 * @param isStandIn Requests a substitute type with the same buffers, for types that Flechette cannot build:
 *   the null type inside a list or struct, and times finer than milliseconds.
 */
function arrowType(type: ColumnType, library: ArrowLibrary, isStandIn: boolean): DataType {
  if (isStandIn && isExactTime(type.kind)) return library.int64();
  const fieldOf = (name: string, part: ColumnType): Field =>
    library.field(name, arrowType(part, library, isStandIn), true, metadataOf(part));
  switch (type.kind) {
    case "string":
    case "json":
      return library.utf8();
    case "int32":
      return library.int32();
    case "float32":
      return library.float32();
    case "number":
      return library.float64();
    case "bigint":
      return library.int64();
    case "boolean":
      return library.bool();
    case "date":
      return library.dateDay();
    case "timestamp":
    case "timestamp_us":
    case "timestamp_ns":
      return library.timestamp(timeUnits[type.kind], "UTC");
    case "bytes":
      return library.binary();
    case "nothing":
      return isStandIn ? library.bool() : library.nullType();
    case "list":
      if (type.isMap)
        throw new FanfoldError(
          "VALUE_UNSUPPORTED",
          'arrow() cannot write mapOf(): declare that column as "json", or use parquet()',
        );
      return library.list(fieldOf("item", type.item));
    case "object":
      return library.struct([...type.fields].map(([name, inner]) => fieldOf(name, inner)));
    default: {
      const { precision, scale } = digitsOf(type.kind);
      return library.decimal128(precision, scale);
    }
  }
}
