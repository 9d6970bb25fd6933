/**
 * Publishes a table of many files on disk. Files are slow to create, so their checksums are padded: each entry of the manifest takes the
 * memory of about ten real ones.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FileList } from "@fanfold/formats";
import { prepareAttemptOutputDir, prepareStaging, publish, type WinningTask } from "../src/index.js";

const [count, out, jobId] = [Number(process.argv[2]), process.argv[3]!, "job-1"];
const filesPerFolder = 20;
const sha256 = "0".repeat(2000);

const dir = prepareAttemptOutputDir(prepareStaging(out, jobId), 0, 0, 1);
for (let id = 0; id < count; id += 1) mkdirSync(join(dir, `id=${id}`));
const tasks: WinningTask[] = [];
for (let index = 0; index < filesPerFolder; index += 1) {
  const list = new FileList(join(dir, `task-${index}`));
  for (let id = 0; id < count; id += 1) {
    const path = `id=${id}/task-${index}.csv`;
    writeFileSync(join(dir, path), "");
    list.add({ path, bytes: 0, records: 1, sha256 });
  }
  tasks.push({ stage: "map", index, attempt: 1, outputs: [{ ...(await list.close()), name: "part" }] });
}
const { files } = await publish({
  out,
  jobId,
  jobName: "many",
  force: false,
  tasks,
  counters: {},
  totals: {},
  fanfoldVersion: "0.1.0",
  createdAt: "",
});
console.log(JSON.stringify(files));
