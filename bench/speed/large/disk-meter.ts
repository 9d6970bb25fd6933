/** Samples the temporary disk space of a running command. */
import { lstatSync, readdirSync, readlinkSync, type Stats, statSync } from "node:fs";
import { join, sep } from "node:path";
import { performance } from "node:perf_hooks";

/** Listing thousands of files takes time from the command, so the meter rests this many times as long as it worked. */
const restFactor = 30;

export class DiskMeter {
  readonly #temp: string;
  readonly #output: string;
  readonly #samples: { readonly tempBytes: number; readonly outputBytes: number }[] = [];
  #nextSampleMs = 0;

  /** Takes real paths: the command's `TMPDIR`, and a folder that has only its output and what it stages for that. */
  constructor(temp: string, output: string) {
    this.#temp = temp;
    this.#output = output;
  }

  sample(pids: Iterable<number>): void {
    const startMs = performance.now();
    if (startMs < this.#nextSampleMs) return;
    const tempBytes = bytesIn(this.#temp) + deletedBytes(pids, [this.#temp, this.#output]);
    this.#samples.push({ tempBytes, outputBytes: bytesIn(this.#output) });
    this.#nextSampleMs = startMs + restFactor * (performance.now() - startMs);
  }

  /** Returns the peak in bytes, once the command has ended. Files beside the output count where they exceed its final size. */
  finish(): number {
    const finalBytes = bytesIn(this.#output);
    return this.#samples.reduce(
      (peak, { tempBytes, outputBytes }) => Math.max(peak, tempBytes + Math.max(0, outputBytes - finalBytes)),
      0,
    );
  }
}

function bytesIn(path: string): number {
  const stats = unlessGone(() => lstatSync(path));
  if (stats === undefined) return 0;
  if (!stats.isDirectory()) return allocatedBytes(stats);
  const names = unlessGone(() => readdirSync(path)) ?? [];
  return names.reduce((sum, name) => sum + bytesIn(join(path, name)), 0);
}

/** A file that is deleted while it is open keeps its space, but only /proc lists it. */
function deletedBytes(pids: Iterable<number>, folders: readonly string[]): number {
  const bytesByInode = new Map<number, number>();
  for (const pid of pids)
    for (const descriptor of unlessGone(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      const link = `/proc/${pid}/fd/${descriptor}`;
      const path = unlessGone(() => readlinkSync(link));
      if (!path?.endsWith(" (deleted)") || !folders.some((folder) => path.startsWith(folder + sep))) continue;
      const stats = unlessGone(() => statSync(link));
      if (stats !== undefined) bytesByInode.set(stats.ino, allocatedBytes(stats));
    }
  return [...bytesByInode.values()].reduce((sum, bytes) => sum + bytes, 0);
}

function allocatedBytes({ blocks }: Stats): number {
  return blocks * 512;
}

/** Files and processes vanish while they are listed. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
