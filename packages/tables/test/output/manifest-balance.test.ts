import { expect, test } from "vitest";
import type { NewFiles } from "../../src/output/output-site.js";
import { CommitObserver } from "../../src/output/updates/commit-state.js";
import { lostMark } from "../../src/output/updates/manifest-balance.js";
import { TableChange } from "../../src/output/updates/table-change.js";
import { all, always, listing, never, outOnDisk, put, requestOf, siteWith } from "./places.js";

const before = { once: { "job/": ["mon\t2", "tue\t4"] }, loads: { job: 3, "job/a": 2, other: 7 } };

test.each([
  [{ once: { "job/": ["mon\t2", "tue\t4", "wed\t6"] }, loads: { job: 4, other: 7 } }, undefined],
  [{ ...before, once: { "job/": ["mon\t2", "wed\t6"] } }, "a key of job/"],
  [{ loads: before.loads }, "a key of job/"],
  [{ ...before, loads: { job: 3, other: 8 } }, "the mark of other"],
  [{ once: before.once }, "the mark of other"],
])("after a load of the job, %j has lost %s", (after, lost) => {
  expect(lostMark(before, after, "job")).toBe(lost);
});

test("a manifest is completed only if each file that it drops was announced as replaced", async () => {
  const site = await siteWith(outOnDisk(), "a");
  await put(site.out, { _SUCCESS: { jobId: "z", files: listing("day=1/part-0.csv") } });
  const request = requestOf(site.out, "a", { mode: "replace-partitions" });
  const files = {
    async *list() {
      yield* listing("day=1/part-a-0.csv");
    },
  } as unknown as NewFiles;
  const change = await TableChange.of(site, request, files, await new CommitObserver(site, "a").look());
  await expect(all(change.text(always))).rejects.toThrow("would lose a file");
  await expect(all(change.text(never)), "a write that is not made").resolves.toBeDefined();
  expect(await all(change.replaced())).toEqual(["day=1/part-0.csv"]);
  expect(JSON.parse((await all(change.text(always))).join("")).files).toMatchObject([
    { name: "day=1/part-a-0.csv" },
  ]);
});
