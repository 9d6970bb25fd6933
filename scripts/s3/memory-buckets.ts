/** The operations of S3 on objects in memory. Every bucket exists, paths begin with the bucket, and signatures are not checked. */
import { createHash } from "node:crypto";
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";

/** `DELETES` is DeleteObjects, and the kinds from `BEGIN` on belong to multipart uploads. */
export type RequestKind =
  | "GET"
  | "HEAD"
  | "PUT"
  | "DELETE"
  | "DELETES"
  | "LIST"
  | "BEGIN"
  | "PART"
  | "PARTS"
  | "COMPLETE"
  | "ABORT"
  | "UPLOADS"
  | "OTHER";

export interface Operation {
  readonly kind: RequestKind;
  /** `bucket/key`, or `bucket/` for an operation on a bucket. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
}

export interface Reply {
  readonly status: number;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Buffer;
}

interface Content {
  readonly bytes: Buffer;
  readonly etag: string;
}

/** The start of a write. Of two writes to a key, AWS keeps the one that began last, even if an upload is completed later. */
interface Start {
  readonly serial: number;
  readonly time: Date;
  readonly metadata: OutgoingHttpHeaders;
}

interface OpenUpload extends Start {
  readonly path: string;
  readonly parts: Map<number, Content>;
}

const pageMax = 1_000;
const partBytesMin = 5 * 2 ** 20;

export function operationOf(method: string, url: string, headers: IncomingHttpHeaders): Operation {
  const [, bucket = "", key = "", search] = /^\/([^/?]*)\/?([^?]*)\??(.*)$/.exec(url) ?? [];
  const query = new URLSearchParams(search);
  let kinds: Record<string, RequestKind> = { GET: "GET", HEAD: "HEAD", PUT: "PUT", DELETE: "DELETE" };
  if ("x-amz-copy-source" in headers) kinds = {};
  else if (query.has("uploadId")) kinds = { GET: "PARTS", PUT: "PART", POST: "COMPLETE", DELETE: "ABORT" };
  else if (query.has("uploads")) kinds = { GET: "UPLOADS", POST: "BEGIN" };
  else if (key === "") kinds = query.has("delete") ? { POST: "DELETES" } : { GET: "LIST" };
  return { kind: kinds[method] ?? "OTHER", path: `${bucket}/${decodeURIComponent(key)}`, query, headers };
}

export class MemoryBuckets {
  readonly #objects = new Map<string, Content & Start>();
  readonly #uploads = new Map<string, OpenUpload>();
  /** Is made by the first listing, and then kept in order, because a bucket may have very many objects. */
  #sorted: string[] | undefined;
  #serial = 0;

  /** @param path `bucket/key` */
  put(path: string, bytes: Uint8Array | string, time?: Date): void {
    this.#keep(path, { ...contentOf(Buffer.from(bytes)), ...this.#start({}), ...(time && { time }) });
  }

  get(path: string): Buffer | undefined {
    return this.#objects.get(path)?.bytes;
  }

  remove(path: string): void {
    if (this.#objects.delete(path)) this.#sorted?.splice(placeOf(path, this.#sorted), 1);
  }

  /** Returns the paths with this prefix, in the order of a listing. */
  paths(prefix = ""): string[] {
    return [...this.#pathsFrom(prefix, prefix)];
  }

  *#pathsFrom(prefix: string, first: string): Generator<string> {
    this.#sorted ??= [...this.#objects.keys()].sort(byCodePoints);
    const sorted = this.#sorted;
    const start = Math.max(placeOf(prefix, sorted), placeOf(first, sorted));
    for (let at = start; sorted[at]?.startsWith(prefix); at += 1) yield sorted[at]!;
  }

  /** The paths of the uploads that were neither completed nor aborted. */
  get openUploads(): string[] {
    return [...this.#uploads.values()].map(({ path }) => path);
  }

  reply(operation: Operation, body: Buffer): Reply {
    const { kind, path, headers } = operation;
    const md5 = headers["content-md5"];
    if (md5 !== undefined && md5 !== createHash("md5").update(body).digest("base64"))
      return refusal(400, "BadDigest");
    switch (kind) {
      case "GET":
      case "HEAD":
        return this.#unmet(operation) ?? this.#read(operation);
      case "PUT":
        return this.#unmet(operation) ?? this.#keep(path, { ...contentOf(body), ...this.#start(headers) });
      case "DELETE": {
        const unmet = this.#unmet(operation);
        if (unmet === undefined) this.remove(path);
        return unmet ?? { status: 204 };
      }
      case "DELETES":
        return this.#removeMany(operation, body.toString());
      case "LIST":
        return this.#list(operation);
      case "BEGIN": {
        const upload = { ...this.#start(headers), path, parts: new Map() };
        this.#uploads.set(`upload-${upload.serial}`, upload);
        return document("InitiateMultipartUploadResult", [fields({ UploadId: `upload-${upload.serial}` })]);
      }
      case "UPLOADS":
        return this.#listUploads(operation);
      case "OTHER":
        return refusal(501, "NotImplemented");
      default:
        return this.#onUpload(operation, body);
    }
  }

  #start(headers: IncomingHttpHeaders): Start {
    const kept = Object.entries(headers).filter(([name]) => /^x-amz-meta-|^content-encoding$/.test(name));
    const time = new Date(Math.floor(Date.now() / 1000) * 1000);
    return { serial: ++this.#serial, time, metadata: Object.fromEntries(kept) };
  }

  #keep(path: string, object: Content & Start): Reply {
    const present = this.#objects.get(path);
    if (present === undefined) this.#sorted?.splice(placeOf(path, this.#sorted), 0, path);
    if (object.serial > (present?.serial ?? 0)) this.#objects.set(path, object);
    return { status: 200, headers: { etag: object.etag } };
  }

  #unmet({ kind, path, headers }: Operation): Reply | undefined {
    const { "if-match": wanted, "if-none-match": unwanted } = headers;
    const etag = this.#objects.get(path)?.etag;
    if (etag === undefined) return wanted === undefined ? undefined : refusal(404, "NoSuchKey");
    if (wanted !== undefined && !matches(wanted, etag)) return refusal(412, "PreconditionFailed");
    if (unwanted === undefined || !matches(unwanted, etag)) return undefined;
    return kind === "GET" || kind === "HEAD" ? { status: 304 } : refusal(412, "PreconditionFailed");
  }

  #read({ path, headers: { range = "" } }: Operation): Reply {
    const object = this.#objects.get(path);
    if (object === undefined) return refusal(404, "NoSuchKey");
    const { bytes, etag, time, metadata } = object;
    const headers = { ...metadata, etag, "last-modified": time.toUTCString() };
    const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(range) ?? [];
    if (!first && !last) return { status: 200, headers, body: bytes };
    const start = first ? Number(first) : Math.max(0, bytes.length - Number(last));
    if (start >= bytes.length) return refusal(416, "InvalidRange");
    const body = bytes.subarray(start, first && last ? Number(last) + 1 : undefined);
    const part = `bytes ${start}-${start + body.length - 1}/${bytes.length}`;
    return { status: 206, headers: { ...headers, "content-range": part }, body };
  }

  #removeMany({ path, headers }: Operation, xml: string): Reply {
    const objects = elements(xml, "Object");
    if (!Object.keys(headers).some((name) => /^content-md5|^x-amz-checksum-/.test(name)))
      return refusal(400, "InvalidRequest");
    if (objects.length === 0 || objects.length > pageMax) return refusal(400, "MalformedXML");
    const isQuiet = textIn(xml, "Quiet") === "true";
    const results = objects.map((object) => {
      const [key, wanted] = [textIn(object, "Key"), textIn(object, "ETag")];
      const etag = this.#objects.get(path + key)?.etag;
      if (wanted !== undefined && (etag === undefined || !matches(wanted, etag)))
        return entry("Error", { Key: key, Code: etag === undefined ? "NoSuchKey" : "PreconditionFailed" });
      this.remove(path + key);
      return isQuiet ? "" : entry("Deleted", { Key: key });
    });
    return document("DeleteResult", results);
  }

  #list({ path: bucket, query }: Operation): Reply {
    const {
      prefix = "",
      delimiter,
      "continuation-token": token,
      "encoding-type": encoding,
    } = Object.fromEntries(query);
    const after = token ? Buffer.from(token, "hex").toString() : (query.get("start-after") ?? "");
    const countMax = Math.min(pageMax, Number(query.get("max-keys") ?? pageMax));
    const shown = (name: string): string =>
      encoding === "url" ? encodeURIComponent(name).replaceAll("%2F", "/").replaceAll("%20", "+") : name;
    const [contents, folders]: [string[], string[]] = [[], []];
    let [last, isTruncated] = [after, false];
    for (const path of this.#pathsFrom(bucket + prefix, bucket + after)) {
      const key = path.slice(bucket.length);
      const cut = delimiter ? key.indexOf(delimiter, prefix.length) : -1;
      const name = cut < 0 ? key : key.slice(0, cut + delimiter!.length);
      if (byCodePoints(name, last) <= 0) continue;
      isTruncated = contents.length + folders.length === countMax;
      if (isTruncated) break;
      last = name;
      const { bytes, etag, time } = this.#objects.get(path)!;
      if (cut >= 0) folders.push(entry("CommonPrefixes", { Prefix: shown(name) }));
      else
        contents.push(
          entry("Contents", {
            Key: shown(key),
            LastModified: time.toISOString(),
            ETag: etag,
            Size: bytes.length,
          }),
        );
    }
    const head = fields({
      Prefix: shown(prefix),
      Delimiter: delimiter,
      EncodingType: encoding,
      KeyCount: contents.length + folders.length,
      IsTruncated: isTruncated,
      NextContinuationToken: isTruncated ? Buffer.from(last).toString("hex") : undefined,
    });
    return document("ListBucketResult", [head, ...contents, ...folders]);
  }

  #listUploads({ path: bucket, query }: Operation): Reply {
    const entries = [...this.#uploads]
      .filter(([, { path }]) => path.startsWith(bucket + (query.get("prefix") ?? "")))
      .sort(([, a], [, b]) => byCodePoints(a.path, b.path))
      .map(([id, { path, time }]) =>
        entry("Upload", { Key: path.slice(bucket.length), UploadId: id, Initiated: time.toISOString() }),
      );
    return document("ListMultipartUploadsResult", [fields({ IsTruncated: false }), ...entries]);
  }

  #onUpload(operation: Operation, body: Buffer): Reply {
    const { kind, path, query } = operation;
    const id = query.get("uploadId")!;
    const upload = this.#uploads.get(id);
    if (upload?.path !== path) return refusal(404, "NoSuchUpload");
    if (kind === "PARTS") return partsPage(upload, Number(query.get("part-number-marker")));
    if (kind === "PART") {
      const part = contentOf(body);
      upload.parts.set(Number(query.get("partNumber")), part);
      return { status: 200, headers: { etag: part.etag } };
    }
    const reply =
      kind === "ABORT"
        ? { status: 204 }
        : (this.#unmet(operation) ?? this.#complete(upload, body.toString()));
    if (reply.status < 300) this.#uploads.delete(id);
    return reply;
  }

  #complete({ path, parts, ...start }: OpenUpload, xml: string): Reply {
    const chosen: Content[] = [];
    let previous = 0;
    for (const named of elements(xml, "Part")) {
      const number = Number(textIn(named, "PartNumber"));
      const part = parts.get(number);
      if (number <= previous) return refusal(400, "InvalidPartOrder");
      if (part === undefined || !matches(textIn(named, "ETag") ?? "", part.etag))
        return refusal(400, "InvalidPart");
      chosen.push(part);
      previous = number;
    }
    if (chosen.length === 0) return refusal(400, "MalformedXML");
    if (chosen.slice(0, -1).some(({ bytes }) => bytes.length < partBytesMin))
      return refusal(400, "EntityTooSmall");
    const digests = Buffer.from(chosen.map(({ etag }) => etag.slice(1, -1)).join(""), "hex");
    const etag = `${contentOf(digests).etag.slice(0, -1)}-${chosen.length}"`;
    this.#keep(path, { ...start, etag, bytes: Buffer.concat(chosen.map(({ bytes }) => bytes)) });
    return document("CompleteMultipartUploadResult", [fields({ ETag: etag })]);
  }
}

function partsPage({ parts }: OpenUpload, marker: number): Reply {
  const later = [...parts].filter(([number]) => number > marker).sort(([a], [b]) => a - b);
  const page = later.slice(0, pageMax);
  return document("ListPartsResult", [
    fields({ IsTruncated: later.length > pageMax, NextPartNumberMarker: page.at(-1)?.[0] }),
    ...page.map(([number, { etag, bytes }]) =>
      entry("Part", { PartNumber: number, ETag: etag, Size: bytes.length }),
    ),
  ]);
}

/** Returns the number of paths that sort before this one. */
function placeOf(path: string, sorted: readonly string[]): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (byCodePoints(sorted[middle]!, path) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Compares texts as their UTF-8 bytes compare. */
function byCodePoints(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at += 1;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

function contentOf(bytes: Buffer): Content {
  return { bytes, etag: `"${createHash("md5").update(bytes).digest("hex")}"` };
}

function matches(given: string, etag: string): boolean {
  return ["*", etag, etag.slice(1, -1)].includes(given);
}

export function refusal(status: number, code: string): Reply {
  return { ...document("Error", [fields({ Code: code, Message: "from the simulated S3" })]), status };
}

function document(root: string, children: readonly string[]): Reply {
  return { status: 200, body: Buffer.from(`<${root}>${children.join("")}</${root}>`) };
}

function entry(name: string, values: object): string {
  return `<${name}>${fields(values)}</${name}>`;
}

function fields(values: object): string {
  let xml = "";
  for (const [name, value] of Object.entries(values))
    if (value !== undefined)
      xml += `<${name}>${String(value).replace(/[<>&"]/g, (each) => `&#${each.charCodeAt(0)};`)}</${name}>`;
  return xml;
}

function elements(xml: string, name: string): string[] {
  return xml
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf(`</${name}>`)));
}

const entities: Readonly<Record<string, string>> = { amp: "&", apos: "'", gt: ">", lt: "<", quot: '"' };

function textIn(xml: string, name: string): string | undefined {
  return elements(xml, name)[0]?.replace(
    /&#?(\w+);/g,
    (_, code: string) => entities[code] ?? String.fromCodePoint(Number(`0${code}`)),
  );
}
