/** Measures how time and memory depend on the number of folders: writes a table, replaces it, and reads three of its folders, then all. */
import { strictEqual } from "node:assert";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { removeTree } from "@fanfold/stores";
import { runCommand } from "./run-command.js";

const flags = flagsOf("pnpm bench folders [--folders 100000,1100000]; needs 20 kB per folder in TMPDIR", {
  folders: "100000,1100000",
});
const counts = flags.folders.split(",").map((count) => Math.max(whole("--folders", count), 300));
const root = fileURLToPath(new URL("../../..", import.meta.url));
const openFilesMax = 128;

console.log(
  `One worker, at most ${openFilesMax} open files per process. Seconds, and peak memory of all processes.\n`,
);
console.log("| folders | write | replace | read three | read all |\n|---|---|---|---|---|");
for (const count of counts) {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-folders-"));
  try {
    console.log(`| ${count} | ${(await measure(count, dir)).join(" | ")} |`);
  } finally {
    await removeTree(dir);
  }
}

async function measure(count: number, dir: string): Promise<string[]> {
  const [numbers, out, sums] = [join(dir, "numbers.txt"), join(dir, "out"), join(dir, "sums")];
  writeFileSync(numbers, Array.from({ length: count }, (_, index) => `${index + 1}\n`).join(""));
  const cells = [
    await run("to-folders", numbers, "--out", out),
    await run("to-folders", numbers, "--out", out, "--force"),
    await run("from-folders", join(out, "table"), "--out", sums, "--reducers", "1"),
  ];
  strictEqual(readFileSync(join(sums, "part-00000.tsv"), "utf8"), "id\t321\ntwice\t642\n");
  cells.push(await run("from-all-folders", join(out, "table"), "--out", sums, "--force", "--reducers", "1"));
  const twice = count * (count + 1);
  strictEqual(readFileSync(join(sums, "part-00000.tsv"), "utf8"), `id\t${twice / 2}\ntwice\t${twice}\n`);
  for (let id = 1; id <= count; id += 1) {
    const folder = join(out, "table", `id=${id}`);
    const texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
    strictEqual(texts.join(""), `twice\n${2 * id}\n`);
  }
  return cells;
}

async function run(job: string, ...args: string[]): Promise<string> {
  const command = [
    process.execPath,
    "packages/cli/bin/fanfold.js",
    "run",
    `bench/speed/jobs/${job}.ts`,
    ...args,
  ];
  const limit = `ulimit -n ${openFilesMax} && exec "$@"`;
  const ended = await runCommand(["sh", "-c", limit, "sh", ...command, "--workers", "1", "--quiet"], root);
  if (ended.exitCode !== 0) throw new Error(`${job} failed:\n${ended.complaint}`);
  const memory = ended.use === undefined ? "" : `, ${(ended.use.memoryBytesPeak / 1e6).toFixed(0)} MB`;
  return `${ended.wallSeconds.toFixed(0)} s${memory}`;
}
