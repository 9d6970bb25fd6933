/** A bucket of S3, or of any service that speaks its protocol. */
import { FanfoldError } from "@fanfold/job";
import { together } from "../in-parallel.js";
import {
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../places/object-store.js";
import type { ObjectStart } from "../places/object-writes.js";
import { elementsOf, escaped, textOf } from "../places/s3-xml.js";
import type { BuiltInStore } from "../places/store-access.js";
import { isAccepted, ServiceError } from "../requests/service-error.js";
import { type Answer, md5Of } from "../requests/service-requests.js";
import { currentStoreRun } from "../store-run.js";
import { s3Access, s3Variables } from "./s3-access.js";
import { nextPage, s3Pages } from "./s3-listing.js";
import { askS3, type S3Request } from "./s3-requests.js";
import type { FolderPage } from "./tree-listing.js";

export const s3: BuiltInStore = {
  scheme: "s3",
  open: (bucket) => new S3Store(bucket),
  access: s3Access,
  variables: s3Variables,
};

/** The metadata header that holds the `owner` given to `beginUpload`. */
const ownerHeader = "x-amz-meta-fanfold";

/** Whether each bucket obeys conditions. */
const newProbes = (): Map<string, Promise<boolean>> => new Map();

export class S3Store implements ObjectStore {
  readonly #bucket: string;
  readonly #keysPerPage: number;
  readonly #probes = newProbes();

  constructor(bucket: string, keysPerPage: number = 1_000) {
    this.#bucket = bucket;
    this.#keysPerPage = keysPerPage;
  }

  async *list(prefix: string): AsyncGenerator<readonly StoredObject[], void, undefined> {
    for await (const { objects } of s3Pages(this.#bucket, { prefix }, this.#keysPerPage)) yield objects;
  }

  async *listAfter(prefix: string, after: string): AsyncGenerator<readonly StoredObject[], void, undefined> {
    for await (const { objects } of s3Pages(this.#bucket, { prefix }, this.#keysPerPage, after))
      yield objects;
  }

  delimitedPages(prefix: string): AsyncIterable<FolderPage> {
    return s3Pages(this.#bucket, { prefix, delimiter: "/" }, this.#keysPerPage);
  }

  async find(key: string): Promise<(StoredObject & { readonly owner?: string }) | undefined> {
    const answer = await this.#head(key);
    if (answer === undefined) return undefined;
    const { headers } = answer;
    const owner = headers[ownerHeader];
    return {
      key,
      bytes: Number(headers["content-length"]),
      version: String(headers.etag),
      modifiedMs: Date.parse(String(headers["last-modified"])),
      ...(typeof owner === "string" ? { owner } : {}),
    };
  }

  async findWithStart(key: string, bytesMax: number): Promise<ObjectStart | undefined | "unknown"> {
    try {
      // Every read has a range, so a service or proxy sees only one form of request.
      const range = { Range: `bytes=0-${Math.min(bytesMax, 2 ** 31) - 1}` };
      const { status, headers, body } = await this.#asStored({ method: "GET", key, headers: range });
      const bytes = Number(
        status === 206 ? headers["content-range"]?.split("/")[1] : headers["content-length"],
      );
      if (headers.etag === undefined || body.length !== Math.min(bytes, bytesMax)) return "unknown";
      return {
        key,
        bytes,
        version: headers.etag,
        modifiedMs: Date.parse(String(headers["last-modified"])),
        start: body,
      };
    } catch (error) {
      // 403 may stand for a missing object, and 416 for an empty one.
      if (!(error instanceof ServiceError) || ![400, 403, 404, 416].includes(error.status)) throw error;
      return error.status === 404 ? undefined : "unknown";
    }
  }

  async read(
    key: string,
    { start, end, version }: { readonly start: number; readonly end: number; readonly version: string },
  ): Promise<Buffer> {
    try {
      const headers = { Range: `bytes=${start}-${end - 1}`, "If-Match": version };
      const { body, headers: answered } = await this.#asStored({ method: "GET", key, headers });
      // Compare the ETag here too, because some services ignore `If-Match`.
      if (answered.etag !== version) throw new ObjectReplaced(`${key} was replaced`);
      if (body.length === end - start) return body;
      throw new ObjectReplaced(`${key} was replaced`);
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
      if (error.code === "NoSuchKey" || (error.status === 403 && (await this.#isListed(key)) === false))
        throw new ObjectMissing(`${key} is gone`);
      if (error.status === 412 || error.status === 416) throw new ObjectReplaced(`${key} was replaced`);
      throw error;
    }
  }

  async write(key: string, bytes: Buffer, beforeRetry?: () => Promise<void>): Promise<void> {
    await askS3(this.#bucket, { method: "PUT", key, body: bytes, beforeRetry });
  }

  async writeIf(
    key: string,
    body: Buffer,
    version: string | undefined,
    beforeRetry?: () => Promise<void>,
  ): Promise<void> {
    // Also try the ETag without its quotes, because some versions of Ceph match it only in that form.
    const conditions =
      version === undefined
        ? [{ "If-None-Match": "*" }]
        : [version, version.replaceAll('"', "")].map((etag) => ({ "If-Match": etag }));
    for (const headers of conditions) {
      try {
        return void (await askS3(this.#bucket, { method: "PUT", key, body, headers, beforeRetry }));
      } catch (error) {
        if (!(error instanceof ServiceError)) throw error;
        if (error.status !== 412 && error.status !== 409 && error.code !== "NoSuchKey") throw error;
      }
    }
  }

  /** Finds out whether `writeIf` works, with a temporary object at `key`. Google Cloud Storage ignores the conditions, and others refuse them. */
  async obeysConditions(key: string): Promise<boolean> {
    const probes = currentStoreRun()?.state(newProbes) ?? this.#probes;
    const probe = probes.get(this.#bucket) ?? this.#probeConditions(key);
    probes.set(this.#bucket, probe);
    probe.catch(() => probes.delete(this.#bucket));
    return probe;
  }

  async #probeConditions(key: string): Promise<boolean> {
    const body = Buffer.alloc(0);
    const isObeyed = (headers: Readonly<Record<string, string>>): Promise<boolean> =>
      askS3(this.#bucket, { method: "PUT", key, body, headers }).then(
        () => false,
        (error: unknown) => {
          if (!(error instanceof ServiceError)) throw error;
          if (error.status === 412 || error.status === 409) return true;
          if (error.status === 501 || error.status === 400 || error.code === "NotImplemented") return false;
          throw error;
        },
      );
    await this.write(key, body);
    try {
      const conditions = [{ "If-None-Match": "*" }, { "If-Match": `"${"0".repeat(32)}"` }];
      return (await together(conditions.map(isObeyed))).every(Boolean);
    } finally {
      // Ignore a failure to remove the test object. It is removed later with the job's staging.
      await this.remove(key).catch(() => undefined);
    }
  }

  async remove(key: string, beforeRetry?: () => Promise<void>): Promise<void> {
    await this.#unlessMissing({ method: "DELETE", key, beforeRetry });
  }

  async removeTogether(keys: readonly string[]): Promise<readonly string[]> {
    const list = keys.map((key) => `<Object><Key>${escaped(key)}</Key></Object>`);
    const body = Buffer.from(`<Delete>${list.join("")}</Delete>`);
    const md5 = md5Of(body);
    // The request needs this checksum, and XML does not keep control characters.
    if (md5 === undefined || keys.some((key) => /\p{Cc}|^\s|\s$/u.test(key))) return keys;
    const request = { method: "POST", query: { delete: "" }, headers: { "Content-MD5": md5 }, body } as const;
    // Some services lack this request. Any other fault shows when the caller removes the keys one by one.
    const answer = await askS3(this.#bucket, request).catch(() => undefined);
    const removed = new Set(
      [...elementsOf(String(answer?.body), "Deleted")].map((each) => textOf(each, "Key")),
    );
    return keys.filter((key) => !removed.has(key));
  }

  async removeIf(key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean> {
    return isAccepted(
      askS3(this.#bucket, { method: "DELETE", key, headers: { "If-Match": version }, beforeRetry }),
    );
  }

  async beginUpload(key: string, owner: string): Promise<Upload> {
    const headers = { [ownerHeader]: owner };
    const { body } = await askS3(this.#bucket, {
      method: "POST",
      key,
      query: { uploads: "" },
      headers,
      hasResult: true,
    });
    const id = textOf(body.toString(), "UploadId");
    if (id !== undefined) return { key, id };
    throw new FanfoldError("INTERNAL", "S3 started an upload without returning its id.");
  }

  async uploadPart({ key, id }: Upload, number: number, bytes: Buffer): Promise<UploadedPart> {
    const query = { partNumber: String(number), uploadId: id };
    const { headers } = await askS3(this.#bucket, { method: "PUT", key, query, body: bytes });
    return { number, version: String(headers.etag), bytes: bytes.length };
  }

  async partsOf({ key, id }: Upload): Promise<readonly UploadedPart[] | undefined> {
    // Some services list a part twice if it was sent twice.
    const parts = new Map<number, UploadedPart>();
    for (let marker: string | undefined = "0"; marker !== undefined;) {
      const query = { uploadId: id, "part-number-marker": marker };
      const answer = await this.#unlessMissing({ method: "GET", key, query, hasResult: true });
      if (answer === undefined) return undefined;
      const xml = answer.body.toString();
      for (const part of elementsOf(xml, "Part")) {
        const number = Number(textOf(part, "PartNumber"));
        parts.set(number, {
          number,
          version: textOf(part, "ETag") ?? "",
          bytes: Number(textOf(part, "Size")),
        });
      }
      marker = nextPage(this.#bucket, xml, "NextPartNumberMarker", marker);
    }
    return [...parts.values()];
  }

  async completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean> {
    const list = parts.map(
      ({ number, version }) =>
        `<Part><PartNumber>${number}</PartNumber><ETag>${escaped(version)}</ETag></Part>`,
    );
    const body = Buffer.from(`<CompleteMultipartUpload>${list.join("")}</CompleteMultipartUpload>`);
    const request = {
      method: "POST",
      key: upload.key,
      query: { uploadId: upload.id },
      body,
      hasResult: true,
    } as const;
    try {
      return (await this.#unlessMissing(request)) !== undefined;
    } catch (error) {
      // Ceph reports an internal error for an upload that was dropped, so check whether the upload still has
      // parts.
      const left = await this.partsOf(upload).catch(async (refusal: unknown) => {
        // The service answers 403 for a missing upload, as for a missing key. A successful listing shows that
        // the credentials are valid.
        if (isForbidden(refusal) && (await this.#isListed(upload.key)) !== undefined) return undefined;
        throw refusal;
      });
      if (left?.length) throw error;
      return false;
    }
  }

  async dropUpload({ key, id }: Upload): Promise<void> {
    await this.#unlessMissing({ method: "DELETE", key, query: { uploadId: id } });
  }

  /**
   * Sends `HEAD` for a key; undefined if the object does not exist. A 403 is checked with a listing, because
   * S3 also answers 403 for a missing key unless the credentials may list the whole bucket.
   */
  async #head(key: string): Promise<Answer | undefined> {
    for (let isRetry = false; ; isRetry = true) {
      try {
        return await this.#asStored({ method: "HEAD", key }).catch(ignoreMissing);
      } catch (error) {
        const isListed = isForbidden(error) ? await this.#isListed(key) : undefined;
        if (isListed === false) return undefined;
        // If the listing shows the key, retry once, because the object may have appeared after the `HEAD`
        // request.
        if (isListed === undefined || isRetry) throw error;
      }
    }
  }

  /**
   * Returns whether a listing shows the key; undefined if the credentials may not list it. If they may list
   * only the folder `key/`, the key counts as not being an object.
   */
  async #isListed(key: string): Promise<boolean | undefined> {
    for (const prefix of [key, `${key}/`]) {
      try {
        // One entry is enough, because a key sorts before all others that begin with it.
        for await (const [first] of new S3Store(this.#bucket, 1).list(prefix))
          if (first !== undefined) return first.key === key;
        return false;
      } catch (error) {
        if (!isForbidden(error)) throw error;
      }
    }
    return undefined;
  }

  /**
   * Requests an object's bytes as they are stored. It accepts gzip, because R2 and Google Cloud Storage would
   * otherwise decompress an object with `Content-Encoding: gzip`.
   */
  async #asStored(request: S3Request): Promise<Answer> {
    const answer = await askS3(this.#bucket, { ...request, acceptsGzip: true });
    const { etag = "", "content-encoding": encoding, "content-length": length } = answer.headers;
    // A gzip response with a weak ETag or without a length means that a proxy has compressed an uncompressed
    // object. Ask again without accepting gzip.
    const isRecoded = encoding === "gzip" && (etag.startsWith("W/") || length === undefined);
    return isRecoded ? askS3(this.#bucket, request) : answer;
  }

  #unlessMissing(request: S3Request): Promise<Answer | undefined> {
    return askS3(this.#bucket, request).catch(ignoreMissing);
  }
}

function ignoreMissing(error: unknown): undefined {
  if (error instanceof ServiceError && (error.code === "NoSuchKey" || error.code === "NoSuchUpload"))
    return undefined;
  throw error;
}

function isForbidden(error: unknown): boolean {
  return error instanceof ServiceError && error.status === 403;
}
