/** Tests now and then whether the worker can write to its data folder, and logs when that changes. */
import { lstat, opendir, rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { HostLoad } from "@fanfold/protocol";
import type { Cancel, Clock } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";

const intervalMs = 2_000;
/** The free space below which the disk counts as full, because hardly any task could write its output. */
const freeBytesMin: number = 1024 * 1024;

/** The largest fraction of the time that may be spent on adding up the sizes of the data folder's files. */
const measuringShare = 0.05;

export interface DiskState {
  /** Why the data folder is unusable; `undefined` if it works. */
  readonly problem: string | undefined;
  /** The size of the file system, or the limit of the folder, at the last test. */
  readonly space: Pick<HostLoad, "disk">;
}

export class DiskWatch implements DiskState {
  readonly #dir: string;
  readonly #log: NodeLog;
  readonly #limitBytes: number | undefined;
  #usedBytes = 0;
  #measureAtMs = 0;
  #isTesting = false;
  #stopTimer: Cancel | undefined;
  problem: string | undefined;
  space: Pick<HostLoad, "disk"> = {};

  /** `limitBytes` is a quota that the file system does not show, such as the size limit of a Kubernetes `emptyDir`. */
  constructor(dir: string, log: NodeLog, limitBytes?: number) {
    this.#limitBytes = limitBytes;
    this.#dir = dir;
    this.#log = log;
  }

  start(clock: Clock): void {
    this.#stopTimer = clock.every(intervalMs, () => void this.#test(clock), true);
    void this.#test(clock);
  }

  close(): void {
    this.#stopTimer?.();
  }

  async #test(clock: Clock): Promise<void> {
    if (this.#isTesting) return;
    this.#isTesting = true;
    await this.#measure(clock);
    const problem = await this.#problem();
    this.#isTesting = false;
    if (problem === this.problem) return;
    this.problem = problem;
    if (problem === undefined) this.#log.info({}, "the data folder can be written again");
    else this.#log.error({ dataDir: this.#dir }, `this worker cannot run tasks: ${problem}`);
  }

  async #measure(clock: Clock): Promise<void> {
    const beganMs = clock.elapsedMs();
    if (this.#limitBytes === undefined || beganMs < this.#measureAtMs) return;
    this.#usedBytes = await usedBytesIn(this.#dir);
    this.#measureAtMs = beganMs + (clock.elapsedMs() - beganMs) / measuringShare;
  }

  #withinLimit(disk: HostLoad["disk"]): HostLoad["disk"] {
    const bytes = this.#limitBytes;
    if (bytes === undefined) return disk;
    const freeBytes = Math.min(Math.max(0, bytes - this.#usedBytes), disk?.freeBytes ?? bytes);
    return { bytes: Math.min(bytes, disk?.bytes ?? bytes), freeBytes };
  }

  async #problem(): Promise<string | undefined> {
    const stats = await statfs(this.#dir).catch(() => undefined);
    // Some file systems do not report a size.
    const disk = this.#withinLimit(
      stats === undefined || stats.blocks === 0
        ? undefined
        : { bytes: bytesOf(stats.blocks, stats.bsize), freeBytes: bytesOf(stats.bavail, stats.bsize) },
    );
    this.space = disk === undefined ? {} : { disk };
    const path = join(this.#dir, "write-test");
    try {
      await writeFile(path, "test").finally(() => rm(path, { force: true }).catch(() => undefined));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return code === "ENOSPC" ? fullDiskProblem : `its data folder cannot be written (${code})`;
    }
    return disk !== undefined && disk.freeBytes < freeBytesMin ? fullDiskProblem : undefined;
  }
}

/** Adds up the blocks of all files, like `du`. Files that are removed meanwhile are left out. */
async function usedBytesIn(dir: string): Promise<number> {
  let bytes = 0;
  for await (const entry of (await opendir(dir).catch(() => undefined)) ?? []) {
    const path = join(dir, entry.name);
    const stats = await lstat(path).catch(() => undefined);
    bytes += (stats?.blocks ?? 0) * 512 + (entry.isDirectory() ? await usedBytesIn(path).catch(() => 0) : 0);
  }
  return bytes;
}

/**
 * Converts blocks to bytes, capped at the largest safe integer. Network file systems report exabytes, which
 * the schema of a heartbeat would refuse.
 */
function bytesOf(blocks: number, blockBytes: number): number {
  return Math.min(blocks * blockBytes, Number.MAX_SAFE_INTEGER);
}

export const fullDiskProblem = "the disk of its data folder is full";
