/** A disk that ignores case, as those of macOS and Windows do. Only the calls that name a folder are bent, in a process of its own. */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";

const folder = temporaryFolder();
const program = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, dirname, join } from "node:path";
const [, storageUrl, out, layout] = process.argv;
const { readdirSync } = fs;
const stored = (path) => {
  if (typeof path !== "string" || !path.includes("isle=")) return path;
  const parent = stored(dirname(path));
  const name = basename(path);
  return join(parent, readdirSync(parent).find((each) => each.toLowerCase() === name.toLowerCase()) ?? name);
};
for (const name of ["mkdirSync", "existsSync", "openSync", "lstatSync", "renameSync"]) {
  const call = fs[name];
  fs[name] = (...args) => call(...args.map(stored));
}
syncBuiltinESMExports();
const storage = await import(storageUrl);
const formats = await import(new URL("../../formats/dist/index.js", storageUrl));
const staging = storage.prepareStaging(out, "j");
const tasks = [];
for (const [index, isles] of JSON.parse(layout).entries()) {
  const stem = join(storage.prepareAttemptOutputDir(staging, 0, index, 1), "part");
  const sink = formats.createSinkFactory().open({ kind: "jsonLines", folders: { names: ["isle"] } }, stem);
  for (const isle of isles) sink.writeValue({ isle, n: 1 });
  await sink.settled();
  tasks.push({ stage: "map", index, attempt: 1, outputs: [{ ...sink.close(), name: "part" }] });
}
await storage.publish({ out, jobId: "j", jobName: "j", force: false, tasks, counters: {}, totals: {}, fanfoldVersion: "0", createdAt: "" });
`;

function run(name: string, tasks: readonly (readonly string[])[]): { status: number | null; stderr: string } {
  const storage = new URL("../dist/index.js", import.meta.url).href;
  const args = ["--input-type=module", "-e", program, storage, `${folder}/${name}`, JSON.stringify(tasks)];
  return spawnSync(process.execPath, args, { encoding: "utf8" });
}

test.each([
  ["one task", [["Als", "Hven", "aLS"]]],
  ["two tasks", [["Als"], ["Hven", "aLS"]]],
])("values that differ only in case are refused, when %s writes them", (name, tasks) => {
  expect(run(name, tasks).stderr).toContain("this disk treats isle=Als and isle=aLS as the same folder");
});

test("the same value from two tasks is not", () => {
  expect(run("same", [["Als", "Hven"], ["Als"]])).toMatchObject({ status: 0, stderr: "" });
});
