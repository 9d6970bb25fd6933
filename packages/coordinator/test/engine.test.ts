import type { Command } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { splits } from "../../scheduler/test/driver.js";
import { spec } from "../../scheduler/test/specs.js";
import { Engine } from "../src/engine.js";
import { MemoryLog } from "../src/log/memory-log.js";

it("logs which workers have left after draining, so that every replica knows", () => {
  const proposed: Command[] = [];
  const log = new MemoryLog("c1");
  log.propose = (command) => void proposed.push(command);
  const engine = new Engine({
    log,
    epoch: 1,
    clock: { nowMs: () => 10, elapsedMs: () => 0 },
    perform: () => undefined,
  });
  for (const workerId of ["w1", "w2"]) {
    const worker = { workerId, name: workerId, slots: 1, hostId: "h", shuffleUrl: "" };
    log.table.apply({ type: "fleetChanged", atMs: 1, joined: [workerId], left: [] });
    engine.handle({ type: "workerJoined", worker, running: [], heldJobs: [] });
    engine.handle({ type: "workerDraining", workerId });
  }
  engine.handle({ type: "workerLost", workerId: "w1" });
  engine.handle({ type: "workerLost", workerId: "w2", isDrained: true });
  const command = proposed[0]!;
  engine.handle({ type: "decided", index: 1, command, events: log.table.apply(command) });
  const change = { type: "fleetChanged", atMs: 10, joined: [] };
  expect(proposed).toEqual([
    { ...change, left: ["w1"] },
    { ...change, left: ["w2"], drained: ["w2"] },
  ]);
});

it("measures durations by the monotonic clock, and stamps commands by the system's", () => {
  const proposed: Command[] = [];
  const log = new MemoryLog("c1");
  log.propose = (command) => void proposed.push(command);
  log.table.apply({ type: "jobSubmitted", jobId: "j", atMs: 1, spec: spec(1, 0) });
  log.table.apply({
    type: "jobPlanned",
    jobId: "j",
    atMs: 1,
    from: 0,
    splits: splits(1),
    isLast: true,
    partitions: 0,
  });
  log.table.apply({ type: "fleetChanged", atMs: 1, joined: ["away"], left: [] });
  const time = { wallMs: 7_200_000, elapsedMs: 0 };
  const clock = { nowMs: () => time.wallMs, elapsedMs: () => time.elapsedMs };
  const engine = new Engine({ log, epoch: 2, clock, perform: () => undefined });
  engine.handle();
  // The wait for the worker of the last term neither ends with a step forward, nor grows with a step back.
  Object.assign(time, { wallMs: 10_800_000, elapsedMs: 1_000 });
  engine.handle();
  expect(proposed).toEqual([]);
  Object.assign(time, { wallMs: 3_600_000, elapsedMs: 3_000 });
  engine.handle();
  expect(proposed).toEqual([{ type: "fleetChanged", atMs: 3_600_000, joined: [], left: ["away"] }]);
});
