/**
 * A web server as a read-only store. A file is read by ranges if the server supports them and sends an ETag
 * or a modification time. Otherwise each process that reads the file downloads all of it.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { posix } from "node:path";
import { buffer } from "node:stream/consumers";
import { withoutQuery } from "@fanfold/job";
import { headersVariable } from "../places/object-place.js";
import { type InputStore, isMissing, ObjectReplaced, type StoredObject } from "../places/object-store.js";
import { currentStoreRun } from "../store-run.js";
import { codingsOf, decodedBody, headBytes, isReadableAsSent } from "./content-encoding.js";
import { type Download, download, downloadOf } from "./downloads.js";
import { get } from "./web-requests.js";

export interface WebFile extends StoredObject {
  /** A warning to give if the file begins like HTML. Its media type is not enough, because scripts often send data as `text/html`. */
  readonly warning?: string;
}

type FileState = Pick<StoredObject, "bytes" | "version"> & { readonly modifiedMs?: number };

/**
 * The downloads in progress, by URL. They are shared, because several ranges of a file are requested at once. Each run has
 * its own, because its abort ends them.
 */
const newDownloading = (): Map<string, Promise<Download>> => new Map();
const outsideRuns = newDownloading();

const redirectFact = "from ";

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
  async find(key: string): Promise<WebFile | undefined> {
    const url = `${this.#origin}/${key}`;
    try {
      const { file, warning, path } = await get(url, { range: "bytes=0-0" }, async (answer, from) => ({
        path: from.pathname,
        warning: warningOf(url, from, answer),
        file: await fileOf(url, answer),
      }));
      const { bytes, version, modifiedMs = 0 }: FileState = file ?? (await downloadOnce(url));
      // An ETag tells versions of one resource apart, and a redirect may lead to another one tomorrow.
      const isMoved = path !== new URL(url).pathname && !version.startsWith("sha256 ");
      const target = isMoved ? `\n${redirectFact}${createHash("sha256").update(path).digest("hex")}` : "";
      return { key, bytes, version: version + target, modifiedMs, ...(warning && { warning }) };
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
      if (file.version !== version) throw new ObjectReplaced(withoutQuery(url));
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

/** Describes a file by the response to a request for its first byte. Returns undefined if it must be downloaded. */
async function fileOf(url: string, answer: IncomingMessage): Promise<FileState | undefined> {
  if (answer.statusCode === 200) return download(url, decodedBody(url, answer));
  const [version, part, codings] = [versionOf(answer), partOf(answer), codingsOf(answer)];
  if (version === undefined || part === undefined) return undefined;
  await buffer(answer);
  if (codings.length > 0) {
    const range = { start: 0, end: Math.min(headBytes, part.total), version };
    const head = await get(url, { range: `bytes=0-${range.end - 1}` }, (next) => bytesFrom(next, range));
    if (!isReadableAsSent(codings, head)) return undefined;
  }
  return { bytes: part.total, version, modifiedMs: Date.parse(answer.headers["last-modified"] ?? "") || 0 };
}

/** A site may answer with a page for signing in, or with a page about the file, and call that a success. */
function warningOf(url: string, from: URL, { headers }: IncomingMessage): string | undefined {
  if (!/^(?:text\/html|application\/xhtml)/i.test(headers["content-type"] ?? "")) return undefined;
  const nameOf = ({ pathname }: URL): string => posix.basename(pathname);
  const name = nameOf(new URL(url));
  const isMoved = name !== nameOf(from);
  if (!isMoved && !/\.(?!x?html?$)\w+$/i.test(name)) return undefined;
  const what = isMoved ? `redirects to the web page ${from.origin}${from.pathname}` : "gives a web page";
  return `${withoutQuery(url)} ${what}, which is read as the data; if the site wants you to sign in, put a token in ${headersVariable}`;
}

function downloadOnce(url: string): Promise<Download> {
  const downloading = currentStoreRun()?.state(newDownloading) ?? outsideRuns;
  const running =
    downloading.get(url) ??
    get(url, {}, async (answer) => {
      if (answer.statusCode !== 200)
        throw new Error(`the server answered ${answer.statusCode} to a request for the whole file`);
      return download(url, decodedBody(url, answer));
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
  if (answer.statusCode === 416 || !hasVersion(answer, version))
    throw new ObjectReplaced("it has another ETag, size or time");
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

/**
 * Returns what a response says about the version of its file, one fact per line. An ETag alone is not enough: a weak one may stay
 * while the bytes change (RFC 9110, 8.8.1). Beside a strong one the time is left out, because mirrors may differ in it.
 */
function versionOf(answer: IncomingMessage): string | undefined {
  const { etag, "last-modified": modified } = answer.headers;
  if (etag === undefined) return modified && `modified ${modified} ${sizeOf(answer)}`;
  const time = etag.startsWith("W/") && modified !== undefined ? [`modified ${modified}`] : [];
  return [`etag ${etag}`, `size ${sizeOf(answer)}`, ...time].join("\n");
}

function hasVersion(answer: IncomingMessage, version: string): boolean {
  const facts = versionOf(answer)?.split("\n") ?? [];
  const isUnstated = (fact: string): boolean => fact.startsWith("size ") && sizeOf(answer) === undefined;
  // Within one job, mirrors may have the file at different paths.
  return version
    .split("\n")
    .every((fact) => facts.includes(fact) || isUnstated(fact) || fact.startsWith(redirectFact));
}

function sizeOf(answer: IncomingMessage): number | string | undefined {
  return answer.statusCode === 200 ? answer.headers["content-length"] : partOf(answer)?.total;
}
