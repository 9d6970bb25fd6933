/**
 * The hashes that identify rows, steps and their results. They are stored in caches, so changing them would make
 * users repeat every cached call.
 */
import { hash } from "node:crypto";
import { inspect } from "node:util";
import { FanfoldError, isPromiseObject } from "@fanfold/job";
import { canonicalSource, type SideValues, type StepOf } from "@fanfold/planner";
import { encodeForHash } from "@fanfold/records";
import { targetOf } from "./bound-function.js";

export const keyBytes = 16;
const prefixes = 2 ** 32;

/** Returns the first 128 bits of the SHA-256, in hex. */
export function digestOf(data: Uint8Array | string): string {
  return hash("sha256", data, "hex").slice(0, 2 * keyBytes);
}

/**
 * Returns the digest of a value that the user's `cache.key` function has returned. It differs from the digest
 * of a row with the same content, so the two cannot be confused.
 * @throws `USER_CODE_FAILED`, `VALUE_UNSUPPORTED`
 */
export function digestOfKey(key: unknown, step: string): string {
  if (key === undefined || key === null || isPromiseObject(key)) {
    const given = isPromiseObject(key) ? "a promise" : key;
    throw new FanfoldError(
      "USER_CODE_FAILED",
      `cache.key of "${step}" returned ${given}; it must return the data that identifies the row's result`,
      { details: { retry: "never" } },
    );
  }
  return digestOf(`key ${digestOf(encodeForHash(key))}`);
}

/** Returns a key of its own for each of several equal rows. These keys ascend, and sort next to that of the row. */
export function keyOfCopy(key: string, copy: number): string {
  return copy === 0 ? key : (BigInt(`0x${key}`) + BigInt(copy)).toString(16).padStart(key.length, "0");
}

export function prefixOf(key: string): number {
  return Number.parseInt(key.slice(0, 8), 16);
}

/**
 * Returns the partition of a row's hash. Partitions are ranges of hashes, so that a job with a different
 * number of partitions can still tell from the journals' names which ones it needs.
 */
export function partitionOfKey(key: string, partitions: number): number {
  return Math.floor((prefixOf(key) * partitions) / prefixes);
}

/** A range of row hashes, given by their first 32 bits. Both ends are included. */
export interface KeyRange {
  readonly first: number;
  readonly last: number;
}

export function rangeOfPartition(partition: number, partitions: number): KeyRange {
  const startOf = (index: number): number => Math.ceil((index * prefixes) / partitions);
  return { first: startOf(partition), last: startOf(partition + 1) - 1 };
}

/** Returns the name of the folder with the cached results of a step. */
export function cacheFolderOf(step: string, version: string): string {
  const readable = step.replace(/[^A-Za-z0-9]+/g, "-").replace(/^-|-$/g, "");
  return `${readable.slice(0, 40) || "step"}-${digestOf(JSON.stringify([step, version])).slice(0, 16)}`;
}

export function digestOfSides(sides: SideValues): string {
  const digests = Object.entries(sides).map(([name, value]) => `${name}=${digestOf(bytesOf(value))}`);
  return digestOf(digests.sort().join("\n")).slice(0, 16);
}

/** The digest of an async step's functions. It does not cover the functions that they call. */
export interface CodeDigest {
  /** The digest of the functions' syntax trees, and of the job parameters whose names occur in them. */
  readonly current: string;
  /** The digest of the functions' text. It names the folder of a step without a version, so stored jobs fix it. */
  readonly ofText: string;
}

export function digestOfCode({ run, policy }: StepOf<"mapAsync">, params: unknown): CodeDigest {
  const digest = (text: string, isUsed: (name: string) => boolean): string => {
    const used = Object.entries(params ?? {}).filter(([name]) => isUsed(name));
    return digestOf(`${text}\n${digestOfSides(Object.fromEntries(used))}`).slice(0, 8);
  };
  const functions = [run, policy.open, ...(policy.key === undefined ? [] : [policy.key])].map(
    (f) => f && targetOf(f),
  );
  const [text, source] = [`${String(run)}\n${String(policy.open)}`, functions.map(String).join("\n")];
  const words = new Set(source.split(/[^\w$]+/));
  const trees = functions.map((f) => f && canonicalSource(f)).join("\n");
  // A parameter name such as `model.name` is not one word, and a bundler may escape its letters, so look for
  // it as a string in the syntax tree.
  const isMentioned = (name: string): boolean =>
    words.has(name) || (/\W/.test(name) && trees.includes(JSON.stringify(name)));
  return {
    current: digest(trees, isMentioned),
    ofText: digest(text, (name) => text.split(/[^\w$]+/).includes(name)),
  };
}

/**
 * Returns the bytes or text to hash for a side value. A value that is created in `plan` need not be plain
 * data, so it may be printed instead of encoded. Stored digests count only the milliseconds of times.
 */
function bytesOf(value: unknown): Uint8Array | string {
  try {
    return encodeForHash(value, { cutsTimes: true });
  } catch {
    const options = { depth: null, maxArrayLength: null, maxStringLength: null, showsUnits: true };
    return inspect(value, options);
  }
}

/** The number of distinct rows that `keysInRowOrder` remembers, in about 15 MB. */
const rememberedMax = 100_000;

/**
 * Returns a function that puts the position of a row's first occurrence before its key. The calls of one task are then
 * made in the order of the rows, and with `sharesCalls` equal rows still share one. Such keys cannot be journaled.
 */
export function keysInRowOrder(sharesCalls: boolean): (key: string) => string {
  const positions = new Map<string, number>();
  let next = 0;
  return (key) => {
    const position = positions.get(key) ?? next++;
    if (sharesCalls && positions.size < rememberedMax) positions.set(key, position);
    return position.toString(16).padStart(14, "0") + (sharesCalls ? key : keyOfCopy(key, position));
  };
}
