/** Reads a zip archive. `yauzl` reads its central directory, and the members are then read in the order of their positions. */
import { isUtf8 } from "node:buffer";
import { pipeline } from "node:stream";
import { crc32, createInflateRaw, inflateRawSync } from "node:zlib";
import { type ArchiveSpec, FanfoldError } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import { type ByteReader, bytesAt, HeldBytes, type InputFile, openFile } from "@fanfold/stores";
import type { Entry, ZipFile } from "yauzl";
import { unsupported } from "../file-errors.js";
import { ArchiveLimits, damaged, type Members, memberPath } from "./archive-member.js";

const methods = { stored: 0, deflated: 8 } as const;
const flags = { encrypted: 1, utf8: 0x800 } as const;
const localHeader = { bytes: 30, signature: 0x04034b50, nameLengthAt: 26, extraLengthAt: 28 } as const;
const endRecord = { bytes: 22, directoryBytesAt: 12, directoryAt: 16, commentLengthAt: 20 } as const;
const zip64End = { bytes: 56, locatorBytes: 20 } as const;
/** The end record is searched in this many final bytes, which hold its comment and the padding to a large block. */
const tailBytesMax = 2 * 1024 * 1024;
/** Members up to this size are inflated in one call, which is much faster than a stream. */
const atOnceBytesMax = 4 * 1024 * 1024;
const chunkBytes = 256 * 1024;
const entriesPerTurn = 4_096;

export type ZipEntry = { readonly name: string; readonly start: number } & Pick<
  Entry,
  "compressedSize" | "uncompressedSize" | "crc32" | "compressionMethod" | "generalPurposeBitFlag"
>;

export function isZip(head: Buffer): boolean {
  return ["PK\x03\x04", "PK\x05\x06", "PK\x07\x08"].includes(head.toString("latin1", 0, 4));
}

/** Yields the regular files that begin in the file's range. Before that, `see` gets the names of all. */
export async function* zipMembers(file: InputFile, spec: ArchiveSpec, see?: (name: string) => void): Members {
  const listed: ZipEntry[] = [];
  // The directory is read through a file of its own, so that it does not count as progress.
  const directory = await openFile({ ...file.range, start: 0, end: file.range.fileBytes });
  try {
    let count = 0;
    for await (const entry of zipEntries(directory, spec)) {
      see?.(entry.name);
      if (entry.start >= file.range.start && entry.start < file.range.end) listed.push(entry);
      if (++count % entriesPerTurn === 0) yield undefined;
    }
  } finally {
    directory.close();
  }
  let reached = 0;
  for (const entry of listed.sort((a, b) => a.start - b.start)) {
    if (entry.start < reached) throw damaged(file.range.path, `${entry.name} overlaps another member`);
    reached = entry.start + localHeader.bytes + entry.compressedSize;
    yield { name: entry.name, bytes: entry.uncompressedSize, open: () => zipContent(file, entry) };
  }
}

/** Yields the regular files in the archive's directory. */
export async function* zipEntries(file: InputFile, spec: ArchiveSpec): AsyncGenerator<ZipEntry> {
  const { default: yauzl } = await import("yauzl");
  const { path, fileBytes } = file.range;
  const limits = new ArchiveLimits(file.range, spec);
  try {
    const options = { lazyEntries: true, decodeStrings: false, autoClose: false };
    const open = (bytes: number): Promise<ZipFile> => {
      const reader = Object.assign(Reflect.construct(yauzl.RandomAccessReader, []), { read: readerOf(file) });
      return yauzl.fromRandomAccessReaderPromise(reader, bytes, options);
    };
    const zip = await open(fileBytes).catch(async (error: unknown) => {
      const bytes = error instanceof FanfoldError ? undefined : await unpaddedBytes(file);
      if (bytes === undefined) throw error;
      return open(bytes);
    });
    limits.add(zip.entryCount, 0);
    for await (const entry of zip.eachEntry()) {
      const { compressedSize, uncompressedSize, crc32, compressionMethod, generalPurposeBitFlag } = entry;
      const { fileNameRaw: raw, extraFields, relativeOffsetOfLocalHeader: start } = entry;
      limits.add(0, uncompressedSize);
      // macOS and Info-ZIP write UTF-8 without saying so.
      const name = yauzl.getFileNameLowLevel(isUtf8(raw) ? flags.utf8 : 0, raw, extraFields, false);
      if (start >= fileBytes) throw new Error(`${name} lies beyond the end`);
      const isLink = entry.externalFileAttributes >>> 28 === 0o12;
      if (!isLink && !name.endsWith("/"))
        yield {
          name,
          start,
          compressedSize,
          uncompressedSize,
          crc32,
          compressionMethod,
          generalPurposeBitFlag,
        };
    }
    // Old programs let the count wrap at 65,536. The library stops at that count, which would lose the other members.
    const next = await bytesAt(file, zip.readEntryCursor as unknown as number, 4);
    if (next.toString("latin1") === "PK\x01\x02")
      throw new Error(`it has more members than the ${zip.entryCount} that it states`);
  } catch (error) {
    throw error instanceof FanfoldError ? error : damaged(path, (error as Error).message);
  }
}

/** Returns the size of the archive without the bytes that follow it, which `yauzl` refuses; undefined if it has no sound end. */
async function unpaddedBytes(file: InputFile): Promise<number | undefined> {
  const start = Math.max(0, file.range.fileBytes - tailBytesMax);
  const tail = await bytesAt(file, start, file.range.fileBytes - start);
  const at = tail.lastIndexOf("PK\x05\x06");
  if (at < 0 || at + endRecord.bytes > tail.length) return undefined;
  const end = at + endRecord.bytes + tail.readUInt16LE(at + endRecord.commentLengthAt);
  const locator = at - zip64End.locatorBytes;
  const statedAt =
    tail.toString("latin1", locator, locator + 4) === "PK\x06\x07"
      ? Number(tail.readBigUInt64LE(locator + 8)) + zip64End.bytes + zip64End.locatorBytes
      : tail.readUInt32LE(at + endRecord.directoryAt) + tail.readUInt32LE(at + endRecord.directoryBytesAt);
  // In a truncated archive, the record may belong to a member that is an archive too, or further members may follow it.
  return statedAt === start + at && end <= tail.length && !tail.includes("PK\x03\x04", end)
    ? start + end
    : undefined;
}

type Done = (error: unknown, count?: number) => void;

/** Returns the `read` function of a reader for `yauzl`, which makes two small reads per entry. */
function readerOf(file: InputFile): (...given: [Buffer, number, number, number, Done]) => void {
  let held: { readonly start: number; readonly bytes: Buffer } = { start: 0, bytes: Buffer.alloc(0) };
  const read = async (target: Buffer, position: number): Promise<number> => {
    if (position < held.start || position + target.length > held.start + held.bytes.length)
      held = { start: position, bytes: await bytesAt(file, position, Math.max(chunkBytes, target.length)) };
    return copyBuffer(held.bytes, target, 0, position - held.start);
  };
  return (...[target, at, length, position, done]) =>
    void read(target.subarray(at, at + length), position)
      .then((count) => done(null, count))
      .catch(done);
}

export async function zipContent(
  file: InputFile,
  entry: ZipEntry,
): Promise<ByteReader & { close?(): Promise<unknown> }> {
  const { compressionMethod: method, compressedSize, uncompressedSize } = entry;
  const path = memberPath(file.range.path, entry.name);
  if (entry.generalPurposeBitFlag & flags.encrypted) throw unsupported(path, "is encrypted");
  if (method !== methods.stored && method !== methods.deflated)
    throw unsupported(path, `is compressed with method ${method} of zip, and only deflate can be read`);
  const header = await bytesAt(file, entry.start, localHeader.bytes);
  if (header.length < localHeader.bytes || header.readUInt32LE() !== localHeader.signature)
    throw damaged(path, "it has no valid header");
  const gap = header.readUInt16LE(localHeader.nameLengthAt) + header.readUInt16LE(localHeader.extraLengthAt);
  const start = entry.start + localHeader.bytes + gap;
  if (Math.max(compressedSize, uncompressedSize) > atOnceBytesMax)
    return readerOfChunks(checkedChunks(file, start, entry, path));
  // Reading the gap too keeps the reads of a remote file sequential, and so prefetched.
  const stored = (await bytesAt(file, start - gap, gap + compressedSize)).subarray(gap);
  try {
    const options = { maxOutputLength: uncompressedSize + 1 };
    const bytes = method === methods.stored ? stored : inflateRawSync(stored, options);
    checkContent(entry, bytes.length, crc32(bytes));
    return new HeldBytes(bytes);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw damaged(path, code === "ERR_BUFFER_TOO_LARGE" ? wrongSize : message);
  }
}

const wrongSize = "it does not have its stated size";

function checkContent(entry: ZipEntry, bytes: number, crc: number): void {
  if (bytes !== entry.uncompressedSize) throw new Error(wrongSize);
  if (crc !== entry.crc32) throw new Error("its checksum is wrong");
}

async function* checkedChunks(
  file: InputFile,
  start: number,
  entry: ZipEntry,
  path: string,
): AsyncGenerator<Buffer> {
  const end = Math.min(start + entry.compressedSize, file.range.fileBytes);
  let reading: Promise<Buffer> | undefined;
  let isOpen = true;
  async function* stored(): AsyncGenerator<Buffer> {
    for (let at = start; at < end && isOpen; at += chunkBytes) {
      reading = bytesAt(file, at, Math.min(chunkBytes, end - at));
      yield await reading;
    }
  }
  const isStored = entry.compressionMethod === methods.stored;
  let [bytes, crc] = [0, 0];
  try {
    const chunks = isStored
      ? stored()
      : pipeline(stored(), createInflateRaw({ chunkSize: chunkBytes }), () => undefined);
    for await (const chunk of chunks as AsyncIterable<Buffer>) {
      [bytes, crc] = [bytes + chunk.length, crc32(chunk, crc)];
      // Check before the last bytes are passed on, because a reader that knows the size asks for no more.
      if (bytes >= entry.uncompressedSize) checkContent(entry, bytes, crc);
      yield chunk;
    }
    checkContent(entry, bytes, crc);
  } catch (error) {
    throw error instanceof FanfoldError ? error : damaged(path, (error as Error).message);
  } finally {
    // The stream reads ahead, and the file allows only one read at a time.
    isOpen = false;
    await reading?.catch(() => undefined);
  }
}

function readerOfChunks(chunks: AsyncGenerator<Buffer>): ByteReader & { close(): Promise<unknown> } {
  let held = new HeldBytes(Buffer.alloc(0));
  return {
    async read(target, at, length) {
      for (;;) {
        const count = held.read(target, at, length);
        const next = count === 0 && length > 0 ? await chunks.next() : undefined;
        if (next === undefined || next.done === true) return count;
        held = new HeldBytes(next.value);
      }
    },
    close: () => chunks.return(undefined),
  };
}
