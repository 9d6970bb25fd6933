/** The parts of hyparquet that are used, loaded with the first Parquet file. `scripts/lazy-packages.ts` lists them too. */

export type ParquetLibrary = Pick<typeof import("hyparquet"), "parquetMetadataAsync" | "parquetSchema"> &
  Pick<typeof import("hyparquet/src/assemble.js"), "assembleLists" | "assembleNested"> &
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
