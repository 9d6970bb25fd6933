/** The formats that `save(path)` chooses by extension. `from(path)` reads each of them back. */
import { createReadStream, createWriteStream } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { gzipSync } from "node:zlib";
import {
  arrow,
  type CompressionOption,
  csv,
  FanfoldError,
  jsonLines,
  parquet,
  textLines,
  type Writer,
  xlsx,
} from "@fanfold/job";

const compressible: Readonly<Record<string, (options: CompressionOption) => Writer>> = {
  csv: (options) => csv(options),
  tsv: (options) => csv({ ...options, delimiter: "\t" }),
  jsonl: (options) => jsonLines(options),
  ndjson: (options) => jsonLines(options),
  txt: (options) => textLines(options),
};
const others: Readonly<Record<string, () => Writer>> = {
  json: jsonLines,
  parquet,
  arrow,
  feather: arrow,
  xlsx,
};

function extensionsOf(path: string): readonly (string | undefined)[] {
  return /\.(\w+)(?:\.(gz|zst))?$/.exec(path.toLowerCase())?.slice(1) ?? [];
}

export function namesFile(path: string): boolean {
  return Object.hasOwn({ ...compressible, ...others }, extensionsOf(path)[0] ?? "");
}

/** Returns the given writer with the compression that the name shows, or else the writer of the extension. @throws `USAGE` */
export function writerOfFile(path: string, given?: Partial<Writer>): Writer {
  const usual = writerOfExtension(path);
  if (given === undefined) return usual;
  const [{ writer }, { kind, compression }] = [given, usual.writer];
  const isText = kind !== "parquet" && kind !== "arrow";
  if (writer === undefined || writer.folders !== undefined || writer.table !== undefined)
    throw notOneFile(path);
  const isSameFormat =
    writer.kind === kind || (/^(?:txt|tsv)$/.test(extensionsOf(path)[0]!) && /^[ct]sv$/.test(writer.kind));
  if (!isSameFormat || (isText && (writer.compression ?? compression) !== compression))
    throw new FanfoldError(
      "USAGE",
      `The name ${path} shows another format or compression than its writer has.`,
    );
  return { ...given, writer: { ...writer, ...(isText && compression && { compression }) } } as Writer;
}

export function notOneFile(path: string): FanfoldError {
  return new FanfoldError(
    "USAGE",
    `${path} names a single file, which cannot be updated, partitioned or divided. To write a folder, pass a writer, and drop the extension or end the name with "/".`,
  );
}

function writerOfExtension(path: string): Writer {
  const [extension = "", packing] = extensionsOf(path);
  if (Object.hasOwn(compressible, extension))
    return compressible[extension]!(
      packing === undefined ? {} : { compression: packing === "gz" ? "gzip" : "zstd" },
    );
  if (Object.hasOwn(others, extension) && packing === undefined) return others[extension]!();
  const listOf = (formats: object): string =>
    Object.keys(formats)
      .map((name) => `.${name}`)
      .join(", ");
  throw new FanfoldError(
    "USAGE",
    `The name ${path} does not show a format. End it with ${listOf(others)}, or with ${listOf(compressible)} and an optional .gz or .zst. To write a folder, pass a writer, as in save(path, parquet()).`,
  );
}

/** Returns the file to publish at `path`. Programs expect one value in a `.json` file, so its lines become an array. */
export async function finishedFile(folder: string, path: string): Promise<string> {
  const [name] = await readdir(folder);
  const written = join(folder, name ?? "empty");
  if (name === undefined) await writeFile(written, withoutColumns(path.toLowerCase()));
  if (!/\.json$/i.test(path)) return written;
  // Latin-1 keeps every byte, and needs no decoding.
  const lines = createReadStream(written, { encoding: "latin1", highWaterMark: 512 * 1024 });
  await pipeline(lines, asArray, createWriteStream(`${written}.json`, "latin1"));
  return `${written}.json`;
}

const emptyZstdFrame = "28b52ffd2000010000";

/** Returns the content of a table that has no rows, and whose columns the plan does not know. @throws `USAGE` */
function withoutColumns(path: string): Buffer {
  if (/\.(parquet|arrow|feather|xlsx)$/.test(path))
    throw new FanfoldError(
      "USAGE",
      "There are no rows, so the columns of the file are not known. Name them with select() before save().",
    );
  return path.endsWith(".gz")
    ? gzipSync("")
    : Buffer.from(path.endsWith(".zst") ? emptyZstdFrame : "", "hex");
}

async function* asArray(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let owed = "";
  yield "[\n";
  for await (const chunk of chunks) {
    yield owed + chunk.replace(/\n$/, "").replaceAll("\n", ",\n");
    owed = chunk.endsWith("\n") ? ",\n" : "";
  }
  yield "\n]\n";
}
