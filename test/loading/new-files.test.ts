/** Which files `newFiles()` reads, and what it refuses. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { explainJob } from "fanfold";
import { describe, expect, it, onTestFinished } from "vitest";
import { fanfold } from "../harness/fanfold-process.js";
import { expectFailure, Project, warningsOf } from "./project.js";

const loading = (options = "{}", outputs = "a: rows"): Project =>
  new Project().define(`newFiles(jsonLines(), ${options})`, outputs);
const table = 't: rows.map((n) => ({ n })).write(delta({ fields: { n: "int32" } }))';

function stateOf(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  return names.map((name) => `${name} ${statSync(join(folder, name)).mtimeMs}`);
}

describe("newFiles()", () => {
  it("reads each file once over many runs, and changes nothing if none is new", async () => {
    const project = loading();
    const numbers = [9, 8, 7, 6, 5, 4, 3, 2, 1];
    for (const n of numbers) {
      utimesSync(project.put(`${n}.jsonl`, [n]), n, n);
      expect((await project.run()).newFiles).toEqual({ loaded: 1, waiting: 0 });
    }
    expect(project.lines("a")).toEqual(numbers.map(String).sort());
    const before = stateOf(project.out);
    const args = ["run", "job.ts", "in", "--out", "lake", "--mode", "append"];
    expect(await fanfold(args, { cwd: project.dir })).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("load has no new files to load"),
    });
    expect(stateOf(project.out)).toEqual(before);
    rmSync(project.input, { recursive: true });
    expect(warningsOf(await project.run())).toContain(project.input);
  });

  it("names a file that has changed, and reads it only with reload", async () => {
    const project = loading();
    const [one] = [project.put("1.jsonl", [1]), project.put("old/2.jsonl", [2])];
    await project.run();
    appendFileSync(one, "3\n");
    await expectFailure(project.run(), "INPUT_CHANGED", /have changed.*1\.jsonl/);
    project.put("5.jsonl", [5]);
    await expectFailure(project.run(), "INPUT_CHANGED", /1\.jsonl.*other new files are loaded/);
    expect(project.lines("a")).toEqual(["1", "2", "5"]);
    await expectFailure(project.run({ reload: join(project.input, "4*") }), "USAGE", "matches no file");
    await project.run({ reload: [join(project.input, "1.*"), join(project.input, "old")] });
    expect(warningsOf(await project.run())).toBe("");
    expect(project.lines("a")).toEqual(["1", "1", "2", "2", "3", "5"]);
  });

  it("loads a new file with several hard links once", async () => {
    const project = loading("{ maxFiles: 2 }");
    linkSync(project.put("a.jsonl", [1]), join(project.input, "b.jsonl"));
    project.put("c.jsonl", [2]);
    const result = await project.run();
    expect(result.newFiles).toEqual({ loaded: 2, waiting: 0 });
    expect(warningsOf(result)).toMatch(/hard links.*b\.jsonl/);
    expect(warningsOf(await project.run())).toBe("");
    expect(project.lines("a")).toEqual(["1", "2"]);
  });

  it("knows a loaded file under another path", async () => {
    const project = loading();
    const one = project.put("1.jsonl", [1]);
    await project.run();
    linkSync(one, join(project.input, "link.jsonl"));
    symlinkSync(project.input, join(project.dir, "alias"));
    expect((await project.run({ inputs: [join(project.dir, "alias")] })).newFiles?.loaded).toBe(0);
    expect(warningsOf(await project.run())).toBe("");
    renameSync(one, join(project.input, "rotated.jsonl"));
    project.put("1.jsonl", [22]);
    expect(warningsOf(await project.run({ recover: "ignore" }))).toMatch(/other paths.*rotated\.jsonl/);
    appendFileSync(join(project.input, "rotated.jsonl"), "3\n");
    await expectFailure(project.run(), "INPUT_CHANGED", /have changed.*rotated\.jsonl/);
    expect(project.lines("a")).toEqual(["1"]);
  });

  it("leaves young files, empty files and those above the limit for later runs, as explain says", async () => {
    const project = loading('{ minAge: "1h", maxFiles: 2 }');
    const paths = [0, 1, 2, 3, 4].map((n) => project.put(`${n}.jsonl`, n === 0 ? [] : [n]));
    for (const path of paths.toSpliced(1, 1)) utimesSync(path, 1, 1);
    const { newFiles } = await explainJob(project.module, { inputs: [project.input], out: project.out });
    expect(newFiles).toEqual({ paths: paths.slice(2, 4), waiting: 2 });
    expect((await project.run()).newFiles).toEqual({ loaded: 2, waiting: 2 });
    const { stdout } = await fanfold(["explain", "job.ts", "in", "--out", "lake"], { cwd: project.dir });
    expect(stdout).toMatch(/new +1 file to load, and 1 for later runs\n +\S+4\.jsonl\n/);
    project.put("0.jsonl", [0]);
    for (const path of paths.slice(0, 2)) utimesSync(path, 1, 1);
    expect((await project.run()).newFiles).toEqual({ loaded: 2, waiting: 1 });
    await project.run();
    expect(project.lines("a")).toEqual(["0", "1", "2", "3", "4"]);
  });

  it("records a file without rows for the output, and none of a run that fails", async () => {
    const project = loading("{}", "a: rows.filter((n) => n > 1)");
    project.put("1.jsonl", [1]);
    await project.run();
    project.put("2.jsonl", [2]);
    project.put("3.jsonl", ["{"]);
    await expect(project.run()).rejects.toThrow("3.jsonl");
    project.put("3.jsonl", [3]);
    expect((await project.run()).newFiles?.loaded).toBe(2);
    expect(project.lines("a")).toEqual(["2", "3"]);
  });

  it("records a large file that several tasks read, and Parquet files that a filter rules out", async () => {
    const project = new Project().define("jsonLines()", 'a: rows.write(parquet({ fields: { n: "int32" } }))');
    const stored = join(project.dir, "stored");
    project.put(
      "large.jsonl",
      Array.from({ length: 30_000 }, (_, n) => ({ n })),
    );
    await project.run({ out: stored, splitBytes: 100_000 });
    project.define("newFiles(jsonLines())", "a: rows");
    const runs = [await project.run({ splitBytes: 100_000 }), await project.run()];
    expect([project.lines("a").length, ...runs.map(({ newFiles }) => newFiles?.loaded)]).toEqual([
      30_000, 1, 0,
    ]);
    project.define('newFiles(parquet({ fields: { n: "int32" } }))', "a: rows.filter((row) => row.n < 2)");
    const options = { inputs: [join(stored, "a")], out: join(project.dir, "second") };
    expect((await project.run(options)).newFiles?.loaded).toBe(readdirSync(join(stored, "a")).length);
    expect((await project.run(options)).newFiles?.loaded).toBe(0);
  });

  it("fills a plain output that is added to the job, or was left out of a run", async () => {
    const project = loading();
    project.put("1.jsonl", [1]);
    await project.run();
    project.put("2.jsonl", [2]);
    project.define("newFiles(jsonLines())", "a: rows, b: rows");
    await project.run();
    project.put("3.jsonl", [3]);
    await project.define("newFiles(jsonLines())", "b: rows").run();
    await project.define("newFiles(jsonLines())", "a: rows, b: rows").run();
    expect([project.lines("a"), project.lines("b")].map(String)).toEqual(["1,2,3", "1,2,3"]);
  });

  it("fills a table that is added to the job from all files, and needs them for that", async () => {
    const project = loading();
    const one = project.put("1.jsonl", [1]);
    await project.run();
    project.put("2.jsonl", [2]);
    project.define("newFiles(jsonLines())", `a: rows, ${table}`);
    renameSync(one, join(project.dir, "away"));
    await expectFailure(project.run(), "INPUT_NOT_FOUND", /1\.jsonl is loaded into some outputs/);
    renameSync(join(project.dir, "away"), one);
    await project.run();
    expect(project.lines("a")).toEqual(["1", "2"]);
    await project
      .define("delta()", "a: rows")
      .run({ inputs: [project.table], out: join(project.out, "../copy") });
    expect(project.lines("../copy/a")).toEqual(['{"n":1}', '{"n":2}']);
  });

  it("keeps the records of two jobs in one folder apart, and works in a job with map", async () => {
    const project = new Project();
    for (const [n, name] of ["one", "constructor", "one", "constructor"].entries()) {
      project.put(`${n}.jsonl`, [n]);
      const code = `name: "${name}", input: newFiles(jsonLines()), map: (n, emit) => emit(n, "${name}")`;
      project.save(`export default defineJob({ ${code} });`);
      if (n === 1) await expectFailure(project.run(), "OUTPUT_CONFLICT", /A job named one.*--recover all/);
      expect((await project.run(n === 1 ? { recover: "all" } : {})).newFiles?.loaded).toBe(
        Math.min(n + 1, 2),
      );
    }
  });

  it("reads a custom format and archives, and appends files of a given size", async () => {
    const imports = 'import { defineFormat, inArchives } from "fanfold";';
    const custom = 'defineFormat({ name: "n", async *read(file) { yield Number(await file.text()); } })';
    const plain = new Project().define(
      `newFiles(${custom})`,
      "a: rows.write(jsonLines(), { files: 1 })",
      imports,
    );
    const packed = new Project().define("newFiles(inArchives(jsonLines()))", "a: rows", imports);
    mkdirSync(packed.input);
    for (const name of ["1", "2"]) {
      plain.put(name, [name]);
      execFileSync("tar", ["-cf", join(packed.input, `${name}.tar`), "-C", plain.input, name]);
      for (const project of [plain, packed]) expect((await project.run()).newFiles?.loaded).toBe(1);
    }
    for (const project of [plain, packed]) expect(project.lines("a")).toEqual(["1", "2"]);
  });

  it("keeps its lists inside the table of a job with map", async () => {
    const project = new Project().save(
      `export default defineJob({ name: "load", input: newFiles(jsonLines()), map: (n, emit) => emit(n, n), output: delta({ fields: { key: "int32", value: "int32" } }) });`,
    );
    for (const n of [1, 2]) {
      project.put(`${n}.jsonl`, [n]);
      expect((await project.run()).newFiles?.loaded).toBe(1);
    }
    await project.define("delta()", "a: rows").run({ inputs: [project.out], out: join(project.dir, "copy") });
    expect(project.lines("../copy/a")).toEqual(['{"key":1,"value":1}', '{"key":2,"value":2}']);
  });

  it("adds the whole files of new inputs, and replaces none", async () => {
    const project = new Project().define(
      "newFiles(wholeFiles())",
      "a: rows.map(({ text }) => ({ path: text.trim(), text })).write(wholeFiles())",
    );
    project.put("1", ["x.txt"]);
    await project.run();
    const before = stateOf(join(project.out, "a"));
    project.put("2", ["party.txt"]);
    await project.run();
    expect(stateOf(join(project.out, "a"))).toEqual([expect.stringMatching(/^party\.txt /), ...before]);
    writeFileSync(join(project.out, "a/mine.txt"), "mine");
    for (const name of ["x.txt", "mine.txt"]) {
      project.put("3", [` ${name}`]);
      await expectFailure(project.run(), "OUTPUT_EXISTS", `already has the file a/${name}`);
    }
    expect(project.lines("a")).toEqual(["mine", "party.txt", "x.txt"]);
  });

  it("can be tried with fanfold dev, which takes its sample from all files and writes no table", async () => {
    const project = loading("{}", table.replace("} })", '}, upsert: "n" })'));
    project.put("1.jsonl", [17]);
    const { exitCode, stdout, stderr } = await fanfold(["dev", "job.ts", "in", "--once"], {
      cwd: project.dir,
    });
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(/\b17\b/);
    expect(stdout).not.toContain("_merge");
  });

  it("refuses to guess if a list of loaded files is damaged or missing", async () => {
    const project = loading();
    project.put("1.jsonl", [1]);
    await project.run();
    const list = join(project.out, "_loads", readdirSync(join(project.out, "_loads"))[0]!);
    writeFileSync(list, readFileSync(list).subarray(0, -9));
    await expectFailure(project.run(), "OUTPUT_UNWRITABLE", "is damaged");
    rmSync(list);
    await expectFailure(project.run(), "OUTPUT_UNWRITABLE", "is missing");
  });

  it("refuses what cannot load each file exactly once", async () => {
    const project = loading();
    project.put("1.jsonl", [1]);
    await expectFailure(project.run({ force: true }), "USAGE", "--mode append");
    await expectFailure(project.run({ mode: "replace-partitions" }), "USAGE", "--mode append");
    await expectFailure(
      project.run({ incremental: true, force: false }),
      "USAGE",
      "cannot be used with newFiles()",
    );
    const server = createServer((_, response) => response.end("1\n")).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const signed = `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.jsonl?signature=1`;
    await expectFailure(project.run({ inputs: [signed] }), "USAGE", "a.jsonl with a query");
    project.define("newFiles(jsonLines())", "a: rows.write({ prepare() {}, commit() {}, abort() {} })");
    await expectFailure(project.run(), "JOB_INVALID", "cannot record what it has loaded");
    await expectFailure(project.define("jsonLines()", "a: rows").run({ reload: "in" }), "USAGE", "has none");
    await expectFailure(project.define("newFiles(delta())", "a: rows").run(), "JOB_INVALID", "plain files");
    await expectFailure(loading("{ minAge: 60 }").run(), "JOB_INVALID", "a time with a unit");
  });
});
