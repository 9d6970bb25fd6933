/** Identifies what a task reads: its split by the state of the files, and its shuffles by their bytes. */
import { createHash, type Hash } from "node:crypto";
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { SegmentSlice } from "@fanfold/dataflow";
import type { InputRange, SourceContext, SourceSpec, Split } from "@fanfold/job";
import { decodeValue } from "@fanfold/records";
import { attachedBytes, isAttached, mountedLocations } from "@fanfold/stores";
import { digestOf } from "../tracking/value-graph.js";

export interface InputState {
  readonly hash: string;
  /** Why the hash may stay the same although the input changes; `undefined` if the hash is reliable. */
  readonly whyUncached?: string | undefined;
}

/**
 * The resolution of file timestamps, on file systems with fine and with coarse clocks. A file that is written
 * twice within one tick keeps its timestamps, so a task waits for the tick to end.
 */
const tickMs = { fine: 20, coarse: 2_000 } as const;

/**
 * Hashes a split together with the current state of its files. All fields of the split are included, so any
 * field that a store or a format adds becomes part of the cache key.
 */
export async function stateOfFiles(split: Split): Promise<InputState> {
  let states = split.ranges.map(stateOfRange);
  const waitMs = states.reduce((most, { unsettledMs = 0 }) => Math.max(most, unsettledMs), 0);
  if (waitMs > 0) states = await pause(waitMs + 2).then(() => split.ranges.map(stateOfRange));
  return {
    hash: digestOf(textOf(split), states.map(({ hash }) => hash).join(" ")),
    whyUncached: states.find(({ whyUncached }) => whyUncached !== undefined)?.whyUncached,
  };
}

interface RangeState extends InputState {
  readonly unsettledMs?: number;
}

function stateOfRange(range: InputRange): RangeState {
  if (isAttached(range)) return { hash: digestOf(attachedBytes(range.path) ?? "") };
  if (mountedLocations([range.path]).length === 0) return stateInStore(range);
  try {
    // Include `ctime`, because programs such as `cp -p` and `rsync` can set the modification time, but none
    // can set `ctime`.
    const { size, mtimeMs, ctimeMs } = statSync(range.path);
    return { hash: [size, mtimeMs, ctimeMs].join(), ...unsettled(ctimeMs) };
  } catch {
    // The file cannot be accessed. The task reports that error when it reads the file.
    return { hash: "", whyUncached: "file changed" };
  }
}

/**
 * Returns the state of a range in a remote store. It needs no hash of its own, because the range already
 * contains the file's version.
 */
function stateInStore({ path, version, details, modifiedMs }: InputRange): RangeState {
  // A file without a version is safe only if it has `details` from a table's log, because such a table never
  // changes a file that it has listed.
  if (!version && details === undefined) return { hash: "", whyUncached: "input has no version" };
  // A recent change on a web server may not show: servers give times in whole seconds, and many derive the
  // ETag from that time and the size.
  return { hash: "", ...(/^https?:/.test(path) && unsettled(modifiedMs)) };
}

function unsettled(changedMs: number): Omit<RangeState, "hash"> {
  const [tick, ageMs] = [changedMs % 1_000 === 0 ? tickMs.coarse : tickMs.fine, Date.now() - changedMs];
  return Math.abs(ageMs) < tick ? { whyUncached: "file is being written", unsettledMs: tick - ageMs } : {};
}

/** Whether a split is part of the file that a query has written for this run. Its `details` are the hash of that file. */
export function isQueryResult(source: SourceSpec | undefined, split: Split | undefined): boolean {
  return source?.file !== undefined && split?.ranges[0]?.details !== undefined;
}

/**
 * Hashes a split of a custom source, with its version if the source has versions. The caller decides whether
 * a source without versions may be cached.
 */
export async function stateOfSource(
  source: SourceSpec,
  split: Split,
  context: SourceContext,
): Promise<InputState> {
  const { version } = source;
  if (isQueryResult(source, split))
    return { hash: digestOf(textOf(split.ranges.map(({ details, start, end }) => [details, start, end]))) };
  if (version === undefined) return { hash: digestOf(textOf(split)) };
  try {
    const given: unknown = await version(decodeValue(split.data!), context);
    if (typeof given === "string") return { hash: digestOf(textOf(split), given) };
    return { hash: "", whyUncached: "version of the source is not a text" };
  } catch {
    return { hash: "", whyUncached: "version of the source failed" };
  }
}

/**
 * Serializes plain data with its fields sorted, because passing through a message's schema may reorder them.
 */
export function textOf(data: unknown): string {
  return JSON.stringify(inOrder(data));
}

function inOrder(value: unknown): unknown {
  if (typeof value === "bigint") return { bigint: String(value) };
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return { bytes: digestOf(value) };
  if (value instanceof Date) return { date: value.getTime() };
  if (Symbol.iterator in value) return Array.from(value as Iterable<unknown>, inOrder);
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return { fields: fields.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, each]) => [name, inOrder(each)]) };
}

const chunkBytes: number = 1024 * 1024;

/**
 * Hashes a task's shuffle input by its bytes, not by the tasks that wrote it. So the task is reused if an
 * earlier task has run again with the same result, but not if that result differs.
 */
export async function stateOfShuffles(
  reads: readonly (readonly SegmentSlice[])[],
  onChunk: () => Promise<void>,
): Promise<InputState> {
  const hash = createBulkHash();
  let chunk: Buffer | undefined;
  for (const slices of reads) {
    hash.update("read ");
    const filled = slices.filter(({ start, end }) => end > start).sort((a, b) => a.order - b.order);
    for (const { path, start, end, cached } of filled) {
      hash.update(`${end - start} `);
      if (cached !== undefined) {
        hash.update(cached.bytes.subarray(start - cached.start, end - cached.start));
        continue;
      }
      chunk ??= Buffer.allocUnsafe(chunkBytes);
      for (let at = start; at < end; at += chunkBytes) {
        const wanted = chunk.subarray(0, Math.min(chunkBytes, end - at));
        // The segment is unreadable. The task reports that when it runs, so that the segment is recomputed.
        if (!readFully(path, at, wanted)) return { hash: "", whyUncached: "input changed" };
        hash.update(wanted);
        await onChunk();
      }
    }
  }
  return { hash: hash.digest("hex") };
}

/** Without the CPU's SHA instructions, BLAKE2 is more than twice as fast as SHA-256. Some builds of Node lack it. */
function createBulkHash(): Hash {
  try {
    return createHash("blake2b512");
  } catch {
    return createHash("sha256");
  }
}

function readFully(path: string, at: number, target: Buffer): boolean {
  try {
    const file = openSync(path, "r");
    try {
      return readSync(file, target, 0, target.length, at) === target.length;
    } finally {
      closeSync(file);
    }
  } catch {
    return false;
  }
}
