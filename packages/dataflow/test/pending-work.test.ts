import { describe, expect, test } from "vitest";
import { PendingWork } from "../src/task/pending-work.js";

/** A process in which nothing happens but what the test says. */
class Process {
  nowMs = 0;
  resources: readonly string[] = ["Timeout", "TCPSocketWrap"];
  collections = 0;
  collectionMs = 0;
  /** Until then something can reach the task. */
  reachedUntilMs = 0;
  mayCallLate = true;
  givenUp = 0;
  signsOfLife = 0;
  readonly #target = {};

  readonly work = new PendingWork({
    elapsedMs: () => this.nowMs,
    pause: async (delayMs) => {
      this.nowMs += delayMs;
    },
    resources: () => this.resources,
    collectGarbage: () => {
      this.collections += 1;
      this.nowMs += this.collectionMs;
    },
  });

  /** How long the end of a task takes. */
  async end(signal: AbortSignal = new AbortController().signal): Promise<number> {
    const startMs = this.nowMs;
    const deref = (): object | undefined => (this.nowMs < this.reachedUntilMs ? this.#target : undefined);
    await this.work.ended({
      reach: { deref } as WeakRef<object>,
      signal,
      mayCallLate: () => this.mayCallLate,
      onWaiting: () => {
        this.signsOfLife += 1;
      },
      onGivenUp: () => {
        this.givenUp += 1;
      },
    });
    return this.nowMs - startMs;
  }
}

function started(): Process {
  const process = new Process();
  process.work.begin();
  return process;
}

describe("the end of a task", () => {
  test("costs nothing where only the process's own resources are open", async () => {
    const process = started();
    process.reachedUntilMs = Number.POSITIVE_INFINITY;
    expect(await process.end()).toBe(0);
    expect(process.collections).toBe(0);
  });

  test("costs a collection where a connection is open that can reach nothing of it", async () => {
    const process = started();
    process.resources = [...process.resources, "TCPSocketWrap"];
    expect(await process.end()).toBe(0);
    expect(process.collections).toBe(1);
  });

  test("costs no collection if user code has had neither emit nor the context", async () => {
    const process = started();
    process.resources = [...process.resources, "Timeout"];
    process.mayCallLate = false;
    await process.end();
    expect(process.collections).toBe(0);
  });

  test("waits for what can still call, with signs of life", async () => {
    const process = started();
    process.resources = [...process.resources, "Timeout"];
    process.reachedUntilMs = 3_000;
    expect(await process.end()).toBeGreaterThanOrEqual(3_000);
    expect(process.signsOfLife).toBeGreaterThan(5);
    expect(process.givenUp).toBe(0);
  });

  test("is not taken for quiet since the process has closed something of its own", async () => {
    const process = started();
    process.resources = ["TCPSocketWrap"];
    process.work.begin();
    process.resources = ["TCPSocketWrap", "Timeout"];
    process.reachedUntilMs = 1_000;
    expect(await process.end()).toBeGreaterThanOrEqual(1_000);
  });

  test("waits in vain once in the life of a process", async () => {
    const process = started();
    process.resources = [...process.resources, "TCPSocketWrap"];
    process.reachedUntilMs = Number.POSITIVE_INFINITY;
    const firstMs = await process.end();
    expect(firstMs).toBeGreaterThanOrEqual(10_000);
    expect(firstMs).toBeLessThan(11_000);
    expect(await process.end()).toBe(0);
    expect(process.givenUp).toBe(1);
  });

  test("does not wait when the attempt is to stop", async () => {
    const process = started();
    process.resources = ["TCPSocketWrap", "TCPSocketWrap"];
    process.reachedUntilMs = Number.POSITIVE_INFINITY;
    expect(await process.end(AbortSignal.abort())).toBeLessThan(10);
  });

  test("takes a twentieth of the time at most, however large the heap and short the tasks", async () => {
    const process = started();
    process.resources = ["TCPSocketWrap", "TCPSocketWrap"];
    process.collectionMs = 200;
    for (let task = 0; task < 1_000; task++) {
      process.nowMs += 50;
      await process.end();
    }
    expect(process.collections).toBeGreaterThan(5);
    expect(process.collections * process.collectionMs).toBeLessThan(0.06 * process.nowMs);
  });

  test("is looked at in any case where a timer was set, or another connection opened", async () => {
    const process = started();
    process.collectionMs = 200;
    for (const opened of ["Timeout", "TCPSocketWrap", "TCPSocketWrap"]) {
      process.resources = [...process.resources, opened];
      process.reachedUntilMs = process.nowMs + 1_000;
      expect(await process.end()).toBeGreaterThanOrEqual(1_000);
    }
  });
});
