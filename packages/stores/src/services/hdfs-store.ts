/**
 * HDFS as an object store. A file is visible there while it is written, so it is written under a hidden name and then renamed. An upload
 * is a hidden folder with a file per part, which the NameNode joins without copying them.
 */
import { randomUUID } from "node:crypto";
import { hdfsUser } from "../places/hdfs-location.js";
import {
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../places/object-store.js";
import type { BuiltInStore } from "../places/store-access.js";
import { askHdfs, HdfsError, type HdfsRequest } from "./hdfs-requests.js";
import { hiddenKeyOf, newUpload, unfinishedPrefix } from "./hidden-uploads.js";

export const webhdfs: BuiltInStore = {
  scheme: "webhdfs",
  open: (nameNodes) => new HdfsStore(nameNodes),
  // An engine often runs tasks as its own user.
  variables: async () => ({ HADOOP_USER_NAME: hdfsUser() }),
};

interface FileStatus {
  /** The entry's name in a listing of its folder. It is empty in other responses. */
  readonly pathSuffix: string;
  readonly type: "FILE" | "DIRECTORY" | "SYMLINK";
  readonly length: number;
  readonly modificationTime: number;
  readonly fileId: number;
  /** Whether the entry is in an encryption zone. */
  readonly encBit?: boolean;
}

interface Answers {
  readonly GETFILESTATUS: { readonly FileStatus: FileStatus };
  readonly GETXATTRS: { readonly XAttrs: readonly { readonly name: string; readonly value: string }[] };
  readonly LISTSTATUS: { readonly FileStatuses: { readonly FileStatus: readonly FileStatus[] } };
}

const ownerAttribute = "user.fanfold.owner";
/** The maximum number of parts that one request concatenates, because their paths must fit into one URL. */
const partsPerJoin = 32;

class HdfsStore implements ObjectStore {
  readonly #nameNodes: string;

  constructor(nameNodes: string) {
    this.#nameNodes = nameNodes;
  }

  async *list(
    prefix: string,
    isWanted?: (folder: string) => boolean,
  ): AsyncGenerator<readonly StoredObject[]> {
    const folder = folderOf(prefix);
    const entries = (await this.#entriesOf(folder)).filter(
      ({ pathSuffix }) =>
        (folder + pathSuffix).startsWith(prefix) && !pathSuffix.startsWith(unfinishedPrefix),
    );
    yield entries
      .filter(({ type }) => type === "FILE")
      .map((file) => objectOf(folder + file.pathSuffix, file));
    for (const { type, pathSuffix } of entries) {
      const inner = `${folder}${pathSuffix}/`;
      if (type === "DIRECTORY" && isWanted?.(inner) !== false) yield* this.list(inner, isWanted);
    }
  }

  async find(key: string): ReturnType<ObjectStore["find"]> {
    const file = await this.#fileAt(key);
    if (file === undefined) return undefined;
    const attributes = await this.#get("GETXATTRS", key, { encoding: "hex" });
    const hex = attributes?.XAttrs.find(({ name }) => name === ownerAttribute)?.value.slice("0x".length);
    return hex === undefined ? file : { ...file, owner: Buffer.from(hex, "hex").toString() };
  }

  async read(key: string, { start, end, version }: Parameters<ObjectStore["read"]>[1]): Promise<Uint8Array> {
    const query = { op: "OPEN", offset: String(start), length: String(end - start) };
    // HDFS cannot read a specific version, so check the version afterwards. If the file still has it, it also
    // had it during the read.
    const bytes = await this.#ask("GET", key, query).finally(async () => {
      const file = await this.#fileAt(key);
      if (file === undefined) throw new ObjectMissing(key);
      if (file.version !== version) throw new ObjectReplaced(key);
    });
    if (bytes?.length === end - start) return bytes;
    throw new Error(`HDFS has sent ${bytes?.length ?? 0} of ${end - start} bytes`);
  }

  async write(key: string, bytes: Uint8Array, beforeRetry?: () => Promise<void>): Promise<void> {
    const hidden = hiddenKeyOf({ key, id: randomUUID() });
    await this.#create(hidden, bytes, { createparent: "true" });
    // Check again that the write is still wanted, because creating the hidden file may have taken retries.
    await beforeRetry?.().catch(async (error: unknown) => {
      await this.remove(hidden);
      throw error;
    });
    // A missing hidden file may only mean that the rename was retried after a lost response, so check whether
    // the target is there.
    if (!(await this.#rename(hidden, key, beforeRetry)) && (await this.#fileAt(key))?.bytes !== bytes.length)
      throw new Error(`/${key} was removed while it was written`);
  }

  /**
   * Writes a file if it has the given version. This is atomic only when the file is created, because HDFS
   * cannot make a rename depend on a version.
   */
  async writeIf(key: string, bytes: Uint8Array, version: string | undefined): Promise<void> {
    if (version !== undefined) {
      if ((await this.#fileAt(key))?.version === version) await this.write(key, bytes);
      return;
    }
    const hidden = hiddenKeyOf({ key, id: randomUUID() });
    await this.#create(hidden, bytes, { createparent: "true" });
    // Without options, a rename does not replace an existing file.
    await this.#ask("PUT", hidden, { op: "RENAME", destination: `/${key}` });
    await this.remove(hidden);
  }

  /**
   * Removes a file, and Fanfold's hidden folders above it once they are empty. Other folders stay, because
   * they may have permissions and quotas.
   */
  async remove(key: string, beforeRetry?: () => Promise<void>): Promise<void> {
    try {
      await askHdfs(this.#nameNodes, { method: "DELETE", key, query: { op: "DELETE" }, beforeRetry });
    } catch (error) {
      if (error instanceof HdfsError && error.kind === "PathIsNotEmptyDirectoryException") return;
      throw error;
    }
    if (/(?:^|\/)\.fanfold-/.test(folderOf(key))) await this.remove(folderOf(key).slice(0, -1));
  }

  /** Names the file by its inode, which a later file of the same path does not have. */
  async removeIf(_key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean> {
    const key = `.reserved/.inodes/${version.split("-")[0]}`;
    try {
      const body = await askHdfs(this.#nameNodes, {
        method: "DELETE",
        key,
        query: { op: "DELETE" },
        beforeRetry,
      });
      return body !== undefined && (JSON.parse(body.toString()) as { boolean?: boolean }).boolean === true;
    } catch (error) {
      // A router or a gateway may not know such paths.
      if (error instanceof HdfsError && error.kind !== "unreachable") return false;
      throw error;
    }
  }

  async beginUpload(key: string, owner: string): Promise<Upload> {
    const upload = newUpload(key, owner);
    await this.#ask("PUT", hiddenKeyOf(upload), { op: "MKDIRS" });
    return upload;
  }

  async uploadPart(upload: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart> {
    const folder = hiddenKeyOf(upload);
    // Check at the second part that HDFS can concatenate files in this folder. A failure in the commit would
    // come after the earlier output was removed.
    if (
      number === 2 &&
      (folder.includes(",") || (await this.#get("GETFILESTATUS", folder))?.FileStatus.encBit)
    )
      throw new Error(
        `HDFS cannot join the parts of /${upload.key}; choose a folder without a comma in its path and outside of encryption zones`,
      );
    await this.#create(`${folder}/${number}`, bytes, { createparent: "false" });
    return { number, version: "", bytes: bytes.length };
  }

  async partsOf(upload: Upload): Promise<readonly UploadedPart[]> {
    return (await this.#entriesOf(hiddenKeyOf(upload)))
      .map(({ pathSuffix, length }) => ({ number: Number(pathSuffix), version: "", bytes: length }))
      .sort((a, b) => a.number - b.number);
  }

  /**
   * Concatenates the parts and renames the result. Each step is atomic and depends only on the folder's
   * contents, so another worker can repeat or continue the work.
   */
  async completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean> {
    const folder = hiddenKeyOf(upload);
    const first = `${folder}/1`;
    let left = await this.partsOf(upload);
    while (left.length > 1 && left[0]!.number === 1) {
      const sources = left.slice(1, 1 + partsPerJoin).map(({ number }) => `/${folder}/${number}`);
      await this.#ask("POST", first, { op: "CONCAT", sources: sources.join(",") });
      const before = left.length;
      left = await this.partsOf(upload);
      if (left.length >= before) break;
    }
    if (left.length > 0 && left[0]!.bytes !== parts.reduce((sum, { bytes }) => sum + bytes, 0))
      throw new Error(`parts of /${upload.key} are missing`);
    const owner = { "xattr.name": ownerAttribute, "xattr.value": `0x${upload.id.split(".")[1]}` };
    await this.#ask("PUT", first, { op: "SETXATTR", flag: "CREATE,REPLACE", ...owner });
    const isCompleted = await this.#rename(first, upload.key);
    await this.dropUpload(upload);
    return isCompleted;
  }

  async dropUpload(upload: Upload): Promise<void> {
    await this.#ask("DELETE", hiddenKeyOf(upload), { op: "DELETE", recursive: "true" });
  }

  async #create(key: string, body: Uint8Array, options: HdfsRequest["query"]): Promise<void> {
    const query = { op: "CREATE", overwrite: "true", ...options };
    if ((await askHdfs(this.#nameNodes, { method: "PUT", key, query, body })) === undefined)
      throw new Error(`/${folderOf(key)} was removed while it was written to`);
  }

  /** Replaces `to` atomically. Returns false if `from` is missing. */
  async #rename(from: string, to: string, beforeRetry?: () => Promise<void>): Promise<boolean> {
    const query = { op: "RENAME", destination: `/${to}`, renameoptions: "OVERWRITE" };
    return (await askHdfs(this.#nameNodes, { method: "PUT", key: from, query, beforeRetry })) !== undefined;
  }

  async #fileAt(key: string): Promise<StoredObject | undefined> {
    const status = (await this.#get("GETFILESTATUS", key))?.FileStatus;
    return status?.type === "FILE" ? objectOf(key, status) : undefined;
  }

  async #entriesOf(folder: string): Promise<readonly FileStatus[]> {
    const listed = (await this.#get("LISTSTATUS", folder))?.FileStatuses.FileStatus ?? [];
    return listed.filter(({ pathSuffix }) => pathSuffix !== "");
  }

  async #get<Op extends keyof Answers>(
    op: Op,
    key: string,
    query: HdfsRequest["query"] = {},
  ): Promise<Answers[Op] | undefined> {
    const body = await this.#ask("GET", key, { op, ...query });
    return body === undefined ? undefined : (JSON.parse(body.toString()) as Answers[Op]);
  }

  #ask(method: HdfsRequest["method"], key: string, query: HdfsRequest["query"]): Promise<Buffer | undefined> {
    return askHdfs(this.#nameNodes, { method, key, query });
  }
}

function objectOf(key: string, { length, modificationTime, fileId }: FileStatus): StoredObject {
  return {
    key,
    bytes: length,
    version: `${fileId}-${modificationTime}-${length}`,
    modifiedMs: modificationTime,
  };
}

/** Returns the key's folder with a trailing slash; empty for the root. */
function folderOf(key: string): string {
  return key.slice(0, key.lastIndexOf("/") + 1);
}
