/** A column may lack values in some files of an input or an output. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { arrow, Decimal, decimal, from, parquet } from "fanfold";
import { expect, it } from "vitest";
import { Project } from "../loading/project.js";

it.each(["parquet", "arrow"])("guesses the type of the %s files in which a column has one", async (kind) => {
  const { input } = new Project();
  mkdirSync(input);
  const quiet = { onWarning: (): void => undefined };
  await from([{ fee: null, visits: null, note: null }]).save(join(input, `1.${kind}`), quiet);
  const rows = ["10.50", "9.25"].map((fee) => ({ fee: Decimal.from(fee), visits: 3n, note: "a" }));
  const fields = { fee: decimal(6, 2), visits: "bigint", note: "string" } as const;
  await from(rows).save(join(input, `2.${kind}`), kind === "arrow" ? arrow({ fields }) : parquet({ fields }));
  const read = await from(input)
    .filter(({ fee }) => fee !== undefined)
    .orderBy("fee")
    .toArray({ failOnWarnings: true });
  expect(read).toEqual(rows.map((row) => ({ ...row, visits: 3 })).reverse());
});

it.each(['parquet({ fields: { id: "int32", note: "string?" } })', 'csv({ columns: ["id", "note"] })'])(
  "%s stops at a misspelled column only if no file has it",
  async (writer) => {
    const project = new Project().define("jsonLines()", `t: rows.write(${writer})`);
    project.put("1.jsonl", [{ id: 1, Note: "a" }]);
    project.put("2.jsonl", [{ id: 2 }]);
    await expect(project.run({ force: true, splitBytes: 1 })).rejects.toThrow('"note" is empty in all files');
    project.put("2.jsonl", [{ id: 2, note: "a" }]);
    expect((await project.run({ force: true, splitBytes: 1 })).warnings).toEqual([]);
  },
);
