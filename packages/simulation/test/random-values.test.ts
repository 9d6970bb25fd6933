import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { Simulation } from "../src/simulate.js";

it("fills all bytes of the elements in getRandomValues", async () => {
  const simulation = await Simulation.prepare(join(import.meta.dirname, "fixtures/wide-draws.ts"), {});
  onTestFinished(() => simulation.close());
  expect(readFileSync(join(simulation.expectedDir, "isWide/part-00000.jsonl"), "utf8")).toBe("true\n");
});
