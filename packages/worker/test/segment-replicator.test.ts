import { fileURLToPath } from "node:url";
import { type Clock, listen, type Network, systemSurroundings } from "@fanfold/transport";
import { expect, test } from "vitest";
import { SegmentReplicator } from "../src/shuffle/segment-replicator.js";
import { WorkerSnapshot } from "../src/shuffle/worker-snapshot.js";

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const attempt = { jobId: "job-1", stage: 0, task: 3, attempt: 1, epoch: 7 };
const snapshot = new WorkerSnapshot("w1", { epoch: () => 7, attempts: () => [], send: () => undefined });

test("a copy waits longer for a silent receiver while the cluster is overloaded", async () => {
  const path = fileURLToPath(import.meta.url);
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
    silent,
    snapshot,
  );
  let copies: unknown;
  void replicator.copy([{ attempt, path }], { workerId: "w2", shuffleUrl: "ws://w2" }).then((all) => {
    copies = all;
  });
  expect(dials).toEqual([15_000]);
  while (copies === undefined) {
    nowMs += looks[0]!.intervalMs;
    looks[0]!.call();
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect([copies, nowMs]).toEqual([[], 20_000]);
});
