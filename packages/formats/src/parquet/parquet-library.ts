/** The parts of hyparquet that are used, loaded with the first Parquet file. `scripts/lazy-packages.ts` lists them too. */
import { FanfoldError } from "@fanfold/job";

export type ParquetLibrary = Pick<typeof import("hyparquet"), "parquetMetadataAsync" | "parquetSchema"> &
  Pick<typeof import("hyparquet/src/assemble.js"), "assembleColumn"> &
  Pick<typeof import("hyparquet/src/column.js"), "parquetHeader" | "readPage"> &
  Pick<typeof import("hyparquet/src/convert.js"), "convert" | "convertWithDictionary" | "DEFAULT_PARSERS"> &
  Pick<typeof import("hyparquet/src/datapage.js"), "decompressPage" | "readDataPage" | "readDataPageV2">;

let library: ParquetLibrary | undefined;

export async function parquetLibrary(): Promise<ParquetLibrary> {
  library ??= {
    ...(await import("hyparquet")),
    ...(await import("hyparquet/src/assemble.js")),
    ...(await import("hyparquet/src/column.js")),
    ...(await import("hyparquet/src/convert.js")),
    ...(await import("hyparquet/src/datapage.js")),
  };
  return library;
}

/** Fanfold encodes the pages itself. The library writes their headers, their index and the footer. */
export type ThriftWriters = Pick<typeof import("hyparquet-writer/src/bytewriter.js"), "ByteWriter"> &
  Pick<typeof import("hyparquet-writer/src/datapage.js"), "writePageHeader"> &
  Pick<typeof import("hyparquet-writer/src/indexes.js"), "writeIndexes"> &
  Pick<typeof import("hyparquet-writer/src/metadata.js"), "writeMetadata"> &
  Pick<typeof import("hyparquet-writer/src/unconvert.js"), "unconvertMinMax">;

let writers: ThriftWriters | undefined;

export async function loadThriftWriters(): Promise<void> {
  writers ??= {
    ...(await import("hyparquet-writer/src/bytewriter.js")),
    ...(await import("hyparquet-writer/src/datapage.js")),
    ...(await import("hyparquet-writer/src/indexes.js")),
    ...(await import("hyparquet-writer/src/metadata.js")),
    ...(await import("hyparquet-writer/src/unconvert.js")),
  };
}

export function thriftWriters(): ThriftWriters {
  if (writers === undefined) throw new FanfoldError("INTERNAL", "the Parquet library was not loaded");
  return writers;
}
