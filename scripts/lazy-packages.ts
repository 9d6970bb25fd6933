/**
 * Packages that few jobs need, each as a file of its own that is loaded when it is first used: programs start as fast, and nobody installs
 * them. The sources import them by `import()`.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { importPath, pathPattern } from "./portable-paths.js";

/** Name of the file → package, what the sources use of it (the rest stays out), and who depends on it if not `formats`. */
const packages: Readonly<Record<string, readonly [name: string, exports: string, user?: string]>> = {
  bzip2: ["seek-bzip", "default", "stores"],
  parquet: ["hyparquet", "parquetMetadataAsync, parquetSchema"],
  "parquet-lists": ["hyparquet/src/assemble.js", "assembleColumn"],
  "parquet-headers": ["hyparquet/src/column.js", "parquetHeader, readPage"],
  "parquet-pages": ["hyparquet/src/datapage.js", "decompressPage, readDataPage, readDataPageV2"],
  "parquet-values": ["hyparquet/src/convert.js", "convert, convertWithDictionary, DEFAULT_PARSERS"],
  "parquet-thrift": ["hyparquet/src/thrift.js", "deserializeTCompactProtocol"],
  avro: ["avsc", "default"],
  "parquet-codecs": ["hyparquet-compressors", "decompressLz4, decompressLz4Raw"],
  "parquet-byte-writer": ["hyparquet-writer/src/bytewriter.js", "ByteWriter"],
  "parquet-header-writer": ["hyparquet-writer/src/datapage.js", "writePageHeader"],
  "parquet-index-writer": ["hyparquet-writer/src/indexes.js", "writeIndexes"],
  "parquet-footer-writer": ["hyparquet-writer/src/metadata.js", "writeMetadata"],
  "parquet-writer": ["hyparquet-writer/src/parquet-writer.js", "ParquetWriter"],
  "parquet-bounds": ["hyparquet-writer/src/unconvert.js", "unconvertMinMax"],
  arrow: [
    "@uwdata/flechette",
    "Batch, Column, CompressionType, Table, Type, UnionMode, binary, bool, columnFromArray, dateDay, decimal128, field, fixedSizeList, float32, float64, getCompressionCodec, int32, int64, list, map, nullType, setCompressionCodec, struct, tableFromColumns, tableFromIPC, tableToIPC, timestamp, utf8",
  ],
  tar: ["tar/core/raw", "Header, Pax"],
  xml: ["saxen", "Parser"],
  "xlsx-writer": ["hucre/xlsx", "writeXlsxStream"],
  zip: ["yauzl", "default"],
  log: ["pino", "levels, pino", "cli"],
  "pretty-log": ["pino-pretty", "prettyFactory", "cli"],
  "reflect-metadata": ["reflect-metadata", "default", "cli"],
  x509: ["@peculiar/x509", "*", "cli"],
};
const folder = "dist/lazy";

/** For the build of a program or library in the folder `dir`: lets it import those files in place of the packages. */
export function lazyPackages(dir: string): Plugin {
  return {
    name: "lazy-packages",
    setup(building) {
      building.onResolve({ filter: /^[^.]/ }, ({ path, kind }) => {
        const found = Object.entries(packages).find(([, [name]]) => name === path);
        if (found === undefined || kind !== "dynamic-import") return undefined;
        const place = importPath(join("/", dir), join("/", folder, `${found[0]}.js`));
        return { path: place, external: true };
      });
    },
  };
}

/** Builds the files; to be told how the library is built, whose modules they are. */
export async function bundleLazyPackages(root: string, options: BuildOptions): Promise<void> {
  await build({
    ...options,
    entryPoints: Object.keys(packages),
    outdir: join(root, folder),
    splitting: true,
    minify: true,
    plugins: [chosenExports(root), presentBuffers, ...(options.plugins ?? [])],
  });
}

/** Entries by the names of the files. */
function chosenExports(root: string): Plugin {
  return {
    name: "chosen-exports",
    setup(building) {
      building.onResolve({ filter: /./ }, ({ path, kind }) =>
        kind === "entry-point" ? { path, namespace: "chosen" } : undefined,
      );
      building.onLoad({ filter: /./, namespace: "chosen" }, ({ path }) => {
        const [name, exports, user = "formats"] = packages[path]!;
        return {
          contents: `export ${exports === "*" ? exports : `{ ${exports} }`} from ${JSON.stringify(name)};`,
          resolveDir: join(root, "packages", user),
        };
      });
    },
  };
}

/** Node warns of the old way to make buffers wherever it is not in an installed package, as in a checkout. */
const presentBuffers: Plugin = {
  name: "present-buffers",
  setup(building) {
    building.onLoad({ filter: pathPattern(/\/seek-bzip\/lib\/\w+\.js$/) }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replaceAll("new Buffer(", "Buffer.alloc("),
      loader: "js",
    }));
  },
};
