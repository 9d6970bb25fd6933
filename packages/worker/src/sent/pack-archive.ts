/**
 * Packs files into an archive: an index, and their concatenated contents in parts that each fit in a message. It has
 * no times or owners, so the same files always give the same digests. Parts are read when they are needed.
 */
import { createHash } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";

/** A coordinator hashes and writes a part in one go, which must take much less time than a heartbeat. */
const partBytes: number = 4 * 1024 * 1024;

/** The limits for the packages and files of one job. Every coordinator stores them, and every worker unpacks them. */
export const sentMax: { readonly bytes: number; readonly files: number } = {
  bytes: 4 * 2 ** 30,
  files: 100_000,
};

/** The first part of an archive, as JSON. All paths are relative to the archive's folder. */
export interface ArchiveIndex {
  readonly files: readonly (readonly [path: string, bytes: number, isExecutable: boolean])[];
  readonly folders: readonly string[];
  readonly links: readonly (readonly [path: string, target: string])[];
}

export interface ArchivePart {
  readonly digest: string;
  /** @throws `INPUT_CHANGED` */
  code(): Promise<Uint8Array>;
}

interface FoundFile {
  readonly path: string;
  readonly source: string;
  readonly bytes: number;
  readonly isExecutable: boolean;
  readonly changedMs: number;
}

interface Piece {
  readonly source: string;
  readonly start: number;
  readonly bytes: number;
}

/** Counts what the archives of one job hold so far. */
export interface SentTotals {
  bytes: number;
  files: number;
}

export class ArchiveBuilder {
  readonly files: FoundFile[] = [];
  readonly links: [string, string][] = [];
  readonly #folders: string[] = [];
  readonly #totals: SentTotals;

  constructor(totals: SentTotals) {
    this.#totals = totals;
  }

  /**
   * Adds a file or a folder as `path`. Symbolic links are followed. `leftOut` names entries of the folder itself.
   *
   * @throws `LIMIT_EXCEEDED`; `USAGE` for anything that is not a readable file or folder
   */
  add(source: string, path: string, leftOut: readonly string[] = [], above: readonly string[] = []): void {
    const stats = sendable(source, () => statSync(source));
    this.#totals.files += 1;
    this.#totals.bytes += stats.isFile() ? stats.size : 0;
    if (this.#totals.bytes > sentMax.bytes || this.#totals.files > sentMax.files) {
      const message = `A job can bring ${sentMax.bytes / 2 ** 30} GiB in ${sentMax.files.toLocaleString("en")} files, and ${source} exceeds that. Put large data on S3, or in a folder that the workers share.`;
      throw new FanfoldError("LIMIT_EXCEEDED", message);
    }
    if (stats.isFile()) {
      const isExecutable = (stats.mode & 0o100) !== 0;
      this.files.push({ path, source, bytes: stats.size, isExecutable, changedMs: stats.ctimeMs });
      return;
    }
    const identity = `${stats.dev} ${stats.ino}`;
    if (!stats.isDirectory()) throw unsendable(source, "it is neither a file nor a folder");
    if (above.includes(identity)) throw unsendable(source, "it is a link to a folder that contains it");
    this.#folders.push(path);
    for (const name of sendable(source, () => readdirSync(source)).sort())
      if (!leftOut.includes(name)) this.add(join(source, name), `${path}/${name}`, [], [...above, identity]);
  }

  /** Reads all files once, to compute the digests. @throws `USAGE`, `INPUT_CHANGED` */
  async pack(): Promise<ArchivePart[]> {
    const files = this.files.map(({ path, bytes, isExecutable }) => [path, bytes, isExecutable] as const);
    const index = Buffer.from(
      JSON.stringify({ files, folders: this.#folders, links: this.links } satisfies ArchiveIndex),
    );
    const pieces = piecesOf(this.files);
    const key = digestOf(Buffer.from(JSON.stringify(this.files)));
    const digests = hashing.getOrInsertComputed(key, () =>
      digestsOf(pieces).finally(() => hashing.delete(key)),
    );
    const contents = (await digests).map((digest, at) => ({
      digest,
      async code(): Promise<Uint8Array> {
        const bytes = await read(pieces[at]!);
        if (digestOf(bytes) !== digest) throw changed(pieces[at]!);
        return bytes;
      },
    }));
    return [{ digest: digestOf(index), code: () => Promise.resolve(index) }, ...contents];
  }
}

/** The files that are being hashed, so that jobs which are submitted at once read them once. */
const hashing = new Map<string, Promise<string[]>>();

async function digestsOf(pieces: readonly (readonly Piece[])[]): Promise<string[]> {
  const digests: string[] = [];
  for (const part of pieces) digests.push(digestOf(await read(part)));
  return digests;
}

/** Returns the ranges of files that make up each part. */
function piecesOf(files: readonly FoundFile[]): Piece[][] {
  const parts: Piece[][] = [];
  let room = 0;
  for (const { source, bytes } of files) {
    for (let start = 0; start < bytes;) {
      if (room === 0) {
        parts.push([]);
        room = partBytes;
      }
      const taken = Math.min(room, bytes - start);
      parts.at(-1)!.push({ source, start, bytes: taken });
      [start, room] = [start + taken, room - taken];
    }
  }
  return parts;
}

async function read(pieces: readonly Piece[]): Promise<Buffer> {
  const part = Buffer.allocUnsafe(pieces.reduce((sum, { bytes }) => sum + bytes, 0));
  let at = 0;
  for (const piece of pieces) {
    const file = await open(piece.source).catch((cause: Error) =>
      Promise.reject(unsendable(piece.source, cause.message)),
    );
    const { bytesRead } = await file.read(part, at, piece.bytes, piece.start).finally(() => file.close());
    if (bytesRead < piece.bytes) throw changed([piece]);
    at += piece.bytes;
  }
  return part;
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

function sendable<T>(source: string, look: () => T): T {
  try {
    return look();
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    throw unsendable(source, code === "ENOENT" ? "it does not exist" : message);
  }
}

function unsendable(source: string, why: string): FanfoldError {
  return new FanfoldError("USAGE", `${source} cannot be sent with the job: ${why}.`);
}

function changed(pieces: readonly Piece[]): FanfoldError {
  const what = `${pieces[0]!.source}${pieces.length > 1 ? " or a file after it" : ""}`;
  return new FanfoldError("INPUT_CHANGED", `${what} has changed while it was sent. Submit the job again.`);
}
