/** Decodes the pages of a column without lists to distinct values and an index for each row, so that a dictionary is converted only once. */
import { isSwitchedOff, notePath } from "@fanfold/job";
import { areKernelsOn, type Utf8Texts } from "@fanfold/records";
import type { ColumnDecoder, DataPageHeader, DecodedArray, PageHeader } from "hyparquet/src/types.js";
import type { StoredCells } from "../columns/table-columns.js";
import { isOneRun, readRuns } from "./hybrid-runs.js";
import { kernelRuns, kernelSnappy } from "./page-kernel.js";
import type { PageRooms, RoomUse } from "./page-rooms.js";
import type { ParquetLibrary } from "./parquet-library.js";
import type { PageDecoder } from "./parquet-pages.js";
import { PlainTexts } from "./plain-texts.js";

/** A decoded page. It is valid until the next page of its column is decoded. */
export interface FlatPage {
  readonly rows: number;
  /** Returns the values of some rows. Each call must start where the previous one ended. */
  take(from: number, to: number): StoredCells;
}

type NextValues = (count: number) => StoredCells["values"];

/** A larger dictionary stays bytes, because a job may need few of its strings. */
const dictionaryStringsMax = 1024;

const numberArrays = {
  INT32: Int32Array,
  FLOAT: Float32Array,
  INT64: BigInt64Array,
  DOUBLE: Float64Array,
} as const;

export class FlatPages implements PageDecoder<FlatPage> {
  readonly #library: ParquetLibrary;
  /** A decoder for the values only, without levels. */
  readonly #decoder: ColumnDecoder;
  readonly #isOptional: boolean;
  readonly #rooms: PageRooms;
  readonly #keepsBytes = areKernelsOn() && !isSwitchedOff("text-bytes");
  #dictionary: StoredCells["values"] = [];

  constructor(library: ParquetLibrary, decoder: ColumnDecoder, rooms: PageRooms) {
    this.#rooms = rooms;
    this.#library = library;
    this.#decoder = { ...decoder, schemaPath: decoder.schemaPath.slice(0, 1) };
    this.#isOptional = decoder.element.repetition_type !== "REQUIRED";
  }

  room(length: number, rooms: PageRooms = this.#rooms): Buffer | undefined {
    return this.#decoder.codec === "UNCOMPRESSED" ? undefined : bufferOf(rooms.bytes("stored", length));
  }

  dictionary(bytes: Uint8Array, header: PageHeader): void {
    const [isText, count] = [this.#isPlainText("PLAIN"), header.dictionary_page_header?.num_values ?? 0];
    // The buffer can be reused for the next row group, because nothing keeps texts or unconverted integers that long.
    const use = isText || this.#decoder.type === "INT64" ? "dictionary" : undefined;
    const plain = this.#decompressed(bytes, header.uncompressed_page_size, use);
    const keepsBytes = this.#keepsBytes && count > dictionaryStringsMax;
    this.#dictionary = isText
      ? stringsUnless(keepsBytes, new PlainTexts(plain).take(new Int32Array(2 * count), true))
      : this.#values(plain, count, "PLAIN");
  }

  page(bytes: Uint8Array, header: PageHeader): FlatPage {
    const { num_values: rows, encoding } = (header.data_page_header ?? header.data_page_header_v2)!;
    const { levels, data } = this.#partsOf(bytes, header, this.#isCopied(encoding) ? "page" : undefined);
    const levelOfRow =
      this.#isOptional && !isOneRun(levels, 1, rows) ? this.#rooms.integers("levels", rows) : undefined;
    const count = levelOfRow === undefined ? rows : readLevels(levels, levelOfRow);
    const isThere = count === rows ? undefined : levelOfRow;
    const next = this.#plainReader(data, encoding);
    if (next !== undefined) return plainPage(next, rows, isThere);
    const isIndexed = encoding.endsWith("_DICTIONARY");
    const values = isIndexed ? this.#dictionary : this.#values(data, count, encoding);
    const indices = isIndexed ? this.#rooms.integers("indices", count) : counting(count);
    const greatest = isIndexed ? readIndices(data, indices) : count - 1;
    if (count > 0 && greatest >= values.length) throw new Error("a page refers to a value that it lacks");
    if (isThere !== undefined) spread(indices, isThere, values.length);
    const [all, hasNulls] = [isThere ?? indices, isThere !== undefined];
    return {
      rows,
      take: (from, to) => ({ values, indices: all.subarray(from, to), hasNulls, isDictionary: isIndexed }),
    };
  }

  /** Returns a function that yields the next values of a page of plain strings or numbers. */
  #plainReader(data: Uint8Array, encoding: DataPageHeader["encoding"]): NextValues | undefined {
    if (this.#isPlainText(encoding)) {
      const texts = new PlainTexts(data);
      return (count) =>
        stringsUnless(this.#keepsBytes, texts.take(this.#rooms.integers("bounds", 2 * count)));
    }
    const Numbers = numberArrays[this.#decoder.type as keyof typeof numberArrays];
    if (encoding !== "PLAIN" || Numbers === undefined) return undefined;
    let end = 0;
    return (count) => {
      const start = end;
      end += count * Numbers.BYTES_PER_ELEMENT;
      if (end > data.length) throw new Error("a page has fewer values than its header says");
      const copy = new Uint8Array(data.subarray(start, end));
      return this.#library.convert(new Numbers(copy.buffer), this.#decoder);
    };
  }

  #isPlainText(encoding: DataPageHeader["encoding"]): boolean {
    const { type, element } = this.#decoder;
    return encoding === "PLAIN" && type === "BYTE_ARRAY" && element.converted_type === "UTF8";
  }

  /** Whether batches get only copies of a page's data, so that its buffer can be reused. Bytes are passed as views. */
  #isCopied(encoding: DataPageHeader["encoding"]): boolean {
    return (
      encoding.endsWith("_DICTIONARY") || this.#isPlainText(encoding) || this.#decoder.type in numberArrays
    );
  }

  /**
   * Splits a page into its levels and its data. In version 1, the levels are compressed too, and preceded by
   * their length.
   */
  #partsOf(
    bytes: Uint8Array,
    header: PageHeader,
    use: RoomUse | undefined,
  ): { readonly levels: Uint8Array; readonly data: Uint8Array } {
    const { data_page_header_v2: second, uncompressed_page_size: length } = header;
    if (header.data_page_header !== undefined || second === undefined) {
      const page = this.#decompressed(bytes, length, use);
      const end = this.#isOptional ? 4 + bufferOf(page).readUInt32LE(0) : 0;
      return { levels: page.subarray(4, end), data: page.subarray(end) };
    }
    const end = second.repetition_levels_byte_length + second.definition_levels_byte_length;
    const data = bytes.subarray(end);
    return {
      levels: bytes.subarray(second.repetition_levels_byte_length, end),
      data: second.is_compressed === false ? data.slice() : this.#decompressed(data, length - end, use),
    };
  }

  #decompressed(bytes: Uint8Array, length: number, use: RoomUse | undefined): Uint8Array {
    const room =
      use !== undefined && this.#decoder.codec === "SNAPPY" && length > 0
        ? this.#rooms.bytes(use, length)
        : undefined;
    if (room !== undefined && kernelSnappy(bytes, room)) return room;
    return this.#library.decompressPage(bytes, length, this.#decoder.codec, this.#decoder.compressors);
  }

  #values(data: Uint8Array, count: number, encoding: DataPageHeader["encoding"]): DecodedArray {
    const decoder = this.#decoder;
    if (count === 0) return [];
    const { dataPage } = this.#library.readDataPage(
      data,
      { num_values: count, encoding } as DataPageHeader,
      decoder,
    );
    return this.#library.convert(dataPage, decoder);
  }
}

/**
 * Returns a page that creates its values one batch at a time. A whole page's values would survive into V8's old
 * generation, which doubles the cost of strings, and keeps large arrays in memory long after their use.
 */
function plainPage(next: NextValues, rows: number, isThere: Int32Array | undefined): FlatPage {
  const take = (from: number, to: number): StoredCells => {
    const own = isThere?.subarray(from, to);
    const count = own === undefined ? to - from : countThere(own);
    if (own !== undefined) spread(counting(count), own, count);
    return { values: next(count), indices: own ?? counting(count), hasNulls: own !== undefined };
  };
  return { rows, take };
}

function stringsUnless(keepsBytes: boolean, texts: Utf8Texts | string[]): Utf8Texts | string[] {
  if (Array.isArray(texts)) return texts;
  if (!keepsBytes) return texts.toArray();
  notePath("text-bytes");
  return texts;
}

function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

function decodeRuns(bytes: Uint8Array, width: number, into: Int32Array): number {
  return kernelRuns(bytes, width, into) ?? readRuns(bytes, width, into);
}

/** Reads which rows have a value, and returns how many do. */
function readLevels(levels: Uint8Array, isThere: Int32Array): number {
  if (decodeRuns(levels, 1, isThere) > 1) throw new Error("a page has an invalid level");
  return countThere(isThere);
}

function countThere(isThere: Int32Array): number {
  let count = 0;
  for (let row = 0; row < isThere.length; row++) count = (count + isThere[row]!) | 0;
  return count;
}

/** Decodes dictionary indices, and returns the largest. */
function readIndices(data: Uint8Array, into: Int32Array): number {
  const width = data[0] ?? 0;
  if (width > 0) return decodeRuns(data.subarray(1), width, into);
  into.fill(0);
  return 0;
}

/** Overwrites each row's presence flag with the index of its value, or with `missing`. */
function spread(indices: Int32Array, isThere: Int32Array, missing: number): void {
  for (let row = 0, next = 0; row < isThere.length; row++)
    isThere[row] = isThere[row] === 0 ? missing : indices[next++]!;
}

let counted = new Int32Array(0);

/** Returns 0, 1, 2 and so on. The result is shared. */
function counting(count: number): Int32Array {
  if (counted.length < count) counted = new Int32Array(count).map((_, index) => index);
  return counted.subarray(0, count);
}
