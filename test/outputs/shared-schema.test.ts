import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

const tablesIn = pythonAnswers<string, unknown>(`
import glob, pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
def answer(out):
    found = {}
    for name, pattern, read in [("flat", "*", pq.ParquetFile), ("hours", "*/*", pq.ParquetFile), ("feather", "*", None)]:
        tables = [read(path).read() if read else feather.read_table(path) for path in glob.glob(f"{out}/{name}/{pattern}")]
        # Refuses tables of different schemas.
        table = pa.concat_tables(tables).sort_by("id")
        found[name] = table.select([each for each in table.column_names if each != "hour"]).to_pylist()
    return found`);

const run = (...tasks: object[][]) => runJob("sparse-rows.ts", tasks);

async function runJob(job: string, tasks: object[][]) {
  const dir = tempFolder();
  const inputs = tasks.map((rows, index) => {
    const path = join(dir, `${index}.jsonl`);
    writeFileSync(path, rows.map((row) => JSON.stringify(row)).join("\n"));
    return path;
  });
  const out = join(dir, "out");
  return {
    out,
    ...(await fanfold(["run", join(jobs, job), ...inputs, "--out", out, "--quiet"])),
  };
}

const [ten, eleven] = ["2026-12-21T10:00:00Z", "2026-12-21T11:00:00Z"];

describe.skipIf(!hasPython(["pyarrow"], "shared schemas"))(
  "the files of an output without declared columns",
  () => {
    it("have one schema, although tasks and folders lack columns or their values", async () => {
      const { out, exitCode, stderr } = await run(
        [
          { hour: ten, id: 1, note: null, tags: [] },
          { hour: eleven, id: 2, place: { town: "Ulm" } },
        ],
        [
          { hour: ten, note: "gift", id: 3, tags: [true] },
          { hour: eleven, id: 4, place: { zip: 7 } },
        ],
      );
      expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
      const none = { note: null, tags: null, place: null };
      const rows = [
        { ...none, id: 1, tags: [] },
        { ...none, id: 2, place: { town: "Ulm", zip: null } },
        { ...none, id: 3, note: "gift", tags: [true] },
        { ...none, id: 4, place: { town: null, zip: 7 } },
      ];
      expect(await tablesIn(out)).toEqual({ flat: rows, hours: rows, feather: rows });
      const { files, totals } = JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8"));
      const sizes = files.map(({ name }: { name: string }) => statSync(join(out, name)).size);
      expect(totals.bytes).toBe(sizes.reduce((a: number, b: number) => a + b));
    });

    it("stop the run if no schema fits all", async () => {
      const { exitCode, stderr } = await run([{ hour: ten, id: 1 }], [{ hour: ten, id: "two" }]);
      expect(exitCode).toBe(1);
      expect(stderr).toMatch(/"flat" have different schemas.*"id" holds values of types number and string/);
    });
  },
);

it("warns if CSV files get different headers, from their tasks or their folders", async () => {
  const [one, same, swapped] = [
    { day: 1, a: 1, b: 2 },
    { day: 2, a: 3, b: 4 },
    { day: 3, b: 5, a: 6 },
  ];
  expect(await runJob("sparse-csv.ts", [[one, same], [same], []])).toMatchObject({ exitCode: 0, stderr: "" });
  const { stderr } = await runJob("sparse-csv.ts", [[one], [swapped]]);
  expect(stderr).toMatch(
    /"flat" have different schemas.*\["day","a","b"\] and another \["day","b","a"\].*columns/,
  );
  expect(stderr).toMatch(/"days" have different schemas.*\["a","b"\] and another \["b","a"\]/);
  expect((await runJob("sparse-csv.ts", [[one, swapped]])).stderr).toMatch(
    /inFolders have different columns/,
  );
});
