import { delta } from "@fanfold/job";
import { expect, test, vi } from "vitest";
import { ServiceError } from "../../../stores/src/requests/service-error.js";
import { ConditionalStore } from "../../../stores/test/memory-store.js";
import { discardDestination, type PublishRequest, preparePublication, publish } from "../../src/index.js";
import { stagedJob } from "../delta-jobs.js";
import { nightlyJob, rowsIn } from "../table-updates.js";
import { crashAt, entriesOf, outInStore, storeAt } from "./places.js";

const force = { force: true, keepsNames: true };

/** The jobs of this table upload their files a minute apart. */
async function oldTable(ranksByStart = true) {
  const out = outInStore();
  const store = Object.assign(storeAt(out), { ranksByStart, nowMs: Date.now() });
  const job = (rows: string[], options: Partial<PublishRequest> = force, afterMs = 60_000) => {
    store.nowMs += afterMs;
    return nightlyJob(out, rows, options);
  };
  await publish(await job(["mon old"]));
  return { out, store, job };
}

const overtakers: [string, string[], Partial<PublishRequest>][] = [
  ["wrote one of its names", ["mon quick"], force],
  ["wrote the old bytes again", ["mon old"], force],
  ["removed one of its names", ["wed quick"], force],
  ["replaced one of its partitions", ["mon quick"], { mode: "replace-partitions" }],
];

test.each(overtakers)("on AWS, a run fails and changes nothing if a later one %s", async (_, rows, how) => {
  const { out, job } = await oldTable();
  const slow = await job(["mon slow", "tue slow"]);
  await publish(await job(rows, how));
  const conflict = { code: "OUTPUT_CONFLICT", details: { published: "" } };
  await expect(preparePublication({ ...slow, hasSinks: true })).rejects.toMatchObject(conflict);
  await expect(publish(slow)).rejects.toMatchObject(conflict);
  await discardDestination(out, slow.jobId);
  expect([await rowsIn(out), entriesOf(out).length]).toEqual([rows, 2]);
});

/** The store's times are whole seconds, and the note of an upload may be written after the later upload has begun. */
test.each([0, -1_000])(
  "it also changes nothing if the time of the later write is %i ms after its note",
  async (ms) => {
    const { out, job } = await oldTable();
    const slow = await job(["mon slow", "tue slow"]);
    await publish(await job(["mon quick"], force, ms));
    await expect(publish(slow)).rejects.toThrow(`has not changed ${out}`);
    await discardDestination(out, slow.jobId);
    expect(await rowsIn(out)).toEqual(["mon quick"]);
  },
);

test.each(overtakers)(
  "where the last completion wins, it succeeds if a later one %s",
  async (_, rows, how) => {
    const { out, job } = await oldTable(false);
    const slow = await job(["mon slow", "tue slow"]);
    await publish(await job(rows, how));
    await publish(slow);
    expect([await rowsIn(out), entriesOf(out).length]).toEqual([["mon slow", "tue slow"], 3]);
  },
);

test.each([
  [["wed c"], force],
  [["tue c"], { mode: "replace-partitions" }],
] as const)(
  "it also fails early if one run has written its name, and %j with %j has removed it",
  async (rows, how) => {
    const { out, job } = await oldTable();
    const slow = await job(["tue slow"]);
    await publish(await job(["tue b"]));
    await publish(await job([...rows], how));
    await expect(publish(slow)).rejects.toThrow(`has not changed ${out}`);
    expect(await rowsIn(out)).toEqual(rows);
  },
);

test("overlapping runs that commit in the order of their uploads both succeed", async () => {
  const { out, job } = await oldTable();
  const [first, second] = [await job(["mon a"]), await job(["mon b", "tue b"])];
  await publish(first);
  await publish(second);
  expect(await rowsIn(out)).toEqual(["mon b", "tue b"]);
});

test("so does a run that begins its uploads during another's commit, within the same second", async () => {
  const { out, job } = await oldTable();
  const first = await job(["mon a"]);
  await expect(publish(first, crashAt("announce"))).rejects.toThrow("crashed");
  const second = await job(["mon b"], force, 0);
  await publish(first);
  await publish(second);
  expect(await rowsIn(out)).toEqual(["mon b"]);
});

test("an append does not overtake a run", async () => {
  const { out, job } = await oldTable();
  const slow = await job(["mon slow"]);
  await publish(await job(["mon quick"], { mode: "append" }));
  await publish(slow);
  expect(await rowsIn(out)).toEqual(["mon slow"]);
});

test.each(["write", "remove"] as const)("a %s by another program never ends in a success", async (method) => {
  const { out, store, job } = await oldTable();
  const slow = await job(["mon slow", "tue slow"]);
  await store[method]("out/sales/day=mon/part-00000.csv", Buffer.from("item\nforeign\n"));
  await expect(publish(slow)).rejects.toThrow("Run this job again to complete");
  await discardDestination(out, slow.jobId);
  await expect(rowsIn(out)).rejects.toThrow();
  await publish(await job(["mon again"]));
  expect(await rowsIn(out)).toEqual(["mon again"]);
});

test("a store that keeps no owners can still be written", async () => {
  const { out, store, job } = await oldTable();
  const begin = store.beginUpload.bind(store);
  store.beginUpload = (key) => begin(key, undefined as never);
  await publish(await job(["mon new"]));
  expect(await rowsIn(out)).toEqual(["mon new"]);
});

test.each([
  [403, false, false],
  [403, true, true],
  [504, false, true],
])(
  "a Delta commit that ends with %d (after a retry: %s) may still arrive: %s",
  async (status, isRetry, mayArrive) => {
    const store = new ConditionalStore();
    const request = await stagedJob(outInStore(store), delta({ fields: { id: "int32" } }), [{ id: 1 }]);
    vi.spyOn(store, "writeIf").mockImplementation(async (...given: unknown[]) => {
      if (isRetry) await (given[3] as () => Promise<void>)();
      throw new ServiceError("failed", { status, code: "", endpoint: "" });
    });
    const { details } = await publish(request).catch((error) => error);
    expect([details.published, details.unanswered]).toEqual(["", mayArrive ? request.out : undefined]);
  },
);
