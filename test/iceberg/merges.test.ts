/** Merges, new columns and compactions in Iceberg tables. pyiceberg makes and reads the tables. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { count, from, list, mapOf, newRows, optional, runJob, saveAll, struct, sum } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { beforeEach, describe, expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { expectFailure } from "../loading/project.js";
import { canonicalRows, canTestPyiceberg, canTestSpark } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

const append = { mode: "append", onWarning() {} } as const;
const fields = { id: "int32", note: "string?" } as const;
const types = "from pyiceberg.schema import Schema\nfrom pyiceberg.types import *\n";

describe.skipIf(!canTestPyiceberg())("an Iceberg table", () => {
  const oracles = testCatalog("a disk");
  let [tables, table] = [0, ""];
  beforeEach(() => {
    table = `shop.t${++tables}`;
  });
  const python = <T>(code: string) => oracles.pyiceberg.python<T>(types + code, { name: table });
  const rows = () => oracles.pyiceberg.rows(table);
  const operations = () =>
    python<string[]>(
      "result = [each.summary.operation.value for each in catalog.load_table(name).snapshots()]",
    );

  it("keeps the values of every type in the rows that a merge copies", async () => {
    await python(`point = StructType(NestedField(20, "x", DoubleType(), required=True), NestedField(21, "tags", ListType(22, StringType(), False)))
kinds = dict(id=LongType(), key=UUIDType(), clock=TimeType(), code=FixedType(2), local=TimestampType(), at=TimestamptzType(), day=DateType(),
    price=DecimalType(30, 2), ratio=FloatType(), point=point, names=MapType(23, StringType(), 24, IntegerType(), False), note=StringType())
catalog.create_table(name, Schema(*[NestedField(n + 1, each, kind, required=n == 0) for n, (each, kind) in enumerate(kinds.items())]))`);
    const all = {
      id: "number",
      key: "string",
      clock: "string?",
      code: "bytes?",
      local: "timestamp?",
      at: "timestamp_us?",
      day: "date?",
      price: "decimal(30,2)?",
      ratio: "float32?",
      point: optional(struct({ x: "number", tags: optional(list("string?")) })),
      names: optional(mapOf("int32?")),
      note: "string?",
    } as const;
    const keyOf = (id: number) => `f79c3e09-677c-4bbd-a479-3f349cb785e${id}`;
    const stored = [1, 2, 3].map((id) => ({
      id,
      key: keyOf(id),
      clock: "22:31:08.000001",
      code: Uint8Array.of(id, 255),
      local: new Date(-1),
      at: 1_772_366_400_123_456n,
      day: new Date(0),
      price: "-1234567890123456789012345.67",
      ratio: 0.5,
      point: { x: Number.NaN, tags: ["a", null] },
      names: { k: null, n: id },
      note: "old",
    }));
    await from(stored).save(iceberg({ table, fields: all }));
    const changed = { ...stored[0]!, note: "upserted" };
    // A UUID matches in any case.
    await from([{ ...changed, key: keyOf(1).toUpperCase() }]).save(
      iceberg({ table, fields: all, upsert: "key" }),
      append,
    );
    await from([{ id: 2, note: "updated" }]).save(
      iceberg({ table, fields: { id: "number", note: "string" }, update: "id" }),
    );
    // The fields of a struct may be declared in any order, and a number is rounded to a float.
    const [moved, point] = [
      { id: 3, ratio: 0.1, point: { tags: ["b"], x: 2 } },
      struct({ tags: list("string"), x: "number" }),
    ];
    await from([moved]).save(
      iceberg({ table, fields: { point, ratio: "number", id: "number" }, update: "id" }),
    );
    const added = { ...stored[2]!, ...moved, id: 4, key: keyOf(4) };
    await from([added]).save(
      iceberg({ table, fields: { ...all, point, ratio: "number" }, upsert: "id" }),
      append,
    );
    const ratio = Math.fround(0.1);
    expect(await rows()).toEqual(
      canonicalRows([
        changed,
        { ...stored[1], note: "updated" },
        { ...stored[2], ...moved, ratio },
        { ...added, ratio },
      ]),
    );
  });

  it("is not merged into by a job that would erase a column, or that finds no table to update", async () => {
    const update = iceberg({ table, fields, update: "id" });
    await expectFailure(from([{ id: 1 }]).save(update), "OUTPUT_UNWRITABLE", "does not exist");
    await from([{ id: 1, note: "a" }]).save(iceberg({ table, fields }));
    const partial = iceberg({ table, fields: { id: "int32" }, upsert: "id" });
    await expectFailure(from([{ id: 1 }]).save(partial, append), "OUTPUT_EXISTS", /"note".*would erase it/);
    await expectFailure(
      from([{ id: 1 }]).save(iceberg({ table, fields, upsert: "id" }), append),
      "VALUE_UNSUPPORTED",
      "would erase its stored values",
    );
    await from([{ id: 1, note: "a" }]).save(update);
    expect([await rows(), await operations()]).toEqual([[{ id: 1, note: "a" }], ["append"]]);
  });

  it("gets new columns in the same commit as the rows", async () => {
    const first = { ...fields, place: optional(struct({ town: "string" })) } as const;
    await from([1, 2].map((id) => ({ id, note: "a", place: { town: "Ulm" } }))).save(
      iceberg({ table, fields: first }),
    );
    const more = {
      ...fields,
      tier: "int32?",
      place: optional(struct({ zip: "string?", town: "string" })),
    } as const;
    const row = { id: 2, note: "b", tier: 3, place: { town: "Graz", zip: "8010" } };
    const save = (given: object, addColumns: boolean) =>
      from([given]).save(iceberg({ table, fields: more, upsert: "id", addColumns }), append);
    await expectFailure(save(row, false), "OUTPUT_EXISTS", "addColumns: true");
    await expectFailure(save({ ...row, tier: "high" }, true), "VALUE_UNSUPPORTED", "tier");
    expect(await python("result = catalog.load_table(name).schema().column_names")).not.toContain("tier");
    await save(row, true);
    expect(await rows()).toEqual(
      canonicalRows([{ id: 1, note: "a", tier: null, place: { town: "Ulm", zip: null } }, row]),
    );
  });

  it("gets the columns and the partitions of a job that replaces its rows, and keeps its earlier snapshots", async () => {
    await from([{ id: 1, note: "a" }]).save(iceberg({ table, fields, partitionBy: ["note"] }));
    await python(`from pyiceberg.transforms import IdentityTransform
with catalog.load_table(name).update_sort_order() as order: order.asc("note", IdentityTransform())`);
    const retyped = iceberg({ table, fields: { note: "int32" }, partitionBy: [] });
    await expectFailure(
      from([{ note: 1 }]).save(retyped, { force: true }),
      "OUTPUT_EXISTS",
      "needs another name",
    );
    const snapshot = await python<string>(
      "result = str(catalog.load_table(name).current_snapshot().snapshot_id)",
    );
    const [wider, row] = [{ id: "bigint", day: "date" } as const, { id: 2n ** 40n, day: new Date(0) }];
    await expectFailure(
      from([row]).save(iceberg({ table, fields: wider }), { force: true }),
      "OUTPUT_EXISTS",
      "needs partitionBy",
    );
    await from([row]).save(iceberg({ table, fields: wider, partitionBy: ["month(day)"] }), { force: true });
    await from([{ ...row, id: 3n }]).save(iceberg({ table, fields: wider, upsert: "id" }), append);
    expect(await rows()).toEqual(canonicalRows([{ ...row, id: 3n }, row]));
    expect(await python("result = [each.name for each in catalog.load_table(name).spec().fields]")).toEqual([
      "day_month",
    ]);
    expect(await from(iceberg({ table, snapshot })).toArray()).toEqual([{ id: 1, note: "a" }]);
  });

  it("fills the defaults of the columns that a job leaves out", async () => {
    const columns = [
      { id: 1, name: "id", type: "int", required: true },
      {
        id: 2,
        name: "tier",
        type: "string",
        required: true,
        "initial-default": "old",
        "write-default": "new",
      },
      { id: 3, name: "since", type: "long", required: false, "initial-default": 7 },
    ];
    // pyiceberg leaves defaults out of a new table.
    await fetch(`${oracles.catalog.url}/v1/namespaces/shop/tables`, {
      method: "POST",
      body: JSON.stringify({
        name: table.split(".")[1],
        schema: { type: "struct", fields: columns },
        properties: { "format-version": "3" },
      }),
    });
    await from([{ id: 1 }]).save(iceberg({ table, fields: { id: "int32" } }));
    expect(await rows()).toEqual([{ id: 1, tier: "new", since: null }]);
  });

  it("is compacted, and newRows() adds each of its rows once to running totals", async () => {
    const [folder, totals] = [tempFolder(), `${table}_totals`];
    const output = iceberg({
      table: totals,
      fields: { note: "string", rows: "int32", ids: "bigint" },
      upsert: "note",
      combine: { rows: "sum", ids: "sum" },
    });
    const load = () =>
      saveAll(
        folder,
        {
          totals: from(newRows(iceberg({ table, fields })))
            .groupBy("note", { rows: count(), ids: sum("id") })
            .write(output),
        },
        { ...append, name: "totals" },
      );
    for (let id = 1; id <= 11; id += 1) {
      await from([{ id, note: "a" }]).save(iceberg({ table, fields, compact: true }), append);
      if (id % 4 === 3) await load();
    }
    await load();
    expect((await operations()).slice(-3)).toEqual(["append", "replace", "append"]);
    expect(await python("result = len(list(catalog.load_table(name).scan().plan_files()))")).toBe(2);
    expect(await rows()).toHaveLength(11);
    expect(await oracles.pyiceberg.rows(totals)).toEqual([{ note: "a", rows: 11, ids: 66 }]);
  });

  it("is merged into by the tasks of a job", async () => {
    const stored = Array.from({ length: 5_000 }, (_, id) => ({ id, note: `n${id % 3}` }));
    await from(stored).save(iceberg({ table, fields, partitionBy: ["bucket(3, id)", "note"] }));
    const [folder, changes] = [
      tempFolder(),
      Array.from({ length: 900 }, (_, n) => ({ id: 7 * n, note: "new", gone: n % 5 === 0 })),
    ];
    await from(changes).save(join(folder, "changes.jsonl"));
    writeFileSync(
      join(folder, "job.mjs"),
      `import { from } from "fanfold";
      import { iceberg } from "fanfold/iceberg";
      export default from(${JSON.stringify(join(folder, "changes.jsonl"))}).write(iceberg(${JSON.stringify({ table, fields, upsert: "id", deleteIf: "gone" })}));`,
    );
    const trial = await fanfold(["dev", "job.mjs", "--once"], { cwd: folder });
    expect(trial.exitCode, trial.stderr).toBe(0);
    const run = await runJob(join(folder, "job.mjs"), {
      out: join(folder, "out"),
      mode: "append",
      reducers: 3,
    });
    await run.result().finally(() => run.close());
    const kept = stored.filter(({ id }) => id % 7 !== 0);
    expect(await rows()).toEqual(
      canonicalRows([...kept, ...changes.flatMap(({ gone, ...row }) => (gone ? [] : row))]),
    );
    const unused = `table = catalog.load_table(name)
import os
result = len(os.listdir(table.location().removeprefix("file:") + "/data")) - len(set(table.inspect.all_files()["file_path"].to_pylist()))`;
    expect(await python(unused)).toBe(0);
  });

  it.skipIf(!canTestSpark()).each([2, 3])(
    "of version %i keeps the rows deleted that Spark deletes before and during a merge",
    async (version) => {
      const { spark } = oracles;
      await spark.sql(
        `CREATE TABLE ${table} (id int, note string) USING iceberg TBLPROPERTIES ('format-version' = '${version}', 'write.delete.mode' = 'merge-on-read')`,
        `INSERT INTO ${table} SELECT /*+ COALESCE(1) */ id, 'old' FROM range(6)`,
        `DELETE FROM ${table} WHERE id = 1`,
      );
      await from([{ id: 2, note: "new" }])
        .mapAsync("overtake", (row) => spark.sql(`DELETE FROM ${table} WHERE id = 3`).then(() => row))
        .save(iceberg({ table, fields, upsert: "id" }), append);
      await spark.sql(`REFRESH TABLE ${table}`);
      expect(await spark.rows(table)).toEqual(
        [0, 2, 4, 5].map((id) => ({ id, note: id === 2 ? "new" : "old" })),
      );
      expect(await spark.sql(`SELECT * FROM ${table}.delete_files WHERE file_format = 'PUFFIN'`)).toEqual([]);
    },
  );
});
