/** Tests now and then whether the worker can write to its data folder, and logs when that changes. */
import { rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { HostLoad } from "@fanfold/protocol";
import type { Cancel, Clock } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";

const intervalMs = 2_000;
/** With less than this free, hardly any task can write its output. */
const freeBytesMin: number = 1024 * 1024;

export class DiskWatch {
  readonly #dir: string;
  readonly #log: NodeLog;
  #isTesting = false;
  #stopTimer: Cancel | undefined;
  /** Why the folder is of no use; `undefined` while it is. */
  problem: string | undefined;
  /** The size of the file system at the last test, as a heartbeat carries it. */
  space: Pick<HostLoad, "disk"> = {};

  constructor(dir: string, log: NodeLog) {
    this.#dir = dir;
    this.#log = log;
  }

  start(clock: Clock): void {
    this.#stopTimer = clock.every(intervalMs, () => void this.#test(), true);
    void this.#test();
  }

  close(): void {
    this.#stopTimer?.();
  }

  async #test(): Promise<void> {
    if (this.#isTesting) return;
    this.#isTesting = true;
    const problem = await this.#problem();
    this.#isTesting = false;
    if (problem === this.problem) return;
    this.problem = problem;
    if (problem === undefined) this.#log.info({}, "the data folder can be written again");
    else this.#log.error({ dataDir: this.#dir }, `this worker cannot run tasks: ${problem}`);
  }

  async #problem(): Promise<string | undefined> {
    const stats = await statfs(this.#dir).catch(() => undefined);
    // Some file systems do not report a size.
    const disk =
      stats === undefined || stats.blocks === 0
        ? undefined
        : { bytes: bytesOf(stats.blocks, stats.bsize), freeBytes: bytesOf(stats.bavail, stats.bsize) };
    this.space = disk === undefined ? {} : { disk };
    const path = join(this.#dir, "write-test");
    try {
      await writeFile(path, "test").finally(() => rm(path, { force: true }).catch(() => undefined));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return code === "ENOSPC" ? fullText : `its data folder cannot be written (${code})`;
    }
    return disk !== undefined && disk.freeBytes < freeBytesMin ? fullText : undefined;
  }
}

/** Network file systems report exabytes, which the schema of a heartbeat would refuse. */
function bytesOf(blocks: number, blockBytes: number): number {
  return Math.min(blocks * blockBytes, Number.MAX_SAFE_INTEGER);
}

const fullText = "the disk of its data folder is full";
