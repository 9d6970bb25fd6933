/**
 * A web server as a read-only store. A file is read by ranges if the server supports them and sends an ETag
 * or a modification time. Otherwise each process that reads the file downloads all of it.
 */
import type { IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";
import { type Download, download, downloadOf } from "./downloads.js";
import { type InputStore, isMissing, ObjectReplaced, type StoredObject } from "./object-store.js";
import { get } from "./web-requests.js";

/**
 * The downloads in progress, by URL. They are shared, because several ranges of a file are requested at once.
 */
const downloading = new Map<string, Promise<Download>>();

export class WebStore implements InputStore {
  readonly hasNoFolders = true;
  readonly #origin: string;

  constructor(origin: string) {
    this.#origin = origin;
  }

  async *list(): AsyncGenerator<readonly StoredObject[]> {
    yield [];
  }

  /** Looks a file up with GET rather than HEAD, because a signed URL is valid for only one method. */
  async find(key: string): Promise<StoredObject | undefined> {
    const url = `${this.#origin}/${key}`;
    try {
      const found = await get(url, { range: "bytes=0-0" }, async (answer) => {
        if (answer.statusCode === 200) return { ...(await download(url, answer)), modifiedMs: 0 };
        const [version, part] = [versionOf(answer), partOf(answer)];
        if (version === undefined || part === undefined) return undefined;
        await buffer(answer);
        return {
          bytes: part.total,
          version,
          modifiedMs: Date.parse(answer.headers["last-modified"] ?? "") || 0,
        };
      });
      const { bytes, version, modifiedMs } = found ?? { ...(await downloadOnce(url)), modifiedMs: 0 };
      return { key, bytes, version, modifiedMs };
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  async read(key: string, { start, end, version }: Parameters<InputStore["read"]>[1]): Promise<Uint8Array> {
    const url = `${this.#origin}/${key}`;
    if (version.startsWith("sha256 ")) {
      const kept = downloadOf(url);
      const file = kept?.version === version ? kept : await downloadOnce(url);
      if (file.version !== version) throw new ObjectReplaced(url);
      return (await file.handle.read(Buffer.allocUnsafe(end - start), 0, end - start, start)).buffer;
    }
    const parts: Buffer[] = [];
    // A server may send less than it was asked for.
    for (let at = start; at < end; at += parts.at(-1)!.length)
      parts.push(
        await get(url, { range: `bytes=${at}-${end - 1}` }, (answer) =>
          bytesFrom(answer, { start: at, end, version }),
        ),
      );
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }
}

function downloadOnce(url: string): Promise<Download> {
  const running =
    downloading.get(url) ??
    get(url, {}, async (answer) => {
      if (answer.statusCode !== 200)
        throw new Error(`the server answered ${answer.statusCode} to a request for the whole file`);
      return download(url, answer);
    }).finally(() => downloading.delete(url));
  downloading.set(url, running);
  return running;
}

/**
 * Returns the requested range from a response. It compares the version itself, because some servers ignore
 * `If-Match`, and that header never matches a weak ETag.
 */
async function bytesFrom(
  answer: IncomingMessage,
  { start, end, version }: Parameters<InputStore["read"]>[1],
): Promise<Buffer> {
  if (answer.statusCode === 416 || versionOf(answer) !== version)
    throw new ObjectReplaced("it has another ETag");
  // Accept a response with the whole file, because a caching proxy may send that until it has a copy.
  const first = answer.statusCode === 200 ? 0 : partOf(answer)?.start;
  if (first === undefined || first > start)
    throw new Error("the server sent another range than it was asked for");
  const chunks: Buffer[] = [];
  let at = first;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    if (at >= end) break;
    if (at + chunk.length > start) chunks.push(chunk.subarray(Math.max(0, start - at), end - at));
    at += chunk.length;
  }
  if (chunks.length === 0) throw new Error("the server sent no bytes of the range");
  return Buffer.concat(chunks);
}

function partOf({
  headers,
}: IncomingMessage): { readonly start: number; readonly total: number } | undefined {
  const [, start, total] = /^bytes (\d+)-\d+\/(\d+)$/.exec(headers["content-range"] ?? "") ?? [];
  return start === undefined ? undefined : { start: Number(start), total: Number(total) };
}

function versionOf(answer: IncomingMessage): string | undefined {
  const { etag, "last-modified": modified, "content-length": length } = answer.headers;
  if (etag !== undefined) return `etag ${etag}`;
  return modified && `modified ${modified} ${partOf(answer)?.total ?? length}`;
}
