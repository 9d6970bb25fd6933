import { describe, expect, test, vi } from "vitest";
import { MemoryStore } from "../../../stores/test/memory-store.js";
import {
  commitPublication,
  currentLockWaits,
  discardDestination,
  type PublishRequest,
  publish,
} from "../../src/index.js";
import type { OutputSite } from "../../src/output/output-site.js";
import { mayAnnounce as isTurn } from "../../src/output/updates/commit-rules.js";
import { type Holder, lockHolder } from "../../src/output/updates/commit-state.js";
import { decisionOf } from "../../src/output/updates/decided-commit.js";
import { OutputLock, releaseLock } from "../../src/output/updates/output-lock.js";
import { nightlyJob, rowsIn } from "../table-updates.js";
import { pauses } from "./pauses.js";
import {
  crashAt,
  deadOwner,
  entriesOf,
  freezeAfter,
  listing,
  liveOwner,
  outInStore,
  places,
  put,
  requestOf,
  siteWith,
  storeAt,
  textAt,
  warningLog,
} from "./places.js";

const lockOf = (site: OutputSite, jobId: string, options: Partial<PublishRequest> = {}) =>
  new OutputLock(site, requestOf(site.out, jobId, options));

/** Returns undefined only if the job was not allowed to act. */
async function take(...job: Parameters<typeof lockOf>): Promise<Holder | undefined> {
  let taken: Holder | undefined;
  await lockOf(...job).during(async ({ lock }) => {
    taken = lock;
    return undefined;
  });
  return taken;
}

const holderOf = async (site: OutputSite) => (await lockHolder(site))?.jobId;
const failing = () => Promise.reject(new Error("refused"));
const stopped = (jobId: string, out: string, how: string) =>
  `COMMIT_REPORT: job ${jobId} stopped while it published to ${out}; this job has ${how}`;

async function ageLock({ lock }: OutputSite, ageMs = 21 * 60_000): Promise<void> {
  vi.setSystemTime(Math.floor((await lock.read())!.modifiedMs) + ageMs);
}

describe.each(places)("the lock of an output %s", (_, newOut) => {
  const twoJobs = () => siteWith(newOut(), "a", "b");

  test("is taken at once if it is free, and is kept until its own job releases it", async () => {
    const site = await twoJobs();
    await site.staging.setOwner("a", liveOwner);
    expect(await take(site, "a")).toMatchObject({ jobId: "a", owner: liveOwner, after: [] });
    expect(await take(site, "a"), "a second worker").toMatchObject({ jobId: "a" });
    await releaseLock(site, "b");
    expect(await holderOf(site)).toBe("a");
    await releaseLock(site, "a");
    expect([await holderOf(site), pauses.totalMs]).toEqual([undefined, 0]);
  });

  test("makes a second job wait, which is reported until that job has it", async () => {
    const site = await twoJobs();
    await take(site, "a");
    pauses.onPause = () => {
      expect(currentLockWaits()).toEqual([{ jobId: "b", out: site.out, heldBy: "a" }]);
      return pauses.totalMs === 1_000 && releaseLock(site, "a");
    };
    expect(await take(site, "b")).toMatchObject({ jobId: "b", after: [] });
    expect([pauses.totalMs, currentLockWaits(), await site.staging.exists("a")]).toEqual([1_000, [], true]);
  });

  test("goes to only one of two jobs that have both found it free", async () => {
    const site = await twoJobs();
    for (const jobId of ["a", "b"]) await site.lock.swap(jobId, JSON.stringify({ jobId }), undefined);
    expect(await holderOf(site)).toBe("a");
  });

  test("goes to only one of two jobs that take it from the same holder", async () => {
    const site = await siteWith(newOut(), "a", "b", "c");
    await take(site, "a");
    const seen = await site.lock.read();
    for (const jobId of ["b", "c", "a"]) await site.lock.swap(jobId, JSON.stringify({ jobId }), seen);
    expect(await holderOf(site)).toBe("b");
  });

  test("is tried again after a pause if a write has had no effect, but not after an error", async () => {
    const site = await twoJobs();
    vi.spyOn(site.lock, "swap").mockImplementationOnce(failing).mockResolvedValueOnce();
    await expect(take(site, "a")).rejects.toThrow("refused");
    expect([(await take(site, "a"))?.jobId, pauses.totalMs]).toEqual(["a", 250]);
  });

  test("is not taken by a job that has ended, which leaves nothing behind", async () => {
    const site = await siteWith(newOut());
    expect([await take(site, "a"), entriesOf(site.out)]).toEqual([undefined, []]);
  });

  test("is no longer awaited by a job that is cancelled", async () => {
    const site = await twoJobs();
    await take(site, "a");
    pauses.onPause = () => site.staging.remove("b");
    expect([await take(site, "b"), await holderOf(site), pauses.totalMs]).toEqual([undefined, "a", 250]);
  });

  test("is given up, with the update, by a worker whose job has ended meanwhile", async () => {
    const site = await siteWith(newOut(), "a");
    await lockOf(site, "a", { mode: "append" }).during(async () => {
      await site.staging.remove("a");
      await put(site.out, { new: "", _PENDING: { jobId: "a", mode: "append", files: listing("new") } });
      return undefined;
    });
    expect(entriesOf(site.out)).toEqual([]);
  });

  test.each([
    [9_999, false],
    [10_000, true],
  ])("after %d ms of work is renewed: %s", async (ms, isRenewed) => {
    const site = await twoJobs();
    await take(site, "a");
    const before = await site.lock.read();
    await lockOf(site, "a").during(async () => void vi.advanceTimersByTime(ms));
    expect((await site.lock.read())!.text !== before!.text).toBe(isRenewed);
    expect([await holderOf(site), vi.getTimerCount()]).toEqual(["a", 0]);
  });

  test("is not renewed by a job that has lost it", async () => {
    const site = await twoJobs();
    await lockOf(site, "a").during(async () => {
      await site.lock.swap("b", '{"jobId":"b"}', await site.lock.read());
      vi.advanceTimersByTime(10_000);
      return undefined;
    });
    expect((await site.lock.read())?.text).toBe('{"jobId":"b"}');
  });

  test("is held during the job's last check, whose failure prevents the change", async () => {
    const [site, act] = [await twoJobs(), vi.fn()];
    const checkUnderLock = async () => Promise.reject(new Error(`held by ${await holderOf(site)}`));
    await expect(lockOf(site, "a", { checkUnderLock }).during(act)).rejects.toThrow("held by a");
    expect(act).not.toHaveBeenCalled();
  });

  test("leaves a failed replacement for others to finish only if the job has further outputs", async () => {
    const site = await twoJobs();
    await expect(lockOf(site, "a").during(failing)).rejects.toThrow("refused");
    expect(await decisionOf(site, "a")).toBeUndefined();
    await expect(lockOf(site, "a", { hasSinks: true }).during(failing)).rejects.toThrow("refused");
    expect(await decisionOf(site, "a")).toMatchObject({ jobId: "a" });
  });

  test("lets only its holder announce, and not over the unfinished work of another job", async () => {
    const site = await twoJobs();
    const mayAnnounce = async (jobId: string) => isTurn(await lockOf(site, jobId).observer.look(), jobId);
    expect(await mayAnnounce("a")).toBe(false);
    await take(site, "a");
    expect([await mayAnnounce("a"), await mayAnnounce("b")]).toEqual([true, false]);
    for (const [pending, expected] of [
      [{ jobId: "a", mode: "append" }, true],
      [{ jobId: "b" }, false],
      [{ jobId: "ended" }, true],
      [{ jobId: "../no id" }, true],
      [{ jobId: "ended", mode: "append" }, false],
    ] as const) {
      await put(site.out, { _PENDING: pending });
      expect(await mayAnnounce("a"), JSON.stringify(pending)).toBe(expected);
    }
  });

  test("goes back to a running job that has lost it in the middle of an update", async () => {
    const site = await twoJobs();
    await put(site.out, { _PENDING: { jobId: "a", mode: "append" } });
    const holders: unknown[] = [];
    pauses.onPause = async () => {
      holders.push(await lockHolder(site));
      await discardDestination(site.out, "a");
    };
    expect([await take(site, "b"), holders[0]]).toMatchObject([{ jobId: "b" }, { jobId: "a", after: [] }]);
  });

  test.each([
    ["undoes an update", { mode: "append" }, {}, [false, false]],
    ["removes a spare list of files", {}, { _SUCCESS: { jobId: "ended" } }, [false, true]],
    ["keeps the only list of files", {}, {}, [true, true]],
  ])("%s of an ended job before the next one acts", async (_, mode, more, areLeft) => {
    const site = await twoJobs();
    await put(site.out, { ...more, file: "", _PENDING: { jobId: "ended", files: listing("file"), ...mode } });
    await take(site, "a");
    expect(["_PENDING", "file"].map((name) => entriesOf(site.out).includes(name))).toEqual(areLeft);
  });

  test("stops the removal that an earlier holder has already decided on", async () => {
    const site = await twoJobs();
    await put(site.out, { file: "old" });
    await site.removeFiles(["file"], async () => {
      if ((await holderOf(site)) === "b") return false;
      await lockOf(site, "b").during(async () => void (await put(site.out, { file: "new" })));
      return true;
    });
    expect(await textAt(site.out, "file")).toBe("new");
  });
});

describe.each(places)("taking over an output %s", (_, newOut) => {
  async function heldBy(holder: Partial<Holder> | string): Promise<OutputSite> {
    const site = await siteWith(newOut(), "a", "b");
    const text = typeof holder === "string" ? holder : JSON.stringify({ jobId: "a", after: [], ...holder });
    await site.lock.swap("a", text, undefined);
    return site;
  }

  test("warns after 20 seconds without a renewal, and discards the holder after a minute", async () => {
    const site = await heldBy({ owner: liveOwner });
    const warnings: unknown[] = [];
    pauses.onPause = () =>
      pauses.totalMs === 1_000 && lockOf(site, "a").during(async () => void vi.advanceTimersByTime(10_000));
    const holder = await take(site, "b", {
      warn: ({ code, text }) => warnings.push([pauses.totalMs, `${code}: ${text}`]),
    });
    expect(warnings).toEqual([
      [
        21_000,
        `WAITING: job a holds the lock on ${site.out}, but is not responding; this job takes over if that lasts for a minute`,
      ],
      [61_000, stopped("a", site.out, "cleaned up after it")],
    ]);
    expect([holder?.after, await site.staging.exists("a")]).toEqual([["a"], false]);
  });

  test("does not wait for a lock that is more than 20 minutes old", async () => {
    const site = await heldBy({});
    await ageLock(site, 20 * 60_000);
    pauses.onPause = () => vi.setSystemTime(Date.now() + 1);
    expect([(await take(site, "b"))?.after, pauses.totalMs]).toEqual([["a"], 250]);
  });

  test("discards a dead holder at once, although it has decided to commit", async () => {
    const [site, commitOther] = [await heldBy({ owner: deadOwner() }), vi.fn()];
    await take(site, "a");
    await take(site, "b", { commitOther });
    expect([pauses.totalMs, commitOther.mock.calls, await site.staging.exists("a")]).toEqual([0, [], false]);
  });

  test("remembers the last eight jobs that may be run again", async () => {
    const site = await heldBy({ jobId: "9", owner: deadOwner(), after: [..."12345678"] });
    expect((await take(site, "b"))?.after).toEqual([..."23456789"]);
  });

  test("expects no rerun of a cluster's job that has removed its staging", async () => {
    const site = await heldBy({ jobId: "done", after: ["earlier"] });
    await ageLock(site);
    expect((await take(site, "b"))?.after).toEqual([]);
  });

  test.each(["", '{"jobId":"../up"}'])(
    "treats the holder of the damaged lock %j as unknown",
    async (text) => {
      const site = await heldBy(text);
      expect(await lockHolder(site)).toMatchObject({ jobId: "unknown", after: [] });
      await ageLock(site);
      expect((await take(site, "b"))?.jobId).toBe("b");
    },
  );

  test("discards a holder whose commit can never succeed, but not one whose commit has only failed", async () => {
    const [site, { warn, warnings }] = [await heldBy({}), warningLog()];
    await take(site, "a");
    await ageLock(site);
    await expect(take(site, "b", { warn, commitOther: failing })).rejects.toThrow("refused");
    expect(await holderOf(site)).toBe("a");
    await take(site, "b", { warn, commitOther: async () => false });
    expect(warnings).toEqual([stopped("a", site.out, "cleaned up after it")]);
  });

  async function frozenAppend(step: string, hasOwner: boolean): Promise<PublishRequest> {
    const out = newOut();
    await publish(await nightlyJob(out, ["mon a"]));
    const frozen = await nightlyJob(out, ["tue b"], { mode: "append" }, undefined, hasOwner);
    await freezeAfter(frozen, step);
    await ageLock(await siteWith(out));
    return frozen;
  }

  test.each(["announce", "commit the update"])(
    "finishes a cluster's append that is frozen after %j",
    async (step) => {
      const [{ out, jobId }, { warn, warnings }] = [await frozenAppend(step, false), warningLog()];
      await publish(await nightlyJob(out, ["wed c"], { mode: "append", warn }));
      expect(warnings).toEqual([stopped(jobId, out, "finished its commit")]);
      expect(await rowsIn(out)).toEqual(["mon a", "tue b", "wed c"]);
    },
  );

  test("lets the finished job report its success, even after the table was replaced", async () => {
    const frozen = await frozenAppend("add the files", false);
    const { out, jobId } = frozen;
    const { files } = await publish(await nightlyJob(out, ["sun z"], { force: true }));
    expect((await commitPublication(frozen)).files).toMatchObject([
      { name: `sales/day=tue/part-${jobId}-00000.csv` },
    ]);
    await discardDestination(out, jobId);
    expect(files).toMatchObject([{ name: expect.stringContaining("sales/day=sun/") }]);
    expect(entriesOf(out)).toEqual(["_SUCCESS", ...files.map(({ name }) => name)]);
  });

  test.each([
    ["finishes", { isRetried: true }, false, ["mon a", "tue b", "tue b"]],
    ["undoes", {}, false, ["mon a", "tue b"]],
    ["undoes", { isRetried: true }, true, ["mon a", "tue b"]],
  ] as const)(
    "%s an append with a sink that has failed with %j (listed as failed: %s)",
    async (_, how, isListed, rows) => {
      const out = newOut();
      await publish(await nightlyJob(out, ["mon a"]));
      const failed = await nightlyJob(
        out,
        ["tue b"],
        { mode: "append", hasSinks: true, ...how },
        undefined,
        false,
      );
      await expect(publish(failed, crashAt("add the files"))).rejects.toThrow("crashed");
      await ageLock(await siteWith(out));
      await publish(
        await nightlyJob(out, ["tue b"], { mode: "append", failedJobs: isListed ? [failed.jobId] : [] }),
      );
      expect(await rowsIn(out)).toEqual(rows);
    },
  );

  test("undoes the append of a script, so that its rerun adds the rows once", async () => {
    const frozen = await frozenAppend("add the files", true);
    await publish(await nightlyJob(frozen.out, ["tue b"], { mode: "append" }));
    await expect(commitPublication(frozen)).rejects.toMatchObject({
      code: "OUTPUT_UNWRITABLE",
      details: { path: frozen.out, published: "", isUndone: true },
    });
    expect(await rowsIn(frozen.out)).toEqual(["mon a", "tue b"]);
  });
});

test("a lock in a store that tells no times does not count as old", async () => {
  const site = await siteWith(outInStore(), "a", "b");
  storeAt(site.out).modifiedMs = 0;
  await take(site, "a");
  await take(site, "b");
  expect(pauses.totalMs).toBe(60_000);
});

describe("in a store without conditional writes", () => {
  async function claimedBy(jobId: string): Promise<OutputSite> {
    const site = await siteWith(outInStore(new MemoryStore()), "a", "b");
    await put(site.out, { [`.fanfold-lock-claim-${crypto.randomUUID()}-${jobId}`]: "" });
    return site;
  }

  test.each(["b", "ended", "no id"])("job b does not wait for a claim of %j", async (jobId) => {
    expect([(await take(await claimedBy(jobId), "b"))?.jobId, pauses.totalMs]).toEqual(["b", 0]);
  });

  test("the claim of another running job is respected for a minute, with growing pauses", async () => {
    const [site, times] = [await claimedBy("a"), [] as number[]];
    vi.spyOn(Math, "random").mockReturnValue(0.5);
    pauses.onPause = () => times.push(pauses.totalMs);
    await take(site, "b");
    // Half of 100, 200, 400, 800 and 1,600 ms, and then half of 2,000 ms each time.
    expect([times.slice(0, 3), times.at(-1)]).toEqual([[50, 150, 350], 60_550]);
  });

  test("a job whose claim was removed does not write the lock", async () => {
    const site = await siteWith(outInStore(new MemoryStore()), "a");
    vi.spyOn(storeAt(site.out), "write").mockResolvedValueOnce();
    await site.lock.swap("a", "a", undefined);
    expect(await site.lock.read()).toBeUndefined();
  });
});
