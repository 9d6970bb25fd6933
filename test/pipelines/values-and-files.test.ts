/** Values and bytes in, files by name out. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { type AnyPipeline, LocalCluster, runJob } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import { jobs, tempFolder } from "../harness/fanfold-process.js";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ workers: 1 });
});
afterAll(() => cluster.close());

const filesIn = (dir: string): string[] =>
  readdirSync(dir, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(dir, name)).isFile())
    .sort();

async function copy(dir: string, names: readonly string[], force = false): Promise<void> {
  const params = { names };
  const options = { cluster, inputs: join(dir, "in"), out: join(dir, "out"), params, force, splitBytes: 1 };
  await (await runJob<AnyPipeline>(join(jobs, "copy-files.ts"), options)).result();
}

function inputFolder(): { dir: string; contents: Buffer[] } {
  const dir = tempFolder();
  const contents = [Buffer.from([0xff, 0, 0xfe]), gzipSync("stays compressed"), Buffer.from("a")];
  mkdirSync(join(dir, "in"));
  for (const [index, name] of ["0.bin", "1.gz", "2.txt"].entries())
    writeFileSync(join(dir, "in", name), contents[index]!);
  return { dir, contents };
}

it("copies bytes as they are stored to the paths that the rows name, and replaces such an output", async () => {
  const { dir, contents } = inputFolder();
  await copy(dir, ["old/x", "y", "z"]);
  const names = ["a/b=c/é #1.bin", "a/d.gz", "a.txt"];
  await copy(dir, names, true);
  expect(filesIn(join(dir, "out"))).toEqual(["_SUCCESS", ...names.map((name) => `copies/${name}`)].sort());
  expect(names.map((name) => readFileSync(join(dir, "out/copies", name)))).toEqual(contents);
});

it.each([
  [["a", "b", "a"], /"copies\/a" is written 2 times/],
  [["a", "a.txt", "a/b"], /"copies\/a" is a file, and also a folder of "copies\/a\/b"/],
  [["a", "../../b", "c"], /leaves the output folder/],
])("refuses the paths %o, and publishes nothing", async (names, message) => {
  const { dir } = inputFolder();
  await expect(copy(dir, names)).rejects.toThrow(message);
  expect(readdirSync(dir)).toEqual(["in"]);
});

it("one script defines a pipeline on values() and range(), and runs it", () => {
  const dir = tempFolder();
  mkdirSync(join(dir, "node_modules"));
  symlinkSync(
    fileURLToPath(new URL("../../packages/fanfold", import.meta.url)),
    join(dir, "node_modules/fanfold"),
  );
  writeFileSync(
    join(dir, "sweep.mjs"),
    `import { definePipeline, isMain, range, runJob, sum, values } from "fanfold";
    let factor = 1;
    export default definePipeline({
      name: "sweep",
      inputs: { rates: values((params) => params.rates), down: range(10, 0, -4), none: range(0) },
      plan: ({ rates, down, none }) => ({
        scaled: rates.mapAsync("scale", (rate, { side }) => factor * rate * side.total, { side: { total: down.total("total", sum()) } }),
        down,
        none,
      }),
    });
    if (isMain(import.meta)) {
      factor = 2;
      const run = await runJob(import.meta.url, { params: { rates: [1, 0.5] }, workers: 1, failOnWarnings: false });
      for (const name of ["scaled", "down", "none"]) for await (const row of run.output(name)) console.log(name, row);
    }`,
  );
  const { stdout, stderr } = spawnSync(process.execPath, ["sweep.mjs"], { cwd: dir, encoding: "utf8" });
  expect(stdout, stderr).toBe("scaled 18\nscaled 9\ndown 10\ndown 6\ndown 2\n");
  expect(stderr).toContain("The job uses factor, which the isMain block changes");
});
