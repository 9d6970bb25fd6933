/** How a job learns that another one is dead, has decided to commit, or has overtaken it. */
import { hostname } from "node:os";
import { csv } from "@fanfold/job";
import { currentStoreRun, inStoreRun } from "@fanfold/stores";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { discardDestination, type PublishRequest, prepareDestination } from "../../src/index.js";
import { cleanUp, removeAbandoned } from "../../src/output/updates/abandoned-jobs.js";
import { isOnlyOutput } from "../../src/output/updates/commit-rules.js";
import { lockHolder } from "../../src/output/updates/commit-state.js";
import { decisionOf, forgetDecision, noteDecision } from "../../src/output/updates/decided-commit.js";
import { disownJob, isOwnerGone, machineId, ownJob } from "../../src/output/updates/job-owner.js";
import { checkNotOvertaken } from "../../src/output/updates/overtaken-job.js";
import { discardAt, isBelow, removeUncounted } from "../../src/output/updates/pending-update.js";
import {
  basisOf,
  deadOwner,
  entriesOf,
  listing,
  liveOwner,
  outInStore,
  places,
  put,
  requestOf,
  siteWith,
  warningLog,
} from "./places.js";
import "../table-kinds.js";

describe("the owner of a job", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["Date", "setInterval", "clearInterval"] }));
  afterEach(() => void vi.useRealTimers());

  test("on this machine is gone once its process is, whatever the age of its note", () => {
    expect(isOwnerGone({ text: deadOwner(), modifiedMs: Date.now() })).toBe(true);
    // Unless the tests run as root, process 1 is another user's.
    for (const text of [liveOwner, `1 ${machineId()}`])
      expect(isOwnerGone({ text, modifiedMs: 0 })).toBe(false);
  });

  test("anywhere else is gone after more than an hour of silence", () => {
    for (const text of [`${deadOwner()}-other`, `x${liveOwner}`, "nobody"]) {
      const isGoneAfter = (ms: number) => isOwnerGone({ text, modifiedMs: Date.now() - ms });
      expect([isGoneAfter(3_600_000), isGoneAfter(3_600_001)], text).toEqual([false, true]);
    }
  });

  test("is identified by more than the host name on Linux, where containers share that name", () => {
    expect(machineId().replace(hostname(), "host")).toMatch(
      process.platform === "linux" ? /^host [\da-f]{12}$/ : /^host$/,
    );
  });

  test("renews its note with the variables of the run that began the job", async () => {
    const site = await siteWith(outInStore(), "a");
    const variables = { AWS_ENDPOINT_URL: "http://127.0.0.1:1" };
    await inStoreRun(() => ownJob(site, site.out, "a"), { variables });
    const used: unknown[] = [];
    vi.spyOn(site.staging, "setOwner").mockImplementation(
      async () => void used.push(currentStoreRun()?.variables),
    );
    await vi.advanceTimersByTimeAsync(300_000);
    disownJob(site.out, "a");
    expect(used).toEqual([variables]);
  });

  test("renews its note every five minutes, until the job's staging is gone", async () => {
    const site = await siteWith(outInStore(), "a");
    const ownerAfter = async (ms: number) => {
      await vi.advanceTimersByTimeAsync(ms);
      return (await site.staging.owner("a"))?.text;
    };
    await ownJob(site, site.out, "a");
    await site.staging.setOwner("a", "stale");
    expect([await ownerAfter(299_999), await ownerAfter(1)]).toEqual(["stale", liveOwner]);
    await site.staging.remove("a");
    expect([await ownerAfter(300_000), vi.getTimerCount()]).toEqual([undefined, 0]);
  });

  test("keeps one timer for each output, until the job ends there", async () => {
    const [one, other] = [outInStore(), outInStore()];
    for (const out of [one, one, other]) await prepareDestination(out, "a", true);
    expect(vi.getTimerCount()).toBe(2);
    await discardDestination(one, "a");
    expect(vi.getTimerCount()).toBe(1);
  });
});

describe.each(places)("cleaning up %s", (_, newOut) => {
  test("removes the staging of dead jobs only", async () => {
    const site = await siteWith(newOut(), "cluster", "dead", "live");
    await site.staging.setOwner("dead", deadOwner());
    await site.staging.setOwner("live", liveOwner);
    await removeAbandoned(site);
    expect([...(await site.staging.jobs())].sort()).toEqual(["cluster", "live"]);
  });

  test("warns of a job that it cannot remove, and goes on to the next", async () => {
    const [site, { warn, warnings }] = [await siteWith(newOut(), "a", "b"), warningLog()];
    for (const jobId of "ab") await site.staging.setOwner(jobId, deadOwner());
    vi.spyOn(site.staging, "remove").mockRejectedValueOnce(new Error("denied"));
    await removeAbandoned(site, warn);
    const left = await site.staging.jobs();
    expect(warnings).toEqual([
      `UPKEEP_INCOMPLETE: job ${left} was killed, and its files at ${site.out} could not be removed: denied`,
    ]);
  });

  test.each([
    [
      "frees the lock of a dead job that has not committed",
      deadOwner,
      { jobId: "old", mode: "append" },
      undefined,
    ],
    [
      "frees the lock of a dead job that has replaced partitions",
      deadOwner,
      { jobId: "a", mode: "replace-partitions" },
      undefined,
    ],
    [
      "keeps the lock of a dead job that has appended, for its rerun to find",
      deadOwner,
      { jobId: "a", mode: "append", origin: { asked: "tue" } },
      "a",
    ],
    ["keeps the lock of a live job", () => liveOwner, { jobId: "old" }, "a"],
  ])("%s", async (_, owner, manifest, holder) => {
    const site = await siteWith(newOut(), "a");
    await site.staging.setNote("a", "update", "");
    await site.lock.swap("a", JSON.stringify({ jobId: "a", owner: owner() }), undefined);
    await put(site.out, { _SUCCESS: manifest });
    await removeAbandoned(site);
    expect((await lockHolder(site))?.jobId).toBe(holder);
  });

  test("completes a further folder only if the job has published its main one", async () => {
    const [site, further] = [await siteWith(newOut(), "a"), newOut()];
    await put(further, { _PENDING: { jobId: "a", main: site.out } });
    for (const [jobId, manifest] of [
      ["old", "_PENDING"],
      ["a", "_SUCCESS"],
    ]) {
      await put(site.out, { _SUCCESS: { jobId, folders: [further] } });
      await cleanUp(site, "a");
      expect(entriesOf(further)).toEqual([manifest]);
    }
  });

  const update = { jobId: "a", mode: "append", files: listing("new", "../outside"), replaces: ["old"] };

  test.each([
    ["the new files of an update that has not committed", { jobId: "b" }, "old"],
    ["the replaced files of one that has", { jobId: "a" }, "new"],
    ["the replaced files also after a later commit", { jobId: "b", earlierJobs: ["a"] }, "new"],
  ])("removes %s, and nothing outside the output", async (_, manifest, kept) => {
    const site = await siteWith(newOut(), "a");
    await put(site.out, { old: "", new: "", "../outside": "", _SUCCESS: manifest, _PENDING: update });
    await discardAt(site, "a");
    expect(entriesOf(site.out)).toEqual(["../outside", "_SUCCESS", kept]);
  });

  test("keeps the list of an update that is another job's, or whose files cannot be removed", async () => {
    const site = await siteWith(newOut());
    await put(site.out, { new: "", _PENDING: update });
    await discardAt(site, "b");
    expect(await removeUncounted(site, "b")).toBe(false);
    vi.spyOn(site, "removeFiles").mockRejectedValueOnce(new Error("denied"));
    await expect(discardAt(site, "a")).rejects.toThrow("denied");
    expect(entriesOf(site.out)).toEqual(["_PENDING", "new"]);
  });

  test("ignores a failure if another worker has done the work", async () => {
    const site = await siteWith(newOut());
    await put(site.out, { new: "", _PENDING: update });
    vi.spyOn(site, "removeFiles").mockImplementationOnce(() =>
      discardAt(site, "a").then(() => Promise.reject(new Error("gone"))),
    );
    await discardAt(site, "a");
    expect(entriesOf(site.out)).toEqual([]);
  });
});

test("only a whole segment of two dots leads out of an output", () => {
  expect(
    ["..", "../a", "a/..", "a/../b", "a\\..\\b", "..a", "a..", "a../b", "a/..b"].filter(isBelow),
  ).toEqual(["..a", "a..", "a../b", "a/..b"]);
});

describe.each(places)("a decision to commit %s", (_, newOut) => {
  test("holds the request without its bulky and local parts, under the reader's path", async () => {
    const site = await siteWith(newOut(), "a");
    await noteDecision(
      site,
      requestOf("/mounted/elsewhere", "a", {
        mode: "append",
        tasks: [{ stage: "map", index: 0, attempt: 1, outputs: [] }],
        tables: [{ name: "sales", writer: csv().writer }],
        basis: { ...basisOf(1, 2), tables: [{ root: "/t", version: 3, isRead: true }] },
        recordsDir: "/local",
      }),
    );
    expect(await decisionOf(site, "a")).toEqual({
      ...requestOf(site.out, "a", { mode: "append", basis: basisOf(1, 2) }),
      tables: [{ name: "sales", writer: {} }],
    });
    await forgetDecision(site, "a");
    expect(await site.staging.note("a", "decision")).toBeUndefined();
  });

  test("does not count if a crash has left it empty", async () => {
    const site = await siteWith(newOut(), "a");
    await site.staging.setNote("a", "decision", "");
    expect(await decisionOf(site, "a")).toBeUndefined();
  });
});

test("a decision that reaches a store after the job's end does not count", async () => {
  const site = await siteWith(outInStore());
  await noteDecision(site, requestOf(site.out, "a"));
  expect(await decisionOf(site, "a")).toBeUndefined();
});

test("further folders, sinks and Delta tables count as other outputs of a job", () => {
  const jobs = [
    {},
    { others: [] },
    { main: "/m" },
    { others: ["/o"] },
    { hasSinks: true },
    { tableFolders: ["t/"] },
  ];
  expect(jobs.filter((job) => isOnlyOutput(requestOf("/out", "a", job)))).toEqual([{}, { others: [] }]);
});

test.each(places)(
  "a job %s is overtaken only if one other job has replaced this folder and a committed one",
  async (_, newOut) => {
    const [out, theirs, own, empty] = [newOut(), newOut(), newOut(), newOut()];
    await put(out, { _SUCCESS: { jobId: "old" }, _PENDING: { jobId: "b" } });
    await put(theirs, { _SUCCESS: { jobId: "b" } });
    await put(own, { _PENDING: { jobId: "a" } });
    const check = (options: Partial<PublishRequest>) =>
      checkNotOvertaken(requestOf(out, "a", { force: true, others: [own, theirs], ...options }));
    for (const options of [{}, { others: [], foldersBefore: [theirs] }])
      await expect(check(options)).rejects.toMatchObject({
        code: "OUTPUT_CONFLICT",
        message: `job b has replaced ${theirs} and ${out} while this job published; they keep the rows of that job`,
        details: { path: out, published: "" },
      });
    for (const options of [
      { force: false },
      { jobId: "b" },
      { others: [own, empty] },
      { out: empty, others: [empty] },
    ])
      await expect(check(options)).resolves.toBeUndefined();
  },
);
