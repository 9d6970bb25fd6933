/** The lock of an output in a store without conditional writes. */
import { setImmediate } from "node:timers/promises";
import type { StoredObject } from "@fanfold/stores";
import { expect, it } from "vitest";
import { MemoryStore } from "../../stores/test/memory-store.js";
import { writeConditionally } from "../src/output/objects/conditional-write.js";

const create = (store: MemoryStore, text: string, version?: string) =>
  writeConditionally(store, {
    key: "lock",
    bytes: Buffer.from(text),
    version,
    scratchPrefix: "scratch/",
    jobId: crypto.randomUUID(),
    isRunning: async (jobId) => jobId !== "ended",
  });

async function keysOf(store: MemoryStore) {
  const keys: string[] = [];
  for await (const page of store.list("")) keys.push(...page.map(({ key }) => key));
  return keys;
}

class CountingStore extends MemoryStore {
  readonly holders: string[] = [];

  override async write(key: string, bytes: Uint8Array): Promise<void> {
    if (key === "lock") this.holders.push(String(bytes));
    await super.write(key, bytes);
  }
}

it.each([1, 2, 3, 4, 5, 6, 7])(
  "is written once, although one writer stalls after its request %d",
  async (request) => {
    const store = new CountingStore();
    const { frozen, thaw } = store.freezeAt(request);
    const first = create(store, "first");
    await frozen;
    const others = ["second", "third"].map((text) => create(store, text));
    // The others get as far as they can without a timer.
    await setImmediate();
    thaw();
    await Promise.all([first, ...others]);
    expect(store.holders).toHaveLength(1);
    expect(await keysOf(store)).toEqual(["lock"]);
  },
);

it("is replaced only by a writer that has seen its version", async () => {
  const store = new CountingStore();
  await create(store, "a");
  await Promise.all([create(store, "b", "a"), create(store, "b", "a"), create(store, "c", "other")]);
  expect(store.holders).toEqual(["a", "b"]);
});

it("is taken in spite of an old claim, and of one whose job has ended", async () => {
  class DatedStore extends CountingStore {
    override async *list(prefix: string): AsyncGenerator<StoredObject[]> {
      for await (const page of super.list(prefix))
        yield page.map((each) => ({ ...each, modifiedMs: each.key.endsWith("dead") ? 1_000 : 90_000 }));
    }
  }
  const store = new DatedStore();
  for (const jobId of ["dead", "ended"])
    await store.write(`lock-claim-${crypto.randomUUID()}-${jobId}`, Buffer.alloc(0));
  await create(store, "a");
  expect(await keysOf(store)).toEqual(["lock"]);
});
