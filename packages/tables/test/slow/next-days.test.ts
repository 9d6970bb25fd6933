/** Stops a day's append to a Delta table and plain files at each storage call. Then comes its rerun, or first the next day. */
// @module-tag breadth
import { rmSync } from "node:fs";
import { dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { delta } from "@fanfold/job";
import { isInStore } from "@fanfold/stores";
import { expect, test, vi } from "vitest";
import { sampled } from "../../../../test/sweeps.js";
import { commitPublication, discardDestination, preparePublication, publish } from "../../src/index.js";
import { siteOf } from "../../src/output/destination.js";
import { lockHolder } from "../../src/output/updates/commit-state.js";
import { readTable, stagedJob } from "../delta-jobs.js";
import { pauses } from "../output/pauses.js";
import { deadOwner } from "../output/places.js";
import { originOf, rowsIn } from "../table-updates.js";
import { intercept, places } from "./storage-calls.js";

const table = delta({ fields: { day: "string", item: "string" }, partitionBy: ["day"] });
const owners = {
  "is killed on this host": deadOwner(),
  "is killed on another host": "1 another-host",
  "fails on a cluster": undefined,
  "loses its storage on a cluster": undefined,
};
type Scenario = readonly [
  "with a key" | "without a key",
  "NFS" | "AWS",
  keyof typeof owners,
  "its rerun" | "the next day",
];
const scenarios = (["with a key", "without a key"] as const).flatMap((key) =>
  (["NFS", "AWS"] as const).flatMap((place) =>
    (Object.keys(owners) as (keyof typeof owners)[]).flatMap((fault) =>
      (["its rerun", "the next day"] as const).map((next): Scenario => [key, place, fault, next]),
    ),
  ),
);

async function loadOf(out: string, day: string, hasKey: boolean) {
  const once = { name: "load", key: day, knownBy: "folder" } as const;
  const options = { mode: "append", ...(hasKey && { once }) } as const;
  const job = await stagedJob(out, table, [{ day, item: "a" }], options, ["current", "archive"]);
  return { ...job, ...originOf([day], options) };
}

async function daysAt(out: string) {
  const current = (await readTable(`${out}/current`, table)).map(({ day }) => day).sort();
  return { current, archive: (await rowsIn(`${out}/archive`)).map((row) => row.slice(0, 3)) };
}

/** Returns false if the commit has fewer calls. */
async function goOnAfter(call: number, out: string, [key, , fault, next]: Scenario): Promise<boolean> {
  const [hasKey, owner, site] = [key === "with a key", owners[fault], await siteOf(out)];
  await publish(await loadOf(out, "mon", hasKey));
  const first = await loadOf(out, "tue", hasKey);
  if (owner !== undefined) await site.staging.setOwner(first.jobId, owner);
  await preparePublication(first);
  let calls = 0;
  const repair = intercept(out, () => {
    if (++calls === call || (fault !== "fails on a cluster" && calls > call))
      throw Object.assign(new Error("broken"), { code: "EIO" });
  });
  const isReported = await commitPublication(first).then(
    () => owner === undefined,
    () => false,
  );
  await setImmediate();
  repair();
  if (isReported) await discardDestination(out, first.jobId);
  const failedJobs = fault === "loses its storage on a cluster" && !isReported ? [first.jobId] : [];
  const run = async (day: string) => publish({ ...(await loadOf(out, day, hasKey)), failedJobs });
  const [before, hadLock] = [await daysAt(out), (await lockHolder(site))?.jobId === first.jobId];
  const all = next === "the next day" ? ["mon", "tue", "wed"] : ["mon", "tue"];
  if (next === "the next day") {
    await run("wed");
    const { current, archive } = await daysAt(out);
    expect(current).toEqual([...before.current, "wed"]);
    // The table commits first, so it has the day of a job that has got as far as the lock.
    expect(archive).toEqual(hadLock ? all : [...before.archive, "wed"]);
  }
  const between = await daysAt(out);
  await run("tue");
  for (const [name, days] of Object.entries(await daysAt(out))) {
    const mayRepeat = !hasKey && between[name as keyof typeof between].includes("tue");
    expect(mayRepeat ? [...new Set(days)] : days, name).toEqual(all);
  }
  return calls >= call;
}

async function stopAtEachCall(...scenario: Scenario): Promise<void> {
  pauses.onPause = () => vi.setSystemTime(Date.now() + 21 * 60_000);
  let call = 0;
  for (let hasMore = true; hasMore;) {
    vi.setSystemTime(vi.getRealSystemTime());
    const out = places[scenario[1]]();
    hasMore = await goOnAfter(++call, out, scenario).catch((cause: Error) =>
      Promise.reject(new Error(`call ${call}: ${cause.message}`, { cause })),
    );
    if (!isInStore(out)) rmSync(dirname(out), { recursive: true });
  }
  expect(call).toBeGreaterThan(10);
}

test.each<Scenario>([
  ["with a key", "NFS", "is killed on this host", "the next day"],
  ["with a key", "AWS", "is killed on another host", "its rerun"],
  ["without a key", "AWS", "fails on a cluster", "the next day"],
])("a day %s on %s %s, and then comes %s", stopAtEachCall);

test.each(sampled(scenarios, 13))("further: a day %s on %s %s, and then comes %s", stopAtEachCall);
