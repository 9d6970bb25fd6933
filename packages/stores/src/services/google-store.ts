/**
 * A bucket of Google Cloud Storage. The version of an object is its generation.
 *
 * An upload is a hidden object for each part, which the service composes or copies in one atomic step. A resumable upload would be
 * invisible, but its parts must come in order, and it becomes visible with the last of them.
 */
import { FanfoldError } from "@fanfold/job";
import { requestsAtATime } from "../files.js";
import { inParallel } from "../in-parallel.js";
import {
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../places/object-store.js";
import type { BuiltInStore } from "../places/store-access.js";
import { isAccepted, ServiceError } from "../requests/service-error.js";
import { type Answer, md5Of } from "../requests/service-requests.js";
import { shellWord } from "../shell-words.js";
import { googleAccess, googleVariables } from "./google-access.js";
import { askGoogle, type GoogleRequest } from "./google-requests.js";
import { hiddenKeyOf, isUnfinished, newUpload, ownerIn } from "./hidden-uploads.js";
import type { FolderPage } from "./tree-listing.js";

export const google: BuiltInStore = {
  scheme: "gs",
  open: (bucket) => new GoogleStore(bucket),
  access: googleAccess,
  variables: googleVariables,
};

interface Resource {
  readonly name: string;
  readonly size?: string;
  readonly generation: string;
  readonly timeCreated: string;
  /** `fanfold` is the id of the upload that has made the object. */
  readonly metadata?: { readonly fanfold?: string };
}

/** The most objects that one request composes. */
const sourcesMax = 32;
const apiRoot = "/storage/v1";
const composesMax = 5;
const contentType = "application/octet-stream";
const [missing, overtaken] = [404, 412];

export class GoogleStore implements ObjectStore {
  readonly #bucket: string;
  readonly #objects: string;
  readonly #keysPerPage: number;

  constructor(bucket: string, keysPerPage: number = 1_000) {
    this.#bucket = bucket;
    this.#objects = `${apiRoot}/b/${encodeURIComponent(bucket)}/o`;
    this.#keysPerPage = keysPerPage;
  }

  async *list(prefix: string): AsyncGenerator<readonly StoredObject[], void, undefined> {
    for await (const { objects } of this.#pages(prefix))
      yield objects.filter(({ key }) => !isUnfinished(key));
  }

  async *listAfter(prefix: string, after: string): AsyncGenerator<readonly StoredObject[], void, undefined> {
    for await (const { objects } of this.#pages(prefix, { startOffset: after }))
      yield objects.filter(({ key }) => !isUnfinished(key));
  }

  async *delimitedPages(prefix: string): AsyncGenerator<FolderPage, void, undefined> {
    for await (const { objects, folders } of this.#pages(prefix, { delimiter: "/" }))
      yield { objects: objects.filter(({ key }) => !isUnfinished(key)), folders };
  }

  async find(key: string): ReturnType<ObjectStore["find"]> {
    const found = key === "" ? undefined : await this.#resource(key);
    return found && { ...objectOf(found), ...ownerIn(found.metadata?.fanfold) };
  }

  async read(key: string, { start, end, version }: Parameters<ObjectStore["read"]>[1]): Promise<Buffer> {
    // Accept gzip, because the service would otherwise decompress an object with that encoding, and ignore the range.
    const headers = { range: `bytes=${start}-${end - 1}`, "accept-encoding": "gzip" };
    const answer = await unless([missing, 416], {
      method: "GET",
      path: this.#pathOf(key),
      query: { alt: "media" },
      headers,
    });
    if (answer?.headers["x-goog-generation"] === version) {
      if (isTranscoded(answer)) throw transcoded(`gs://${this.#bucket}/${key}`);
      const bytes =
        answer.status === 200 && answer.body.length >= end ? answer.body.subarray(start, end) : answer.body;
      if (bytes.length === end - start) return bytes;
    }
    if (answer === undefined && (await this.#resource(key))?.generation === undefined)
      throw new ObjectMissing(`${key} is gone`);
    throw new ObjectReplaced(`${key} was replaced`);
  }

  async write(key: string, body: Uint8Array, beforeRetry?: () => Promise<void>): Promise<void> {
    await askGoogle({ ...this.#insertion(key, body, {}), beforeRetry });
  }

  async obeysConditions(): Promise<boolean> {
    return true;
  }

  async writeIf(
    key: string,
    body: Uint8Array,
    version: string | undefined,
    beforeRetry?: () => Promise<void>,
  ): Promise<void> {
    await unless([overtaken], {
      ...this.#insertion(key, body, { ifGenerationMatch: version ?? "0" }),
      beforeRetry,
    });
  }

  async remove(key: string, beforeRetry?: () => Promise<void>): Promise<void> {
    await unless([missing], { method: "DELETE", path: this.#pathOf(key), beforeRetry });
  }

  async removeIf(key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean> {
    const query = { ifGenerationMatch: version };
    return isAccepted(askGoogle({ method: "DELETE", path: this.#pathOf(key), query, beforeRetry }));
  }

  async beginUpload(key: string, owner: string): Promise<Upload> {
    return newUpload(key, owner);
  }

  async uploadPart(upload: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart> {
    await this.write(partKey(upload, number), bytes);
    return { number, version: "", bytes: bytes.length };
  }

  async partsOf(upload: Upload): Promise<readonly UploadedPart[]> {
    const skipped = partKey(upload, "").length;
    return (await this.#objectsOf(upload))
      .map(({ key, bytes }) => ({ number: Number(key.slice(skipped)), version: "", bytes }))
      .filter(({ number }) => Number.isInteger(number))
      .sort((a, b) => a.number - b.number);
  }

  /** The last step is conditional, so that a second worker does not give the object another generation. */
  async completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean> {
    const { key, id } = upload;
    const sources = await this.#gathered(
      upload,
      parts.map(({ number }) => partKey(upload, number)),
    );
    for (let tries = 0; tries < composesMax; tries += 1) {
      const found = await this.#resource(key);
      const query = { ifGenerationMatch: found?.generation ?? "0" };
      const status = found?.metadata?.fanfold === id ? 200 : await this.#compose(key, sources, { query, id });
      if (status === overtaken) continue;
      await this.dropUpload(upload);
      return status !== missing;
    }
    throw new Error(`the upload of ${key} cannot be completed, because the object keeps changing`);
  }

  async dropUpload(upload: Upload): Promise<void> {
    await inParallel(await this.#objectsOf(upload), requestsAtATime, ({ key }) => this.remove(key));
  }

  /** Composes many parts into so few hidden objects that one request can compose those. One that lacks a part is not made. */
  async #gathered(upload: Upload, sources: readonly string[], level = 0): Promise<readonly string[]> {
    if (sources.length <= sourcesMax) return sources;
    const keys = Array.from({ length: Math.ceil(sources.length / sourcesMax) }, (_, n) =>
      partKey(upload, `level${level}-${n}`),
    );
    await inParallel([...keys.entries()], requestsAtATime, ([n, key]) =>
      this.#compose(key, sources.slice(n * sourcesMax, (n + 1) * sourcesMax), {
        query: { ifGenerationMatch: "0" },
      }),
    );
    return this.#gathered(upload, keys, level + 1);
  }

  /** Returns the status: that of success, `missing` or `overtaken`. */
  async #compose(
    key: string,
    sources: readonly string[],
    { query, id }: { readonly query: Readonly<Record<string, string>>; readonly id?: string },
  ): Promise<number> {
    const destination = { contentType, ...(id !== undefined && { metadata: { fanfold: id } }) };
    // A single part is copied. A composite object has no MD5, and gsutil downloads it only with a compiled crcmod.
    const [path, content] =
      sources.length === 1
        ? [`${this.#pathOf(sources[0]!)}/rewriteTo${this.#pathOf(key).slice(apiRoot.length)}`, destination]
        : [`${this.#pathOf(key)}/compose`, { destination, sourceObjects: sources.map((name) => ({ name })) }];
    const [body, headers] = [Buffer.from(JSON.stringify(content)), { "content-type": "application/json" }];
    // Fails as `missing` once the upload is dropped. The emulator reports a server error for a missing source.
    const beforeRetry = async (): Promise<void> =>
      void (await askGoogle({ method: "GET", path: this.#pathOf(sources[0]!) }));
    try {
      for (let more = {}; ;) {
        const answer = await askGoogle({
          method: "POST",
          path,
          query: { ...query, ...more },
          headers,
          body,
          hasResult: true,
          beforeRetry,
        });
        // A copy may take several requests, as in a dual-region bucket.
        const { done, rewriteToken } = JSON.parse(answer.body.toString()) as {
          done?: boolean;
          rewriteToken?: string;
        };
        if (done === true || !rewriteToken) return answer.status;
        more = { rewriteToken };
      }
    } catch (error) {
      if (hasStatus(error, [missing, overtaken])) return error.status;
      throw error;
    }
  }

  #insertion(name: string, body: Uint8Array, conditions: Readonly<Record<string, string>>): GoogleRequest {
    const md5 = md5Of(body);
    const headers = {
      "content-type": contentType,
      ...(md5 !== undefined && { "x-goog-hash": `md5=${md5}` }),
    };
    const query = { uploadType: "media", name, ...conditions };
    return { method: "POST", path: `/upload${this.#objects}`, query, headers, body };
  }

  async #objectsOf(upload: Upload): Promise<readonly StoredObject[]> {
    const all: StoredObject[] = [];
    for await (const { objects: page } of this.#pages(partKey(upload, ""))) all.push(...page);
    return all;
  }

  async *#pages(
    prefix: string,
    more: Readonly<Record<string, string>> = {},
  ): AsyncGenerator<FolderPage, void, undefined> {
    const fields = "nextPageToken,prefixes,items(name,size,generation,timeCreated)";
    let pageToken: string | undefined;
    do {
      const query = {
        prefix,
        fields,
        maxResults: String(this.#keysPerPage),
        ...more,
        ...(pageToken && { pageToken }),
      };
      const { body } = await askGoogle({ method: "GET", path: this.#objects, query, hasResult: true });
      const page = JSON.parse(body.toString()) as {
        readonly items?: readonly Resource[];
        readonly prefixes?: readonly string[];
        readonly nextPageToken?: string;
      };
      yield { objects: (page.items ?? []).map(objectOf), folders: page.prefixes ?? [] };
      pageToken = page.nextPageToken;
    } while (pageToken);
  }

  async #resource(key: string): Promise<Resource | undefined> {
    const answer = await unless([missing], { method: "GET", path: this.#pathOf(key), hasResult: true });
    return answer && (JSON.parse(answer.body.toString()) as Resource);
  }

  #pathOf(key: string): string {
    return `${this.#objects}/${encodeURIComponent(key)}`;
  }
}

/** Has no slash after the hidden name, because a bucket with a hierarchical namespace would keep the folder. */
function partKey(upload: Upload, part: number | string): string {
  return `${hiddenKeyOf(upload)}-${part}`;
}

/** The service decompresses an object whose type and encoding both say gzip, whatever the request accepts. */
function isTranscoded({ status, headers }: Answer): boolean {
  return (
    status === 200 &&
    headers["x-goog-stored-content-encoding"] === "gzip" &&
    headers["content-encoding"] !== "gzip"
  );
}

function transcoded(path: string): FanfoldError {
  const message = `cannot read ${path}: it has "Content-Encoding: gzip", and Google Cloud Storage sends it decompressed, without ranges. Remove that header: gcloud storage objects update ${shellWord(path)} --clear-content-encoding`;
  return new FanfoldError("INPUT_UNREADABLE", message, { details: { path, retry: "never" } });
}

function unless(statuses: readonly number[], request: GoogleRequest): Promise<Answer | undefined> {
  return askGoogle(request).catch((error: unknown) =>
    hasStatus(error, statuses) ? undefined : Promise.reject(error),
  );
}

function hasStatus(error: unknown, statuses: readonly number[]): error is ServiceError {
  return error instanceof ServiceError && statuses.includes(error.status);
}

/** A change of an object's metadata or storage class leaves its time of creation, and its generation. */
function objectOf({ name, size = "0", generation, timeCreated }: Resource): StoredObject {
  return { key: name, bytes: Number(size), version: generation, modifiedMs: Date.parse(timeCreated) };
}
