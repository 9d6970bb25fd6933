/**
 * Recognises files that are not text by how they start, not by their names. No signature is so short that a text could
 * start with it by chance.
 */
import { FanfoldError } from "@fanfold/job";
import { type Command, commandFor, shellWord, toPlain } from "../shell-words.js";
import { inputName, isStandardInput } from "./standard-input.js";

/** A file type, and how to convert it to text. */
export interface Signature {
  /** The description of the file type, which completes the sentence "FILE is …" in a message. */
  readonly is: string;
  /** The command that turns its bytes into text, from standard input or a file to standard output. */
  readonly filter?: string;
  /**
   * Returns the shell command that extracts the file at `path`. If this and `filter` are absent, no common
   * command does.
   */
  readonly extract?: (path: string) => string;
  /** The Fanfold reader for such files. */
  readonly reader?: string;
  /** Tells how to read such files with a library, if Fanfold has no reader. */
  readonly recipe?: string;
  /** Set for compression formats that are decompressed transparently. */
  readonly compression?: "zstd" | "bzip2";
}

const on =
  (command: string): Command =>
  (path) =>
    `${command} ${shellWord(path)}`;
const toCsv: Command = on("libreoffice --headless --convert-to csv");

const compressedBy = (program: string, filter = `${program} -dc`): Signature => ({
  is: `compressed with ${program}`,
  filter,
});
const bzip2: Signature = { ...compressedBy("bzip2"), compression: "bzip2" };
const zstd: Signature = { ...compressedBy("zstd"), compression: "zstd" };
const lz4 = compressedBy("lz4");
const office: Signature = { is: "an Office document, such as .xlsx", extract: toCsv };
const openDocument: Signature = { is: "an OpenDocument file, such as .ods", extract: toCsv };
const zip: Signature = { is: "a zip archive", extract: on("unzip") };
const pdf: Signature = { is: "a PDF document", extract: on("pdftotext") };
const richText: Signature = {
  is: "a Rich Text document",
  extract: on("libreoffice --headless --convert-to txt:Text"),
};
export const featherOne: Signature = { is: "an Arrow file (Feather 1)" };
const sqlite: Signature = {
  is: "an SQLite database",
  extract: (path) => `sqlite3 -csv -header ${shellWord(path)} "SELECT * FROM TABLE" > TABLE.csv`,
};

/** XML is text, and so has no signature. Its readers recognize it. */
export const xmlRecipe: string =
  "use the package fast-xml-parser, as in from(path, wholeFiles()).flatMap(({ text }) => [new XMLParser().parse(text).orders.order].flat())";

/** Expected bytes, as Latin-1 text, at a position. */
type Magic = readonly [at: number, bytes: string];

/**
 * The magic bytes of each format, from its specification. All parts of an entry must match, and the first
 * matching entry wins.
 */
const table: readonly (readonly [Signature, ...Magic[]])[] = [
  [bzip2, [0, "BZh"], [4, "1AY&SY"]],
  // An empty bzip2 stream.
  [bzip2, [0, "BZh"], [4, "\x17\x72\x45\x38\x50\x90"]],
  [compressedBy("xz"), [0, "\xfd7zXZ\0"]],
  [zstd, [0, "\x28\xb5\x2f\xfd"]],
  // A skippable frame, with which parallel compressors start; its first byte is 0x50 to 0x5f.
  [zstd, [1, "\x2a\x4d\x18"]],
  [lz4, [0, "\x04\x22\x4d\x18"]],
  [lz4, [0, "\x02\x21\x4c\x18"]],
  [compressedBy("lzip"), [0, "LZIP\x01"]],
  [compressedBy("compress", "gzip -dc"), [0, "\x1f\x9d"]],
  [{ is: "compressed with Snappy" }, [0, "\xff\x06\0\0sNaPpY"]],
  [{ is: "a 7z archive", extract: on("7z x") }, [0, "7z\xbc\xaf\x27\x1c"]],
  [{ is: "a RAR archive", extract: on("unrar x") }, [0, "Rar!\x1a\x07"]],
  // The name of a zip archive's first entry is at byte 30.
  ...["[Content_Types].xml", "_rels/", "docProps/", "xl/", "word/", "ppt/"].map(
    (entry) => [office, [0, "PK\x03\x04"], [30, entry]] satisfies readonly [Signature, ...Magic[]],
  ),
  [openDocument, [0, "PK\x03\x04"], [30, "mimetypeapplication/vnd.oasis."]],
  [zip, [0, "PK\x03\x04"]],
  [zip, [0, "PK\x05\x06"]],
  [zip, [0, "PK\x07\x08"]],
  [{ ...office, is: "an Office document, such as .xls" }, [0, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"]],
  [{ is: "a Parquet file", reader: "parquet()" }, [0, "PAR1\x15"]],
  [{ is: "an Avro file", reader: "avro()" }, [0, "Obj\x01"]],
  [{ is: "an Arrow file", reader: "arrow()" }, [0, "ARROW1\0\0"]],
  [{ is: "an Arrow stream", reader: "arrow()" }, [0, "\xff\xff\xff\xff"], [7, "\0"], [9, "\0\0\0"]],
  [featherOne, [0, "FEA1\0"]],
  [{ is: "an encrypted Parquet file" }, [0, "PARE"], [6, "\0\0"]],
  [{ is: "a Hadoop SequenceFile" }, [0, "SEQ\x06"]],
  [{ is: "a Stata file" }, [0, "<stata_dta><header>"]],
  [{ is: "an SPSS file" }, [0, "$FL"], [4, "@(#)"]],
  [{ is: "a SAS file" }, [0, `${"\0".repeat(12)}\xc2\xea\x81\x60`]],
  [{ is: "a SAS transport file" }, [0, "HEADER RECORD*******LIB"]],
  [{ is: "an R data file" }, [0, "RDX"], [4, "\nX\n\0"]],
  [{ is: "an R data file" }, [0, "X\n\0\0\0"]],
  [{ is: "a NumPy file" }, [0, "\x93NUMPY"]],
  ...["\x04", "\x05"].map(
    (version) =>
      [{ is: "a Python pickle" }, [0, `\x80${version}\x95`]] satisfies readonly [Signature, ...Magic[]],
  ),
  [{ is: "a MATLAB file" }, [0, "MATLAB "], [10, " MAT-file"]],
  [{ is: "an Access database" }, [0, "\0\x01\0\0Standard "]],
  [{ is: "an HDF5 file" }, [0, "\x89HDF\r\n\x1a\n"]],
  [sqlite, [0, "SQLite format 3\0"]],
  [richText, [0, "{\\rtf1"]],
  [pdf, [0, "%PDF-1."]],
  [pdf, [0, "%PDF-2."]],
];
/**
 * The possible first and second bytes of the signatures. Every entry specifies one of the two, so most text
 * files are ruled out without searching the table.
 */
const firstBytes = bytesOfAll(0);
const secondBytes = bytesOfAll(1);

function bytesOfAll(position: number): ReadonlySet<number | undefined> {
  const found = table.flatMap(([, ...magic]) => magic.filter(([at]) => at === position));
  return new Set(found.map(([, bytes]) => bytes.charCodeAt(0)));
}

const tar: Signature = { is: "a tar archive", extract: on("tar -xf") };

/** The most leading bytes that any entry of the table examines. */
const magicBytesMax = 80;
const tarHeaderBytes = 512;
const tarChecksum = { start: 148, end: 156 } as const;

/** Returns the type of the file that starts with `head`; `undefined` for text and unknown types. */
export function signatureOf(head: Buffer): Signature | undefined {
  if (!firstBytes.has(head[0]) && !secondBytes.has(head[1])) return unmarkedSignatureOf(head);
  const start = head.toString("latin1", 0, magicBytesMax);
  const found = table.find(([, ...magic]) => magic.every(([at, bytes]) => start.startsWith(bytes, at)));
  return found?.[0] ?? unmarkedSignatureOf(head);
}

/** Recognises formats that have no magic bytes at their start, or magic bytes that a text could also have. */
function unmarkedSignatureOf(head: Buffer): Signature | undefined {
  if (head.toString("latin1", 0, 3) === "ORC" && head.subarray(0, magicBytesMax).includes(0))
    return { is: "an ORC file" };
  if (head.toString("latin1", 8, 12) === "DUCK" && head[15] === 0) return { is: "a DuckDB database" };
  return isTar(head) ? tar : undefined;
}

/**
 * Returns the signature of a file that `program` compressed and whose content is `inner`. For a tar archive, one
 * `tar` command both decompresses and extracts it.
 */
export function insideCompressed(inner: Signature, program: string): Signature {
  return inner === tar ? tar : { is: `${inner.is}, inside ${program} data`, filter: `${program} -dc` };
}

/** Returns the error for a binary file that was to be read as text. */
export function notText(path: string, signature: Signature): FanfoldError {
  const members = signature === tar || signature === zip ? "read its members with inArchives(), or " : "";
  const sheets = signature === office ? "read a workbook with xlsx(), or " : "";
  const message = `${inputName(path)} is ${signature.is}, not text; ${members}${sheets}${adviceFor(path, signature)}`;
  return new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path, retry: "never" } });
}

function adviceFor(path: string, { filter, extract, reader, recipe }: Signature): string {
  if (recipe !== undefined) return recipe;
  if (reader !== undefined) return `read it with ${reader}, as the job's input`;
  if (isStandardInput(path)) {
    return filter === undefined
      ? "extract it first, and use the extracted files as input"
      : `pipe it through ${filter} first`;
  }
  // Without decompressing the file, only its name shows that it contains a tar archive.
  const isCompressedTar = filter !== undefined && /\.(tar\.\w+|t[bgx]z2?|tzst)$/i.test(path);
  const command = isCompressedTar ? on("tar -xf") : filter === undefined ? extract : toPlain(filter);
  return command === undefined
    ? "convert it to text first"
    : `convert it to text first: ${commandFor(path, command)}`;
}

/**
 * Whether the bytes start with a tar header that has a valid checksum: the sum of its bytes, counting the
 * checksum field as spaces. The oldest archives have no other signature (POSIX.1-2017, pax, "ustar
 * Interchange Format").
 */
function isTar(head: Buffer): boolean {
  if (head.length < tarHeaderBytes || head[0] === 0) return false;
  const { start, end } = tarChecksum;
  // The checksum starts with a space or an octal digit.
  const first = head[start]!;
  if (first !== 0x20 && first >> 3 !== 6) return false;
  const written = /^ *([0-7]{1,7})[ \0]/.exec(head.toString("latin1", start, end))?.[1];
  if (written === undefined) return false;
  let sum = (end - start) * 0x20;
  for (let at = 0; at < tarHeaderBytes; at += 1) if (at < start || at >= end) sum += head[at]!;
  return sum === Number.parseInt(written, 8);
}
