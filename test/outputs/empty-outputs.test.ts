import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inFolders, parquet } from "fanfold";
import { expect, it } from "vitest";
import { recordsOf } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { planSplits } from "../../packages/tables/src/index.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

const columnsOf = pythonAnswers<string, string[]>(`
import duckdb
def answer(glob): return duckdb.sql(f"from '{glob}'").columns`);

it.skipIf(!hasPython(["duckdb"], "empty tables"))(
  "tables have one file with their columns if they have no rows, and only then",
  async () => {
    const dir = tempFolder();
    const inputs = ["a", "b"].map((name) => join(dir, `${name}.csv`));
    for (const input of inputs) writeFileSync(input, "day,amount\nmon,1\n");
    const out = join(dir, "out");
    const run = () =>
      fanfold(["run", join(jobs, "no-rows.ts"), ...inputs, "--out", out, "--force", "--quiet"]);
    expect(await run()).toMatchObject({ exitCode: 0, stderr: "" });
    expect(["text", "days", "unknown"].map((name) => readdirSync(join(out, name)).length)).toEqual([1, 1, 0]);
    for (const glob of ["text/*.csv", "days/**/*.parquet"])
      expect(await columnsOf(join(out, glob))).toEqual(["day", "amount"]);
    const { reader } = inFolders(["day"], parquet());
    const splits = await planSplits({ inputs: [join(out, "days")], reader, splitBytes: undefined });
    expect(
      await recordsOf(
        reader,
        splits.flatMap(({ ranges }) => ranges),
      ),
    ).toEqual([]);

    writeFileSync(inputs[1]!, "day,amount\ntue,200\n");

    await run();
    expect(["text", "days"].flatMap((name) => readdirSync(join(out, name)))).toEqual([
      "part-00001.csv",
      "day=tue",
    ]);
  },
);
