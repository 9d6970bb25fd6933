import {
  type AnyJob,
  all,
  collect,
  count,
  countEach,
  csv,
  defineJob,
  type Emit,
  fixedRecords,
  identity,
  jsonLines,
  keyBy,
  mean,
  min,
  pick,
  rangePartitioner,
  splitFields,
  sum,
  textLines,
  words,
} from "@fanfold/job";
import { afterEach, describe, expect, it, vi } from "vitest";
import { aggregationOf, programOfJob, recordPathOf } from "../src/index.js";

const fields = { page: "string", ms: "number" } as const;
const own = (line: string, emit: Emit<string, number>): void => emit(line, 1);
const sales = { name: "t", input: jsonLines({ fields }), map: keyBy("page", pick("ms")) };

const jobs: readonly (readonly [name: string, job: unknown, path: readonly string[]])[] = [
  [
    "words that are counted",
    defineJob({ name: "t", input: words(), map: countEach(), reduce: sum() }),
    ["words", "numbers", "numbers"],
  ],
  [
    "words that a function maps",
    defineJob({ name: "t", input: words(), map: own, reduce: count() }),
    ["records", "numbers", "numbers"],
  ],
  ["declared fields of JSON", defineJob({ ...sales, reduce: mean() }), ["fields", "numbers", "numbers"]],
  [
    "declared fields of CSV",
    defineJob({ ...sales, input: csv({ fields }), reduce: sum() }),
    ["fields", "numbers", "numbers"],
  ],
  [
    "several aggregates of one field",
    defineJob({
      ...sales,
      map: keyBy("page"),
      reduce: all({ n: count(), least: min("ms"), mean: mean("ms") }),
    }),
    ["fields", "numbers", "groups"],
  ],
  [
    "aggregates of several fields",
    defineJob({ ...sales, map: keyBy("page"), reduce: all([sum("ms"), collect("page")]) }),
    ["records", "pairs", "groups"],
  ],
  [
    "fields by position",
    defineJob({ name: "t", input: splitFields({ fields: [2, 0] }), map: countEach(1), reduce: count() }),
    ["fields", "numbers", "numbers"],
  ],
  [
    "a field named twice",
    defineJob({ name: "t", input: splitFields({ fields: [2, 2] }), map: countEach(1), reduce: count() }),
    ["records", "numbers", "numbers"],
  ],
  [
    "objects of undeclared fields",
    defineJob({ ...sales, input: jsonLines<{ page: string; ms: number }>(), reduce: sum() }),
    ["records", "numbers", "numbers"],
  ],
  [
    "a partitioner of the job",
    defineJob({ ...sales, partitioner: () => 0, reduce: sum() }),
    ["records", "numbers", "numbers"],
  ],
  [
    "ranges of keys",
    defineJob({ ...sales, partitioner: rangePartitioner(), reduce: sum() }),
    ["fields", "numbers", "numbers"],
  ],
  [
    "a reducer that keeps all values",
    defineJob({ ...sales, reduce: collect() }),
    ["records", "pairs", "groups"],
  ],
  [
    "a combiner before another reducer",
    defineJob({ ...sales, combine: sum(), reduce: collect() }),
    ["fields", "numbers", "groups"],
  ],
  [
    "records of one size, sorted",
    defineJob({
      name: "t",
      input: fixedRecords({ bytes: 10, keyBytes: 2 }),
      map: keyBy("key", pick("value")),
      reduce: identity(),
      output: fixedRecords({ bytes: 10, keyBytes: 2 }),
    }),
    ["fixedRecords", "pairs", "undecoded"],
  ],
  ["no reduce", defineJob({ name: "t", input: textLines(), map: own }), ["records", "nothing", "nothing"]],
];

afterEach(() => void vi.unstubAllEnvs());

describe("the path of a job's records", () => {
  it.each(jobs)("is known before the first: %s", (_name, job, expected) => {
    const { map, reduce } = recordPathOf(job as AnyJob);
    const [shuffle] = programOfJob(job as AnyJob, "map").exchanges;
    const collected =
      shuffle === undefined ? "nothing" : aggregationOf(shuffle).keeps === "numbers" ? "numbers" : "pairs";
    expect([map.kind, collected, reduce]).toEqual(expected);
  });

  it("goes record by record where bad ones are skipped and functions could have emitted them", () => {
    const sorted = jobs.find(([name]) => name.startsWith("records of one size"))?.[1] as AnyJob;
    const { map, reduce } = recordPathOf(sorted, { skipBadRecords: 3 });
    expect([map.kind, reduce]).toEqual(["records", "groups"]);
  });

  it.each([
    ["kernel-map", ["records", "numbers"]],
    ["number-table", ["records", "numbers"]],
    ["hash-reduce", ["words", "groups"]],
    ["top-n, kernel-map,hash-reduce", ["records", "groups"]],
  ])("leaves out what FANFOLD_OFF=%s names", (off, expected) => {
    vi.stubEnv("FANFOLD_OFF", off);
    const { map, reduce } = recordPathOf(jobs[0]![1] as AnyJob);
    expect([map.kind, reduce]).toEqual(expected);
  });

  it("refuses an unknown switch, and lists the known ones", () => {
    vi.stubEnv("FANFOLD_OFF", "topn");
    expect(() => recordPathOf(jobs[0]![1] as AnyJob)).toThrow(/unknown name "topn".* top-n,/);
  });
});
