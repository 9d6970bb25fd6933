/** Writes to an object store in parts, and on conditions. */
import type { ObjectStore, Upload, UploadedPart } from "./object-store.js";

/** The size of a part, unless the upload would then have too many parts. */
export const partBytesLeast: number = 8 * 1024 * 1024;

interface PartedWrite {
  readonly key: string;
  readonly partBytes: number;
  /** Makes an upload even of a small object. */
  readonly mustUpload?: boolean;
  begin(): Promise<Upload>;
}

/**
 * Writes an object: in one request if it is smaller than a part, and otherwise through the upload that `begin` starts. Returns
 * what `completeUpload` does, or true if there was no upload.
 */
export async function writeInParts(
  store: ObjectStore,
  { key, partBytes, mustUpload, begin }: PartedWrite,
  chunks: AsyncIterable<string | Uint8Array>,
): Promise<boolean> {
  let upload: Upload | undefined;
  const parts: UploadedPart[] = [];
  for await (const bytes of inParts(chunks, partBytes)) {
    if (upload === undefined && !mustUpload && bytes.length < partBytes) await store.write(key, bytes);
    else {
      upload ??= await begin();
      parts.push(await store.uploadPart(upload, parts.length + 1, bytes));
    }
  }
  return upload === undefined || store.completeUpload(upload, parts);
}

/** Regroups chunks into at least one part. All but the last have `partBytes` bytes, as some services require. */
async function* inParts(
  chunks: AsyncIterable<string | Uint8Array>,
  partBytes: number,
): AsyncGenerator<Buffer> {
  let [held, bytes] = [[] as Buffer[], 0];
  for await (const chunk of chunks) {
    held.push(Buffer.from(chunk));
    for (bytes += held.at(-1)!.length; bytes > partBytes; bytes -= partBytes) {
      const all = Buffer.concat(held);
      held = [all.subarray(partBytes)];
      yield all.subarray(0, partBytes);
    }
  }
  yield Buffer.concat(held);
}

/** A store that says whether its conditional writes are atomic. S3 must probe, because only some services with its protocol have them. */
export interface ProbedStore extends ObjectStore {
  obeysConditions?(key: string): Promise<boolean>;
  writeIf?(
    key: string,
    bytes: Uint8Array,
    version: string | undefined,
    beforeRetry?: () => Promise<void>,
  ): Promise<void>;
  /** Removes an object if it has `version`. Returns false if it has not, or if the service refuses the condition. */
  removeIf?(key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean>;
}

/** Whether `writeIf` works. It may write a temporary object at `scratchKey`. */
export async function obeysConditions(store: ProbedStore, scratchKey: string): Promise<boolean> {
  return store.writeIf !== undefined && (await store.obeysConditions?.(scratchKey)) !== false;
}
