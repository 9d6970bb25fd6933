import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { csv, from, guess, inFolders } from "fanfold";
import { expect, it } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

function fileWith(cells: readonly string[]): string {
  const path = join(tempFolder(), "shops.csv");
  writeFileSync(path, `id,open\n${cells.map((cell, id) => `${id},${cell}\n`).join("")}`);
  return path;
}

const fields = { open: "boolean?" } as const;
const valuesOf = async (rows: { toArray(): Promise<unknown[]> }): Promise<unknown[]> =>
  (await rows.toArray()).map((row) => (row as { open: unknown }).open);

it("reads 1 and 0 as a declared boolean", async () => {
  const path = fileWith(["1", "0", " 1 ", '"0"', "T", "false", ""]);
  for (const rows of [from(path, csv({ fields })), from(path, guess({ fields }))])
    expect(await valuesOf(rows)).toEqual([true, false, true, false, true, false, undefined]);
  expect(await valuesOf(from(fileWith(["1", "0"]), csv({ fields, nulls: ["0"] })))).toEqual([
    true,
    undefined,
  ]);
  for (const cell of ["2", "01", "1.0"])
    await expect(from(fileWith([cell]), csv({ fields })).toArray()).rejects.toThrow("not a boolean");
});

it("reads them in the name of a folder", async () => {
  const dir = tempFolder();
  for (const bit of [0, 1]) {
    mkdirSync(join(dir, `open=${bit}`));
    writeFileSync(join(dir, `open=${bit}`, "rows.csv"), `id\n${bit}\n`);
  }
  const shops = from(dir, inFolders(["open"], csv({ fields: { id: "int32", open: "boolean" } })));
  expect(await shops.filter(({ open }) => open === true).toArray()).toEqual([{ id: 1, open: true }]);
});

it("guesses no boolean from them, and refuses them after guessed booleans", async () => {
  expect(await valuesOf(from(fileWith(["1", "0"])))).toEqual([1, 0]);
  const late = fileWith([...Array.from({ length: 40_000 }, () => "true"), "1"]);
  await expect(from(late).toArray()).rejects.toThrow("unlike the booleans");
});
