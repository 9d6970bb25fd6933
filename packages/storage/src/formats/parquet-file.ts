/** A Parquet file that is open: its columns and row groups, and the libraries that read it, loaded with the first one. */
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import { FanfoldError, type InputRange } from "@fanfold/job";
import type { AsyncBuffer, ColumnMetaData, Compressors, FileMetaData, SchemaTree } from "hyparquet";
import { type ByteSpan, bytesAt, type InputFile } from "../bytes/input-file.js";
import { inputName } from "../bytes/standard-input.js";
import { unpackZstd } from "../bytes/zstd-library.js";
import { type ParquetLibrary, parquetLibrary } from "./parquet-library.js";
import { plainElements } from "./parquet-values.js";

export interface ParquetFile {
  readonly library: ParquetLibrary;
  readonly buffer: AsyncBuffer;
  readonly metadata: FileMetaData;
  readonly columns: readonly SchemaTree[];
  /** The schema that pages are decoded by; see `plainElements`. */
  readonly plainSchema: SchemaTree;
  readonly compressors: Compressors;
}

export interface RowGroup {
  /** Position in the file of its first byte. */
  readonly start: number;
  readonly rowStart: number;
  readonly rowEnd: number;
  /** Of some columns, decompressed. */
  bytesOf(columns: ReadonlySet<string>): number;
  /** Returns where some columns lie in the file, with all their parts. */
  spansOf(columns: ReadonlySet<string>): ByteSpan[];
  /** Where a column without parts, or one part, lies in the file. */
  chunkOf(path: readonly string[]): {
    readonly meta: ColumnMetaData;
    readonly start: number;
    readonly end: number;
  };
}

const magic = "PAR1";

/** @throws `INPUT_UNSUPPORTED` for a file of another kind, `INPUT_CORRUPT` for one that is damaged. */
export async function openParquet(file: InputFile, head: Buffer): Promise<ParquetFile> {
  const { path, fileBytes } = file.range;
  if (head.toString("latin1", 0, magic.length) !== magic) {
    const message = `${inputName(path)} is not a Parquet file; choose the reader of its format, such as csv() or jsonLines()`;
    throw new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path, retry: "never" } });
  }
  const library = await parquetLibrary();
  const buffer = { byteLength: fileBytes, slice: slicesOf(file) };
  try {
    const metadata = await library.parquetMetadataAsync(buffer, { geoparquet: false });
    const root = library.parquetSchema(metadata);
    const plainSchema = library.parquetSchema({ schema: plainElements(root) });
    return {
      library,
      buffer,
      metadata,
      columns: root.children,
      plainSchema,
      compressors: await compressors(),
    };
  } catch (error) {
    throw corrupt(file.range, error);
  }
}

/** The library asks for several parts at once, and a file reads one after the other. */
function slicesOf(file: InputFile): AsyncBuffer["slice"] {
  let last: Promise<unknown> = Promise.resolve();
  return (start, end = file.range.fileBytes) => {
    const next = last.then(async () => {
      const { buffer, byteOffset, byteLength } = await bytesAt(file, start, Math.max(0, end - start));
      const isAlone = byteLength === buffer.byteLength;
      return (isAlone ? buffer : buffer.slice(byteOffset, byteOffset + byteLength)) as ArrayBuffer;
    });
    last = next.catch(() => undefined);
    return next;
  };
}

async function compressors(): Promise<Compressors> {
  const { decompressLz4, decompressLz4Raw, decompressSnappy } = await import("hyparquet-compressors");
  // A page of nulls has no values, which writers pack as a byte or not at all.
  const unlessEmpty = (unpack: typeof decompressLz4): typeof decompressLz4 => {
    return (bytes, length) => (length === 0 ? new Uint8Array() : unpack(bytes, length));
  };
  return {
    SNAPPY: unlessEmpty(decompressSnappy),
    GZIP: unlessEmpty((bytes) => gunzipSync(bytes)),
    BROTLI: unlessEmpty((bytes) => brotliDecompressSync(bytes)),
    ZSTD: unlessEmpty(await unpackZstd()),
    LZ4: unlessEmpty(decompressLz4),
    LZ4_RAW: unlessEmpty(decompressLz4Raw),
  };
}

export function rowGroupsOf({ metadata }: ParquetFile): RowGroup[] {
  let rows = 0;
  return metadata.row_groups.map(({ columns, num_rows }) => {
    const chunks = columns.flatMap(({ meta_data }) => meta_data ?? []);
    const starts = chunks.map(startOf);
    const rowStart = rows;
    rows += Number(num_rows);
    const chunksOf = (wanted: ReadonlySet<string>): ColumnMetaData[] =>
      chunks.filter(({ path_in_schema }) => wanted.has(path_in_schema[0]!));
    const spansOf = (wanted: ReadonlySet<string>): ByteSpan[] => chunksOf(wanted).map(spanOf);
    const bytesOf = (wanted: ReadonlySet<string>): number =>
      chunksOf(wanted).reduce(
        (bytes, { total_uncompressed_size }) => bytes + Number(total_uncompressed_size),
        0,
      );
    const chunkOf = (path: readonly string[]): ReturnType<RowGroup["chunkOf"]> => {
      const meta = chunks.find(({ path_in_schema: own }) => path.every((name, depth) => own[depth] === name));
      if (meta === undefined) throw new Error(`a row group lacks the column "${path.join(".")}"`);
      return { meta, ...spanOf(meta) };
    };
    return { start: Math.min(...starts), rowStart, rowEnd: rows, bytesOf, spansOf, chunkOf };
  });
}

function spanOf(chunk: ColumnMetaData): ByteSpan {
  const start = startOf(chunk);
  return { start, end: start + Number(chunk.total_compressed_size) };
}

/** Some writers put 0 where there is no dictionary. */
function startOf({ data_page_offset, dictionary_page_offset }: ColumnMetaData): number {
  return Number(dictionary_page_offset || data_page_offset);
}

export function corrupt({ path }: InputRange, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  const reason = error instanceof Error ? error.message : String(error);
  const message = `${inputName(path)} is damaged, or has something that cannot be read: ${reason}`;
  return new FanfoldError("INPUT_CORRUPT", message, { details: { path, retry: "never" }, cause: error });
}
