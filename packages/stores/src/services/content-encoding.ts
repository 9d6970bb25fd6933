/**
 * Undoes the `Content-Encoding` of a response (RFC 9110, 8.4). Fanfold asks for none, but an object store sends a file as it was
 * uploaded. Names that are no known coding are ignored, because uploaders often put a character set there.
 */
import type { IncomingMessage } from "node:http";
import { pipeline, type Transform } from "node:stream";
import {
  constants,
  createBrotliDecompress,
  createGunzip,
  createInflate,
  createInflateRaw,
  gunzipSync,
} from "node:zlib";
import { osCodeOf } from "../os-error.js";
import { refusal } from "./web-requests.js";

/** The number of bytes by which the content of a body is recognized. */
export const headBytes = 4096;

const knownCodings: readonly string[] = ["gzip", "deflate", "br", "zstd", "compress"];
/** The first bytes of formats that readers do not accept inside gzip: gzip, Zstandard, bzip2, ZIP, Parquet and Arrow. */
const containers: readonly string[] = ["\x1f\x8b", "\x28\xb5\x2f\xfd", "BZh", "PK\x03\x04", "PAR1", "ARROW1"];

/** Returns the codings of a response, the outermost first. */
export function codingsOf({ headers }: IncomingMessage): string[] {
  const names = (headers["content-encoding"] ?? "").toLowerCase().split(",");
  return names
    .map((name) => name.trim().replace(/^x-/, ""))
    .filter((name) => knownCodings.includes(name))
    .reverse();
}

/**
 * Returns whether the readers can take a body as it is. They decompress one layer of gzip or Zstandard while they read, which
 * needs no temporary file.
 */
export function isReadableAsSent(codings: readonly string[], head: Buffer): boolean {
  if (codings.join() !== "gzip") return codings.length === 0 || codings.join() === "zstd";
  try {
    const inner = gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }).toString("latin1", 0, 8);
    return !containers.some((start) => inner.startsWith(start));
  } catch {
    // The header is wrong, or the file is damaged, which its reader reports.
    return true;
  }
}

/** Yields a whole body in a form that readers can take. @throws `INPUT_UNREADABLE` */
export async function* decodedBody(url: string, answer: IncomingMessage): AsyncGenerator<Buffer> {
  const codings = codingsOf(answer);
  const problem = (reason: string): Error =>
    refusal(url, `it has the Content-Encoding "${answer.headers["content-encoding"]}", ${reason}`);
  try {
    let { head, body } = await peeked(answer);
    for (const coding of isReadableAsSent(codings, head) ? [] : codings) {
      const decoder = decoderOf(coding, head);
      if (decoder === undefined)
        throw problem("which Fanfold cannot decode; download and decompress it first");
      // The decoder reports every error of the pipeline to its reader.
      ({ head, body } = await peeked(pipeline(body, decoder, () => undefined)));
    }
    yield* body;
  } catch (error) {
    const isOfDecoder = /^(?:Z_|ERR__ERROR_)/.test(osCodeOf(error) ?? "");
    throw isOfDecoder ? problem(`but cannot be decoded (${(error as Error).message})`) : error;
  }
}

function decoderOf(coding: string, head: Buffer): Transform | undefined {
  if (coding === "gzip") return createGunzip();
  if (coding === "br") return createBrotliDecompress();
  if (coding !== "deflate") return undefined;
  // Some servers leave out the header of zlib.
  const hasHeader = head.length > 1 && head[0]! % 16 === 8 && head.readUInt16BE(0) % 31 === 0;
  return hasHeader ? createInflate() : createInflateRaw();
}

/** Returns the first bytes of a stream, and all of it. */
async function peeked(stream: AsyncIterable<Buffer>): Promise<{ head: Buffer; body: AsyncIterable<Buffer> }> {
  const chunks = stream[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < headBytes) {
    const next = await chunks.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* body(): AsyncGenerator<Buffer> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  return { head: first.subarray(0, headBytes), body: body() };
}
