/** Measures the load of a worker's machine, for display. */
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import type { HostLoad } from "@fanfold/protocol";
import { diskOf } from "@fanfold/records";
import { memoryShare } from "./machine-share.js";

/**
 * Returns the machine's memory and CPU load. It only reads a few small files, and is called every few
 * heartbeats.
 */
export function readHostLoad(executorPids: readonly number[]): HostLoad {
  const executors = executorPids.reduce((sum, pid) => sum + rssOf(pid), 0);
  const memory = memoryShare();
  return {
    rssBytes: process.memoryUsage.rss() + executors,
    hostBytes: memory.bytes,
    hostAvailableBytes: memory.availableBytes,
    load1: loadavg()[0] ?? 0,
    cores: availableParallelism(),
  };
}

/** Returns the load for an embedded worker, of which the scheduler needs only the room in its folder. */
export function loadOfFolder(dir: string): HostLoad {
  const { bytes, freeBytes = 0 } = diskOf(dir);
  // Network file systems may report more than a heartbeat can carry.
  const isKnown = bytes !== undefined && Number.isSafeInteger(bytes);
  return { ...readHostLoad([]), ...(isKnown && { disk: { bytes, freeBytes } }) };
}

/**
 * Returns a process's resident memory in bytes; 0 if it is unknown or the process is gone.
 *
 * Read from `status`, which counts in kB: `statm` counts in pages, whose size differs between machines (proc(5)).
 */
export function rssOf(pid: number): number {
  if (process.platform !== "linux" && process.platform !== "win32") return rssByPs(pid);
  try {
    return Number(/^VmRSS:\s*(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) * 1024;
  } catch {
    return 0;
  }
}

/** Returns the processes that a process has started, at any depth; none on systems without Linux's /proc. */
export function descendantsOf(pid: number): readonly number[] {
  try {
    // Each thread lists its own children.
    return readdirSync(`/proc/${pid}/task`)
      .flatMap((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [])
      .flatMap((child) => [Number(child), ...descendantsOf(Number(child))]);
  } catch {
    return [];
  }
}

const answersOfPs = new Map<number, { bytes: number; isAsked: boolean }>();
/**
 * The cache of `ps` results is cleared at this size, because nothing removes the entries of ended processes.
 */
const answersMax = 1024;

/**
 * Returns a process's resident memory from `ps`, on systems without /proc. It returns the previous
 * measurement and starts the next, because waiting for `ps` would hold up the daemon.
 */
function rssByPs(pid: number): number {
  if (answersOfPs.size >= answersMax) answersOfPs.clear();
  const answer = answersOfPs.getOrInsert(pid, { bytes: 0, isAsked: false });
  if (answer.isAsked) return answer.bytes;
  answer.isAsked = true;
  execFile("ps", ["-o", "rss=", "-p", String(pid)], (_, kilobytes) => {
    [answer.bytes, answer.isAsked] = [Number(kilobytes) * 1024 || 0, false];
  });
  return answer.bytes;
}

/** The load is measured once per this many heartbeats. */
const beatsPerLook = 4;

/** Returns a function that supplies a heartbeat's `load` field. Most calls return an empty object. */
export function everyFewBeats(
  read: ((executorPids: readonly number[]) => HostLoad) | undefined,
): (executorPids: readonly number[]) => { readonly load?: HostLoad } {
  let beats = 0;
  return (executorPids) => {
    const isDue = beats++ % beatsPerLook === 0;
    return isDue && read !== undefined ? { load: read(executorPids) } : {};
  };
}
