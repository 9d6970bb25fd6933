/**
 * Jobs put together at random, run with and without kernels, in any memory, any number of splits and partitions; each held
 * against a few lines of plain JavaScript. `pnpm chaos fuzz` runs them for as long as one likes.
 */

import { env } from "node:process";
import { jsonTextOf } from "@fanfold/formats";
import { type Aggregator, type AnyJob, FanfoldError, type Key, switches } from "@fanfold/job";
import { decodeKey, encodeKey } from "@fanfold/records";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sweep } from "../../../../test/sweeps.js";
import { anyBreaks, broken, text } from "../random-inputs.js";
import {
  anyPlan,
  isMapOnly,
  jobOf,
  type MapFunction,
  type Plan,
  type ReduceFunction,
} from "../random-plans.js";
import { type How, type Ran, run } from "../whole-jobs.js";

/** First keys of partitions that are ranges. */
const anyBoundaries = fc
  .uniqueArray(fc.oneof(text, fc.integer({ min: -3, max: 30 }), fc.tuple(text, fc.constant(1))).map(nameOf), {
    maxLength: 5,
  })
  .map((names) => names.sort().map((name) => Uint8Array.from(Buffer.from(name, "hex"))));

/** Little memory has tables and buffers fill after some dozen records. */
const anyHow: fc.Arbitrary<How> = fc
  .record({
    kernels: fc.constantFrom("on", "on", "off"),
    off: fc.oneof(fc.constant([]), fc.subarray([...switches])),
    blockBytes: fc.constantFrom(16, 64, 4096),
    splits: fc.constantFrom(1, 1, 3, 5, 7),
    isCompressed: fc.constantFrom(false, false, false, true),
    boundaries: fc.option(anyBoundaries, { nil: undefined }),
    partitions: fc.oneof(fc.integer({ min: 1, max: 5 }), fc.constantFrom(16, 17, 33)),
    memoryBytes: fc.constantFrom(2 ** 23, 2 ** 13, 2 ** 11, 2 ** 10),
  })
  .map((how) => ({ ...how, partitions: Math.max(how.partitions, 1 + (how.boundaries?.length ?? 0)) }));

function nameOf(key: Key): string {
  return Buffer.from(encodeKey(key)).toString("hex");
}

const pairLine = (key: unknown, value: unknown): string =>
  `{"key":${jsonTextOf(key)},"value":${jsonTextOf(value)}}`;

interface Pair {
  readonly key: Key;
  readonly value: unknown;
}

/** What a job is to write: the lines of its output, in the order of their keys, and those of named outputs. */
class Expected {
  readonly lines: string[] = [];
  readonly named: string[] = [];
  readonly #job: AnyJob;
  readonly #context = {
    output: () => ({ write: (value: unknown): void => void this.named.push(jsonTextOf(value)) }),
  };

  constructor(job: AnyJob, records: readonly unknown[]) {
    this.#job = job;
    const pairs: Pair[] = [];
    for (const record of records)
      (job.map as MapFunction)(record, (key, value) => void pairs.push({ key, value }), this.#context);
    if (job.reduce === undefined) this.lines.push(...pairs.map(({ key, value }) => pairLine(key, value)));
    else for (const { key, values } of this.#groupsOf(pairs)) this.#reduce(key, values);
  }

  #groupsOf(pairs: readonly Pair[]): Iterable<{ readonly key: Key; readonly values: unknown[] }> {
    const named = pairs.map(({ key, value }) => ({ name: nameOf(key), key, value }));
    // A stable sort: values of equal keys stay in order.
    named.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
    const { combine } = this.#job;
    const combined = combine === undefined ? named : combinedOf(combine, named);
    const groupBy = (this.#job.groupBy as ((key: Key) => Key) | undefined) ?? ((key) => key);
    const groups = new Map<string, { readonly key: Key; readonly values: unknown[] }>();
    for (const { key: whole, value } of combined) {
      // As user code sees it: -0 is 0.
      const key = decodeKey(encodeKey(groupBy(whole)));
      const name = nameOf(key);
      const group = groups.get(name) ?? { key, values: [] };
      groups.set(name, group);
      group.values.push(value);
    }
    return groups.values();
  }

  #reduce(key: Key, values: readonly unknown[]): void {
    const { reduce } = this.#job;
    const emit = (emitted: Key, value: unknown): void => {
      this.lines.push(pairLine(emitted, value));
    };
    if (typeof reduce === "function") (reduce as ReduceFunction)(key, values, emit as never, this.#context);
    else emit(key, folded(reduce as never, values));
  }
}

/** One pair for each run of equal keys. */
function combinedOf(combine: unknown, pairs: readonly (Pair & { readonly name: string })[]): readonly Pair[] {
  const runs = new Map<string, { readonly key: Key; readonly values: unknown[] }>();
  for (const { name, key, value } of pairs) {
    const run = runs.get(name) ?? { key, values: [] };
    runs.set(name, run);
    run.values.push(value);
  }
  return [...runs.values()].map(({ key, values }) => ({
    key,
    value: typeof combine === "function" ? combine(key, values) : folded(combine as never, values),
  }));
}

function folded(aggregator: Aggregator<unknown, unknown>, values: readonly unknown[]): unknown {
  const add = (state: unknown, value: unknown): unknown => aggregator.add(state as never, value);
  return aggregator.finish(values.reduce(add, aggregator.initial()) as never);
}

const linesOf = (files: readonly Buffer[]): string[] =>
  files.flatMap((file) => String(file).split("\n").slice(0, -1));

/** CSV is not split; without a reducer there are no partitions. */
function howFor(plan: Plan, how: How): How {
  return {
    ...how,
    ...(plan.input.reader.reader.kind === "csv" ? { splits: 1 } : {}),
    ...(isMapOnly(plan) ? { partitions: 0, boundaries: undefined } : {}),
  };
}

async function runPlan(plan: Plan, how: How): Promise<Ran | undefined> {
  const isOrdered = how.boundaries !== undefined;
  const job = jobOf(plan, isOrdered);
  let expected: Expected;
  try {
    expected = new Expected(job, plan.input.records);
  } catch (error) {
    // Sums of texts are refused.
    if (error instanceof FanfoldError) return undefined;
    throw error;
  }
  const ran = await run(job, plan.input.content, howFor(plan, how));
  const [found, wanted] = [linesOf(ran.files), expected.lines];
  if (!isOrdered && !isMapOnly(plan)) for (const lines of [found, wanted]) lines.sort();
  expect(found).toEqual(wanted);
  expect(linesOf(ran.named).sort()).toEqual(expected.named.sort());
  return ran;
}

const minutes = Number(env["FANFOLD_FUZZ_MINUTES"] ?? 0);
/** Only fuzzing draws new seeds. This one has strings whose order in UTF-16 differs from that of their code points. */
const seed = env["FANFOLD_FUZZ_SEED"] ?? (minutes > 0 ? undefined : 1269609627);
const timeout = minutes * 60_000 + 600_000;

/** A fixed number of runs has no time limit: an interrupted run would go on in the folders of the next test. */
function limitsOf(numRuns: number): fc.Parameters<unknown> {
  return {
    ...(minutes > 0
      ? { numRuns: Number.MAX_SAFE_INTEGER, interruptAfterTimeLimit: (minutes * 60_000) / 2 }
      : { numRuns }),
    ...(seed === undefined ? {} : { seed: Number(seed) }),
  };
}

test(
  "any job writes what plain JavaScript says",
  async () => {
    /** Runs whose maps spilled, without a combiner and with one, and whose reduces merged in several passes. */
    const ways = { ran: 0, plain: 0, combined: 0, merged: 0 };
    const property = fc.property(anyPlan, anyHow, async (plan, how) => {
      const ran = await runPlan(plan, how);
      if (ran === undefined) return;
      ways.ran += 1;
      if (ran.spills > 0) ways[plan.combine === "none" ? "plain" : "combined"] += 1;
      if (ran.reduceSpills > 0) ways.merged += 1;
    });
    await fc.assert(property, limitsOf(sweep({ sample: 200, full: 300 })));
    // Else all of it fitted into memory, and only the simplest ways were seen.
    expect(ways.plain + ways.combined).toBeGreaterThan(ways.ran / 10);
    expect(Math.min(ways.plain, ways.combined, ways.merged)).toBeGreaterThan(ways.ran / 100);
  },
  timeout,
);

/** The lines that a job writes, or the error that it ends with. */
async function outcomeOf(job: AnyJob, content: Buffer, how: How): Promise<unknown> {
  try {
    return linesOf((await run(job, content, how)).files);
  } catch (error) {
    if (!(error instanceof FanfoldError)) throw error;
    return { code: error.code, details: error.details };
  }
}

test(
  "bytes that are not UTF-8 are told or replaced by kernels as by the fallback",
  async () => {
    const property = fc.property(
      anyPlan,
      anyHow,
      anyBreaks,
      fc.constantFrom(0, 1e6),
      async (plan, how, breaks, skipBadRecords) => {
        const content = broken(plan.input.content, breaks);
        const job = jobOf(plan, how.boundaries !== undefined);
        const same = { ...howFor(plan, how), skipBadRecords };
        const expected = await outcomeOf(job, content, { ...same, kernels: "off" });
        const found = await outcomeOf(job, content, { ...same, kernels: "on" });
        expect(found).toEqual(expected);
      },
    );
    await fc.assert(property, limitsOf(sweep({ sample: 20, full: 100 })));
  },
  timeout,
);

test.each(["mean", "numbers", "count"] as const)(
  "the reducer %s needs no table of numbers",
  async (reduce) => {
    const drawn = await fc.sample(
      fc.tuple(
        anyPlan.filter(({ input }) => input.records.length > 9),
        anyHow,
      ),
      { seed: 1, numRuns: 1 },
    );
    const [plan, how] = drawn[0]!;
    const ran = await runPlan(
      { ...plan, map: "fractions", combine: "none", reduce },
      { ...how, off: ["number-table"] },
    );
    expect(ran).toBeDefined();
  },
);
