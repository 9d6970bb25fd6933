import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { avro, Decimal, from } from "fanfold";
import { expect, it } from "vitest";
import { fastavro, hasFastavro, recordSchema } from "../../packages/formats/test/fastavro.js";
import { Project } from "../loading/project.js";

const write = fastavro();

it.skipIf(!hasFastavro)(
  "reads a folder of Avro files whose schema has evolved, guessed or declared",
  async () => {
    const { input } = new Project();
    mkdirSync(input);
    const price = { type: "bytes", logicalType: "decimal", precision: 6, scale: 2 };
    await write({
      path: join(input, "1.avro"),
      schema: recordSchema("Order", { id: "int", price }),
      records: '[{"id": 1, "price": Decimal("9.25")}]',
    });
    await write({
      path: join(input, "2.avro"),
      schema: recordSchema("Order", { note: ["null", "string"], price, id: "long" }),
      records: '[{"id": 2, "price": Decimal("10.50"), "note": "a"}]',
    });
    expect(
      await from(input)
        .orderBy("price")
        .toArray({ onWarning: () => undefined }),
    ).toEqual([
      { id: 1, price: Decimal.from("9.25") },
      { id: 2, price: Decimal.from("10.50"), note: "a" },
    ]);
    const declared = from(input, avro({ fields: { id: "bigint", note: "string?" } })).orderBy("id");
    expect(await declared.toArray({ failOnWarnings: true })).toEqual([{ id: 1n }, { id: 2n, note: "a" }]);
  },
);

it.skipIf(!hasFastavro)("copies a map as a map, and not as a struct of its keys", async () => {
  const { dir } = new Project();
  const [path, copy] = [join(dir, "a.avro"), join(dir, "a.parquet")];
  const schema = recordSchema("Order", { counts: { type: "map", values: "int" } });
  await write({ path, schema, records: '[{"counts": {"a": 1}}, {"counts": {"b": 2}}]' });
  await from(path).save(copy);
  expect(await from(copy).toArray()).toStrictEqual([{ counts: { a: 1 } }, { counts: { b: 2 } }]);
});
