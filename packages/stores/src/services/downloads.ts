/**
 * Caches the files of web servers without range requests, so that this process does not download them again
 * for every read.
 */
import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { outputError } from "../os-error.js";

export interface Download {
  readonly bytes: number;
  /** The SHA-256 of the content, because such a server may provide no other version. */
  readonly version: string;
  readonly handle: FileHandle;
}

/**
 * The number of downloads that are kept. A few are enough: a task reads one file at a time, and a listing
 * opens each file twice.
 */
const downloadsMax = 16;
const idleMs = 60_000;

/** The cached downloads by URL, the least recently used first. */
const kept = new Map<string, Download & { readonly timer: NodeJS.Timeout }>();

/**
 * Saves a body in an unlinked file, which disappears however this process ends. @throws `DISK_FULL`,
 * `OUTPUT_UNWRITABLE`
 */
export async function download(url: string, body: AsyncIterable<Buffer>): Promise<Download> {
  const path = join(tmpdir(), `fanfold-download-${randomUUID()}`);
  const failed = (error: unknown): Promise<never> =>
    Promise.reject(outputError(path, error, "temporary files"));
  const handle = await open(path, "wx+", 0o600).catch(failed);
  const hash = createHash("sha256");
  let bytes = 0;
  try {
    await rm(path).catch(failed);
    for await (const chunk of body) {
      hash.update(chunk);
      await handle.writeFile(chunk).catch(failed);
      bytes += chunk.length;
    }
  } catch (error) {
    await handle.close();
    throw error;
  }
  forget(url);
  if (kept.size === downloadsMax) forget(kept.keys().next().value!);
  const saved = {
    bytes,
    version: `sha256 ${hash.digest("hex")}`,
    handle,
    timer: setTimeout(() => forget(url), idleMs).unref(),
  };
  kept.set(url, saved);
  return saved;
}

/**
 * Returns the cached download of a URL, if any. The caller must start reading immediately, because an
 * eviction waits only for reads in progress.
 */
export function downloadOf(url: string): Download | undefined {
  const found = kept.get(url);
  if (found === undefined) return undefined;
  found.timer.refresh();
  kept.delete(url);
  kept.set(url, found);
  return found;
}

export function forgetDownloads(): void {
  for (const url of kept.keys()) forget(url);
}

function forget(url: string): void {
  const found = kept.get(url);
  kept.delete(url);
  clearTimeout(found?.timer);
  found?.handle.close().catch(() => undefined);
}
