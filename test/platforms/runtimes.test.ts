/** Runs a job on other runtimes. `FANFOLD_RUNTIMES` is a `node_modules` folder with their packages; `.ci/install` installs it. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { zstdCompressSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { command, outputLines, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
const example = join(root, "examples/async-steps");

describe.each([
  ["Bun", "bun/bin/bun", []],
  ["Deno", "deno/deno", ["run", "-A"]],
])("%s", (name, path, flags) => {
  const program = join(process.env["FANFOLD_RUNTIMES"] ?? "/none", path);
  if (!existsSync(program)) notTested(`${name}, since FANFOLD_RUNTIMES does not have it`);
  const start = (cwd: string, ...args: string[]) =>
    spawnSync(program, [...flags, ...args], {
      cwd,
      encoding: "utf8",
      env: { ...process.env, DENO_NO_UPDATE_CHECK: "1" },
    });

  it.runIf(existsSync(program))("runs fanfold run and runJob", () => {
    const dir = tempFolder();
    const files = [join(example, "label-reviews.ts"), join(example, "data/reviews.csv")];
    writeFileSync(join(dir, "fanfold.config.ts"), "export default { workers: 1 as number };");
    const ran = start(dir, command, "run", ...files, "--out", "out");
    expect(ran.status, ran.stderr).toBe(0);
    expect(outputLines(join(dir, "out/totals"))).toContain('{"label":"positive","reviews":5}');

    mkdirSync(join(dir, "node_modules"));
    symlinkSync(root, join(dir, "node_modules/fanfold"));
    writeFileSync(join(dir, "package.json"), '{ "dependencies": { "fanfold": "*" } }');
    writeFileSync(join(dir, "words.txt"), "to be to\n");
    writeFileSync(
      join(dir, "script.mjs"),
      `import { runJob } from "fanfold";
      const run = await runJob(${JSON.stringify(join(root, "examples/word-count/word-count.ts"))}, { inputs: "words.txt", workers: 1, reducers: 1 });
      for await (const pair of run.output()) console.log(pair.join());`,
    );
    const { stdout, stderr } = start(dir, "script.mjs");
    expect(stdout, stderr).toBe("be,1\nto,2\n");
  });

  it.runIf(existsSync(program))("reads every frame of a zstd file, and notices a cut", () => {
    const [dir, frames] = [
      tempFolder(),
      Buffer.concat(["a\nb", "c\n"].map((each) => zstdCompressSync(each))),
    ];
    writeFileSync(join(dir, "whole.zst"), frames);
    writeFileSync(join(dir, "cut.zst"), frames.subarray(0, -2));
    writeFileSync(
      join(dir, "script.mjs"),
      `import { from, textLines } from "${join(root, "dist/index.modules.js")}";
      for (const name of ["whole.zst", "cut.zst"]) console.log(await from(name, textLines()).toArray().then(String, ({ code }) => code));`,
    );
    const { stdout, stderr } = start(dir, "script.mjs");
    expect(stdout, stderr).toBe("a,bc\nINPUT_CORRUPT\n");
  });
});

const threaded = `
import { once } from "node:events";
import { getHeapSpaceStatistics } from "node:v8";
import { Worker } from "node:worker_threads";
import { defineJob, textLines, tsv } from "fanfold";
export default defineJob({
  name: "threaded",
  input: textLines(),
  async map(_line, emit) {
    const source = "require('node:worker_threads').parentPort.postMessage(6 * 7)";
    const [answer] = await once(new Worker(source, { eval: true, execArgv: process.execArgv }), "message");
    // V8 enlarges the young generation while many new objects survive.
    const kept = [];
    for (let n = 0; n < 8e6; n++) kept[n % 1e6] = { n };
    emit(answer, getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size);
  },
  output: tsv(),
});`;

it("bounds an executor's young generation, with flags that its threads do not get", () => {
  const dir = tempFolder();
  writeFileSync(join(dir, "job.ts"), threaded);
  writeFileSync(join(dir, "in.txt"), "line\n");
  const ran = spawnSync(process.execPath, [command, "run", "job.ts", "in.txt", "--out", "-"], {
    cwd: dir,
    encoding: "utf8",
  });
  const [answer, youngBytes] = ran.stdout.split("\t").map(Number);
  expect(answer, ran.stderr).toBe(42);
  expect(youngBytes).toBeLessThanOrEqual(2 * 16 * 2 ** 20);
});
