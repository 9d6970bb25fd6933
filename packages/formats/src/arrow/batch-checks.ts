/**
 * Checks the lengths and offsets of a batch against its buffers ("Arrow Columnar Format", "Physical Memory Layout"). Flechette allocates
 * whatever they ask for, so one damaged number could take all memory.
 */
import type { DataType, Field } from "@uwdata/flechette";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import type { Message } from "./arrow-input.js";
import { type ArrowSchema, DecodingBudget } from "./arrow-schema.js";
import { FlatTable } from "./flat-table.js";
import { metadataOf } from "./ipc-messages.js";

/** Values of MetadataVersion. Before V4, each buffer begins with the id of a page. Before V5, unions have a validity bitmap. */
const versions = { v4: 3, v5: 4 } as const;
/**
 * The highest possible compression ratio. zstd, which compresses best, needs four bytes for a block of 128
 * KiB.
 */
const ratioMax = 32 * 1024;
/** The length prefix that marks an uncompressed buffer in a compressed batch. */
const notCompressed = -1;

export class BatchChecks {
  readonly #schema: ArrowSchema;
  readonly #library: ArrowLibrary;
  readonly #dictionaries = new Map<number, DataType>();

  constructor(schema: ArrowSchema, library: ArrowLibrary) {
    this.#schema = schema;
    this.#library = library;
    const visit = ({ type }: Pick<Field, "type">): void => {
      if ("dictionary" in type) {
        this.#dictionaries.set(type.id, type.dictionary);
        visit({ type: type.dictionary });
      } else if ("children" in type) for (const child of type.children) visit(child);
    };
    for (const field of schema.fields) visit(field);
  }

  /** Checks a record batch or a dictionary. Its codec must be loaded. @throws `Error` if it is damaged */
  check(message: Message): void {
    const { fields, version = 0 } = this.#schema;
    const walk = new BatchWalk(message, version, this.#library);
    const types = message.dictionary
      ? [this.#dictionaries.get(message.dictionary.id)]
      : fields.map(({ type }) => type);
    for (const type of types) {
      if (type === undefined) throw new Error("a dictionary belongs to no column");
      if (walk.array(type) !== walk.rows) throw new Error("the columns of a batch differ in length");
    }
  }
}

/** Reads a vector of structs whose fields are all 64-bit integers. */
class Int64Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  next(): number {
    const at = this.#at;
    if (at >= this.#bytes.length) throw damaged();
    this.#at += 8;
    return this.#bytes.readUInt32LE(at) + this.#bytes.readInt32LE(at + 4) * 2 ** 32;
  }
}

/** Checks the arrays and buffers of a batch in the order in which they are stored. */
class BatchWalk {
  readonly rows: number;
  readonly #library: ArrowLibrary;
  readonly #schemaVersion: number;
  readonly #hasPageIds: boolean;
  readonly #body: Buffer;
  readonly #codec: number | undefined;
  readonly #nodes: Int64Reader;
  readonly #buffers: Int64Reader;
  readonly #variadicCounts: Int64Reader;

  constructor({ bytes, type, headBytes }: Message, schemaVersion: number, library: ArrowLibrary) {
    const metadata = metadataOf(bytes);
    const root = FlatTable.root(metadata);
    new DecodingBudget(metadata).spendOnNotes(root, 4);
    const batch = type === "dictionary" ? root.table(2)!.table(1) : root.table(2);
    if (batch === undefined) throw damaged();
    this.rows = batch.integer(0, 8);
    this.#library = library;
    this.#schemaVersion = schemaVersion;
    this.#body = bytes.subarray(headBytes);
    this.#codec = batch.table(3)?.integer(0, 1);
    this.#nodes = new Int64Reader(batch.vector(1, 16));
    this.#hasPageIds = root.integer(0, 2) < versions.v4;
    this.#buffers = new Int64Reader(batch.vector(2, this.#hasPageIds ? 24 : 16));
    this.#variadicCounts = new Int64Reader(batch.vector(4, 8));
  }

  /** Checks the next array with its children, and returns its length. */
  array(type: DataType): number {
    const { Type } = this.#library;
    const length = this.#nodes.next();
    const nulls = this.#nodes.next();
    if (length < 0) throw damaged();
    const isUnion = type.typeId === Type.Union;
    const hasValidity = isUnion
      ? this.#schemaVersion < versions.v5
      : type.typeId !== Type.Null && type.typeId !== Type.RunEndEncoded;
    if (hasValidity) this.#buffer(!isUnion && nulls > 0 ? length / 8 : 0);
    if ("children" in type) this.#nested(type, length);
    else if (type.typeId !== Type.Null) this.#flat(type, length);
    return length;
  }

  #flat(type: DataType, length: number): void {
    const { Type } = this.#library;
    if ("offsets" in type) {
      this.#buffer(length === 0 ? 0 : (length + 1) * type.offsets.BYTES_PER_ELEMENT);
      this.#buffer(0);
    } else if (type.typeId === Type.BinaryView || type.typeId === Type.Utf8View) {
      this.#buffer(length * 16);
      for (let count = this.#variadicCounts.next(); count > 0; count -= 1) this.#buffer(0);
    } else this.#buffer(length * this.#widthOf(type));
  }

  /** Returns the size of one value in bytes; 1/8 for a boolean. */
  #widthOf(type: DataType): number {
    const { Type } = this.#library;
    if ("stride" in type) return type.stride;
    if (type.typeId === Type.Bool) return 1 / 8;
    if (type.typeId === Type.Dictionary) return this.#widthOf(type.indices);
    if (type.typeId === Type.Decimal) return type.bitWidth / 8;
    if (type.typeId === Type.Interval) return 4 << type.unit;
    return "values" in type ? type.values.BYTES_PER_ELEMENT : Number.NaN;
  }

  #nested(type: Extract<DataType, { children: unknown }>, length: number): void {
    const { Type, UnionMode } = this.#library;
    let needed = 0;
    if (type.typeId === Type.Union) {
      this.#buffer(length);
      if (type.mode !== UnionMode.Sparse) this.#buffer(length * 4);
    } else if (type.typeId === Type.Struct) needed = length;
    else if (type.typeId === Type.FixedSizeList) needed = length * type.stride;
    else if (type.typeId === Type.ListView || type.typeId === Type.LargeListView) {
      const [starts, sizes] = [0, 1].map(() => this.#offsets(length, type.offsets.BYTES_PER_ELEMENT));
      for (let row = 0; row < length; row += 1) needed = Math.max(needed, starts!(row) + sizes!(row));
    } else if ("offsets" in type) {
      const count = length === 0 ? 0 : length + 1;
      const offsetAt = this.#offsets(count, type.offsets.BYTES_PER_ELEMENT);
      for (let row = 0; row < count; row += 1) {
        const offset = offsetAt(row);
        if (offset < needed) throw damaged();
        needed = offset;
      }
    }
    for (const child of type.children) if (needed < 0 || this.array(child.type) < needed) throw damaged();
  }

  /**
   * Returns a reader of the next offsets buffer. Negative offsets are read as huge ones, so they fail the
   * length check.
   */
  #offsets(count: number, width: number): (index: number) => number {
    const { buffer, byteOffset, length } = this.#buffer(count * width)();
    const view = new DataView(buffer, byteOffset, length);
    if (width === 4) return (index) => view.getUint32(4 * index, true);
    return (index) => view.getUint32(8 * index, true) + view.getUint32(8 * index + 4, true) * 2 ** 32;
  }

  /** Checks the next buffer, and returns a function that decompresses it. */
  #buffer(bytesMin: number): () => Uint8Array {
    const [body, codec] = [this.#body, this.#codec];
    if (this.#hasPageIds) this.#buffers.next();
    const start = this.#buffers.next();
    const end = start + this.#buffers.next();
    if (end !== start && (start < 0 || end < start || end > body.length)) throw damaged();
    const hasPrefix = codec !== undefined && end > start;
    const from = hasPrefix ? start + 8 : start;
    const stated = hasPrefix ? Number(body.readBigInt64LE(start)) : notCompressed;
    const length = stated === notCompressed ? end - from : stated;
    if (!(bytesMin >= 0 && length >= bytesMin && length <= (end - from) * ratioMax)) throw damaged();
    return () => {
      const stored = body.subarray(from, end);
      return stated === notCompressed
        ? stored
        : this.#library.getCompressionCodec(codec as 0 | 1)!.decode(stored, length);
    };
  }
}

function damaged(): Error {
  return new Error("the lengths or offsets of a batch do not match its data");
}
