/** A run looks for a job that was killed in its commit before it starts any task. */
import { describe, expect, test } from "vitest";
import { checkDestination, checkStoppedJob, type PublishRequest, publish } from "../../src/index.js";
import { releaseLock } from "../../src/output/updates/output-lock.js";
import { finishCommittedJob } from "../../src/output/updates/stopped-job.js";
import { nightlyJob, rowsIn } from "../table-updates.js";
import { pauses } from "./pauses.js";
import { deadOwner, entriesOf, liveOwner, outOnDisk, places, put, siteWith } from "./places.js";

const origin = { asked: "inbox", names: [["inbox"]], found: "tue" };
const appendOf = (other: object) =>
  ({ mode: "append", basis: { tables: [], sinks: [], origin: { ...origin, ...other } } }) as const;

describe.each(places)("a killed job %s", (_, newOut) => {
  async function killed(
    step: string,
    owner: string,
    options: Partial<PublishRequest>,
  ): Promise<PublishRequest> {
    const out = newOut();
    await publish(await nightlyJob(out, ["mon a"]));
    const job = await nightlyJob(out, [options.mode === "append" ? "tue b" : "mon b"], options);
    await (await siteWith(out)).staging.setOwner(job.jobId, owner);
    await new Promise((reached) => void publish(job, (each) => each === step && new Promise(reached)));
    await checkDestination(out, { force: false, mode: "append" });
    return job;
  }

  test.each([
    ["add the files", "undo", ["tue b", "wed c"]],
    ["add the files", "finish", ["wed c"]],
    ["commit the update", "undo", ["tue b", "wed c"]],
    ["commit the update", "finish", ["wed c"]],
  ])(
    "that has reached %j stops a run with changed files until that says to %s it",
    async (step, answer, rows) => {
      const { out, jobId } = await killed(step, deadOwner(), { ...appendOf({}), hasSinks: true });
      for (const other of [{}, { asked: "wed" }, { names: [["wed"]] }])
        await checkStoppedJob(out, appendOf(other).basis);
      const [next, recover] = [appendOf({ found: "tue and wed" }), [`${answer}=${jobId}`]];
      await expect(checkStoppedJob(out, next.basis)).rejects.toThrow(`--recover ${recover}`);
      await checkStoppedJob(out, { ...next.basis, recover });
      await publish(await nightlyJob(out, rows, { ...next, recover }));
      expect(await rowsIn(out)).toEqual(["mon a", "tue b", "wed c"]);
    },
  );

  test("of another host loses its replaced files to a repeat only once it has committed", async () => {
    for (const [step, files] of [
      ["add the files", 2],
      ["commit the update", 1],
    ] as const) {
      const { out } = await killed(step, "1 another-host", { mode: "replace-partitions" });
      await finishCommittedJob(out);
      expect(entriesOf(out).filter((name) => name.startsWith("sales/day=mon/"))).toHaveLength(files);
    }
  });
});

describe("a run that cannot tell whether it repeats the live holder of the lock", () => {
  const next = appendOf({ found: "tue and wed" }).basis;

  async function held() {
    const site = await siteWith(outOnDisk(), "a");
    const renew = async (nonce: string) =>
      site.lock.swap(
        "a",
        JSON.stringify({ jobId: "a", owner: liveOwner, after: [], nonce }),
        await site.lock.read(),
      );
    await renew("");
    await put(site.out, { _SUCCESS: { jobId: "a", mode: "append", origin } });
    return { site, renew };
  }

  test("warns after 20 seconds of silence, and refuses after a minute", async () => {
    const [{ site }, warnedAtMs] = [await held(), [] as number[]];
    const warn = () => void warnedAtMs.push(pauses.totalMs);
    await expect(checkStoppedJob(site.out, { ...next, warn })).rejects.toThrow("--recover undo=a");
    expect([warnedAtMs, pauses.totalMs]).toEqual([[20_000], 60_000]);
  });

  test.each(["renews", "releases"])("goes on as soon as that job %s the lock", async (how) => {
    const { site, renew } = await held();
    pauses.onPause = () =>
      pauses.totalMs === 1_000 && (how === "renews" ? renew("again") : releaseLock(site, "a"));
    await checkStoppedJob(site.out, next);
    expect(pauses.totalMs).toBe(1_000);
  });
});
