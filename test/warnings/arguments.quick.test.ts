/** Arguments that cannot be honoured are refused, and their healthy look-alikes are not. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { count, csv, from, guess, parquet, type Rows } from "../../packages/fanfold/dist/index.js";
import { folderOf } from "../formats/guessed-files.js";

const table = (): string => join(folderOf({ "a.csv": "shop,day,price\nUlm,21.03.2026,5\n" }), "a.csv");

it.each<[string, readonly unknown[]]>([
  ["describe", ["price"]],
  ["rename", [{ shop: "town" }, { price: "cost" }]],
  ["groupBy", ["shop", { n: count() }, undefined, { m: count() }]],
  ["orderBy", [(row: { price: number }) => row.price, undefined, "desc"]],
])("%s() refuses a surplus argument", async (method, given) => {
  const rows = from(table());
  await expect((Reflect.get(rows, method).apply(rows, given) as Rows<unknown>).toArray()).rejects.toThrow(
    new RegExp(`${method}\\(\\) takes (no|at most \\d) argument`),
  );
});

it("nulls needs declared or guessed fields", async () => {
  const nulls = ["Ulm"];
  await expect(from(table(), csv({ nulls })).count()).rejects.toThrow("use guess({ nulls })");
  expect(await from(table(), guess({ nulls })).select("shop").toArray()).toEqual([{ shop: undefined }]);
});

it("a dateFormat must have a field to act on", async () => {
  const dateFormat = "dd.MM.yyyy";
  await expect(from(table(), csv({ dateFormat })).count()).rejects.toThrow("use guess({ dateFormat })");
  await expect(from(table(), guess({ dateFormat: { dya: dateFormat } })).count()).rejects.toThrow(
    'no field "dya"',
  );
  await expect(
    from(table(), guess({ dateFormat: "yyyy/MM/dd", fields: { day: "string" } })).count(),
  ).rejects.toThrow("no column has dates");
  const [row] = await from(table(), guess({ dateFormat })).toArray();
  expect(row!["day"].getTime()).toBe(Date.UTC(2026, 2, 21));
});

it("an optional field may be absent, but not misspelled", async () => {
  const read = (name: string) =>
    from(table(), guess({ fields: { [name]: "number?" } })).count({ ignoreWarnings: ["COLUMN_MISSING"] });
  const write = (name: string) =>
    from(table())
      .select("shop", "price")
      .save(join(folderOf({}), "a.parquet"), parquet({ fields: { shop: "string", [name]: "number?" } }));
  for (const use of [read, write]) {
    await expect(use("pirce")).rejects.toThrow('did you mean "price"?');
    await use("price");
  }
  expect(await read("discount")).toBe(1);
});
