/** What `explain` says of a job's records is compared with a run: with the calls of its built-in `map`, and with what its writer gets. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type AttemptSettings, compile, PlanRun } from "@fanfold/dataflow";
import { createSinkFactory } from "@fanfold/formats";
import { type AnyJob, compilePlan, fileReaderOf, mapperSpecOf } from "@fanfold/job";
import { memoryBytesDefault, type SinkFactory } from "@fanfold/records";
import { createRecordSource, planSplits } from "@fanfold/tables";
import {
  countEach,
  csv,
  defineJob,
  fixedRecords,
  identity,
  inFolders,
  jsonLines,
  keyBy,
  pick,
  splitFields,
  sum,
  textLines,
  tsv,
  words,
} from "fanfold";
import { afterAll, describe, expect, it } from "vitest";
import { stepsOf } from "../src/workbench/explain-steps.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-explained-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let runs = 0;
const nothing = (): void => undefined;
const log = { debug: nothing, info: nothing, warn: nothing, error: nothing };

const fields = { page: "string", ms: "number" } as const;
const big = { page: "bigint", ms: "number" } as const;
const name = "t";
const map = keyBy("page", pick("ms"));
const reduce = sum();
const rows = "page,ms\n1,20\n2,30\n1,40\n";
const objects = '{"page":"1","ms":20}\n{"page":"2","ms":30}\n{"page":"1","ms":40}\n';
const pairs = '{"key":"b","value":"1"}\n{"key":"a","value":"2"}\n{"key":"a","value":"3"}\n';
const counted = { name, map: countEach(), reduce };
const byKey = { name, map: keyBy("key", pick("value")), reduce: identity() };
const blocks = fixedRecords({ bytes: 3, keyBytes: 1 });

/** Jobs on three records each: whether `map` is spared, and whether pairs reach the writer as bytes. */
const jobs: readonly (readonly [name: string, job: unknown, content: string, fast: string])[] = [
  ["words", defineJob({ ...counted, input: words() }), "a b\na\n", "map"],
  ["words of a class", defineJob({ ...counted, input: words({ pattern: /\w+/ }) }), "a, b; a\n", "map"],
  [
    "words of another pattern",
    defineJob({ ...counted, input: words({ pattern: /[a-z]+(?:-[a-z]+)?/ }) }),
    "a b-c a\n",
    "",
  ],
  ["fields of CSV", defineJob({ name, input: csv({ fields }), map, reduce }), rows, "map"],
  [
    "CSV with other quotes",
    defineJob({ name, input: csv({ fields, quote: "'" }), map, reduce }),
    rows.replace("2,", "'2',"),
    "",
  ],
  [
    "CSV with a number for no value",
    defineJob({ name, input: csv({ fields, nulls: ["-99"] }), map, reduce }),
    rows,
    "",
  ],
  ["keys that are bigints", defineJob({ name, input: csv({ fields: big }), map, reduce }), rows, ""],
  [
    "partition columns",
    defineJob({ name, input: inFolders(["day"], csv({ fields })), map, reduce }),
    rows,
    "",
  ],
  ["fields of JSON", defineJob({ name, input: jsonLines({ fields }), map, reduce }), objects, "map"],
  [
    "fields that are not declared",
    defineJob({ name, input: jsonLines<{ page: string; ms: number }>(), map, reduce }),
    objects,
    "",
  ],
  [
    "a field named twice",
    defineJob({ name, input: splitFields({ fields: [0, 0] }), map: countEach(0), reduce }),
    "a\nb\na\n",
    "",
  ],
  [
    "sorted fields as JSON",
    defineJob({ ...byKey, input: jsonLines({ fields: { key: "string", value: "string" } }) }),
    pairs,
    "map",
  ],
  [
    "sorted fields as lines",
    defineJob({
      ...byKey,
      input: jsonLines({ fields: { key: "string", value: "string" } }),
      output: textLines(),
    }),
    pairs,
    "map, reduce",
  ],
  [
    "sorted objects with the names of a record's parts",
    defineJob({ ...byKey, input: jsonLines<{ key: string; value: string }>(), output: tsv() }),
    pairs,
    "",
  ],
  [
    "sorted records of one size",
    defineJob({ ...byKey, input: blocks, output: blocks }),
    "b12a34a56",
    "map, reduce",
  ],
];

describe("the path that is explained", () => {
  it.each(jobs)("is the one that a run takes: %s", async (_name, job, content, fast) => {
    expect(await pathOf(job as AnyJob, content, 0)).toBe(fast);
  });

  it.each(jobs)("is the one that a run takes which skips bad records: %s", async (_name, job, content) => {
    expect(await pathOf(job as AnyJob, content, 1)).toBe("");
  });
});

/** Which steps work on bytes, by the words of `explain`, which must be true of a run. */
async function pathOf(job: AnyJob, content: string, skipBadRecords: number): Promise<string> {
  const told = (["map", "reduce"] as const).filter((kind) =>
    stepsOf(kind, job, { skipBadRecords }).some(({ what }) =>
      /^map by .* on (the bytes|whole blocks)|^pass pairs through as bytes/.test(what),
    ),
  );
  const { mapped, written } = await watch(job, content, skipBadRecords);
  expect(mapped).toBe(told.includes("map") ? 0 : 3);
  if (job.reduce === byKey.reduce) expect(written).toBe(told.includes("reduce") ? 0 : 3);
  return told.join(", ");
}

/** Runs a job, and counts the calls of `map` and the pairs that its writer gets as values. */
async function watch(
  job: AnyJob,
  content: string,
  skipBadRecords: number,
): Promise<{ readonly mapped: number; readonly written: number }> {
  const seen = { mapped: 0, written: 0 };
  const countedMap = (...given: Parameters<AnyJob["map"]>): unknown => {
    seen.mapped += 1;
    return job.map(...given);
  };
  const watched = { ...job, map: Object.assign(countedMap, { builtIn: mapperSpecOf(job.map) }) } as AnyJob;
  const own = createSinkFactory();
  const sinks: SinkFactory = {
    open: (writer, stem) => {
      const sink = own.open(writer, stem);
      const write = sink.writePair.bind(sink);
      return Object.assign(sink, {
        writePair: (key: unknown, value: unknown) => {
          seen.written += 1;
          write(key, value);
        },
      });
    },
  };
  runs += 1;
  const dir = join(folder, String(runs));
  const path = join(dir, "day=1", "input");
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  const reader = fileReaderOf(job.input.reader);
  const splits = await planSplits({ inputs: [path], reader, splitBytes: undefined });
  const ports = { source: createRecordSource(reader, { skipsMalformed: skipBadRecords > 0 }), sinks };
  const attempt = ({ kind }: { readonly kind: AttemptSettings["stage"] }): AttemptSettings =>
    attemptOf(join(dir, kind), kind, skipBadRecords);
  const plan = compilePlan(watched);
  await new PlanRun(
    { code: compile(watched, {}), plan, splits, partitions: 1 },
    { attempt, ports: () => ports },
  ).all();
  return seen;
}

function attemptOf(dir: string, stage: AttemptSettings["stage"], skipBadRecords: number): AttemptSettings {
  mkdirSync(dir);
  return {
    jobId: "here",
    stage,
    taskIndex: 0,
    attempt: 1,
    params: {},
    memoryBytes: memoryBytesDefault,
    workDir: dir,
    outputDir: dir,
    collectRecords: false,
    skipBadRecords,
    log,
    signal: new AbortController().signal,
    onProgress: nothing,
  };
}
