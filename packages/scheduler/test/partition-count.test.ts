import { type Plan, taskCount } from "@fanfold/job";
import { expect, it } from "vitest";
import { partitionCountOf } from "../src/index.js";
import { digest, from, joining, reader, specOf } from "./plans.js";

const mebibyte = 2 ** 20;
const map = { ...joining.stages[1]!, id: 0, input: { type: "splits", source: 0 } } as const;
const planOf = (more: object): Plan => ({
  digest,
  stages: [map, reader(1, [from(0)], { output: { type: "sink" }, ...more })],
});

function countOf(splits: number, bytes: number, { slots = 2, stage = {}, options = {}, cached = 0 } = {}) {
  const spec = specOf(planOf({ coalesces: true, ...stage }));
  const range = { path: "/in", start: 0, end: bytes, fileBytes: bytes, modifiedMs: 0 };
  const { reducers: _, ...usual } = spec.options;
  const all = { ...usual, memoryBytes: 256 * mebibyte, ...options };
  const listed = Array.from({ length: splits }, () => ({ ranges: [range] }));
  return partitionCountOf({ ...spec, options: all }, listed, { slots, cached: cached || undefined });
}

it("an input that fits the memory of its slots has two partitions per slot", () => {
  expect(countOf(16, 32 * mebibyte)).toEqual({ partitions: 4 });
  expect(countOf(2_000, 128 * mebibyte, { slots: 1_000 })).toEqual({ partitions: 2_000 });
  expect(countOf(0, 0)).toEqual({ partitions: 4 });
});

it("a larger one has a partition for each half of a task's memory, whatever the slots", () => {
  expect(countOf(128, 80 * mebibyte)).toEqual({ partitions: 80, coalescesUpTo: 20 });
  expect(countOf(128, 80 * mebibyte, { slots: 30 })).toEqual({ partitions: 80 });
  expect(countOf(8_000, 128 * mebibyte, { slots: 1 })).toEqual({ partitions: 8_000, coalescesUpTo: 32 });
});

it("slices stay worth fetching, and partitions have a limit", () => {
  expect(countOf(100_000, mebibyte).partitions).toBe(64);
  expect(countOf(32_768, 3_000 * mebibyte).partitions).toBe(16_384);
  expect(countOf(32_768, 3_000 * mebibyte, { slots: 10_000 }).partitions).toBe(20_000);
});

it("a given number is kept, and so are the few of a job whose files could not be coalesced", () => {
  const large = (given: object) => countOf(128, 80 * mebibyte, given);
  expect(large({ options: { reducers: 3 } })).toEqual({ partitions: 3 });
  expect(large({ cached: 6, options: { incremental: true } })).toEqual({ partitions: 6 });
  expect(large({ options: { incremental: true } })).toEqual({ partitions: 4 });
  expect(large({ stage: { coalesces: undefined } })).toEqual({ partitions: 4 });
});

it("a stored plan keeps its sample of eight splits", () => {
  const sample = { ...map, input: { type: "splitSample", tasksMax: 8 } } as const;
  expect(taskCount(sample, { sources: [200], partitions: 40 })).toBe(8);
});
