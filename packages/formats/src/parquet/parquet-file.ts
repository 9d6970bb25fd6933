/** An open Parquet file: its columns, its row groups, and the lazily loaded libraries that decode it. */

import { brotliDecompressSync, gunzipSync } from "node:zlib";
import {
  type ByteSpan,
  bytesAt,
  decompressZstd,
  edgeBytes,
  fillFrom,
  type InputFile,
  type Signature,
  signatureOf,
} from "@fanfold/stores";
import type {
  AsyncBuffer,
  ColumnMetaData,
  Compressors,
  FileMetaData,
  ParquetParsers,
  SchemaTree,
} from "hyparquet";
import { corrupt, unsupported } from "../file-errors.js";
import { leafKey } from "./chosen-leaves.js";
import { type FileView, retypedFooter } from "./file-view.js";
import { kernelSnappy } from "./page-kernel.js";
import { PageRooms } from "./page-rooms.js";
import { dropUnorderedBounds, renameEqualColumns } from "./parquet-footer.js";
import { type ParquetLibrary, parquetLibrary } from "./parquet-library.js";
import { plainElements } from "./parquet-values.js";

export interface ParquetFile {
  readonly library: ParquetLibrary;
  readonly buffer: AsyncBuffer;
  /** Fills `target` from a position, and returns the part that was filled. Calls must not overlap. */
  readInto(target: Buffer, position: number): Promise<Buffer>;
  readonly metadata: FileMetaData;
  readonly columns: readonly SchemaTree[];
  /** The schema that pages are decoded by; see `plainElements`. */
  readonly plainSchema: SchemaTree;
  readonly compressors: Compressors;
  /** The buffers that each column's pages are decoded into. */
  readonly rooms: Map<string, PageRooms>;
  /** Buffers for stored pages that are decompressed before another column is read. */
  readonly sharedRooms: PageRooms;
}

export interface RowGroup {
  /** Position in the file of its first byte. */
  readonly start: number;
  readonly rowStart: number;
  readonly rowEnd: number;
  /** Returns the decompressed size of these leaves; see `leafKey`. */
  bytesOf(leaves: ReadonlySet<string>): number;
  /** Returns the byte ranges of these leaves in the file. */
  spansOf(leaves: ReadonlySet<string>): ByteSpan[];
  /** Returns the metadata and the byte range of one leaf column. */
  chunkOf(path: readonly string[]): {
    readonly meta: ColumnMetaData;
    readonly start: number;
    readonly end: number;
  };
}

const magic = "PAR1";

const footerOptions = {
  geoparquet: false,
  // The library's default parser drops a byte order mark, which would change a column's minimum or maximum.
  parsers: {
    stringFromBytes: (bytes: Uint8Array): string => Buffer.from(bytes).toString(),
  } as ParquetParsers,
};

/** Returns the size of the first read of a footer. The library's 512 KiB would be most of what a job reads of a few columns. */
function tailBytesOf(fileBytes: number): number {
  return (fileBytes < 2 * 1024 * 1024 ? 8 : 16) * 1024;
}

/** Returns the spans that opening a file reads, unless its footer is long. */
export function parquetEnds(range: InputFile["range"]): ByteSpan[] {
  const head = { start: 0, end: edgeBytes };
  if (sharesFooter(range) && lastFooter?.file === identityOf(range)) return [head];
  return [head, { start: Math.max(0, range.fileBytes - tailBytesOf(range.fileBytes)), end: range.fileBytes }];
}

/** @throws `INPUT_UNSUPPORTED` for a file of another kind, `INPUT_CORRUPT` for one that is damaged. */
export async function openParquet(file: InputFile, head: Buffer, view?: FileView): Promise<ParquetFile> {
  const { path, fileBytes } = file.range;
  if (head.toString("latin1", 0, magic.length) !== magic) throw unsupported(path, otherThanParquet(head));
  const library = await parquetLibrary();
  const buffer = { byteLength: fileBytes, slice: slicesOf(file) };
  try {
    const footer = await footerOf(file, () => readFooter(library, buffer));
    if (footer.schema.slice(1).some(({ name }) => typeof name !== "string"))
      throw new Error("a column has no name");
    const found = library.parquetSchema(footer);
    const isRenamed = renameEqualColumns(footer, found);
    const metadata = retypedFooter(footer, view);
    const root = isRenamed || metadata !== footer ? library.parquetSchema(metadata) : found;
    const plainSchema = library.parquetSchema({ schema: plainElements(root) });
    return {
      library,
      buffer,
      readInto: (target, position) => fillFrom(file, position, target),
      metadata,
      columns: root.children,
      plainSchema,
      rooms: new Map(),
      sharedRooms: new PageRooms(),
      compressors: await compressors(library, metadata),
    };
  } catch (error) {
    throw corrupt(file.range, error);
  }
}

async function readFooter(
  library: ParquetLibrary,
  { byteLength, slice }: AsyncBuffer,
): Promise<FileMetaData> {
  // The library reads the end of the file first, and then the rest of a long footer.
  const parts: Buffer[] = [];
  const recorded = async (start: number, end?: number): Promise<ArrayBuffer> => {
    const bytes = await slice(start, end);
    parts.unshift(Buffer.from(bytes));
    return bytes;
  };
  const metadata = await library.parquetMetadataAsync(
    { byteLength, slice: recorded },
    { ...footerOptions, initialFetchSize: tailBytesOf(byteLength) },
  );
  dropUnorderedBounds(metadata, Buffer.concat(parts));
  return metadata;
}

let lastFooter: { readonly file: string; readonly metadata: FileMetaData } | undefined;

/**
 * The minimum size of a file whose footer is cached. The footer of a smaller file that is read whole is
 * short, and not worth caching.
 */
const sharedFooterBytesMin = 256 * 1024 * 1024;

export function sharesFooter({ start, end, fileBytes }: InputFile["range"]): boolean {
  return start > 0 || end !== fileBytes || end >= sharedFooterBytesMin;
}

/**
 * Returns a file's footer, and caches the last one. Every split of a large file needs it, and parsing it
 * takes as long as reading several row groups.
 */
async function footerOf({ range }: InputFile, read: () => Promise<FileMetaData>): Promise<FileMetaData> {
  if (!sharesFooter(range)) return await read();
  const file = identityOf(range);
  if (lastFooter?.file !== file) lastFooter = { file, metadata: await read() };
  return lastFooter.metadata;
}

function identityOf({ start: _start, end: _end, ...identity }: InputFile["range"]): string {
  return JSON.stringify(identity);
}

function otherThanParquet(head: Buffer): string {
  const start = head.toString("latin1", 0, magic.length);
  if (start === "PARE") return `is ${encrypted}`;
  const other: Signature | undefined = start.startsWith("\x1f\x8b")
    ? { is: "compressed with gzip", filter: "gzip -dc" }
    : signatureOf(head);
  if (other?.filter !== undefined) return `is ${other.is}; decompress it first (${other.filter})`;
  if (other?.reader !== undefined) return `is ${other.is}, not a Parquet file; read it with ${other.reader}`;
  if (other !== undefined)
    return `is ${other.is}, not a Parquet file; ${other.recipe ?? "convert it to Parquet or CSV first"}`;
  if (head.includes(0))
    return "is not a Parquet file, and not text either; convert it to Parquet or CSV first";
  return "is not a Parquet file; choose the reader of its format, such as csv() or jsonLines()";
}

const encrypted = "encrypted, and Fanfold cannot decrypt Parquet; write a copy without encryption";

/**
 * Rejects a file in which a wanted column is encrypted. A file with a plaintext footer may have some
 * encrypted columns, and others that can be read. @throws `INPUT_UNSUPPORTED`
 */
export function checkNotEncrypted(
  { metadata }: ParquetFile,
  wanted: ReadonlySet<string>,
  path: string,
): void {
  for (const { crypto_metadata, meta_data } of metadata.row_groups[0]?.columns ?? []) {
    const leaf = meta_data?.path_in_schema ?? [""];
    if (crypto_metadata !== undefined && wanted.has(leafKey(leaf)))
      throw unsupported(
        path,
        `has the column "${leaf[0]}" ${encrypted}, or declare only other columns as fields`,
      );
  }
}

/**
 * Serializes reads, because the library requests several ranges at once and an `InputFile` allows one at a
 * time.
 */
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

type Decompress = (bytes: Uint8Array, length: number) => Uint8Array;

/** Loads the library for LZ4 only if the file uses it. */
async function compressors({ decompressPage }: ParquetLibrary, metadata: FileMetaData): Promise<Compressors> {
  const used = new Set(
    metadata.row_groups.flatMap(({ columns }) => columns.map((each) => each.meta_data?.codec)),
  );
  const more = used.has("LZ4") || used.has("LZ4_RAW") ? await import("hyparquet-compressors") : undefined;
  // A page of nulls has no values. Writers compress that to one byte or to nothing.
  const unlessEmpty = (decompress: Decompress): Decompress => {
    return (bytes, length) => (length === 0 ? new Uint8Array() : decompress(bytes, length));
  };
  return {
    SNAPPY: unlessEmpty((bytes, length) => {
      const page = new Uint8Array(length);
      return kernelSnappy(bytes, page) ? page : decompressPage(bytes, length, "SNAPPY", undefined);
    }),
    GZIP: unlessEmpty((bytes) => gunzipSync(bytes)),
    BROTLI: unlessEmpty((bytes) => brotliDecompressSync(bytes)),
    ZSTD: unlessEmpty(decompressZstd),
    LZ4: unlessEmpty((bytes, length) => more!.decompressLz4(bytes, length)),
    LZ4_RAW: unlessEmpty((bytes, length) => more!.decompressLz4Raw(bytes, length)),
  };
}

/**
 * Returns the row groups.
 * @throws `Error` if the footer describes an impossible one, whose rows would be lost or never end
 */
export function rowGroupsOf({ metadata, buffer }: ParquetFile): RowGroup[] {
  let rows = 0;
  return metadata.row_groups.map(({ columns, num_rows }) => {
    const chunks = columns.flatMap(({ meta_data }) => meta_data ?? []);
    const start = chunks.reduce((least, chunk) => Math.min(least, startOf(chunk)), Number.POSITIVE_INFINITY);
    const isInFile = chunks.length === 0 || (start >= 0 && start < buffer.byteLength);
    if (
      num_rows !== 0n &&
      !(num_rows > 0n && isInFile && chunks.every(({ num_values }) => num_values >= num_rows))
    )
      throw new Error("a row group's position or row count does not match the footer");
    let byPath: ReadonlyMap<string, ColumnMetaData> | undefined;
    const rowStart = rows;
    rows += Number(num_rows);
    const chunksOf = (wanted: ReadonlySet<string>): ColumnMetaData[] =>
      chunks.filter(({ path_in_schema }) => wanted.has(leafKey(path_in_schema)));
    const spansOf = (wanted: ReadonlySet<string>): ByteSpan[] => chunksOf(wanted).map(spanOf);
    const bytesOf = (wanted: ReadonlySet<string>): number =>
      chunksOf(wanted).reduce(
        (bytes, { total_uncompressed_size }) => bytes + Number(total_uncompressed_size),
        0,
      );
    const chunkOf = (path: readonly string[]): ReturnType<RowGroup["chunkOf"]> => {
      byPath ??= new Map(chunks.map((chunk) => [leafKey(chunk.path_in_schema), chunk]));
      const meta = byPath.get(leafKey(path));
      if (meta === undefined) throw new Error(`a row group lacks the column "${path.join(".")}"`);
      return { meta, ...spanOf(meta) };
    };
    return { start, rowStart, rowEnd: rows, bytesOf, spansOf, chunkOf };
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
