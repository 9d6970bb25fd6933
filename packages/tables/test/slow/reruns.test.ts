/**
 * Does what an orchestrator does: after a kill or a final failure at each storage call of a commit, it runs the job again on another host.
 * An output that did not have the rows before must then have them once.
 */
import { rmSync } from "node:fs";
import { dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { delta } from "@fanfold/job";
import { isInStore } from "@fanfold/stores";
import { expect, test, vi } from "vitest";
import { sampled } from "../../../../test/sweeps.js";
import { itEach } from "../../../../test/tags.js";
import { commitPublication, discardDestination, preparePublication, publish } from "../../src/index.js";
import { siteOf } from "../../src/output/destination.js";
import { readTable, stagedJob } from "../delta-jobs.js";
import { holdOpen } from "../open-files.js";
import { pauses } from "../output/pauses.js";
import { nightlyJob, originOf, rowsIn } from "../table-updates.js";
import { intercept, places } from "./storage-calls.js";

const faults = {
  "is killed": { hasOwner: true, isLasting: true },
  "fails in a script": { hasOwner: true, isLasting: false },
  "fails on a cluster": { hasOwner: false, isLasting: false },
  "loses its storage on a cluster": { hasOwner: false, isLasting: true },
  "fails, and is resumed": { hasOwner: false, isLasting: false },
};
const allOutputs = ["files", "files and a sink", "Delta", "files and Delta"] as const;
const expected = {
  append: ["mon a", "tue a", "tue b", "wed b"],
  "replace-partitions": ["mon a", "tue b", "wed b"],
  force: ["tue b", "wed b"],
};

type Scenario = readonly [
  keyof typeof expected,
  (typeof allOutputs)[number],
  keyof typeof places,
  keyof typeof faults,
];

const keysOf = <T extends object>(record: T) => Object.keys(record) as (keyof T)[];
const scenarios = keysOf(expected)
  .flatMap((mode) => allOutputs.map((outputs) => [mode, outputs] as const))
  .flatMap((job) =>
    keysOf(places).flatMap((place) => keysOf(faults).map((fault): Scenario => [...job, place, fault])),
  )
  .filter(([, outputs, place]) => !outputs.endsWith("Delta") || place !== "a store without conditions");
const table = delta({ fields: { day: "string", item: "string" }, partitionBy: ["day"] });

async function jobAt(out: string, [mode, outputs]: Scenario, rows: string[]) {
  const options = mode === "force" ? { force: true } : { mode };
  if (!outputs.endsWith("Delta"))
    return nightlyJob(out, rows, { ...options, hasSinks: outputs !== "files" }, undefined, false);
  const records = rows.map((row) => ({ day: row.slice(0, 3), item: row.slice(4) }));
  const names = outputs === "Delta" ? ["current"] : ["current", "archive"];
  return { ...(await stagedJob(out, table, records, options, names)), ...originOf(rows, options) };
}

async function outputsAt(out: string, [, outputs]: Scenario): Promise<string[][]> {
  if (!outputs.endsWith("Delta")) return [await rowsIn(out)];
  const current = (await readTable(`${out}/current`, table)).map(({ day, item }) => `${day} ${item}`).sort();
  return outputs === "Delta" ? [current] : [current, await rowsIn(`${out}/archive`)];
}

/** Returns false if the commit has fewer calls. */
async function rerunAfter(call: number, out: string, scenario: Scenario): Promise<boolean> {
  const [mode, , , fault] = scenario;
  const { hasOwner, isLasting } = faults[fault];
  const first = await jobAt(out, scenario, expected.force);
  if (hasOwner) await (await siteOf(out)).staging.setOwner(first.jobId, "1 another-host");
  await preparePublication(first);
  let calls = 0;
  const repair = intercept(out, () => {
    if (++calls === call || (isLasting && calls > call))
      throw Object.assign(new Error("broken"), { code: "EIO" });
  });
  const isReported = await commitPublication(first).then(
    () => fault !== "is killed",
    () => false,
  );
  await setImmediate();
  repair();
  if (isReported || fault === "fails in a script") await discardDestination(out, first.jobId);
  const isRerun = !isReported && fault !== "fails, and is resumed";
  const before = isRerun && mode === "append" ? await outputsAt(out, scenario) : [];
  const failedJobs = fault === "loses its storage on a cluster" && mode === "append" ? [first.jobId] : [];
  if (isRerun) await publish({ ...(await jobAt(out, scenario, expected.force)), failedJobs });
  else if (!isReported) await publish(first);
  for (const [index, rows] of (await outputsAt(out, scenario)).entries())
    expect(before[index]?.includes("wed b") ? [...new Set(rows)] : rows).toEqual(expected[mode]);
  return calls >= call;
}

async function failEachCall(...scenario: Scenario): Promise<void> {
  pauses.onPause = () => vi.setSystemTime(Date.now() + 21 * 60_000);
  let call = 0;
  for (let hasMore = true; hasMore;) {
    vi.setSystemTime(vi.getRealSystemTime());
    const out = places[scenario[2]]();
    await publish(await jobAt(out, scenario, ["mon a", "tue a"]));
    const close = isInStore(out) ? undefined : holdOpen(dirname(out));
    hasMore = await rerunAfter(++call, out, scenario)
      .catch((cause: Error) => Promise.reject(new Error(`call ${call}: ${cause.message}`, { cause })))
      .finally(close);
    if (close) rmSync(dirname(out), { recursive: true });
  }
  expect(call).toBeGreaterThan(10);
}

itEach<Scenario>(
  [
    ["append", "files and a sink", "NFS", "is killed"],
    ["append", "files and a sink", "AWS", "fails on a cluster"],
    ["append", "files and Delta", "AWS", "loses its storage on a cluster"],
    ["force", "files", "AWS", "fails on a cluster"],
  ],
  (_mode, outputs) => outputs === "files and Delta",
)("%s to %s on %s %s at each call", failEachCall);

test.each(sampled(scenarios, 37))(
  "further: %s to %s on %s %s at each call",
  { tags: "breadth" },
  failEachCall,
);
