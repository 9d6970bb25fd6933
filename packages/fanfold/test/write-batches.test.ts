import { setImmediate } from "node:timers/promises";
import { definePipeline, from, jsonLines, saveAll } from "fanfold";
import { testJob } from "fanfold/testing";
import { expect, it, vi } from "vitest";

it("an awaited chain writes once, in order, and gives equal batches keys of their own", async () => {
  const batches = new Map<string, string[]>();
  const write = vi.fn((batch: string[], { idempotencyKey }: { idempotencyKey: string }) =>
    batches.set(idempotencyKey, batch),
  );
  const chain = from(["a", "long", "a", "long", "a"]).writeBatches("save", write, { size: 2 });
  expect([(await chain).rows, (await chain).rows, write.mock.calls.length]).toEqual([5, 5, 3]);
  expect([(await saveAll({ chain })).rows, write.mock.calls.length]).toEqual([5, 6]);
  expect([...batches.values()]).toEqual([["a", "long"], ["a", "long"], ["a"]]);
});

it.each([{}, { rateLimit: { limit: 1_000, per: "1s" as const } }])(
  "later batches wait for a retry and for its halves: %o",
  async (more) => {
    const tried: string[] = [];
    await from([..."abcdef"]).writeBatches(
      "save",
      (batch) => {
        tried.push(batch.join(""));
        if (tried.at(-1) === "cd") throw new Error("too large");
      },
      { size: 2, retries: 1, ...more },
    );
    expect(tried).toEqual(["ab", "cd", "cd", "c", "d", "ef"]);
  },
);

it("fails if a batch that has timed out is written after a later one", async () => {
  let finish: ((value: unknown) => void) | undefined;
  const write = ([n]: number[]): unknown =>
    finish === undefined
      ? new Promise((resolve) => {
          finish = resolve;
        })
      : n === 2 && setImmediate(finish(n));
  const chain = from([1, 2]).writeBatches("save", write, { size: 1, timeout: "10ms" });
  await expect(chain.run()).rejects.toThrow("after its timeout");
});

it("a refused row fails the run, or is skipped", async () => {
  const written: number[] = [];
  const chain = from([1, 2, 3, 2, 5]).writeBatches(
    "save",
    (batch) => (batch.includes(2) ? Promise.reject(new Error("no")) : written.push(...batch)),
    { size: 4 },
  );
  expect(await chain.run({ skipBadRecords: 2, onWarning: () => undefined })).toMatchObject({
    rows: 3,
    skippedRecords: 2,
  });
  expect(written).toEqual([1, 3, 5]);
  await expect(chain.run()).rejects.toThrow(/"save" threw .* at row 2/);
});

it.each([{ cache: { version: "1" } }, { onError: () => 0 }])("refuses %o", async (option) => {
  await expect(
    from([1])
      .writeBatches("save", String, { size: 1, ...option })
      .run(),
  ).rejects.toThrow(`it takes no ${Object.keys(option)}`);
});

it("testJob gives the rows, and calls nothing", async () => {
  const call = vi.fn();
  const pipeline = definePipeline({
    name: "test",
    inputs: { rows: jsonLines<number>() },
    plan: ({ rows }) => ({ saved: rows.writeBatches("save", call, { size: 2, open: call }) }),
  });
  expect((await testJob(pipeline, { records: { rows: [3, 1, 3] } })).outputs.saved).toEqual([3, 1, 3]);
  expect(call).not.toHaveBeenCalled();
});
