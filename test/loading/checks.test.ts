/** A broken rule keeps rows out of every kind of output, however the job runs. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { definePipeline, from, jsonLines, newFiles, parquet, resumeJob, submitJob } from "fanfold";
import { testJob } from "fanfold/testing";
import { expect, it } from "vitest";
import { fanfold, startCoordinator, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { expectFailure, Project } from "./project.js";

const repeated = [{ id: 1 }, { id: 2 }, { id: 1 }];
const checked = (more = "") => `t: rows.check("ids", { unique: "id", ${more} })`;

it("leaves the files of a failed load new", async () => {
  const project = new Project().define("newFiles(jsonLines())", checked());
  await expectFailure(
    project.runOn(repeated, { skipBadRecords: 9 }),
    "CHECK_FAILED",
    /^The check "ids" failed: 2 of 3/,
  );
  expect(existsSync(project.table)).toBe(false);
  const { counters } = await project.runOn(repeated.slice(1));
  expect(counters).toEqual({ "check ids: rows": 2, "check ids: unique id": 0, "check ids: broken rules": 0 });
  expect(project.lines("t")).toEqual(['{"id":1}', '{"id":2}']);
});

it("judges cached rows again, and follows a changed rule", async () => {
  const project = new Project();
  const args = [
    "run",
    project.module,
    project.put("a.jsonl", repeated),
    "--out",
    project.out,
    "--incremental",
    "--workers=1",
  ];
  for (const [limit, onFailure, exitCode, text] of [
    [0, "fail", 0, "check ids: passed on 3 rows\n"],
    [1, "warn", 0, "2 of 3"],
    [1, "warn", 0, "2 of 3"],
    [1, "fail", 1, "CHECK_FAILED"],
  ] as const) {
    project.define(
      "jsonLines()",
      `t: rows.check("ids", { every: { small: ({ id }) => id > ${limit} }, onFailure: "${onFailure}" })`,
    );
    expect(await fanfold(args)).toMatchObject({ exitCode, stderr: expect.stringContaining(text) });
  }
});

it("has the counts of a failed job, which a resume does not publish", async () => {
  const project = new Project().define("jsonLines()", checked());
  const { url } = await startCoordinator(join(project.dir, "coordinator"));
  await startWorker("a", url, join(project.dir, "worker"), ["--slots", "1"]);
  const cluster = { coordinators: [url], token };
  const run = await submitJob(project.module, {
    ...cluster,
    inputs: project.put("a.jsonl", repeated),
    out: project.out,
  });
  await expectFailure(run.result(), "CHECK_FAILED", "2 rows with id 1");
  expect(run.job!.counters).toEqual({ "check ids: rows": 3, "check ids: unique id": 2 });
  await expectFailure((await resumeJob(run.id, cluster)).result(), "CHECK_FAILED", "2 rows with id 1");
  expect(existsSync(project.table)).toBe(false);
});

it("runs in testJob", async () => {
  const job = definePipeline({
    name: "ids",
    inputs: { rows: jsonLines<{ id: number }>() },
    plan: ({ rows }) => ({ t: rows.check("ids", { unique: "id" }) }),
  });
  await expectFailure(testJob(job, { records: { rows: repeated } }), "CHECK_FAILED", "2 of 3");
});

it("writes no batch before the verdict", async () => {
  const written: unknown[] = [];
  const write = (rows: typeof repeated) =>
    from(rows)
      .check("ids", { unique: "id" })
      .writeBatches("save", (batch) => written.push(...batch), { size: 1 })
      .run();
  await expectFailure(write(repeated), "CHECK_FAILED", "2 of 3");
  await write(repeated.slice(1));
  expect(written).toEqual(repeated.slice(1));
});

it("judges the rows of a chain that a later step skips", async () => {
  const rows = from(repeated)
    .check("ids", { unique: "id" })
    .map(({ id }) => "x".repeat(id - 2));
  await expectFailure(rows.toArray({ skipBadRecords: 2 }), "CHECK_FAILED", "2 of 3");
});

it("sees the rows of a chain that a later filter or limit would skip", async () => {
  const out = join(tempFolder(), "table");
  await from(repeated).save(out, parquet(), { rowsPerFile: 1 });
  const rows = from<{ id: number }>(out).check("ids", { unique: "id" });
  await expectFailure(rows.filter((row) => row.id > 1).toArray(), "CHECK_FAILED", "2 of 3");
  await expectFailure(rows.limit(1).save(`${out}.csv`), "CHECK_FAILED", "2 of 3");
  expect(existsSync(`${out}.csv`)).toBe(false);
});

it("runs the check of a chain whose result is dropped, but not that of another run", async () => {
  const rows = from(repeated);
  await expectFailure(rows.check("ids", { unique: "id" }).toArray(), "CHECK_FAILED", "2 of 3");
  expect(await rows.toArray()).toEqual(repeated);
  rows.filter(({ id }) => id > 1).check("ids", { rows: { min: 2 } });
  await expectFailure(rows.toArray(), "CHECK_FAILED", "at least 2");
});

it("names the file that blocks a load, and warns if a load that needs rows has no new files", async () => {
  const rules = "rows: { min: 1 }, every: { odd: ({ id }) => id % 2 === 1 }";
  const project = new Project().define('newFiles(jsonLines({ fields: { id: "int32" } }))', checked(rules));
  for (const id of [1, 2, 3]) project.put(`day-${id}.jsonl`, [{ id }]);
  await expectFailure(project.run(), "CHECK_FAILED", /rows include \S+day-2\.jsonl$/);
  project.put("day-2.jsonl", [{ id: 5 }]);
  expect((await project.run()).warnings).toEqual([]);
  const idle = ['The check "ids" demands some rows, but there are no new files.'];
  expect((await project.run()).warnings).toEqual(idle);
  expect((await project.define("newFiles(jsonLines())", checked()).run()).warnings).toEqual([]);
  const chain = from(project.input, newFiles(jsonLines())).check("ids", { rows: { min: 1 } });
  const load = () =>
    chain.save(join(project.dir, "copy"), jsonLines(), { mode: "append", onWarning: () => 0 });
  expect([(await load()).warnings, (await load()).warnings]).toEqual([[], idle]);
});
