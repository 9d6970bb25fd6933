/** The pool between callers and processes that are played by hand, in virtual time. */
import { setImmediate } from "node:timers/promises";
import type { Clock } from "@fanfold/transport";
import { beforeEach, expect, it } from "vitest";
import {
  checkMs,
  patienceMs,
  processesMax,
  type StartStorage,
  StoragePool,
  silentChecksMax,
} from "../src/daemon/storage-pool.js";
import { CallChannel } from "../src/remote-calls.js";

interface Played {
  readonly paths: string[];
  isKilled: boolean;
  pulse(): void;
  exit(how: string): void;
}

let played: Played[];
let pool: StoragePool;
let nowMs: number;
let canStart: boolean;
let release: () => void;
const timers = new Set<{ dueMs: number; readonly everyMs: number; readonly call: () => void }>();

beforeEach(async () => {
  [played, nowMs, canStart] = [[], 0, true];
  timers.clear();
  const gate = new Promise<void>((resolve) => {
    release = resolve;
  });
  const start: StartStorage = ({ onMessage, onExit }) => {
    const own: Played = {
      paths: [],
      isKilled: false,
      pulse: () => onMessage({ type: "pulse", lockWaits: [] }),
      exit: onExit,
    };
    const access = async (path: string): Promise<void> => {
      own.paths.push(path);
      if (path === "hangs") await gate;
      if (path === "absent") throw Object.assign(new Error("no such file"), { code: "ENOENT" });
    };
    const channel = new CallChannel(onMessage, { access });
    played.push(own);
    queueMicrotask(() => (canStart ? own.pulse() : onExit("exited with code 1")));
    return {
      send: (message) => channel.take(message),
      isHanging: () => false,
      kill: () => void Object.assign(own, { isKilled: true }),
    };
  };
  const timer = (repeats: boolean) => (ms: number, call: () => void) => {
    const own = { dueMs: nowMs + ms, everyMs: repeats ? ms : Number.POSITIVE_INFINITY, call };
    timers.add(own);
    return () => void timers.delete(own);
  };
  const clock: Clock = {
    nowMs: () => nowMs,
    elapsedMs: () => nowMs,
    after: timer(false),
    every: timer(true),
  };
  const log = (): void => undefined;
  pool = new StoragePool(start, { clock, log: { debug: log, info: log, warn: log, error: log } });
  await setImmediate();
});

async function pass(ms: number, times = 1): Promise<void> {
  for (let time = 0; time < times; time += 1) {
    await setImmediate();
    nowMs += ms;
    for (const timer of [...timers].filter(({ dueMs }) => dueMs <= nowMs)) {
      timer.dueMs += timer.everyMs;
      timer.call();
    }
  }
  await setImmediate();
}

it("serves the short calls of many jobs with one process, and passes on the codes of errors", async () => {
  await Promise.all(["a", "b", "c"].map((job) => pool.of(job).access(job)));
  await expect(pool.of("a").access("absent")).rejects.toMatchObject({ code: "ENOENT" });
  await pass(patienceMs);
  expect(played).toHaveLength(1);
});

it("keeps a job's calls in order in one process, gives other jobs another, and ends that when it is idle", async () => {
  const calls = [pool.of("a").access("hangs"), pool.of("b").access("b"), pool.of("a").access("later")];
  await pass(patienceMs);
  await calls[1];
  expect(played.map(({ paths }) => paths)).toEqual([["hangs", "later"], ["b"]]);
  release();
  await pass(checkMs, 3);
  expect(played.map(({ isKilled }) => isKilled)).toEqual([false, true]);
});

it("shares a process that still answers when it may start no more", async () => {
  for (let job = 0; job < processesMax; job += 1) void pool.of(`j${job}`).access("hangs");
  await pass(patienceMs, processesMax);
  played[5]!.pulse();
  await Promise.all([pool.of("last").access("last"), pass(patienceMs)]);
  expect([played.length, played[5]!.paths]).toEqual([processesMax, ["hangs", "last"]]);
});

it("repeats a call once if its process dies", async () => {
  const call = pool.of("a").access("hangs");
  played[0]!.exit("was killed by SIGKILL");
  await pass(patienceMs);
  expect(played[1]!.paths).toEqual(["hangs"]);
  played[1]!.exit("exited with code 7");
  await expect(call).rejects.toThrow("storage process exited with code 7");
});

it("fails a call if no process starts", async () => {
  canStart = false;
  played[0]!.exit("exited with code 1");
  await Promise.all([expect(pool.of("a").access("a")).rejects.toThrow("exited"), pass(patienceMs, 2)]);
});

it("waits for a process that shows signs of life, and gives up one that is blocked for five minutes", async () => {
  const failure = expect(pool.of("a").access("hangs")).rejects.toThrow("has not answered for 300 s");
  await pass(checkMs, silentChecksMax);
  played[0]!.pulse();
  await pass(checkMs, silentChecksMax);
  expect(played[0]!.isKilled).toBe(false);
  await Promise.all([pass(checkMs), failure]);
  expect(played[0]!.isKilled).toBe(true);
});
