/**
 * Stores a log snapshot in a file named `snapshot-<index>-<digest>`. Because of the digest, a second snapshot
 * of the same index never overwrites one that the log still refers to.
 */
import { createHash } from "node:crypto";
import type { LogSnapshot } from "@fanfold/paxos";
import { type LogFiles, temporarySuffix } from "./log-files.js";
import { logDamage } from "./log-segment.js";
import { decodeStored, encodeStored, type SnapshotReference } from "./stored-record.js";

const namePattern = /^snapshot-\d{16}-[0-9a-f]{16}$/;
const bytesPerWrite: number = 4 * 1024 * 1024;

export function isSnapshotName(name: string): boolean {
  return namePattern.test(name);
}

export function snapshotName(snapshot: SnapshotReference): string {
  return `${snapshotPrefix(snapshot.index)}-${snapshot.digest.slice(0, 16)}`;
}

/** Returns the file name prefix of the snapshots at an index. */
export function snapshotPrefix(index: number): string {
  return `snapshot-${String(index).padStart(16, "0")}`;
}

/** Writes a snapshot durably. It is hashed between its writes, so that a large one does not hold up the event loop. */
export async function writeSnapshot(files: LogFiles, snapshot: LogSnapshot): Promise<SnapshotReference> {
  const bytes = encodeStored(snapshot);
  const [hash, temporary] = [createHash("sha256"), snapshotPrefix(snapshot.index) + temporarySuffix];
  const file = await files.create(temporary);
  for (let start = 0; start < bytes.length; start += bytesPerWrite) {
    const part = bytes.subarray(start, start + bytesPerWrite);
    hash.update(part);
    await file.write(start, part);
  }
  const reference = { index: snapshot.index, digest: hash.digest("hex") };
  await file.sync();
  await files.rename(temporary, snapshotName(reference));
  await files.syncDirectory();
  await file.close();
  return reference;
}

/** @throws `LOG_CORRUPT` if it is not what was written. */
export async function readSnapshot(
  files: LogFiles,
  names: readonly string[],
  reference: SnapshotReference,
): Promise<LogSnapshot> {
  const name = snapshotName(reference);
  if (!names.includes(name)) throw logDamage(name, 0, "the log refers to this snapshot, but it is missing");
  const bytes = await files.read(name);
  if (digestOf(bytes) !== reference.digest)
    throw logDamage(name, 0, "the snapshot does not match its digest");
  return decodeStored(bytes) as LogSnapshot;
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}
