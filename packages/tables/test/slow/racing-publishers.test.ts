/** Two workers publish each job, and a store answers them in a seeded order. A real service reaches most of these orders too rarely for a test. */
import { delta, parquet } from "@fanfold/job";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { fileOf, recordsOf, temporaryFolder } from "../../../formats/test/files.js";
import { storesVariable } from "../../../stores/src/places/object-place.js";
import { ConditionalStore } from "../../../stores/test/memory-store.js";
import {
  commitPublication,
  type PublishRequest,
  planSplits,
  preparePublication,
  publish,
} from "../../src/index.js";
import { readTable, stagedJob } from "../delta-jobs.js";
import { jobWithNotes } from "../s3-jobs.js";
import { nightlyJob, rowsIn } from "../table-updates.js";

const scratch = temporaryFolder();
let store: ConditionalStore;
const table = delta({ fields: { id: "int32" } });
let cases = 0;

beforeAll(() => {
  vi.stubGlobal("openStore", () => store);
  vi.stubEnv(
    storesVariable,
    fileOf(scratch, "store.mjs", 'export default { scheme: "memory", open: openStore };'),
  );
});
afterAll(() => void vi.unstubAllEnvs());

async function notesIn(out: string): Promise<unknown[]> {
  const { reader } = parquet();
  const splits = await planSplits({ inputs: [out], reader, splitBytes: undefined });
  return (
    await recordsOf(
      reader,
      splits.flatMap(({ ranges }) => ranges),
    )
  ).map(({ record }) => record);
}

const afterFirstNight =
  (options: Partial<PublishRequest>, ...nights: string[]) =>
  async (out: string) => {
    await publish(await nightlyJob(out, ["mon a", "tue a"]));
    return Promise.all(nights.map((row) => nightlyJob(out, [row], options)));
  };

test.each<[string, (out: string) => Promise<PublishRequest[]>, (out: string) => Promise<unknown>, unknown]>([
  [
    "files that need a common schema",
    async (out) => [await jobWithNotes(out, [{ a: "x" }, { b: true }])],
    notesIn,
    [
      { id: 0, note: { a: "x", b: null } },
      { id: 1, note: { a: null, b: true } },
    ],
  ],
  ["a replacement", afterFirstNight({ force: true }, "tue b"), rowsIn, ["tue b"]],
  [
    "a replaced partition",
    afterFirstNight({ mode: "replace-partitions" }, "tue b"),
    rowsIn,
    ["mon a", "tue b"],
  ],
  [
    "two appends",
    afterFirstNight({ mode: "append" }, "tue b", "wed b"),
    rowsIn,
    ["mon a", "tue a", "tue b", "wed b"],
  ],
  [
    "two appends to a Delta table",
    (out) => Promise.all([1, 2].map((id) => stagedJob(out, table, [{ id }], { mode: "append" }))),
    async (out) => (await readTable(out, table)).map(({ id }) => id).sort(),
    [1, 2],
  ],
])("both workers succeed in publishing %s", async (_, stage, read, expected) => {
  const turns = fc.oneof(
    { arbitrary: fc.nat(2), weight: 40 },
    { arbitrary: fc.nat(30), weight: 6 },
    { arbitrary: fc.nat(600), weight: 1 },
  );
  for (const seed of seeds({ sample: 25, full: 300 })) {
    const out = `memory://bucket/out-${cases++}`;
    store = new ConditionalStore();
    const requests = await stage(out);
    const delays = await fc.sample(fc.noBias(turns), { seed, numRuns: 1000 });
    store.delayBy(() => delays.pop() ?? 0);
    const ends = await Promise.allSettled([...requests, ...requests].map((request) => publish(request)));
    delays.length = 0;
    expect(
      ends.flatMap((end) => (end.status === "rejected" ? String(end.reason) : [])).join(),
      `seed ${seed}`,
    ).toBe("");
    expect(await read(out), `seed ${seed}`).toEqual(expected);
  }
});

test("a worker that is overtaken within its lease does not undo the next job's append", async () => {
  for (let at = 1; ; at += 1) {
    store = new ConditionalStore();
    const out = `memory://bucket/out-${cases++}`;
    const [first, next] = await afterFirstNight({ mode: "append" }, "tue b", "wed b")(out);
    await preparePublication(first!);
    const { frozen, thaw } = store.freezeAt(at);
    const late = commitPublication(first!);
    if ((await Promise.race([frozen, late])) !== undefined) return expect(at).toBeGreaterThan(10);
    await commitPublication(first!);
    await publish(next!);
    thaw();
    await late;
    expect(await rowsIn(out), `frozen at request ${at}`).toEqual(["mon a", "tue a", "tue b", "wed b"]);
    expect(store.published()[`out-${cases - 1}/_SUCCESS`]!.text, `frozen at request ${at}`).toContain(
      "day=wed",
    );
  }
});
