/**
 * Streams the decompressed content of a zstd or bzip2 file, including all its frames, in bounded memory.
 * Trailing zeros are padding, as for gzip.
 */
import { FanfoldError } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import { commandFor, toPlain } from "../shell-words.js";
import { bzip2Decompressor } from "./bzip2-decompressor.js";
import { CompressedDataError, type Decompressor } from "./decompressor.js";
import type { ByteReader, InputFile } from "./input-file.js";
import { inputName, isStandardInput } from "./standard-input.js";
import { ZstdDecompressor } from "./zstd-decompressor.js";

/** Creates the decompressor of each format. The keys are the names of the formats' command-line programs. */
export const decompressors: Readonly<Record<"zstd" | "bzip2", () => Promise<Decompressor>>> = {
  zstd: async () => new ZstdDecompressor(),
  bzip2: bzip2Decompressor,
};

type CompressedFile = Pick<InputFile, "range" | "seek" | "read" | "hasGrown">;

/** Compressed bytes read at a time. */
const chunkBytes = 256 * 1024;

export class DecompressingReader implements ByteReader {
  readonly #file: CompressedFile;
  readonly #program: keyof typeof decompressors;
  readonly #decompressor: Decompressor;
  readonly #chunk: Buffer = Buffer.allocUnsafeSlow(chunkBytes);
  #pieces: Iterator<Buffer, unknown> | AsyncIterator<Buffer, unknown> = [].values();
  #piece: Buffer = Buffer.alloc(0);
  #used = 0;
  #decompressedBytes = 0;
  #isAtEnd = false;

  private constructor(file: CompressedFile, program: keyof typeof decompressors, decompressor: Decompressor) {
    this.#file = file;
    this.#program = program;
    this.#decompressor = decompressor;
    file.seek(0);
  }

  static async open(file: CompressedFile, program: keyof typeof decompressors): Promise<DecompressingReader> {
    return new DecompressingReader(file, program, await decompressors[program]());
  }

  read(target: Buffer, at: number, length: number): number | Promise<number> {
    return this.#used < this.#piece.length
      ? this.#copy(target, at, length)
      : this.#refill(target, at, length);
  }

  close(): void {
    this.#decompressor.close();
  }

  #copy(target: Buffer, at: number, length: number): number {
    const end = Math.min(this.#piece.length, this.#used + length);
    const count = copyBuffer(this.#piece, target, at, this.#used, end);
    this.#used += count;
    return count;
  }

  async #refill(target: Buffer, at: number, length: number): Promise<number> {
    try {
      for (;;) {
        const next = await this.#pieces.next();
        if (next.done !== true) {
          this.#piece = next.value;
          this.#used = 0;
          this.#decompressedBytes += next.value.length;
          return this.#copy(target, at, length);
        }
        if (this.#isAtEnd) return 0;
        const count = await this.#file.read(this.#chunk, 0, chunkBytes);
        this.#isAtEnd = count === 0;
        this.#pieces = this.#decompressor.decompress(this.#chunk.subarray(0, count), this.#isAtEnd);
      }
    } catch (error) {
      if (!(error instanceof CompressedDataError)) throw error;
      this.#pieces = [].values();
      this.#isAtEnd = true;
      if (!(await this.#isEnd(error)))
        throw damaged(this.#file.range, this.#program, error, this.#decompressedBytes);
      return 0;
    }
  }

  /**
   * Whether the reported damage is really a normal end. That is so for truncated data in a file that has since
   * grown, and for zero padding after the last frame.
   */
  async #isEnd({ kind, at }: CompressedDataError): Promise<boolean> {
    if (kind === "cut") return this.#file.hasGrown();
    if (kind !== "garbage") return false;
    this.#file.seek(at);
    for (;;) {
      const count = await this.#file.read(this.#chunk, 0, chunkBytes);
      if (count === 0) return true;
      if (this.#chunk.subarray(0, count).some((byte) => byte !== 0)) return false;
    }
  }
}

function damaged(
  { path, fileBytes }: InputFile["range"],
  program: string,
  { kind, at }: CompressedDataError,
  decompressedBytes: number,
): FanfoldError {
  const name = inputName(path);
  const isStream = !Number.isFinite(fileBytes);
  const plain = (command: string): string =>
    isStream || isStandardInput(path) ? `pipe it through ${command}` : commandFor(path, toPlain(command));
  const rest = `continue with the ${decompressedBytes} bytes of text before: ${plain(`${program} -dcq`)}`;
  const messages = {
    cut: `${name} is truncated: it ends within its ${program} data, at byte ${at}. Get the complete file, or ${rest}`,
    garbage: `${name} has ${isStream ? "some" : fileBytes - at} trailing bytes after its ${program} data that are not ${program} data, from byte ${at}. To drop them, ${rest}`,
    // A checksum follows the text that it covers, so the text before the failure may be wrong too. Do not suggest using it.
    data: `${name} is damaged: decompression fails near byte ${at}, and the text before may be wrong too. Get the file again`,
    memory: `${name} was compressed with a window of more than 128 MiB, which needs too much memory to read. Decompress it first: ${plain(`${program} -dc --long=31`)}`,
  };
  const code = kind === "memory" ? "INPUT_UNSUPPORTED" : "INPUT_CORRUPT";
  return new FanfoldError(code, messages[kind], { details: { path, offset: at, retry: "never" } });
}
