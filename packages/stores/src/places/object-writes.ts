/** Writes to an object store in parts, and on conditions. */
import { together } from "../in-parallel.js";
import type { ObjectStore, StoredObject, Upload, UploadedPart } from "./object-store.js";

/** The size of a part, unless the upload would then have too many parts. */
export const partBytesLeast: number = 8 * 1024 * 1024;

/** The number of parts of one upload that are in flight, and so in memory. */
export const partsAtATime = 4;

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
  const parts = inParts(chunks, partBytes);
  try {
    const first = [(await parts.next()).value as Buffer];
    if (!mustUpload && first[0]!.length < partBytes)
      return await store.write(key, first[0]!).then(() => true);
    async function* all(): AsyncGenerator<Buffer> {
      yield first.pop()!;
      yield* parts;
    }
    const upload = await begin();
    return await store.completeUpload(upload, await uploadParts(store, upload, all()));
  } finally {
    await parts.return(undefined);
  }
}

/** Uploads several parts at a time. None is in flight any more when it fails, so the caller can drop the upload. */
export async function uploadParts(
  store: ObjectStore,
  upload: Upload,
  parts: AsyncGenerator<Uint8Array>,
  onProgress?: () => void,
): Promise<UploadedPart[]> {
  const uploaded: UploadedPart[] = [];
  let count = 0;
  async function* numbered(): AsyncGenerator<readonly [number, Uint8Array]> {
    for await (const bytes of parts) yield [++count, bytes];
  }
  // The loops share one generator, so the first that fails ends the others.
  const queue = numbered();
  const work = async (): Promise<void> => {
    for await (const [number, bytes] of queue) {
      uploaded[number - 1] = await store.uploadPart(upload, number, bytes);
      onProgress?.();
    }
  };
  await together(Array.from({ length: partsAtATime }, work));
  return uploaded;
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

export interface ObjectStart extends StoredObject {
  readonly start: Buffer;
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
  /** Does `find` and `read` in one request. Returns "unknown" if it takes both to tell. */
  findWithStart?(key: string, bytesMax: number): Promise<ObjectStart | undefined | "unknown">;
  /** Removes up to 1,000 objects in one request. Returns the keys whose removal the service has not confirmed. */
  removeTogether?(keys: readonly string[]): Promise<readonly string[]>;
  /** Removes an object if it has `version`. Returns false if it has not, or if the service refuses the condition. */
  removeIf?(key: string, version: string, beforeRetry: () => Promise<void>): Promise<boolean>;
}

/** Whether `writeIf` works. It may write a temporary object at `scratchKey`. */
export async function obeysConditions(store: ProbedStore, scratchKey: string): Promise<boolean> {
  return store.writeIf !== undefined && (await store.obeysConditions?.(scratchKey)) !== false;
}
