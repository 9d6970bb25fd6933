/**
 * Writes each row as a separate file. The files get numbered names, and their list records the names to
 * publish them under. So a row's path is never opened before publication has checked it against those of all
 * other tasks.
 */
import { mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { RecordSink, SinkSummary } from "@fanfold/records";
import { OutputFile, outputError } from "@fanfold/stores";
import type { FormatWriter, WriterOf } from "../format.js";
import { FileList } from "./file-list.js";

const nameBytesMax = 255;
/** The longest path of a file. Object stores allow 1,024 bytes, including the output's own path. */
const pathBytesMax = 800;

export const wholeFilesWriter: FormatWriter<WriterOf<"wholeFiles">> = {
  open: (_, fileStem) => new WholeFileSink(fileStem),
};

class WholeFileSink implements RecordSink {
  readonly #stem: string;
  /**
   * The folder of the numbered files. Its name contains "=", so that it is removed incrementally like a
   * partition folder, since it may be very large.
   */
  readonly #folder: string;
  #list: FileList | undefined;
  #summary: SinkSummary | undefined;
  #count = 0;

  constructor(fileStem: string) {
    this.#stem = fileStem;
    this.#folder = `files=${basename(fileStem)}`;
  }

  /** Writes a pair as one file. The key is the file's path, unless the value specifies a path. */
  writePair(key: unknown, value: unknown): void {
    if (typeof value === "string") this.writeValue({ path: key, text: value });
    else this.writeValue(value instanceof Uint8Array ? { path: key, bytes: value } : value);
  }

  writeValue(value: unknown): void {
    const { path, bytes, text } = Object(value) as { readonly [field: string]: unknown };
    const content = bytes === undefined && typeof text === "string" ? Buffer.from(text) : bytes;
    if (typeof path !== "string" || !(content instanceof Uint8Array))
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        "wholeFiles() writes rows like { path: string, bytes: Uint8Array } or { path: string, text: string }",
      );
    const problem = problemOf(path);
    if (problem !== undefined)
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        `wholeFiles(): the path ${JSON.stringify(path.slice(0, 200))} ${problem}`,
      );
    this.#list ??= this.#begin();
    const staged = `${this.#folder}/${this.#count++}`;
    const file = new OutputFile(join(dirname(this.#stem), staged));
    try {
      file.writeBytes(Buffer.from(content.buffer, content.byteOffset, content.length), 1);
      this.#list.add({ ...file.close(), path: staged, ownName: path });
    } catch (error) {
      file.abort();
      throw error;
    }
  }

  async settled(): Promise<void> {
    this.#summary = await this.#list?.close();
  }

  get hasNothing(): boolean {
    return this.#list === undefined;
  }

  close(): SinkSummary {
    return this.#summary!;
  }

  /** Discards the list of files. The files themselves are removed with the attempt's folder. */
  abort(): void {
    this.#list?.abort();
  }

  #begin(): FileList {
    const list = new FileList(this.#stem);
    const folder = join(dirname(this.#stem), this.#folder);
    try {
      mkdirSync(folder);
      return list;
    } catch (error) {
      list.abort();
      throw outputError(folder, error);
    }
  }
}

function problemOf(path: string): string | undefined {
  const names = path.split("/");
  if (path.startsWith("/") || /^[A-Za-z]:/.test(path) || names.includes(".."))
    return "leaves the output folder; give a relative path, for example with basename() or relative() of node:path";
  if (names.some((name) => name === "" || name === ".")) return 'has an empty part, or "."';
  if (/[\p{Cc}\\]/u.test(path) || !path.isWellFormed())
    return "has a backslash, a control character or invalid Unicode";
  if (/^(?:_SUCCESS|_PENDING|_skipped$|\.fanfold|\.replaced|\.retired)/i.test(names[0]!))
    return "is reserved for Fanfold's own files";
  if (Buffer.byteLength(path) > pathBytesMax || names.some((name) => Buffer.byteLength(name) > nameBytesMax))
    return `is too long: a name may have ${nameBytesMax} bytes, and a path ${pathBytesMax}`;
  return undefined;
}
