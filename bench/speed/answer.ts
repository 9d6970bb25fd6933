/**
 * Fingerprints of answers, so that contenders that write the same answer in their own files, order and layout can be
 * held against each other.
 */
import { createHash } from "node:crypto";
import { closeSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { basename, join } from "node:path";

/** How an answer lies on the disk. */
export type AnswerLayout =
  /** `key<TAB>value` lines in any order. */
  | "pairs"
  /** `  count key` lines, as `uniq -c` writes them. */
  | "countsFirst"
  /** All bytes in order. */
  | "ordered";

const newline = 0x0a;
const readBytes = 1024 * 1024;

/**
 * Equal for equal answers. `path` is a file, or a folder with `part-…` files, maybe below it, which are read in order of their names.
 *
 * @throws Error when there is nothing to read.
 */
export function answerDigest(path: string, layout: AnswerLayout): string {
  const files = filesOf(path);
  return layout === "ordered" ? orderedDigest(files) : pairsDigest(files, layout);
}

function filesOf(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const parts = readdirSync(path, { recursive: true, encoding: "utf8" }).filter((name) =>
    basename(name).startsWith("part-"),
  );
  if (parts.length === 0) throw new Error(`${path} holds no output`);
  return parts.sort().map((name) => join(path, name));
}

function orderedDigest(files: readonly string[]): string {
  const hash = createHash("sha256");
  const chunk = Buffer.allocUnsafe(readBytes);
  for (const path of files) {
    const file = openSync(path, "r");
    try {
      for (let count = readSync(file, chunk); count > 0; count = readSync(file, chunk)) {
        hash.update(chunk.subarray(0, count));
      }
    } finally {
      closeSync(file);
    }
  }
  return hash.digest("hex");
}

/** The sum of the lines' hashes, which does not depend on their order, and how many there are. */
function pairsDigest(files: readonly string[], layout: "pairs" | "countsFirst"): string {
  let lines = 0;
  let low = 0;
  let high = 0;
  for (const path of files) {
    for (const line of linesOf(path)) {
      const pair = layout === "pairs" ? line : keyFirst(line);
      low = (low + hashOf(pair, 0x9e3779b1)) >>> 0;
      high = (high + hashOf(pair, 0x85ebca6b)) >>> 0;
      lines += 1;
    }
  }
  return `${lines}:${high.toString(16)}:${low.toString(16)}`;
}

/** The lines of a file of any size; each is good until the next one is asked for. */
function* linesOf(path: string): Generator<Buffer> {
  let bytes = Buffer.allocUnsafe(readBytes);
  let used = 0;
  const file = openSync(path, "r");
  try {
    for (let count = -1; count !== 0;) {
      if (used === bytes.length) bytes = Buffer.concat([bytes], 2 * used);
      count = readSync(file, bytes, used, bytes.length - used, null);
      const end = used + count;
      let start = 0;
      for (
        let found = bytes.indexOf(newline);
        found >= 0 && found < end;
        found = bytes.indexOf(newline, start)
      ) {
        yield bytes.subarray(start, found);
        start = found + 1;
      }
      used = bytes.copy(bytes, 0, start, end);
    }
  } finally {
    closeSync(file);
  }
  if (used > 0) yield bytes.subarray(0, used);
}

/** A call of SHA-256 per line would take ten times as long as the join whose answer it checks. */
function hashOf(line: Uint8Array, factor: number): number {
  let hash = line.length;
  for (let i = 0; i < line.length; i += 1) {
    hash = Math.imul(hash ^ line[i]!, factor);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, factor);
  return hash ^ (hash >>> 16);
}

function keyFirst(line: Buffer): Buffer {
  const [, count = "", key = ""] = /^ *(\d+) (.*)$/s.exec(line.toString("latin1")) ?? [];
  return Buffer.from(`${key}\t${count}`, "latin1");
}
