/** Opens a range of an input file, which may be compressed. */
import type { InputRange } from "@fanfold/job";
import { type ByteReader, bytesAt, edgeBytes, type InputFile, openFile, PeekedBytes } from "@fanfold/stores";
import { type Compression, compressionOf, decompressedBytes } from "./input-content.js";
import type { TextStream } from "./text/text-stream.js";

/** An open input file and the reader of its decompressed bytes. */
export interface OpenInput extends Disposable {
  readonly file: InputFile;
  readonly bytes: ByteReader;
  readonly isCompressed: boolean;
  readonly compression: Compression | undefined;
  /** The file's first bytes, before any decompression. */
  readonly head: Buffer;
  readonly stream?: TextStream;
  close(): void;
}

export interface OpenableRange extends InputRange {
  /** Set for a file that no store has, such as a member of an archive. */
  readonly open?: (range: InputRange) => Promise<InputFile>;
  /** Set for text that can be read only once. */
  readonly stream?: TextStream;
}

/** @param isRaw Reads a compressed file without decompressing it. */
export async function openRange(range: OpenableRange, isRaw = false): Promise<OpenInput> {
  const { stream } = range;
  if (stream !== undefined) {
    const opened = await stream.open();
    return {
      ...opened,
      stream,
      bytes: opened.file,
      isCompressed: opened.compression !== undefined,
      close: () => undefined,
      [Symbol.dispose]: () => undefined,
    };
  }
  return await inputOf(await (range.open ?? openFile)(range), isRaw);
}

/** Like `openRange`, for a file that is open. It closes the file if it fails. */
export async function inputOf(file: InputFile, isRaw: boolean): Promise<OpenInput> {
  const { range } = file;
  try {
    const head = await bytesAt(file, 0, Math.min(edgeBytes, range.fileBytes));
    file.seek(range.start);
    const compression = range.start === 0 && !isRaw ? compressionOf(range.path, head) : undefined;
    const decompressed = compression === undefined ? undefined : await decompressedBytes(file, compression);
    const close = (): void => {
      decompressed?.close();
      file.close();
    };
    return {
      file,
      bytes: decompressed ?? file,
      isCompressed: compression !== undefined,
      compression,
      head,
      close,
      [Symbol.dispose]: close,
    };
  } catch (error) {
    file.close();
    throw error;
  }
}

/** Returns the first bytes of a file, decompressed; fewer than `bytesMax` only if the file is shorter. */
export async function beginningOf(range: InputRange, bytesMax: number): Promise<Buffer> {
  using input = await openRange(range);
  return await new PeekedBytes(input.bytes).peek(bytesMax);
}
