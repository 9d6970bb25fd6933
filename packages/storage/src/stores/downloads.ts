/** Keeps the files of web servers that cannot send a range, so that this process need not download them for every read. */
import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { outputError } from "../os-error.js";

export interface Download {
  readonly bytes: number;
  /** The SHA-256 of the content, which such a server may have no other way to identify. */
  readonly version: string;
  readonly handle: FileHandle;
}

/** A task reads one file after the other, and a listing looks at each twice. */
const downloadsMax = 16;
const idleMs = 60_000;

/** By URL, the least recently used first. */
const kept = new Map<string, Download & { readonly timer: NodeJS.Timeout }>();

/** Saves a body in a file without a name, which goes with this process however that ends. @throws `DISK_FULL`, `OUTPUT_UNWRITABLE` */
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

/** Read from it at once: closing waits only for reads that have begun. */
export function downloadOf(url: string): Download | undefined {
  const found = kept.get(url);
  if (found === undefined) return undefined;
  found.timer.refresh();
  kept.delete(url);
  kept.set(url, found);
  return found;
}

function forget(url: string): void {
  const found = kept.get(url);
  kept.delete(url);
  clearTimeout(found?.timer);
  found?.handle.close().catch(() => undefined);
}
