/** Partitioned tables with a size for each folder, as DuckDB reads them. */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from, inFolders, jsonLines, parquet } from "fanfold";
import { expect, it, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { SimulatedS3 } from "../../scripts/s3/simulated-s3.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

/** Returns the ids in the files of each folder, in the order of the files' names. */
const idsIn = pythonAnswers<string, Record<string, number[][]>>(`
import duckdb, os
db = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
def answer(glob):
    reader = {"csv": "read_csv", "jsonl": "read_json", "parquet": "read_parquet"}[glob.split(".")[-1]]
    files, folders = {}, {}
    for name, id in db.execute(f"select filename, id from {reader}(?, filename=true, hive_partitioning=false)", [glob]).fetchall():
        files.setdefault(name, []).append(id)
    for name in sorted(files):
        folders.setdefault(os.path.basename(os.path.dirname(name)), []).append(files[name])
    return folders
`);

// One hot folder, and more small ones than are spread over tasks. 7 and "7" have the same folder.
const rows = Array.from({ length: 3_000 }, (_, id) => {
  const small = Math.floor(id / 5) % 140;
  return { id, shop: id % 5 > 0 ? "hot" : id > 1_500 ? small : String(small), note: "x".repeat(40) };
});

const few = rows.filter(({ shop }) => shop === "hot" || Number(shop) < 3);

function divided(
  given: typeof rows,
  fileOf: (index: number, rows: number) => number,
): Record<string, number[][]> {
  const folders: Record<string, number[][]> = {};
  for (const shop of new Set(given.map((row) => String(row.shop)))) {
    const own = given.filter((row) => String(row.shop) === shop);
    const files: number[][] = [];
    for (const [index, { id }] of own.entries()) {
      const file = fileOf(index, own.length);
      files[file] = [...(files[file] ?? []), id];
    }
    folders[`shop=${shop}`] = files;
  }
  return folders;
}

const hasDuckdb = hasPython(["duckdb"], "sized folders");

it.runIf(hasDuckdb)("divides each folder in order, and spreads a hot one over tasks", async () => {
  const dir = tempFolder();
  const [input, out] = [join(dir, "rows.jsonl"), join(dir, "out")];
  writeFileSync(input, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  const args = [input, "--out", out, "--workers", "1", "--reducers", "3", "--split-size", "64K", "--quiet"];
  const { exitCode, stderr } = await fanfold(["run", join(jobs, "sized-folders.ts"), ...args]);
  expect([exitCode, stderr]).toEqual([0, ""]);
  expect(await idsIn(`${out}/one/*/*.csv`)).toEqual(divided(few, () => 0));
  expect(await idsIn(`${out}/two/*/*.jsonl`)).toEqual(divided(rows, (at, all) => Math.floor((2 * at) / all)));
  expect(await idsIn(`${out}/rows/*/*.parquet`)).toEqual(divided(few, (at) => Math.floor(at / 500)));
  const hot = join(out, "bytes", "shop=hot");
  expect((await idsIn(`${hot}/*.csv`))["shop=hot"]!.flat()).toEqual(divided(few, () => 0)["shop=hot"]![0]);
  expect(readdirSync(hot).map((name) => Math.round(statSync(join(hot, name)).size / 5_120))).toEqual(
    Array(6).fill(4),
  );
  const manifest = readFileSync(join(out, "_SUCCESS"), "utf8");
  const { files } = JSON.parse(manifest) as { files: { name: string; task: number }[] };
  const tasks = files.filter(({ name }) => name.startsWith("rows/shop=hot/")).map(({ task }) => task);
  expect(new Set(tasks).size).toBe(3);
});

it("appends to and replaces the folders of a table in a script, on a disk and in a store", async () => {
  const s3 = await SimulatedS3.start();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  try {
    for (const out of [join(tempFolder(), "out"), "s3://bucket/sized"]) {
      const save = async (shops: string, mode?: "append" | "replace-partitions"): Promise<string[]> => {
        const given = from([...shops].map((shop, id) => ({ id, shop })));
        await given.save(out, inFolders(["shop"], parquet()), {
          rowsPerFile: 2,
          ...(mode && { mode }),
          ...(mode === "replace-partitions" && { maxDeleted: 1 }),
        });
        const paths = await from(out, inFolders(["shop"], parquet()))
          .withPath()
          .toArray();
        return paths.map((each) => JSON.stringify(each).replace(/.*shop=(.)\/part.*-0000(\d)\..*/, "$1$2"));
      };
      expect((await save("abaab")).sort()).toEqual(["a0", "a0", "a1", "b0", "b0"]);
      expect((await save("bbb", "append")).sort()).toEqual(["a0", "a0", "a1", "b0", "b0", "b0", "b0", "b1"]);
      expect((await save("b", "replace-partitions")).sort()).toEqual(["a0", "a0", "a1", "b0"]);
    }
  } finally {
    await s3.close();
  }
});

it("reports a value that cannot name a folder", async () => {
  const saving = from([{ id: 1, shop: {} }]).save(tempFolder(), inFolders(["shop"], jsonLines()), {
    files: 2,
  });
  await expect(saving).rejects.toThrow("a folder name cannot be made");
});
