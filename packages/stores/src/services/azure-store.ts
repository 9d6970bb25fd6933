/**
 * A container of Azure Blob Storage.
 *
 * An upload is the uncommitted blocks of a hidden blob, which is committed and then copied to its key within the service. The blocks
 * cannot wait under that key itself, because any write to a blob discards its uncommitted blocks, also those of another job.
 */
import { setTimeout } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import {
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../places/object-store.js";
import { elementsOf, textOf } from "../places/s3-xml.js";
import type { BuiltInStore, StoreFolders } from "../places/store-access.js";
import { isAccepted, ServiceError } from "../requests/service-error.js";
import type { Answer } from "../requests/service-requests.js";
import { azureAccess, azureVariables } from "./azure-access.js";
import { type AzureRequest, askAzure } from "./azure-requests.js";
import { hiddenKeyOf, isUnfinished, newUpload, ownerIn } from "./hidden-uploads.js";
import type { FolderPage } from "./tree-listing.js";

export const azure: BuiltInStore = {
  scheme: "az",
  open: (bucket) => new AzureStore(bucket),
  access: azureAccess,
  variables: azureVariables,
};

/** The metadata header with the id of the upload that has made a blob. */
const uploadHeader = "x-ms-meta-fanfold";
const blockBlob = { "x-ms-blob-type": "BlockBlob" } as const;
const copyPollMs = 200;
const copiesMax = 5;

export class AzureStore implements ObjectStore, StoreFolders {
  readonly dropsFinalDots = true;
  readonly #bucket: string;
  readonly #keysPerPage: number;

  constructor(bucket: string, keysPerPage: number = 5_000) {
    this.#bucket = bucket;
    this.#keysPerPage = keysPerPage;
  }

  async *list(prefix: string): AsyncGenerator<readonly StoredObject[], void, undefined> {
    for await (const xml of this.#pages(prefix)) yield objectsIn(xml);
  }

  async *delimitedPages(prefix: string): AsyncGenerator<FolderPage, void, undefined> {
    for await (const xml of this.#pages(prefix, "/"))
      yield {
        objects: objectsIn(xml),
        folders: Array.from(elementsOf(xml, "BlobPrefix"), (each) => objectOf(each).key),
      };
  }

  async removeEmptyFolders(key: string): Promise<void> {
    const found: string[] = [];
    for await (const xml of this.#pages(key))
      found.push(...[...elementsOf(xml, "Blob")].filter(isFolder).map((blob) => objectOf(blob).key));
    // A folder that cannot be removed does no harm.
    for (const folder of found
      .filter((each) => `${each}/`.startsWith(`${key}/`))
      .sort()
      .reverse())
      await this.remove(folder).catch((error: unknown) => {
        if (!(error instanceof ServiceError)) throw error;
      });
  }

  /** Yields the XML of each page of a listing. */
  async *#pages(prefix: string, delimiter?: string): AsyncGenerator<string, void, undefined> {
    const query = {
      restype: "container",
      comp: "list",
      include: "metadata",
      ...(delimiter && { delimiter }),
      maxresults: String(this.#keysPerPage),
    };
    let marker = "";
    do {
      const from = { ...(prefix !== "" && { prefix }), ...(marker !== "" && { marker }) };
      const { body } = await askAzure(this.#bucket, {
        method: "GET",
        query: { ...query, ...from },
        root: "EnumerationResults",
      });
      const xml = body.toString();
      yield xml;
      marker = textOf(xml.slice(xml.lastIndexOf("<NextMarker")), "NextMarker") ?? "";
    } while (marker !== "");
  }

  async find(key: string): ReturnType<ObjectStore["find"]> {
    const headers = key === "" ? undefined : await this.#head(key);
    if (headers === undefined || /^true$/i.test(String(headers["x-ms-meta-hdi_isfolder"]))) return undefined;
    return {
      key,
      bytes: Number(headers["content-length"]),
      version: unquoted(headers.etag),
      modifiedMs: Date.parse(String(headers["last-modified"])),
      ...(isCopied(headers) && ownerIn(headers[uploadHeader] as string | undefined)),
    };
  }

  async read(key: string, { start, end, version }: Parameters<ObjectStore["read"]>[1]): Promise<Buffer> {
    const headers = { range: `bytes=${start}-${end - 1}` };
    const answer = await askAzure(this.#bucket, { method: "GET", key, headers }).catch((error: unknown) => {
      if (isMissingBlob(error)) throw new ObjectMissing(`${key} is gone`);
      if (!hasStatus(error, 416)) throw error;
    });
    if (
      answer !== undefined &&
      unquoted(answer.headers.etag) === version &&
      answer.body.length === end - start
    )
      return answer.body;
    throw new ObjectReplaced(`${key} was replaced`);
  }

  async write(key: string, body: Uint8Array, beforeRetry?: () => Promise<void>): Promise<void> {
    checkKey(key);
    await askAzure(this.#bucket, { method: "PUT", key, headers: blockBlob, body, beforeRetry });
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
    checkKey(key);
    const headers = { ...blockBlob, ...conditionOf(version) };
    await this.#unlessOvertaken({ method: "PUT", key, headers, body, beforeRetry });
  }

  /** Snapshots are named only if there are some, because the service refuses that header for a directory. */
  async remove(key: string, beforeRetry?: () => Promise<void>): Promise<void> {
    const request = { method: "DELETE", key, beforeRetry } as const;
    await this.#unlessMissing(request).catch(async (error: unknown) => {
      if (!(error instanceof ServiceError) || error.code !== "SnapshotsPresent") throw error;
      await beforeRetry?.();
      return this.#unlessMissing({ ...request, headers: { "x-ms-delete-snapshots": "include" } });
    });
  }

  async removeIf(key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean> {
    return isAccepted(
      askAzure(this.#bucket, { method: "DELETE", key, headers: conditionOf(version), beforeRetry }),
    );
  }

  async beginUpload(key: string, owner: string): Promise<Upload> {
    checkKey(key);
    return newUpload(key, owner);
  }

  async uploadPart(upload: Upload, number: number, body: Uint8Array): Promise<UploadedPart> {
    const key = hiddenKeyOf(upload);
    // A block cannot be empty.
    if (body.length === 0) await this.write(key, body);
    else
      await askAzure(this.#bucket, {
        method: "PUT",
        key,
        query: { comp: "block", blockid: blockIdOf(number) },
        body,
      });
    return { number, version: "", bytes: body.length };
  }

  async partsOf(upload: Upload): Promise<readonly UploadedPart[]> {
    const query = { comp: "blocklist", blocklisttype: "all" };
    const answer = await this.#unlessMissing({
      method: "GET",
      key: hiddenKeyOf(upload),
      query,
      root: "BlockList",
    });
    if (answer === undefined) return [];
    const sizes = new Map<number, number>();
    for (const block of elementsOf(answer.body.toString(), "Block"))
      sizes.set(
        Number(Buffer.from(textOf(block, "Name") ?? "", "base64").toString()),
        Number(textOf(block, "Size")),
      );
    if (sizes.size === 0) sizes.set(1, 0);
    return [...sizes]
      .map(([number, bytes]) => ({ number, version: "", bytes }))
      .sort((a, b) => a.number - b.number);
  }

  /** Each change is conditional, so that of two workers only one makes it. A second copy would empty the blob while it runs. */
  async completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean> {
    const { key, id } = upload;
    const source = hiddenKeyOf(upload);
    // Azurite would commit the blocks of a deleted blob.
    if ((await this.partsOf(upload)).length === 0 || !(await this.#commit(source, parts))) return false;
    for (let copies = 0; ;) {
      const found = await this.#head(key);
      if (found?.[uploadHeader] === id && isCopied(found)) {
        await this.#forgetSource(key, found);
        await this.dropUpload(upload);
        return true;
      }
      if (found?.["x-ms-copy-status"] === "pending") {
        await setTimeout(copyPollMs);
        continue;
      }
      if (copies++ === copiesMax)
        throw new Error(
          `Azure did not copy the upload of ${key}: ${found?.["x-ms-copy-status-description"] ?? "the blob keeps changing"}`,
        );
      const headers = { [uploadHeader]: id, ...conditionOf(found && unquoted(found.etag)) };
      const copied = await this.#unlessOvertaken({ method: "PUT", key, source, headers });
      if (copied === undefined && (await this.#head(source)) === undefined) return false;
    }
  }

  dropUpload(upload: Upload): Promise<void> {
    return this.remove(hiddenKeyOf(upload));
  }

  /** Makes a blob of its blocks, unless that has been done. Returns false if the blocks are gone. */
  async #commit(key: string, parts: readonly UploadedPart[]): Promise<boolean> {
    if (parts.every(({ bytes }) => bytes === 0)) return true;
    const body = Buffer.from(
      `<BlockList>${parts.map(({ number }) => `<Latest>${blockIdOf(number)}</Latest>`).join("")}</BlockList>`,
    );
    try {
      await this.#unlessOvertaken({
        method: "PUT",
        key,
        query: { comp: "blocklist" },
        headers: conditionOf(undefined),
        body,
      });
      return true;
    } catch (error) {
      if (error instanceof ServiceError && error.code === "InvalidBlockList") return false;
      throw error;
    }
  }

  /** A copy keeps the URL of its source, with any SAS token, until its properties are set. */
  async #forgetSource(key: string, headers: Answer["headers"]): Promise<void> {
    if (headers["x-ms-copy-source"]?.includes("?") !== true) return;
    await this.#unlessOvertaken({
      method: "PUT",
      key,
      query: { comp: "properties" },
      headers: conditionOf(unquoted(headers.etag)),
    });
  }

  async #head(key: string): Promise<Answer["headers"] | undefined> {
    return (await this.#unlessMissing({ method: "HEAD", key }))?.headers;
  }

  #unlessMissing(request: AzureRequest): Promise<Answer | undefined> {
    return askAzure(this.#bucket, request).catch((error: unknown) =>
      isMissingBlob(error) ? undefined : Promise.reject(error),
    );
  }

  /** Returns undefined if a condition does not hold, or a blob that the request needs is gone. */
  #unlessOvertaken(request: AzureRequest): Promise<Answer | undefined> {
    return this.#unlessMissing(request).catch((error: unknown) => {
      if (
        error instanceof ServiceError &&
        /^(?:ConditionNotMet|TargetConditionNotMet|BlobAlreadyExists|PendingCopyOperation)$/.test(error.code)
      )
        return undefined;
      throw error;
    });
  }
}

/** The service would report success, and store the blob under another name, which may be that of another file. */
function checkKey(key: string): void {
  if (!/\.(?:\/|$)/.test(key)) return;
  const message = `cannot write ${key}: Azure drops the dot at the end of a file's or folder's name; choose another name`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: key, retry: "never" } });
}

/** A hierarchical namespace lists each folder as an empty blob, and some programs write such blobs. Names of metadata ignore case. */
function isFolder(blob: string): boolean {
  return /<hdi_isfolder>true<|<ResourceType>directory</i.test(blob);
}

function isMissingBlob(error: unknown): boolean {
  return (
    hasStatus(error, 404) && ["BlobNotFound", "CannotVerifyCopySource"].includes((error as ServiceError).code)
  );
}

function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ServiceError && error.status === status;
}

function isCopied(headers: Answer["headers"]): boolean {
  return (headers["x-ms-copy-status"] ?? "success") === "success";
}

function conditionOf(version: string | undefined): Readonly<Record<string, string>> {
  return version === undefined ? { "if-none-match": "*" } : { "if-match": `"${version}"` };
}

/** A listing gives an ETag without the quotes that a header has. */
function unquoted(etag: string = ""): string {
  return etag.replaceAll('"', "");
}

/** All ids of a blob must have the same length. */
function blockIdOf(number: number): string {
  return Buffer.from(String(number).padStart(6, "0")).toString("base64");
}

function objectsIn(xml: string): StoredObject[] {
  return [...elementsOf(xml, "Blob")]
    .filter((blob) => !isFolder(blob))
    .map(objectOf)
    .filter(({ key }) => !isUnfinished(key));
}

function objectOf(xml: string): StoredObject {
  const name = textOf(xml, "Name") ?? "";
  return {
    key: xml.includes('<Name Encoded="true">') ? decodeURIComponent(name) : name,
    bytes: Number(textOf(xml, "Content-Length")),
    version: unquoted(textOf(xml, "Etag")),
    modifiedMs: Date.parse(textOf(xml, "Last-Modified") ?? ""),
  };
}
