/** A run finds the lock of a job that has stopped. Tests that wait for a holder are in the isolated files. */
import { utimesSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { checkStoppedJob, type PublishRequest } from "../../src/index.js";
import { removeAbandoned } from "../../src/output/updates/abandoned-jobs.js";
import { type Held, type Holder, lockHolder } from "../../src/output/updates/commit-state.js";
import { noteDecision } from "../../src/output/updates/decided-commit.js";
import { hasStopped, OutputLock } from "../../src/output/updates/output-lock.js";
import { finishCommittedJob } from "../../src/output/updates/stopped-job.js";
import { deadOwner, entriesOf, listing, liveOwner, outOnDisk, put, requestOf, siteWith } from "./places.js";

afterEach(() => void vi.useRealTimers());

const origin = { asked: "inbox", names: [["inbox"]], found: "tue" };
const changed = { ...origin, found: "tue and wed" };
const appendOf = (own: typeof origin) =>
  ({ mode: "append", basis: { tables: [], sinks: [], origin: own } }) as const;
const shared = { ...appendOf(origin), hasSinks: true } as const;
const [dead, silent, ofCluster] = [{ owner: deadOwner() }, { owner: liveOwner }, {}];

/** Returns an output whose lock the job `a` has not renewed for half an hour. The job `b` is about to commit. */
async function stoppedAt(holder: Partial<Holder>, decided?: Partial<PublishRequest>, manifest?: object) {
  const site = await siteWith(outOnDisk(), "a", "b");
  // On a disk, only an update keeps its lock when its staging is removed.
  await site.staging.setNote("a", "update", "");
  await site.lock.swap("a", JSON.stringify({ jobId: "a", after: [], ...holder }), undefined);
  const renewed = new Date(Date.now() - 30 * 60_000);
  utimesSync(join(site.out, ".fanfold-lock/a"), renewed, renewed);
  if (decided) await noteDecision(site, requestOf(site.out, "a", decided));
  if (manifest) await put(site.out, { _SUCCESS: { mode: "append", origin, ...manifest } });
  return site;
}

test.each<[string | undefined, number, number | undefined, boolean]>([
  [liveOwner, 59_999, 0, false],
  [liveOwner, 60_000, 0, true],
  [undefined, 0, 20 * 60_000, false],
  [undefined, 0, 20 * 60_000 + 1, true],
  [undefined, 0, undefined, false],
  ["1 another-host", 0, 20 * 60_000, false],
  [dead.owner, 0, 0, true],
])(
  "the holder %s, silent for %d ms with a lock of the age %s, has stopped: %s",
  (owner, silentMs, ageMs, isStopped) => {
    vi.useFakeTimers({ toFake: ["Date"] });
    const note = { modifiedMs: ageMs === undefined ? 0 : Date.now() - ageMs };
    expect(hasStopped({ jobId: "a", owner, after: [], note } as unknown as Held, silentMs)).toBe(isStopped);
  },
);

describe("before its first task, an append whose files have changed", () => {
  test.each<[string, Partial<Holder>, Partial<PublishRequest> | undefined, object | undefined, RegExp]>([
    ["a dead job has committed", dead, undefined, { jobId: "a" }, /job a stopped .* after it had/],
    ["a silent job has decided", silent, shared, { jobId: "z" }, /job a stopped .* before its plain files/],
    [
      "a cluster's job has failed",
      ofCluster,
      { ...shared, hasFailed: true },
      undefined,
      /job a .* before its/,
    ],
    [
      "an earlier holder has committed",
      { after: ["y", "z"] },
      undefined,
      { jobId: "z" },
      /job z .* after it/,
    ],
    ["the same, below a dead one", { ...dead, after: ["z"] }, undefined, { jobId: "z" }, /job z .* after it/],
  ])("asks if %s", async (_, holder, decided, manifest, message) => {
    const { out } = await stoppedAt(holder, decided, manifest);
    await expect(checkStoppedJob(out, { origin: changed })).rejects.toMatchObject({
      code: "OUTPUT_CONFLICT",
      message: expect.stringMatching(message),
    });
    for (const known of [origin, { ...origin, asked: "other" }])
      await checkStoppedJob(out, { origin: known });
  });

  test.each<[string, Partial<Holder>, Partial<PublishRequest> | undefined, object | undefined]>([
    ["a cluster will finish its job", ofCluster, shared, undefined],
    ["a cluster's job has committed", ofCluster, shared, { jobId: "a" }],
    ["a dead job has not decided", dead, undefined, { jobId: "z" }],
    ["a dead job has no other output", dead, appendOf(origin), undefined],
  ])("goes on if %s", async (_, holder, decided, manifest) => {
    const { out } = await stoppedAt(holder, decided, manifest);
    await expect(checkStoppedJob(out, { origin: changed })).resolves.toBeUndefined();
  });
});

describe("the next commit", () => {
  async function takeOver(site: Awaited<ReturnType<typeof stoppedAt>>, options: Partial<PublishRequest>) {
    const finished: [jobId: string, isDead: boolean][] = [];
    const commitOther = async ({ jobId }: PublishRequest, isDead: boolean) =>
      finished.push([jobId, isDead]) > 0;
    const lock = new OutputLock(site, requestOf(site.out, "b", { commitOther, ...options }));
    return { finished, held: (await lock.during(async (state) => state)).lock };
  }

  const once = { name: "job", key: "tue", knownBy: "folder" } as const;

  test.each<
    [string, Partial<Holder>, Partial<PublishRequest> | undefined, Partial<PublishRequest>, unknown[]]
  >([
    ["undoes an undecided job", ofCluster, undefined, {}, []],
    ["finishes a cluster's append", ofCluster, shared, appendOf(origin), [["a", false]]],
    [
      "undoes it once the cluster lists it as failed",
      ofCluster,
      shared,
      { ...appendOf(origin), failedJobs: ["a"] },
      [],
    ],
    [
      "finishes it if only others have failed",
      ofCluster,
      shared,
      { ...appendOf(origin), failedJobs: ["z"] },
      [["a", false]],
    ],
    ["undoes the silent append that it repeats", silent, shared, appendOf(origin), []],
    ["finishes a dead append with other rows", dead, shared, {}, [["a", true]]],
    ["follows an answer", dead, shared, { ...appendOf(changed), recover: ["finish=a"] }, [["a", true]]],
    ["finishes a dead job with a key", dead, { ...appendOf(origin), once }, {}, [["a", true]]],
    ["finishes a silent replacement", silent, { force: true }, {}, [["a", false]]],
    ["undoes a dead replacement", dead, { force: true }, {}, []],
  ])("%s, and ends that job before it takes the lock", async (_, holder, decided, options, finished) => {
    const site = await stoppedAt(holder, decided);
    expect(await takeOver(site, options)).toMatchObject({ finished, held: { jobId: "b", after: ["a"] } });
    expect(await site.staging.exists("a")).toBe(false);
  });

  test.each([
    [undefined, "before its plain files"],
    [{ jobId: "a" }, "after it had appended"],
  ])("changes nothing if the facts do not decide (manifest: %j)", async (manifest, text) => {
    const site = await stoppedAt(dead, shared, manifest);
    await expect(takeOver(site, appendOf(changed))).rejects.toThrow(text);
    expect([(await lockHolder(site))?.jobId, await site.staging.exists("a")]).toEqual(["a", true]);
  });

  test.each([
    ["a process, which may be run again", silent, ["z", "a"]],
    ["a cluster, which reports its success", ofCluster, []],
  ])("knows what may follow a job without a staging that belongs to %s", async (_, holder, after) => {
    const site = await stoppedAt({ ...holder, after: ["z"] });
    await site.staging.remove("a");
    expect((await takeOver(site, {})).held?.after).toEqual(after);
  });
});

test.each([
  ["a", ["new"], undefined],
  ["z", ["new", "old"], "a"],
])(
  "a run without tasks cleans up for the holder only if that has committed (manifest of %s)",
  async (jobId, left, holder) => {
    const site = await stoppedAt(silent, undefined, { jobId, origin: undefined });
    const _PENDING = { jobId: "a", mode: "replace-partitions", files: listing("new"), replaces: ["old"] };
    await put(site.out, { _PENDING, new: "", old: "" });
    await finishCommittedJob(site.out);
    const files = entriesOf(site.out).filter((name) => !/^[._]/.test(name));
    expect([files, (await lockHolder(site))?.jobId]).toEqual([left, holder]);
  },
);

test.each<[string, Partial<PublishRequest>, object | undefined, boolean, string | undefined]>([
  ["removes a dead append that has published nothing", appendOf(origin), undefined, false, undefined],
  ["leaves one whose other outputs have its rows", shared, undefined, true, "a"],
  ["keeps the lock of one that has committed, for its rerun", shared, { jobId: "a" }, false, "a"],
])("the check of a destination %s", async (_, decided, manifest, isStaged, holder) => {
  const site = await stoppedAt(dead, decided, manifest);
  await removeAbandoned(site);
  expect([await site.staging.exists("a"), (await lockHolder(site))?.jobId]).toEqual([isStaged, holder]);
});
