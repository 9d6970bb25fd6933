import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MemoryBudget, memoryShares } from "../src/memory-budget.js";

test("a use gets its share, or what the earlier ones have left", () => {
  const memory = new MemoryBudget(1600);
  memory.reserveBytes(300);
  expect(memory.reserve("keyTable").bytes).toBe(800);
  expect(memory.reserve("shuffleBuffer", 1 / 2).bytes).toBe(400);
  expect(memory.reserve("merge").bytes).toBe(100);
  expect(memory.freeBytes).toBe(0);
});

test("a use gets an eighth of its share if nothing is left", () => {
  const memory = new MemoryBudget(1600);
  memory.reserveBytes(1600);
  expect(memory.reserve("merge").bytes).toBe(100);
});

test("a reservation grows only into free memory, and frees what it gives up", () => {
  const memory = new MemoryBudget(1000);
  const [merge, reader, writer] = [memory.reserve("merge"), memory.open(), memory.open()];
  expect([reader.tryResize(400), writer.tryResize(101), writer.bytes]).toEqual([true, false, 0]);
  merge.resize(100);
  expect([writer.tryResize(500), writer.tryResize(501)]).toEqual([true, false]);
  reader.resize(2000);
  expect([writer.tryResize(10), memory.freeBytes]).toEqual([true, -1110]);
});

test("readers and writers never change the size of a buffer", async () => {
  const uses = Object.keys(memoryShares) as (keyof typeof memoryShares)[];
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom(...uses), fc.nat(2000))), (steps) => {
      const [quiet, busy] = [new MemoryBudget(4096), new MemoryBudget(4096)];
      for (const [use, bytes] of steps) {
        busy.open().resize(bytes);
        expect(busy.reserve(use).bytes).toBe(quiet.reserve(use).bytes);
      }
    }),
  );
});
