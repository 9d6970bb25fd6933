/** The rows that a run may replace without stating them. Each refusal has the healthy work that resembles it. DuckDB and deltalake read the tables. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  csv,
  delta,
  from,
  inFolders,
  parquet,
  type SaveOptions,
  saveAll,
  type TransactionalSink,
} from "fanfold";
import { describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const fields = { shop: "string?", id: "int32" } as const;
const rowsOf = (counts: Record<string, number>) =>
  Object.entries(counts).flatMap(([shop, length]) => Array.from({ length }, (_, id) => ({ shop, id })));
const countsIn = pythonAnswers<string, Record<string, number>>(`
import collections, deltalake, duckdb, os
def answer(out):
    if os.path.isdir(f"{out}/_delta_log"): return collections.Counter(deltalake.DeltaTable(out).to_pyarrow_table()["shop"].to_pylist())
    return dict(duckdb.sql(f"select shop, count(*) from '{out}/**/*.parquet' group by shop").fetchall())`);
const hasReaders = hasPython(["duckdb", "deltalake"], "replaced partitions");
const mode = "replace-partitions";
const kinds = [
  { kind: "plain files", split: inFolders(["shop"], parquet({ fields })), flat: parquet({ fields }) },
  { kind: "Delta", split: delta({ fields, partitionBy: ["shop"] }), flat: delta({ fields }) },
];

describe.skipIf(!hasReaders).each(kinds)("replace-partitions in $kind", ({ kind, split, flat }) => {
  async function tableWith(counts: Record<string, number>, writer: typeof split | typeof flat = split) {
    const out = join(tempFolder(), "sales");
    const save = (next: Record<string, number>, options: SaveOptions = { mode }) =>
      from(rowsOf(next)).save(out, writer, options);
    await save(counts);
    return { out, save };
  }

  it("refuses to lose over half of a partition's rows, and changes no other partition either", async () => {
    const { out, save } = await tableWith({ Ulm: 40, Bonn: 7 });
    await expect(save({ Ulm: 19, Bonn: 8, Kiel: 3 })).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
      message: expect.stringMatching(
        /shop=Ulm .* has 40 rows, which this run would replace with 19\..*partition.*maxDeleted: 1/,
      ),
    });
    expect(await countsIn(out)).toEqual({ Ulm: 40, Bonn: 7 });
    await save({ Ulm: 19 }, { mode, partition: { shop: "Ulm" } });
    await save({ Ulm: 1, Bonn: 1 }, { mode, maxDeleted: 1 });
    expect(await countsIn(out)).toEqual({ Ulm: 1, Bonn: 1 });
  });

  it("takes a corrected partition with half of the rows, and one of two rows that becomes one", async () => {
    const { out, save } = await tableWith({ Ulm: 40, Bonn: 2, Kiel: 500 });
    expect((await save({ Ulm: 20, Bonn: 1 })).warnings).toEqual([]);
    await expect(save({ Ulm: 19 }, { mode, maxDeleted: 0 })).rejects.toThrow("has 20 rows");
    expect(await countsIn(out)).toEqual({ Ulm: 20, Bonn: 1, Kiel: 500 });
  });

  it("refuses before a sink of the same run commits", async () => {
    const [out, commits] = [join(tempFolder(), "lake"), [] as string[]];
    const sink: TransactionalSink<object> = {
      prepare() {},
      commit: () => void commits.push("commit"),
      abort() {},
    };
    const save = (rows: object[]) =>
      saveAll(out, { copy: from(rows).write(sink), sales: from(rows).write(split) }, { mode });
    await save(rowsOf({ Ulm: 9 }));
    await expect(save(rowsOf({ Ulm: 1 }))).rejects.toThrow("has 9 rows");
    expect(commits).toHaveLength(1);
  });

  it("refuses to replace a table without partitions, which is force", async () => {
    const { out, save } = await tableWith({ Ulm: 3 }, flat);
    await expect(save({ Bonn: 3 })).rejects.toThrow(/has no partitions.*all its 3 rows.*force: true/);
    expect(await countsIn(out)).toEqual({ Ulm: 3 });
    await save({ Bonn: 4 }, { force: true });
    await save({ Kiel: 1 }, { mode, maxDeleted: 1 });
    expect(await countsIn(out)).toEqual({ Kiel: 1 });
  });

  it.runIf(kind === "plain files")("does not count the rows of a partition that was deleted", async () => {
    const { out, save } = await tableWith({ Ulm: 40, Bonn: 2 });
    rmSync(join(out, "shop=Ulm"), { recursive: true });
    await save({ Ulm: 1 });
    expect(await countsIn(out)).toEqual({ Ulm: 1, Bonn: 2 });
  });

  it.runIf(kind === "Delta")("counts the rows of files that have no statistics", async () => {
    const { out, save } = await tableWith({ Ulm: 40 });
    const log = join(out, "_delta_log", `${"0".repeat(20)}.json`);
    const actions = readFileSync(log, "utf8").trimEnd().split("\n");
    const stripped = actions.map((line) =>
      JSON.stringify(JSON.parse(line), (key, value) => (key === "stats" ? undefined : value)),
    );
    writeFileSync(log, `${stripped.join("\n")}\n`);
    await expect(save({ Ulm: 2 })).rejects.toThrow("has 40 rows");
    await save({ Ulm: 39 });
  });
});

it("--max-deleted takes a share, and only with replace-partitions", async () => {
  const cwd = tempFolder();
  writeFileSync(
    join(cwd, "job.mjs"),
    'import { csv, from, inFolders } from "fanfold";\nexport default from("in.csv").write(inFolders(["shop"], csv()));',
  );
  const run = (rows: number, ...more: string[]) => {
    writeFileSync(join(cwd, "in.csv"), `shop,id\n${"Ulm,1\n".repeat(rows)}`);
    return fanfold(["run", "job.mjs", "--out", "out", "--quiet", "--workers", "1", ...more], { cwd });
  };
  expect((await run(10, "--mode", mode)).exitCode).toBe(0);
  expect((await run(2, "--mode", mode, "--max-deleted", "0.7")).stderr).toMatch(
    /OUTPUT_EXISTS.*--partition.*--max-deleted 1/,
  );
  expect(await run(2, "--mode", mode, "--max-deleted", "0.8")).toMatchObject({ exitCode: 0, stderr: "" });
  const save = (options: SaveOptions) =>
    from([{ shop: "Ulm" }]).save(join(cwd, "new"), inFolders(["shop"], csv()), options);
  await expect(save({ mode, maxDeleted: 50 })).rejects.toThrow("from 0 to 1");
  await expect(save({ force: true, maxDeleted: 1 })).rejects.toThrow("needs mode");
});

describe("an input folder without files", () => {
  async function report() {
    const dir = tempFolder();
    const [drop, other, out] = ["drop", "other", "report"].map((name) => join(dir, name)) as [
      string,
      string,
      string,
    ];
    for (const folder of [drop, other]) mkdirSync(folder);
    writeFileSync(join(other, "b.csv"), "shop,id\nBonn,2\n");
    await from([{ shop: "Ulm", id: 1 }]).save(out, csv());
    const replace = (input: string | string[]) =>
      from(input, csv({ fields })).save(out, csv(), { force: true });
    return { drop, other, out, replace, stored: () => from(out, csv({ fields })).toArray() };
  }

  it("fails the run, also beside one that has files, and the output keeps its rows", async () => {
    const { drop, other, replace, stored } = await report();
    writeFileSync(join(drop, ".gitkeep"), "");
    for (const input of [drop, [other, drop]])
      await expect(replace(input)).rejects.toMatchObject({
        code: "INPUT_NOT_FOUND",
        message: expect.stringContaining(`${drop} has no files`),
      });
    expect(await stored()).toEqual([{ shop: "Ulm", id: 1 }]);
  });

  it("gives no rows if it has _SUCCESS", async () => {
    const { drop, replace, stored } = await report();
    writeFileSync(join(drop, "_SUCCESS"), "");
    expect((await replace(drop)).warnings).toEqual([]);
    expect(await stored()).toEqual([]);
  });

  it("gives no rows if it is the output of a pipeline that had none", async () => {
    const lake = join(tempFolder(), "lake");
    const writer = inFolders(["shop"], csv());
    await saveAll(
      lake,
      { none: from(rowsOf({})).write(writer), some: from(rowsOf({ Ulm: 1 })).write(writer) },
      { mode: "append" },
    );
    expect(readdirSync(join(lake, "none"))).toEqual([]);
    expect(await from(join(lake, "none"), csv({ fields })).count()).toBe(0);
  });

  it("includes a partition that `only` names, and that is not there", async () => {
    const lake = join(tempFolder(), "lake");
    await from(rowsOf({ Ulm: 2 })).save(lake, inFolders(["shop"], csv()));
    const count = (shop: string) =>
      from(lake, inFolders(["shop"], csv(), { only: { shop: [shop] } })).count();
    expect(await count("Ulm")).toBe(2);
    await expect(count("Bonn")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
  });
});
