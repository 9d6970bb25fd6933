/** Concatenates the files that several tasks have written for one partition. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { osCodeOf, outputError } from "@fanfold/stores";
import type { WinningFile } from "../publish-request.js";
import { missingFile, sizeIfAny } from "./moved-file.js";

/**
 * Concatenates the parts into `to`, and removes them. Idempotent: if some parts are gone, `to` is already
 * complete.
 *
 * @returns the SHA-256 of the result, in hex
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function joinFiles(parts: readonly WinningFile[], to: string, partial: string): Promise<string> {
  const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
  const missing = parts.find((part) => sizeIfAny(part.path) !== part.bytes);
  if (missing !== undefined && sizeIfAny(to) !== bytes)
    throw missingFile({ from: missing.path, bytes: missing.bytes }, sizeIfAny(missing.path));
  try {
    const joining = missing === undefined ? writeJoined(parts, to, partial) : hashOf(to);
    const sha256 = await joining.catch((error: unknown) => {
      // Another worker may have joined the parts and removed them meanwhile. Its result is accepted if it has
      // the right size.
      if (osCodeOf(error) !== "ENOENT" || sizeIfAny(to) !== bytes) throw error;
      return hashOf(to);
    });
    for (const { path } of parts) await rm(path, { force: true });
    return sha256;
  } catch (error) {
    throw outputError(to, error);
  }
}

async function hashOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

/** Writes to `partial` first, so that an incomplete file is never mistaken for the result. */
async function writeJoined(parts: readonly WinningFile[], to: string, partial: string): Promise<string> {
  const hash = createHash("sha256");
  const output = await open(partial, "w");
  try {
    for (const { path } of parts) {
      for await (const chunk of createReadStream(path, { highWaterMark: chunkBytes })) {
        hash.update(chunk as Buffer);
        await output.writeFile(chunk as Buffer);
      }
    }
    await output.sync();
  } finally {
    await output.close();
  }
  await rename(partial, to);
  return hash.digest("hex");
}

const chunkBytes: number = 1024 * 1024;
