/** Opens a range of an input file, which may be compressed. */
import type { InputRange } from "@fanfold/job";
import { GzipReader } from "../bytes/gzip-reader.js";
import { edgeBytes } from "../bytes/input-change.js";
import { type ByteReader, bytesAt, type InputFile } from "../bytes/input-file.js";
import { PeekedBytes } from "../bytes/peeked-bytes.js";
import { UnpackedReader } from "../bytes/unpacked-reader.js";
import { openFile } from "../stores/open-file.js";
import { type Packing, packingOf } from "./input-content.js";

/** A file of the split and what reads it. */
export interface OpenInput {
  readonly file: InputFile;
  readonly bytes: ByteReader;
  readonly isCompressed: boolean;
  readonly packing: Packing | undefined;
  /** The first bytes of the file as they are, which also show whether it is compressed. */
  readonly head: Buffer;
  close(): void;
}

/** @param isRaw a compressed file is read as it is stored */
export async function openRange(range: InputRange, isRaw = false): Promise<OpenInput> {
  const file = await openFile(range);
  try {
    const head = await bytesAt(file, 0, Math.min(edgeBytes, range.fileBytes));
    file.seek(range.start);
    const packing = range.start === 0 && !isRaw ? packingOf(range.path, head) : undefined;
    const unpacked = packing === undefined ? undefined : await unpackedBytes(file, packing);
    const close = (): void => {
      unpacked?.close();
      file.close();
    };
    return { file, bytes: unpacked ?? file, isCompressed: packing !== undefined, packing, head, close };
  } catch (error) {
    file.close();
    throw error;
  }
}

/** The library of a format is loaded here, when a file of it is read. */
async function unpackedBytes(file: InputFile, packing: Packing): Promise<GzipReader | UnpackedReader> {
  return packing === "gzip" ? new GzipReader(file) : UnpackedReader.open(file, packing);
}

/** The first bytes of a file, decompressed; fewer than `bytesMax` only where it ends before. */
export async function beginningOf(range: InputRange, bytesMax: number): Promise<Buffer> {
  const input = await openRange(range);
  try {
    return await new PeekedBytes(input.bytes).peek(bytesMax);
  } finally {
    input.close();
  }
}
