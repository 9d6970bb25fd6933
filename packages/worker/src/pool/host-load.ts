/** What a worker's machine is up to, for people to see. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import type { HostLoad } from "@fanfold/protocol";
import { availableCores, memoryShare } from "./machine-share.js";

/** Reads a few small files; called every few heartbeats. */
export function readHostLoad(executorPids: readonly number[]): HostLoad {
  const executors = executorPids.reduce((sum, pid) => sum + rssOf(pid), 0);
  const memory = memoryShare();
  return {
    rssBytes: process.memoryUsage.rss() + executors,
    hostBytes: memory.bytes,
    hostAvailableBytes: memory.availableBytes,
    load1: loadavg()[0] ?? 0,
    cores: availableCores(),
  };
}

/**
 * Memory that a process holds, in bytes; 0 where it is unknown, or there is no such process any more.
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

const answersOfPs = new Map<number, { bytes: number; isAsked: boolean }>();
/** Nothing says when a process is no longer asked about. */
const answersMax = 1024;

/** For systems without /proc. Returns the last answer and asks for the next, because waiting would hold up the daemon. */
function rssByPs(pid: number): number {
  if (answersOfPs.size >= answersMax) answersOfPs.clear();
  const answer = answersOfPs.get(pid) ?? { bytes: 0, isAsked: false };
  answersOfPs.set(pid, answer);
  if (answer.isAsked) return answer.bytes;
  answer.isAsked = true;
  execFile("ps", ["-o", "rss=", "-p", String(pid)], (_, kilobytes) => {
    [answer.bytes, answer.isAsked] = [Number(kilobytes) * 1024 || 0, false];
  });
  return answer.bytes;
}

/** The machine is looked at every so many heartbeats. */
const beatsPerLook = 4;

/** What a heartbeat has to say of the machine: mostly nothing. */
export function everyFewBeats(
  read: ((executorPids: readonly number[]) => HostLoad) | undefined,
): (executorPids: readonly number[]) => { readonly load?: HostLoad } {
  let beats = 0;
  return (executorPids) => {
    const isDue = beats++ % beatsPerLook === 0;
    return isDue && read !== undefined ? { load: read(executorPids) } : {};
  };
}
