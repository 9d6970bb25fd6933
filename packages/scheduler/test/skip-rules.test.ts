import { withSkipDigests } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import {
  describeJob,
  type JobSpec,
  JobTable,
  skipError,
  skippedBefore,
  skippedCounts,
} from "../src/index.js";
import type { SkippedRecords } from "../src/table/task-result.js";
import { joining, specOf } from "./plans.js";
import { spec, stepsOf } from "./specs.js";
import { after, cancel, failed, finished, jobId, tableOf, theJob } from "./table-commands.js";

const skipped = (count: number, ...first: string[]) => ({ result: { skipped: { count, first } } });

describe("bad records that are skipped", () => {
  it("count once, for the attempt that wins", () => {
    const table = tableOf(2, 1, { skipBadRecords: 5 });
    table.apply(finished(0, 0, skipped(2, "x", "y")));
    table.apply(finished(0, 0, { attempt: 2, ...skipped(3, "z") }));
    expect(describeJob(theJob(table)).skippedRecords).toBe(2);
    table.apply(finished(0, 1, skipped(1, "w")));
    expect(describeJob(theJob(table)).skippedRecords).toBe(3);
  });

  it("of an output that is made again take the place of those before", () => {
    const table = tableOf(2, 1, { skipBadRecords: 2 });
    table.apply(finished(0, 0, skipped(2, "x", "y")));
    table.apply(finished(0, 1));
    table.apply({ type: "outputsLost", jobId, stage: 0, tasks: [0], workerId: "w1", atMs: 5 });
    table.apply(finished(0, 0, { attempt: 2, workerId: "w2", ...skipped(2, "x", "y") }));
    expect(theJob(table).state).toBe("running");
    expect(describeJob(theJob(table)).skippedRecords).toBe(2);
  });

  it("are forgotten when the task's new winner skips none", () => {
    const table = tableOf(2, 1, { skipBadRecords: 2 });
    table.apply(finished(0, 0, skipped(2, "x", "y")));
    table.apply({ type: "outputsLost", jobId, stage: 0, tasks: [0], workerId: "w1", atMs: 5 });
    table.apply(finished(0, 0, { attempt: 2, workerId: "w2" }));
    expect(describeJob(theJob(table)).skippedRecords).toBe(0);
    table.apply(finished(0, 1, skipped(2, "z", "w")));
    expect(theJob(table).state).toBe("running");
  });

  it("end the job when they are too many together, naming their number and the first", () => {
    const table = tableOf(2, 1, { skipBadRecords: 3 });
    table.apply(finished(0, 0, skipped(2, "RECORD_MALFORMED: first", "second")));
    expect(theJob(table).state).toBe("running");
    table.apply(finished(0, 1, skipped(2, "third", "fourth")));
    const job = theJob(table);
    expect(job.state).toBe("failed");
    expect(job.error).toMatchObject({ code: "SKIP_LIMIT_EXCEEDED", details: { max: 3, count: 4 } });
    expect(job.error?.message).toContain("RECORD_MALFORMED: first");
    expect(describeJob(job).skippedRecords).toBe(4);
  });

  it("that are too many in one attempt end the job at once: another attempt would meet them again", () => {
    const table = tableOf(2, 1, { skipBadRecords: 3 });
    table.apply(failed(0, 0, 1, { error: { code: "SKIP_LIMIT_EXCEEDED", message: "more than 3" } }));
    expect(theJob(table).error?.code).toBe("SKIP_LIMIT_EXCEEDED");
  });

  it("count once in several stages only if their digests say that they are the same", () => {
    const errorOf = (...texts: string[]) =>
      skipError(new Map(texts.map((text, stage) => [`${stage}/0`, { count: 1, files: 1, first: [text] }])), {
        skipBadFiles: 1,
      });
    const file = (hash: string): string => withSkipDigests(hash, [{ unit: "files", count: 1, hash }]);
    expect(errorOf(file("a"), file("a"))).toBeUndefined();
    expect(errorOf(file("a"), file("a"), file("b"))?.message).toMatch(/^found 2 bad files.*\n {2}a\n {2}b$/);
    expect(errorOf("a", "a")?.code).toBe("SKIP_LIMIT_EXCEEDED");
  });

  it("are refused from a job that skips none", () => {
    const table = tableOf(2, 1);
    table.apply(finished(0, 0, skipped(1, "x")));
    expect(theJob(table).error?.code).toBe("SKIP_LIMIT_EXCEEDED");
  });

  it("stand in the snapshot of the table", () => {
    const table = tableOf(2, 1, { skipBadRecords: 5 });
    table.apply(finished(0, 0, skipped(2, "x", "y")));
    const restored = JobTable.fromSnapshot(table.toSnapshot());
    expect(restored.checksum()).toBe(table.checksum());
    expect(describeJob(theJob(restored)).skippedRecords).toBe(2);
  });
});

describe("the skips before an output", () => {
  const plain = specOf(joining, ["1", "1"]);
  const loading = { inputs: [], reader: { kind: "textLines", newFiles: { minAgeMs: 0 } } } as const;
  const stages = joining.stages.map((stage) => ({ ...stage, steps: stepsOf(`out${stage.id}`) }));
  const given = { ...plain, plan: { stages }, sources: [plain.sources![0]!, loading] };
  const [record, file] = [
    { count: 1, first: [] },
    { count: 1, files: 1, first: [] },
  ];
  const before = (output: string, skips: Record<string, SkippedRecords>, job: JobSpec = given) =>
    skippedBefore(output, new Map(Object.entries(skips)), job).skipped;

  it("are those of the stages that lead to it", () => {
    expect(before("out2", { "0/0": record, "1/0": file })).toEqual({ records: 1, files: 0 });
    expect(before("out2", { "1/0": file })).toBeUndefined();
    expect(before("any", { "0/0": file, "1/0": record }, spec(1, 1))).toEqual({ records: 1, files: 1 });
  });

  it("are loaded later only if every skipped file came from newFiles()", () => {
    expect(before("out3", { "0/0": record, "1/0": file })).toEqual({
      records: 1,
      files: 1,
      areLoadedLater: true,
    });
    expect(before("out3", { "0/0": file, "1/0": file })).toEqual({ records: 0, files: 2 });
  });
});

it("equal bad records in two tasks of one stage count twice", () => {
  const each = { count: 1, first: [withSkipDigests("bad", [{ unit: "records", count: 1, hash: "a" }])] };
  expect(
    skippedCounts(
      new Map([
        ["0/0", each],
        ["0/1", each],
      ]),
    ),
  ).toEqual({ skippedRecords: 2 });
});

it("an error names five bad records, and a finished job keeps the totals and five paths", () => {
  const names = [..."abcdef"];
  const jobAfter = (each: SkippedRecords) =>
    theJob(after(tableOf(1, 0), finished(0, 0, { result: { skipped: each } }), cancel));
  const job = jobAfter({ count: 6, first: names });
  expect(job.error?.message).toBe(
    "found 6 bad records, but the job may skip only 0; the first ones are\n  a\n  b\n  c\n  d\n  e",
  );
  expect([...job.skips]).toEqual([["all", { count: 6, first: [] }]]);
  expect(jobAfter({ count: 7, files: 6, paths: names, first: names }).skips.get("all")).toEqual({
    count: 7,
    files: 6,
    paths: [..."abcde"],
    first: [],
  });
  expect(jobAfter({ count: 0, first: [] }).skips.size).toBe(0);
});
