import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from } from "fanfold";
import { expect, it } from "vitest";
import { fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";

it("opens a model once, and prunes the results that no job's latest run has used", async () => {
  const cwd = tempFolder();
  const [cacheDir, log] = [join(cwd, ".fanfold-cache"), join(cwd, "log")];
  const texts = Array.from({ length: 40 }, (_, n) => `text${n + 10}`);
  const loud = texts.map((text) => text.toUpperCase());
  const write = (rows: string[]) => writeFileSync(join(cwd, "in"), rows.join("\n"));
  const run = async (concurrency: number, ...verb: string[]) => {
    const params = ["--set", `concurrency=${concurrency}`, "--set", `log=${log}`];
    const { exitCode, stderr } = await fanfold(
      [...verb, join(jobs, "model-step.ts"), "in", "--out", "out", "--workers", "2", ...params],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
  };
  const unused = async (...more: string[]) =>
    JSON.parse((await fanfold(["cache", "--unused", "--json", ...more], { cwd })).stdout);
  write(texts);
  // The cached shuffle of one run has other partitions than the next one reads.
  for (const concurrency of [1, 3]) {
    await run(concurrency, "run", "--force", "--incremental");
    expect([readFileSync(log, "utf8"), outputLines(join(cwd, "out/loud"))]).toEqual([
      "open\n",
      loud.map((text) => `"${text}"`),
    ]);
  }
  const otherJob = (rows: string[]) =>
    from(rows)
      .mapAsync("embed", () => "called", { cache: { version: "1", confirmed: true } })
      .toArray({ cacheDir, onWarning: () => undefined });
  await otherJob(texts.slice(2, 10));
  write(texts.slice(0, 2));
  await run(4, "run", "--force");
  write(["text99"]);
  await run(4, "dev", "--once");
  expect((await unused()).steps).toMatchObject([{ results: 30 }]);
  const [{ folder, results }] = (await unused("--prune")).removed;
  const stored = readdirSync(join(cacheDir, folder)).flatMap(
    (name) => readFileSync(join(cacheDir, folder, name), "latin1").match(/TEXT\d\d/g) ?? [],
  );
  expect([results, stored.sort()]).toEqual([30, [...loud.slice(0, 10), "TEXT99"]]);
  expect(await otherJob(texts.slice(0, 11))).toEqual([...loud.slice(0, 10), "called"]);
});

it("runs an exported writeBatches as a job, once for each new file", async () => {
  const cwd = tempFolder();
  const log = join(cwd, "log");
  writeFileSync(
    join(cwd, "job.mjs"),
    `import { appendFileSync } from "node:fs";
    import { from, newFiles, textLines } from "fanfold";
    export default from("*.txt", newFiles(textLines())).writeBatches("save", (batch) => appendFileSync(${JSON.stringify(log)}, batch.join("")), { size: 9 });`,
  );
  for (const name of ["a", "b"]) {
    writeFileSync(join(cwd, `${name}.txt`), `${name}\n${name}\n`);
    utimesSync(join(cwd, `${name}.txt`), 1e9, 1e9);
    const { exitCode, stderr } = await fanfold(
      ["run", "job.mjs", "--out", "out", "--mode", "append", "--workers", "1"],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
  }
  expect(readFileSync(log, "utf8")).toBe("aabb");
});
