/**
 * Lists the keys that a finished task has looked up in a cache, for `fanfold cache --unused`. A list is named after the job's
 * name and the task's range, so the next run replaces it.
 *
 * It holds the first 8 bytes of each key in ascending order, the digest of the side values (8 bytes), the time as a double, and
 * the CRC-32 of all that. Numbers are big-endian.
 */

import { appendFileSync, createReadStream, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { StepOf } from "@fanfold/planner";
import { onDisk } from "../segment/work-area.js";
import { cacheFolderOf, digestOf, type KeyRange } from "./call-keys.js";
import type { CallPorts, JournalFolder } from "./call-ports.js";

const [stemBytes, tailBytes, bufferedCharsMax] = [8, 20, 128 * 1024];

interface UsingTask {
  readonly step: StepOf<"mapAsync">;
  readonly range: KeyRange;
  readonly jobName: string;
  readonly workDir: string;
}

export class UsedKeys {
  readonly #folder: JournalFolder;
  readonly #name: string;
  readonly #path: string;
  #hex = "";
  #bytes = 0;
  #checksum = 0;

  /** Returns undefined without a cache, and in a trial. */
  static of(task: UsingTask, { journals, isRealRun }: CallPorts): UsedKeys | undefined {
    const { name, policy } = task.step;
    if (!isRealRun || policy.version === undefined) return undefined;
    const folder = journals?.cached(cacheFolderOf(name, policy.version));
    return folder && new UsedKeys(task, folder);
  }

  private constructor({ step, range, jobName, workDir }: UsingTask, folder: JournalFolder) {
    this.#folder = folder;
    this.#name = `used-${digestOf(jobName).slice(0, 16)}-${range.first}-${range.last}`;
    this.#path = join(onDisk(workDir), `used-keys-${digestOf(step.name)}`);
    rmSync(this.#path, { force: true });
  }

  add(key: string): void {
    this.#hex += key.slice(0, 2 * stemBytes);
    if (this.#hex.length >= bufferedCharsMax) this.#flush();
  }

  async save(sides: string, isSorted = true): Promise<void> {
    if (!isSorted) this.#sort();
    const time = Buffer.alloc(8);
    time.writeDoubleBE(Date.now());
    this.#hex += sides.padEnd(16, "0") + time.toString("hex");
    this.#flush();
    this.#hex = this.#checksum.toString(16).padStart(8, "0");
    this.#flush();
    // A cache that has all results may be read-only.
    await this.#folder.replace(this.#name, this.#chunks(), this.#bytes).catch(() => undefined);
    rmSync(this.#path);
  }

  #sort(): void {
    this.#flush();
    const stems = Buffer.from(new Uint8Array(readFileSync(this.#path)).buffer);
    new BigUint64Array(stems.swap64().buffer).sort();
    writeFileSync(this.#path, stems.swap64());
    this.#checksum = crc32(stems);
  }

  async *#chunks(): AsyncGenerator<Uint8Array> {
    yield* createReadStream(this.#path);
  }

  #flush(): void {
    const bytes = Buffer.from(this.#hex, "hex");
    appendFileSync(this.#path, bytes);
    this.#checksum = crc32(bytes, this.#checksum);
    this.#bytes += bytes.length;
    this.#hex = "";
  }
}

/** Returns undefined if the file is not a list of used keys. */
export function parseUsedName(name: string): (KeyRange & { readonly job: string }) | undefined {
  const [, job, first, last] = /^used-([\da-f]{16})-(\d+)-(\d+)$/.exec(name) ?? [];
  return job === undefined ? undefined : { job, first: Number(first), last: Number(last) };
}

export interface UsedList {
  readonly endedMs: number;
  has(key: string, sides: string): boolean;
}

/** A damaged list counts as the latest one and as having every key, so that no result is lost through it. */
export function usedListOf(bytes: Buffer): UsedList {
  const end = bytes.length - tailBytes;
  if (end < 0 || crc32(bytes.subarray(0, -4)) !== bytes.readUInt32BE(bytes.length - 4))
    return { endedMs: Number.MAX_VALUE, has: () => true };
  const ownSides = bytes.toString("hex", end, end + 8);
  return {
    endedMs: bytes.readDoubleBE(end + 8),
    has(key, sides) {
      const wanted = BigInt(`0x${key.slice(0, 2 * stemBytes)}`);
      for (let [low, high] = [0, end / stemBytes]; low < high;) {
        const middle = (low + high) >>> 1;
        const found = bytes.readBigUInt64BE(middle * stemBytes);
        if (found === wanted) return sides === ownSides;
        if (found < wanted) low = middle + 1;
        else high = middle;
      }
      return false;
    },
  };
}
