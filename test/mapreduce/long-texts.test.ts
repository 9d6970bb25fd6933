/** Jobs whose texts are much larger than their keys, or than a block of the reader. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

function run(map: string, text: string) {
  const cwd = tempFolder();
  mkdirSync(join(cwd, "in/day=1"), { recursive: true });
  writeFileSync(join(cwd, "in/day=1/a.csv"), `id,note\n${text}`);
  writeFileSync(
    join(cwd, "job.ts"),
    `import { csv, defineJob, inFolders, max, tsv } from "fanfold";
    const input = inFolders(["day"], csv({ fields: { id: "int32", note: "string", day: "int32" } }));
    export default defineJob({ name: "long", input, map(row, emit) { ${map} }, reduce: max(), output: tsv() });`,
  );
  return fanfold(["run", "job.ts", "in", "--out", "-", "--reducers", "1"], { cwd });
}

it("reads a cell of many lines in a partition folder, and reports one that never ends", async () => {
  const [map, open] = ["emit(row.id, row.note.length)", `1,a\n2,"${"line\n".repeat(30_000)}`];
  expect((await run(map, `${open}"\n3,bc\n`)).stdout).toBe("1\t1\n2\t150000\n3\t2\n");
  expect((await run(map, open)).stderr).toContain("RECORD_MALFORMED");
});

it("does not keep the strings alive that keys are slices of", async () => {
  const map = `for (let i = 0; i < 100; i++) emit("page ".repeat(2e6).slice(0, 29), process.memoryUsage().heapUsed)`;
  const [key, heapBytes] = (await run(map, "1,a\n")).stdout.split("\t");
  expect(key).toBe("page page page page page page");
  expect(Number(heapBytes)).toBeLessThan(200e6);
});
