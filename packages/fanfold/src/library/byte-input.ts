/** The input of `from(bytes, reader)`. Text is read as it arrives, and anything else from a temporary file. */
import { mkdtemp, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { isAnyArrayBuffer } from "node:util/types";
import { TextStream } from "@fanfold/formats";
import {
  describeThrown,
  FanfoldError,
  type Readers,
  readerFacts,
  type Split,
  shownOption,
} from "@fanfold/job";
import type { ChainInput } from "@fanfold/planner";
import { outputError } from "@fanfold/stores";
import { guessReader, guessStream } from "@fanfold/tables";
import type { RunScope } from "./run-scope.js";

type Given = Extract<ChainInput, { type: "bytes" }>;

/** A large buffer is passed on in pieces, so that it is never copied whole. */
const pieceBytes = 256 * 1024;

export class ByteInput {
  /** The temporary file, if there is one. */
  readonly paths: string[] = [];
  readonly #given: Given;
  readonly #scope: RunScope;
  readonly #name: string;
  readonly #chunks: AsyncGenerator<Uint8Array, undefined>;
  readonly #text: TextStream;

  constructor(given: Given, scope: RunScope) {
    this.#given = given;
    this.#scope = scope;
    this.#name = nameOf(given.bytes);
    this.#chunks = this.#read();
    this.#text = new TextStream(this.#name, async () => (await this.#chunks.next()).value);
    scope.closers.push(() => this.#text.close());
  }

  /** Undefined if the bytes are in a file. */
  get splits(): readonly Split[] | undefined {
    return this.paths.length > 0 ? undefined : [{ ranges: [this.#text.range] }];
  }

  async reader(): Promise<Readers[string]> {
    const [{ format, corrected }, { options }] = [this.#given, this.#scope];
    if (format !== undefined) {
      const { kind, archives } = format.reader;
      if (!readerFacts[kind].isText || archives !== undefined) await this.#write(this.#chunks);
      return format;
    }
    const guessed = await guessStream(this.#text, options, corrected);
    if (guessed !== undefined) return guessed;
    await this.store();
    return await guessReader(this.paths, options, corrected);
  }

  /** Lets the bytes be read more than once. */
  async store(): Promise<void> {
    if (this.paths.length === 0) await this.#write(this.#text.chunks());
  }

  async #write(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { dir, signal } = this.#scope;
    const extension = /(\.\w{1,10})$/.exec(this.#name.replace(/\.(?:gz|zst|bz2)$/i, ""))?.[1] ?? "";
    signal.throwIfAborted();
    try {
      this.#scope.area.makeFolder(dir);
      const path = join(await mkdtemp(join(dir, "input-")), `stream${extension}`);
      await writeFile(path, chunks, { signal });
      this.paths.push(path);
    } catch (error) {
      throw outputError(dir, error, "temporary files");
    }
  }

  async *#read(): AsyncGenerator<Uint8Array, undefined> {
    const path = this.#name;
    const failed = (cause: unknown): Error =>
      cause instanceof FanfoldError
        ? cause
        : new FanfoldError("INPUT_UNREADABLE", `cannot read ${path} to its end: ${describeThrown(cause)}`, {
            cause,
            details: { path },
          });
    // A string may end between the halves of a surrogate pair.
    let half = "";
    const encoded = (chunk: unknown): Uint8Array => {
      if (typeof chunk !== "string") return bytesOf(chunk);
      const text = half + chunk;
      half = /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : "";
      return Buffer.from(text.slice(0, text.length - half.length));
    };
    for await (const bytes of this.#scope.inputs.get(this.#given)!.read(encoded, failed))
      for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
    if (half !== "") yield Buffer.from(half);
    return undefined;
  }
}

function bytesOf(chunk: unknown): Uint8Array {
  if (ArrayBuffer.isView(chunk)) return new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  if (isAnyArrayBuffer(chunk)) return new Uint8Array(chunk);
  throw new FanfoldError(
    "USAGE",
    `A reader needs bytes or text, but the stream gave ${shownOption(chunk)}. For a stream of rows, call from() without a reader.`,
  );
}

/** A `File` and the stream of a file have names, whose extensions help a guess. */
function nameOf(bytes: Given["bytes"]): string {
  if (bytes === "-") return "standard input";
  const name: unknown = Reflect.get(bytes, "bytesRead" in bytes ? "path" : "name");
  return (typeof name === "string" && basename(name)) || "the input";
}
