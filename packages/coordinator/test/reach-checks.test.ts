import { systemSurroundings } from "@fanfold/transport";
import { expect, it } from "vitest";
import { ReachChecks } from "../src/workers/reach-checks.js";

/** Returns the workers that count as edge when all have joined, and again after the network was repaired. */
function edgesOf(ids: readonly string[], reaches: (from: string, to: string) => boolean): string[][] {
  const workers = ids.map((id) => ({
    workerId: id,
    name: id,
    slots: 1,
    hostId: id,
    shuffleUrl: `ws://${id}`,
  }));
  const asked: [string, string][] = [];
  let nowMs = 0;
  const checks = new ReachChecks({
    clock: { ...systemSurroundings.clock, elapsedMs: () => nowMs },
    workers: () => workers,
    send: (from, { probe }) => asked.push([from, probe]),
    onChange: () => undefined,
  });
  for (const worker of workers) checks.joined(worker);
  return [reaches, () => true].map((isReached) => {
    nowMs += 3_000;
    checks.tick();
    for (const [from, probe] of asked.splice(0))
      checks.answered(from, {
        type: "probed",
        probe,
        step: "reach",
        clockMs: 0,
        unreached: isReached(from, probe) ? [] : ["no"],
      });
    checks.tick();
    return ids.filter((id) => checks.isEdge(id));
  });
}

it("finds two machines behind one NAT, although they reach each other", () => {
  const reaches = (from: string, to: string): boolean => to === "server" || from !== "server";
  expect(edgesOf(["office1", "office2", "server"], reaches)).toEqual([["office1", "office2"], []]);
});

it("does not believe a worker that reaches nobody", () => {
  const reaches = (from: string, to: string): boolean => from !== "broken" && to !== "broken";
  expect(edgesOf(["a", "broken", "b"], reaches)).toEqual([["broken"], []]);
});
