import type { Command } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { Engine } from "../src/engine.js";
import { MemoryLog } from "../src/memory-log.js";

it("logs which workers have left after draining, so that every replica knows", () => {
  const proposed: Command[] = [];
  const log = new MemoryLog("c1");
  log.propose = (command) => void proposed.push(command);
  const engine = new Engine({ log, epoch: 1, nowMs: () => 10, perform: () => undefined });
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
