import { getHeapSpaceStatistics } from "node:v8";
import { collectGarbage } from "@fanfold/dataflow";
import { defineJob, textLines, tsv } from "@fanfold/job";
import type { DaemonToExecutor, ExecutorToDaemon } from "@fanfold/protocol";
import { encodeValue } from "@fanfold/records";
import { type Link, systemSurroundings } from "@fanfold/transport";
import { describe, expect, it } from "vitest";
import { Executor, ownMeans } from "../src/executor/executor.js";
import { type Heap, HeapCollector } from "../src/executor/heap-collector.js";

const mebibyte = 1024 * 1024;

/** A heap whose collections take so long, and leave so much. */
class FakeHeap implements Heap {
  bytes = 0;
  atMs = 0;
  collections = 0;
  readonly leftBytes: number;
  readonly collectionMs: number;

  constructor(leftBytes: number, collectionMs: number) {
    this.bytes = leftBytes;
    this.leftBytes = leftBytes;
    this.collectionMs = collectionMs;
  }

  oldBytes = (): number => this.bytes;
  elapsedMs = (): number => this.atMs;
  collect = (): void => {
    this.collections += 1;
    this.atMs += this.collectionMs;
    this.bytes = this.leftBytes;
  };

  /** So many tasks of a second, each of which leaves so much behind. */
  run(tasks: number, garbageBytes: number): void {
    const collector = new HeapCollector(this, this);
    for (let task = 0; task < tasks; task++) {
      this.bytes += garbageBytes;
      this.atMs += 1_000;
      collector.tidy();
    }
  }
}

describe("the heap of an executor", () => {
  it("is collected between tasks once these have left enough behind", () => {
    const heap = new FakeHeap(6 * mebibyte, 5);
    heap.run(20, mebibyte);
    expect(heap.collections).toBe(5);
  });

  it("is left alone while it grows by little of what it holds", () => {
    const heap = new FakeHeap(400 * mebibyte, 5);
    heap.run(20, mebibyte);
    expect(heap.collections).toBe(0);
  });

  it("is collected the more rarely the longer that takes", () => {
    const heap = new FakeHeap(6 * mebibyte, 500);
    heap.run(1_000, 100 * mebibyte);
    expect(heap.collections).toBeGreaterThan(5);
    expect(heap.collections * heap.collectionMs).toBeLessThan(0.01 * heap.atMs);
  });

  it("gives back what a task has kept for a while", () => {
    const oldBytes = (): number =>
      getHeapSpaceStatistics().find((space) => space.space_name === "old_space")!.space_used_size;
    // What is young and alive moves to the old generation in a collection, so it has to be there before.
    collectGarbage();
    const collector = new HeapCollector(systemSurroundings.clock);
    const before = oldBytes();
    (() => {
      const kept: unknown[] = [];
      for (let i = 0; i < 1_000_000; i++) kept.push({ i });
      // The young generation of Node 24 could hold most of them.
      collectGarbage();
      expect(kept).toHaveLength(1_000_000);
    })();
    expect(oldBytes()).toBeGreaterThan(before + 20 * mebibyte);
    collector.tidy();
    expect(oldBytes()).toBeLessThan(before + 4 * mebibyte);
  });
});

/** An executor whose attempts have no more to do than this. */
function runTask(task: () => Promise<unknown>): Promise<readonly string[]> {
  const job = defineJob({
    name: "t",
    input: textLines(),
    map(line, emit) {
      emit(line, 1);
    },
    output: tsv(),
  });
  return new Promise((resolve) => {
    const order: string[] = [];
    const link = { send: (message: ExecutorToDaemon) => order.push(message.type) };
    const executor = new Executor(link as unknown as Link<ExecutorToDaemon>, () => undefined, {
      ...ownMeans,
      loadJob: () => Promise.resolve(job),
      runTask: task as never,
      tidy: () => resolve([...order, "tidy"]),
    });
    const attempt = { jobId: "j", stage: 0, task: 0, attempt: 1, epoch: 1 };
    const assignment = { kind: "sample", attempt, jobName: "t", params: encodeValue({}), options: {} };
    executor.take({ type: "run", assignment, bundlePath: "" } as unknown as DaemonToExecutor);
  });
}

describe("an executor", () => {
  it("tidies up once it has told how an attempt ended, well or not", async () => {
    expect(await runTask(async () => ({ outputs: [], counters: {}, metrics: {} }))).toEqual([
      "finished",
      "tidy",
    ]);
    expect(await runTask(() => Promise.reject(new Error("no")))).toEqual(["failed", "tidy"]);
  });
});
