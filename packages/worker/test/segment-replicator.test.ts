import type { ShuffleReply, ShuffleRequest } from "@fanfold/protocol";
import { type Clock, type LinkHandlers, listen, type Network, systemSurroundings } from "@fanfold/transport";
import { expect, test } from "vitest";
import { SegmentReplicator, unwrittenChunksMax } from "../src/shuffle/segment-replicator.js";
import { WorkerSnapshot } from "../src/shuffle/worker-snapshot.js";

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const attempt = { jobId: "job-1", stage: 0, task: 3, attempt: 1, epoch: 7 };
const snapshot = new WorkerSnapshot("w1", { epoch: () => 7, attempts: () => [], send: () => undefined });
/** A disk with one endless segment. */
const disk = {
  beginReading: async () => ({ segments: [{ attempt, bytes: 2 ** 40 }], problems: [] }),
  read: async () => new Uint8Array(1),
  close: async () => undefined,
};
const folders = { disk, newHandle: () => 0 } as never;

test("a copy waits longer for a silent receiver while the cluster is overloaded", async () => {
  let nowMs = 0;
  const dials: (number | undefined)[] = [];
  const looks: { readonly intervalMs: number; readonly call: () => void }[] = [];
  const every: Clock["every"] = (intervalMs, call) => {
    looks.push({ intervalMs, call });
    return () => undefined;
  };
  const clock = { ...systemSurroundings.clock, every, elapsedMs: () => nowMs };
  const dial = ({ slackMs }: Parameters<Network["dial"]>[0]): Promise<never> =>
    new Promise(() => dials.push(slackMs));
  const overloaded = { token: () => "token", slackMs: () => 15_000 };
  const replicator = new SegmentReplicator(
    overloaded,
    { clock, network: { listen, dial } },
    { folders, log: silent, snapshot },
  );
  let copies: unknown;
  void replicator.copy([attempt], { workerId: "w2", shuffleUrl: "ws://w2" }).then((all) => {
    copies = all;
  });
  await new Promise((resolve) => setImmediate(resolve));
  expect(dials).toEqual([15_000]);
  while (copies === undefined) {
    nowMs += looks[0]!.intervalMs;
    looks[0]!.call();
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect([copies, nowMs]).toEqual([[], 20_000]);
});

test("a copy does not run ahead of the receiver's disk", async () => {
  let parts = 0;
  let receiver: LinkHandlers<ShuffleReply> | undefined;
  const link = {
    get isOpen() {
      return parts < 1_000;
    },
    send: ({ type }: ShuffleRequest) => {
      if (type === "part") parts += 1;
    },
    drained: async () => undefined,
  };
  const dial = async (_address: unknown, _codec: unknown, handlers: LinkHandlers<ShuffleReply>) => {
    receiver = handlers;
    handlers.onMessage({ type: "holderHello", snapshots: [] });
    return link;
  };
  const clock = { ...systemSurroundings.clock, every: () => () => undefined };
  const replicator = new SegmentReplicator(
    { token: () => "token", slackMs: () => 0 },
    { clock, network: { dial } as never },
    { folders, log: silent, snapshot },
  );
  void replicator.copy([attempt], { workerId: "w2", shuffleUrl: "ws://w2" });
  for (const written of [0, 1, 2]) {
    await new Promise((resolve) => setImmediate(resolve));
    expect(parts).toBe(unwrittenChunksMax + written);
    receiver!.onMessage({ type: "written" });
  }
});
