/**
 * Holds each storage call of a commit in turn, until the next job has taken over. A call that changes something arrives before each of
 * that job's visible changes in turn, and after its end. The table must then equal that of the jobs in some order.
 */
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { delta } from "@fanfold/job";
import { afterAll, beforeAll, expect, vi } from "vitest";
import { sampled } from "../../../test/sweeps.js";
import { itEach } from "../../../test/tags.js";
import {
  commitPublication,
  discardDestination,
  type PublishRequest,
  preparePublication,
  publish,
} from "../src/index.js";
import { siteOf } from "../src/output/destination.js";
import { readTable, stagedJob } from "./delta-jobs.js";
import { nightlyJob, rowsIn } from "./table-updates.js";

export interface HeldCall {
  readonly name: string;
  readonly isChange: boolean;
  /** Runs `work`, and lets the call arrive before its visible change of that number. Returns whether there were so many. */
  arrivesDuring(work: () => Promise<void>, change: number): Promise<boolean>;
  /** Lets the worker go on, and returns its error, if any. */
  resume(): Promise<string | undefined>;
}

export interface DelayingPlace {
  newOut(): string;
  /** Returns a function that brings the storage back to its present state. */
  save(): () => void;
  entriesOf(out: string): Promise<string[]>;
  /** Begins a commit, and holds its call of that number. Returns undefined if there are fewer. */
  hold(request: PublishRequest, call: number): Promise<HeldCall | undefined>;
  /** Whether the storage is known to have no means to stop this call. */
  isUnfenced?(call: string): boolean;
  /** Set if a job can overtake the uploads of a `--force` run, which then fails and changes nothing. */
  readonly ranksByStart?: boolean;
  /** Set if the slow job's clock does not show the delay, so that it trusts all its earlier answers. */
  readonly isBrief?: boolean;
  /** Commits the next job, if another build is to do that. */
  readonly commitNext?: typeof commitPublication;
  /** Whether the test of this scenario gets the tag `breadth`. */
  isBreadth?(scenario: Scenario): boolean;
}

type Mode = "append" | "replace-partitions" | "force" | "force with the same names";

interface Scenario {
  readonly slow: Mode;
  readonly next: Mode;
  /** A script's append may be undone. On a cluster, another worker may finish the job first. */
  readonly runner: "a script" | "a cluster" | "two workers";
  readonly table: "files" | "no files yet" | "Delta";
}

const modes: readonly Mode[] = ["append", "replace-partitions", "force"];
const sameNames = "force with the same names" as const;
const pairs = modes.flatMap((slow) => modes.map((next) => ({ slow, next })));
export const scenarios: readonly Scenario[] = [
  ...pairs.flatMap((pair): Scenario[] => [
    { ...pair, runner: "a cluster", table: "files" },
    { ...pair, runner: "two workers", table: "files" },
  ]),
  { slow: sameNames, next: sameNames, runner: "two workers", table: "files" },
  ...[...modes, sameNames].map(
    (next): Scenario => ({ slow: sameNames, next, runner: "a cluster", table: "files" }),
  ),
  ...modes.map((slow): Scenario => ({ slow, next: sameNames, runner: "a cluster", table: "files" })),
  ...modes.flatMap((mode): Scenario[] => [
    { slow: "append", next: mode, runner: "a script", table: "files" },
    { slow: mode, next: "append", runner: "a script", table: "no files yet" },
    { slow: mode, next: "append", runner: "two workers", table: "Delta" },
  ]),
];

const deltaTable = delta({ fields: { day: "string", item: "string" }, partitionBy: ["day"] });
// The next job writes a name that the slow one removes, and one that it writes too.
const rows = { old: ["mon a", "tue a"], slow: ["tue b", "wed b"], next: ["mon c", "tue c"] };

function applied(table: readonly string[], mode: Mode, added: readonly string[]): string[] {
  const isKept = (row: string) =>
    mode === "append" || (!mode.startsWith("force") && !added.some((each) => each[0] === row[0]));
  return [...table.filter(isKept), ...added].sort();
}

async function prepared(out: string, { runner, table }: Scenario, mode: Mode, texts: string[]) {
  const options =
    mode === "force" || mode === sameNames ? { force: true, keepsNames: mode === sameNames } : { mode };
  const records = texts.map((text) => ({ day: text.slice(0, 3), item: text.slice(4) }));
  const request = await (table === "Delta"
    ? stagedJob(out, deltaTable, records, options)
    : nightlyJob(out, texts, options, undefined, runner === "a script"));
  await preparePublication(request);
  return request;
}

async function expectWhole(
  place: DelayingPlace,
  out: string,
  scenario: Scenario,
  isSaved: boolean,
  why: string,
) {
  const { slow, next, table } = scenario;
  const old = table === "no files yet" ? [] : rows.old;
  const without = applied(old, next, rows.next);
  const orders = [applied(applied(old, slow, rows.slow), next, rows.next), applied(without, slow, rows.slow)];
  const found =
    table === "Delta"
      ? (await readTable(out, deltaTable)).map(({ day, item }) => `${day} ${item}`).sort()
      : await rowsIn(out);
  expect(isSaved ? orders : [without], why).toContainEqual(found);
  if (table === "Delta") return;
  const names = ["_SUCCESS"];
  for await (const { files = [] } of (await siteOf(out)).files.parts("_SUCCESS"))
    names.push(...files.map(({ name }) => name));
  expect((await place.entriesOf(out)).sort(), why).toEqual(names.sort());
}

async function setUp(place: DelayingPlace, scenario: Scenario) {
  const out = place.newOut();
  if (scenario.table !== "no files yet") await publish(await prepared(out, scenario, sameNames, rows.old));
  const slow = await prepared(out, scenario, scenario.slow, rows.slow);
  const next = await prepared(out, scenario, scenario.next, rows.next);
  return { out, slow, next, restore: place.save() };
}

/** Returns what remains to be tried. */
async function tryOne(
  place: DelayingPlace,
  scenario: Scenario,
  jobs: Awaited<ReturnType<typeof setUp>>,
  call: number,
  change: number,
) {
  const { out, slow, next, restore } = jobs;
  restore();
  const held = await place.hold(slow, call);
  if (held === undefined) return "nothing";
  const why = `call ${call} (${held.name}) arrives at change ${change}`;
  if (place.isUnfenced?.(held.name)) return held.resume().then(() => "calls");
  if (!place.isBrief) vi.setSystemTime(Date.now() + 5_000);
  const isOvertaken = (job: PublishRequest, error: unknown) =>
    place.ranksByStart === true && job.force && String(error).includes(`has not changed ${out}`);
  const hasMore = await held
    .arrivesDuring(
      async () => {
        if (scenario.runner === "two workers") await commitPublication(slow);
        await (place.commitNext ?? commitPublication)(next).catch(async (error: unknown) => {
          if (!isOvertaken(next, error)) throw error;
          await discardDestination(out, next.jobId);
          await commitPublication(await prepared(out, scenario, scenario.next, rows.next));
        });
      },
      held.isChange ? change : Number.POSITIVE_INFINITY,
    )
    .catch(async (cause: unknown) => {
      await held.resume();
      throw new Error(why, { cause });
    });
  const error = await held.resume();
  // The leader takes the first success of a step's workers.
  const isSaved = scenario.runner === "two workers" || error === undefined;
  if (!isSaved && !isOvertaken(slow, error))
    expect({ ...scenario, error }, `${why}: ${error}`).toMatchObject({
      runner: "a script",
      slow: "append",
      error: expect.stringContaining("nothing was added"),
    });
  for (const { jobId } of [slow, next]) await discardDestination(out, jobId);
  await expectWhole(place, out, scenario, isSaved, why);
  return hasMore ? "changes" : "calls";
}

export function testDelayedCalls(place: DelayingPlace, chosen = scenarios): void {
  const { setTimeout } = timers;
  beforeAll(() => {
    vi.useFakeTimers({ toFake: ["Date", "setInterval", "clearInterval"] });
    Object.assign(timers, { setTimeout: async () => void vi.setSystemTime(Date.now() + 11 * 60_000) });
    syncBuiltinESMExports();
  });
  afterAll(() => {
    vi.useRealTimers();
    Object.assign(timers, { setTimeout });
    syncBuiltinESMExports();
  });
  itEach(sampled(chosen, 7), (scenario) => place.isBreadth?.(scenario) ?? false)(
    "$slow by $runner is delayed past $next, with $table",
    async (scenario) => {
      await holdEachCall(place, scenario);
    },
  );
}

export async function holdEachCall(place: DelayingPlace, scenario: Scenario): Promise<void> {
  const jobs = await setUp(place, scenario);
  for (let [call, change] = [1, 1]; ;) {
    vi.setSystemTime(vi.getRealSystemTime());
    const left = await tryOne(place, scenario, jobs, call, change);
    if (left === "nothing") return expect(call).toBeGreaterThan(10);
    [call, change] = left === "changes" ? [call, change + 1] : [call + 1, 1];
  }
}

/** Whether a path is one that other jobs use too. */
export function isShared(path: unknown): boolean {
  return typeof path === "string" && !/\.fanfold-(?!lock)/.test(path);
}
