/**
 * Diagnoses a gzip file that could not be read: where the damage is, how much data is intact, and how to
 * recover it. zlib reports none of this, so the file is read again, member by member (RFC 1952).
 */
import { crc32, createInflateRaw, type InflateRaw } from "node:zlib";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import { commandFor, toPlain } from "../shell-words.js";
import { bytesAt, type InputFile } from "./input-file.js";
import { inputName, isStandardInput } from "./standard-input.js";

interface Damage {
  readonly kind: "garbage" | "cut" | "data" | "checksum";
  /** Position in the compressed file. */
  readonly at: number;
  /** Decompressed bytes before the damage. */
  readonly wholeBytes: number;
}

/** The result of decompressing one member. */
interface MemberData {
  /** The position after the member's data, or of the damage. */
  readonly end: number;
  readonly bytes: number;
  readonly crc: number;
  readonly problem: "cut" | "data" | undefined;
}

const chunkBytes = 256 * 1024;
/** The number of bytes that are read at a time near the damage. The reported position is only that precise. */
const pieceBytes = 64;
const fixedHeaderBytes = 10;
const trailerBytes = 8;
/** Flags of the header that say which fields follow it (RFC 1952, 2.3.1). */
const flag = { crc: 2, extra: 4, name: 8, comment: 16 } as const;

/**
 * Returns the error for a file that zlib rejected with `cause`, or that has trailing garbage.
 *
 * The first `goodBytes` of the compressed file are known to be intact, so they are read in large pieces.
 */
export async function gzipDamage(
  file: Pick<InputFile, "range" | "seek" | "read">,
  goodBytes: number,
  cause: Error | undefined,
): Promise<FanfoldError> {
  const { path, fileBytes } = file.range;
  // A stream cannot be read again.
  if (!Number.isFinite(fileBytes)) {
    const message = `${path} is truncated or damaged: ${cause?.message ?? "trailing bytes"} after ${goodBytes} bytes of gzip data`;
    return new FanfoldError("INPUT_CORRUPT", message, { details: { path, retry: "never" }, cause });
  }
  const damage = await findDamage(file, goodBytes);
  if (damage === undefined) {
    const message = `${path} could not be decompressed (${cause?.message}), but was intact when it was read again`;
    return new FanfoldError("INPUT_CORRUPT", message, { details: { path }, cause });
  }
  const details = { path, offset: damage.at, retry: "never" };
  return new FanfoldError("INPUT_CORRUPT", messageOf(path, fileBytes, damage), { details, cause });
}

function messageOf(path: string, fileBytes: number, { kind, at, wholeBytes }: Damage): string {
  const name = inputName(path);
  const whole = `the ${wholeBytes} bytes of text before`;
  const command = isStandardInput(path)
    ? "pipe it through gzip -dcq"
    : commandFor(path, toPlain("gzip -dcq"));
  switch (kind) {
    case "garbage":
      return `${name} has ${fileBytes - at} trailing bytes after its gzip data that are not gzip data, from byte ${at}; ${whole} are intact. To drop the rest: ${command}`;
    case "cut":
      return `${name} is truncated: it ends within its gzip data, at byte ${at}. Get the complete file, or continue with ${whole}: ${command}`;
    case "data":
      return `${name} is damaged near byte ${at}, and cannot be decompressed from there on. Get the file again, or continue with ${whole}: ${command}`;
    case "checksum":
      return `${name} is damaged: its data does not match the checksum at byte ${at}. Get the file again; only the first ${wholeBytes} bytes of text are known to be intact`;
  }
}

async function findDamage(
  file: Pick<InputFile, "range" | "seek" | "read">,
  goodBytes: number,
): Promise<Damage | undefined> {
  const { fileBytes } = file.range;
  const read = (at: number, length: number): Promise<Buffer> => bytesAt(file, at, length);
  let wholeBytes = 0;
  for (let at = 0; ;) {
    const head = await read(at, chunkBytes);
    const headerBytes = headerBytesOf(head);
    if (headerBytes === "none") {
      const garbage = await nextNonZero(read, at);
      return garbage === undefined ? undefined : { kind: "garbage", at: garbage, wholeBytes };
    }
    if (headerBytes === "cut") return { kind: "cut", at: fileBytes, wholeBytes };
    const data = await inflateFrom(read, at + headerBytes, goodBytes);
    if (data.problem !== undefined)
      return { kind: data.problem, at: data.end, wholeBytes: wholeBytes + data.bytes };
    const trailer = await read(data.end, trailerBytes);
    if (trailer.length < trailerBytes)
      return { kind: "cut", at: fileBytes, wholeBytes: wholeBytes + data.bytes };
    const isWhole = trailer.readUInt32LE(0) === data.crc && trailer.readUInt32LE(4) === data.bytes % 2 ** 32;
    if (!isWhole) return { kind: "checksum", at: data.end, wholeBytes };
    wholeBytes += data.bytes;
    at = data.end + trailerBytes;
  }
}

/**
 * Returns the length of the gzip member header at the start of `head`: `cut` if the file ends within it, or `none`
 * if there is no header.
 */
function headerBytesOf(head: Buffer): number | "cut" | "none" {
  const magic = Buffer.from([0x1f, 0x8b, 0x08]).subarray(0, head.length);
  if (head.length === 0 || !head.subarray(0, magic.length).equals(magic)) return "none";
  if (head.length < fixedHeaderBytes) return "cut";
  const flags = head[3]!;
  let at = fixedHeaderBytes;
  if ((flags & flag.extra) !== 0) {
    if (at + 2 > head.length) return "cut";
    at += 2 + head.readUInt16LE(at);
  }
  for (const text of [flag.name, flag.comment]) {
    if ((flags & text) === 0) continue;
    const end = head.indexOf(0, at);
    if (end < 0) return "cut";
    at = end + 1;
  }
  if ((flags & flag.crc) !== 0) at += 2;
  return at > head.length ? "cut" : at;
}

type Read = (at: number, length: number) => Promise<Buffer>;

/** Returns the position of the next non-zero byte. Trailing zeros are only padding. */
async function nextNonZero(read: Read, start: number): Promise<number | undefined> {
  for (let at = start; ; at += chunkBytes) {
    const bytes = await read(at, chunkBytes);
    if (bytes.length === 0) return undefined;
    const found = bytes.findIndex((byte) => byte !== 0);
    if (found >= 0) return at + found;
  }
}

/** Decompresses one member to compute its size and checksum, and discards the output. */
async function inflateFrom(read: Read, start: number, goodBytes: number): Promise<MemberData> {
  const inflate = createInflateRaw({ chunkSize: chunkBytes });
  let [bytes, crc] = [0, 0];
  inflate.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    crc = crc32(chunk, crc);
  });
  const ended = new Promise<Error | undefined>((resolve) => {
    inflate.on("end", () => resolve(undefined));
    inflate.on("error", resolve);
  });
  let at = start;
  while (inflate.bytesWritten === at - start && !inflate.destroyed) {
    const piece = await read(at, pieceBytesAt(at, goodBytes));
    if (piece.length === 0) break;
    at += piece.length;
    await written(inflate, piece, ended);
  }
  inflate.end();
  const error = await ended;
  const end = start + inflate.bytesWritten;
  const problem = error === undefined ? undefined : osCodeOf(error) === "Z_BUF_ERROR" ? "cut" : "data";
  return { end, bytes, crc, problem };
}

function pieceBytesAt(at: number, goodBytes: number): number {
  if (at < goodBytes) return Math.min(chunkBytes, goodBytes - at);
  // Read small pieces here: the damage lies within the next chunk that zlib reads or produces after
  // `goodBytes`.
  return at < goodBytes + 2 * chunkBytes ? pieceBytes : chunkBytes;
}

async function written(inflate: InflateRaw, piece: Buffer, ended: Promise<unknown>): Promise<void> {
  const taken = new Promise<void>((resolve) => inflate.write(piece, () => resolve()));
  await Promise.race([taken, ended]);
}
