/** The modes, keys, types and refusals of Iceberg outputs. pyiceberg makes and reads the tables. */
// @module-tag breadth
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from, list, mapOf, optional, type SaveOptions, struct } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { beforeEach, describe, expect, it } from "vitest";
import { s3Problem } from "../../packages/stores/test/s3-server.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { rowsOf } from "../loading/lake.js";
import { expectFailure, Project } from "../loading/project.js";
import { canonicalRows, canTestPyiceberg } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

const fields = { id: "int32", at: "timestamp", shop: "string?" } as const;
const rowsAt = (day: string, shop: string | undefined, ...ids: number[]) =>
  ids.map((id) => ({ id, at: new Date(`${day}T12:00Z`), shop }));
const types = `from pyiceberg.schema import Schema
from pyiceberg.types import *
from pyiceberg.transforms import *
from pyiceberg.partitioning import *
`;
const places = s3Problem === undefined ? (["a disk", "S3"] as const) : (["a disk"] as const);

describe.skipIf(!canTestPyiceberg()).each(places)("a table on %s", (place) => {
  const oracles = testCatalog(place);
  let [tables, table] = [0, ""];
  beforeEach(() => {
    table = `shop.t${++tables}`;
  });
  const python = <T>(code: string) => oracles.pyiceberg.python<T>(types + code, { name: table });
  const ids = async (where?: string) => (await oracles.pyiceberg.rows(table, { where })).map(({ id }) => id);
  const operations = () =>
    python("result = [each.summary.operation.value for each in catalog.load_table(name).snapshots()]");
  const save = (rows: readonly object[], options?: SaveOptions, partitionBy = ["day(at)", "shop"]) =>
    from(rows).save(iceberg({ table, fields, partitionBy }), options);

  it("is created, added to, and replaced in parts or as a whole", async () => {
    const first = [...rowsAt("1969-12-31", "a", 1, 2), ...rowsAt("2026-03-01", undefined, 3)];
    expect(await save(first)).toMatchObject({ rows: 3 });
    await expectFailure(save(first), "OUTPUT_EXISTS", /already exists.*mode/);
    await save([...rowsAt("2026-03-01", "a/b=ü", 4), ...rowsAt("1969-12-31", "b", 5)], { mode: "append" });
    await save([...rowsAt("2026-03-01", undefined, 6), ...rowsAt("1969-12-31", "a", 7, 8)], {
      mode: "replace-partitions",
    });
    expect(await ids()).toEqual([4, 5, 6, 7, 8]);
    expect(await ids("at < '1970-01-01T00:00:00+00:00' and shop = 'a'")).toEqual([7, 8]);
    expect(await ids("shop is null")).toEqual([6]);
    await save([], { mode: "replace-partitions" });
    expect(await ids()).toEqual([4, 5, 6, 7, 8]);
    await save(rowsAt("2027-01-01", "c", 9), { force: true });
    expect(await ids()).toEqual([9]);
    await save([], { force: true });
    expect(await ids()).toEqual([]);
    expect(await operations()).toEqual(["append", "append", "overwrite", "append", "overwrite", "delete"]);
    const snapshot = await python<string>(
      "result = str(catalog.load_table(name).snapshots()[0].snapshot_id)",
    );
    expect(canonicalRows(await from(iceberg({ table, fields, snapshot })).toArray())).toEqual(
      canonicalRows(first),
    );
  });

  it("replaces a stated partition even without rows, and refuses rows outside it", async () => {
    await save([
      ...rowsAt("2026-03-01", "a", 1),
      ...rowsAt("2026-03-01", "b", 2),
      ...rowsAt("2026-03-02", "a", 3),
    ]);
    const stated = (partition: Record<string, string>) =>
      ({ mode: "replace-partitions", partition }) as const;
    const day = stated({ at_day: "2026-03-01" });
    await expectFailure(save(rowsAt("2026-03-02", "a", 4), day), "VALUE_UNSUPPORTED", "at_day=2026-03-02");
    await expectFailure(save([], stated({ id: "1" })), "USAGE", /not partitioned by id/);
    await expectFailure(save([], stated({ at_day: "Monday" })), "USAGE", /Monday/);
    expect(await ids()).toEqual([1, 2, 3]);
    await save(rowsAt("2026-03-01", "c", 5), day);
    expect(await ids()).toEqual([3, 5]);
    await save([], stated({ shop: "a" }));
    expect(await ids()).toEqual([5]);
  });

  it("refuses to lose most of a partition, or a table that has none", async () => {
    const mode = "replace-partitions";
    await save(rowsAt("2026-03-01", "a", 1, 2, 3, 4, 5));
    const late = [...rowsAt("2026-03-01", "a", 6), ...rowsAt("2026-03-02", "a", 7)];
    await expectFailure(save(late, { mode }), "OUTPUT_EXISTS", /at_day=2026-03-01\/shop=a .* has 5 rows/);
    expect(await ids()).toEqual([1, 2, 3, 4, 5]);
    await save(rowsAt("2026-03-01", "a", 1, 2, 3), { mode });
    await save(late, { mode, maxDeleted: 1 });
    expect(await ids()).toEqual([6, 7]);
    table += "_flat";
    await save(rowsAt("2026-03-01", "a", 1), { mode }, []);
    await expectFailure(
      save(rowsAt("2026-03-02", "a", 2), { mode }, []),
      "OUTPUT_EXISTS",
      "has no partitions",
    );
    expect(await ids()).toEqual([1]);
  });

  it("is partitioned by its current columns after a renaming was undone", async () => {
    await save(rowsAt("2026-03-01", "a", 1));
    const [current, highest] = await python<number[]>(`changed = catalog.load_table(name)
for old, new in [("shop", "store"), ("store", "shop")]:
    changed.update_schema().rename_column(old, new).commit()
result = [changed.metadata.current_schema_id, max(changed.schemas())]`);
    expect(current).toBeLessThan(highest!);
    await save(rowsAt("2026-03-01", "b", 2), { mode: "append" });
    expect([await ids("shop = 'a'"), await ids("shop = 'b'")]).toEqual([[1], [2]]);
    await save(rowsAt("2026-03-02", "a", 3), { mode: "replace-partitions", partition: { shop: "a" } });
    expect(await ids()).toEqual([2, 3]);
  });

  it("takes each key once, also from overlapping runs, until force forgets it", async () => {
    const keyed = (id: number, once: string) =>
      save(rowsAt("2026-03-01", "a", id), { mode: "append", name: "load", once, onWarning() {} });
    const results = await Promise.all([1, 2, 1, 3].map((id) => keyed(id, `day ${id}`)));
    expect(results.map(({ rows }) => rows).sort()).toEqual([0, 1, 1, 1]);
    expect(await keyed(9, "day 2")).toMatchObject({ rows: 0, isRepeat: true });
    expect(await ids()).toEqual([1, 2, 3]);
    await save([], { force: true });
    await keyed(4, "day 2");
    expect(await ids()).toEqual([4]);
  });

  it("takes an upsert that moves a row to another partition", async () => {
    await save(rowsAt("2026-03-01", "a", 1, 2));
    await from(rowsAt("2026-03-02", "b", 2, 3)).save(iceberg({ table, fields, upsert: "id" }), {
      mode: "append",
    });
    expect([await ids("shop = 'a'"), await ids("shop = 'b'")]).toEqual([[1], [2, 3]]);
  });

  it("gives every nested field its id", async () => {
    const nested = {
      id: "int32",
      tags: "string[]",
      points: list(struct({ x: "number", more: optional(list("int32?")) })),
      labels: mapOf(struct({ at: "date", price: "decimal(10,2)?" })),
    } as const;
    const rows = [
      {
        id: 1,
        tags: ["a"],
        points: [{ x: 1.5, more: [1, null] }],
        labels: { k: { at: new Date(0), price: "-1.50" } },
      },
      { id: 2, tags: [], points: [{ x: 2, more: null }], labels: {} },
    ];
    await from(rows).save(iceberg({ table, fields: nested }));
    await python(
      `with catalog.load_table(name).update_schema() as schema: schema.rename_column("points.element.x", "east")`,
    );
    const renamed = rows.map((row) => ({
      ...row,
      points: row.points.map(({ x, more }) => ({ east: x, more })),
    }));
    expect(await oracles.pyiceberg.rows(table)).toEqual(canonicalRows(renamed));
    expect(canonicalRows(await from(iceberg({ table })).toArray())).toEqual(canonicalRows(renamed));
  });

  it.each([1, 2])("of version %i with types that Spark lacks is written and partitioned", async (version) => {
    await python(`kinds = [IntegerType(), UUIDType(), TimeType(), FixedType(3), TimestampType(), DecimalType(9, 2)]
schema = Schema(*[NestedField(n + 1, each, kinds[n]) for n, each in enumerate(["id", "key", "clock", "code", "local", "price"])])
transforms = [TruncateTransform(10), BucketTransform(5), IdentityTransform(), BucketTransform(2), HourTransform(), TruncateTransform(50)]
spec = PartitionSpec(*[PartitionField(n + 1, 1000 + n, each, f"p{n}") for n, each in enumerate(transforms)])
catalog.create_table(name, schema, partition_spec=spec, properties={"format-version": "${version}"})`);
    const own = {
      id: "number",
      key: "string?",
      clock: "string?",
      code: "bytes?",
      local: "timestamp?",
      price: "decimal(9,2)?",
    } as const;
    const key = "f79c3e09-677c-4bbd-a479-3f349cb785e7";
    const rows = [
      {
        id: -1,
        key,
        clock: "22:31:08.000001",
        code: Uint8Array.of(0, 1, 255),
        local: new Date(-1),
        price: "-0.01",
      },
      { id: 10 },
    ];
    await from(rows).save(iceberg({ table, fields: own }));
    const nulls = { key: null, clock: null, code: null, local: null, price: null };
    const expected = canonicalRows(rows.map((row) => ({ ...nulls, ...row })));
    expect(await oracles.pyiceberg.rows(table)).toEqual(expected);
    expect(canonicalRows(await from(iceberg({ table, fields: own })).toArray())).toEqual(expected);
    for (const where of [
      "id = -1",
      "clock = '22:31:08.000001'",
      "local = '1969-12-31T23:59:59.999'",
      "price = -0.01",
    ])
      expect(await ids(where), where).toEqual([-1]);
    const planned = `result = len(list(catalog.load_table(name).scan(row_filter="key = '${key}'").plan_files()))`;
    expect(await python(planned)).toBe(1);
    for (const bad of [
      { key: "no uuid" },
      { clock: "25:00:00" },
      { code: Uint8Array.of(1) },
      { id: 0.5 },
      { id: 2 ** 31 },
    ])
      await expectFailure(
        from([{ id: 1, ...bad }]).save(iceberg({ table, fields: own }), { mode: "append" }),
        "VALUE_UNSUPPORTED",
        Object.keys(bad)[0]!,
      );
    expect(await operations()).toEqual(["append"]);
  });

  it("keeps nanoseconds in version 3", async () => {
    const exact = { id: "int32", at: "timestamp_ns" } as const;
    const rows = [-1n, 1_772_366_400_123_456_789n].map((at, id) => ({ id, at }));
    for (const row of rows)
      await from([row]).save(iceberg({ table, fields: exact, partitionBy: ["year(at)"] }), {
        mode: "append",
      });
    const code = `table = catalog.load_table(name)
result = [table.format_version, table.metadata.next_row_id, sorted(map(str, table.scan().to_arrow()["at"].cast("int64").to_pylist()))]`;
    expect(await python(code)).toEqual([3, 2, rows.map(({ at }) => String(at))]);
    expect(await from(iceberg({ table, fields: exact })).toArray()).toEqual(rows);
  });

  it("refuses a job that does not fit, before it reads a row", async () => {
    await save(rowsAt("2026-03-01", "a", 1));
    const unread = from([{}]).filter(() => expect.unreachable());
    const misfits = [
      [{ fields: { ...fields, more: "string" } }, /has no column "more"/],
      [{ fields: { ...fields, id: "string" } }, /"id" as int, but the job writes "string"/],
      [{ fields: { id: "int32" } }, /"at", which is required/],
      [{ fields, partitionBy: ["shop"] }, /is partitioned by at_day \(day\), shop/],
    ] as const;
    for (const [options, text] of misfits)
      await expectFailure(
        unread.save(iceberg({ table, ...(options as { fields: typeof fields }) }), { mode: "append" }),
        "OUTPUT_EXISTS",
        text,
      );
    await python('with catalog.load_table(name).update_spec() as spec: spec.remove_field("shop")');
    await expectFailure(
      unread.save(iceberg({ table, fields }), { mode: "replace-partitions" }),
      "OUTPUT_UNWRITABLE",
      /earlier partitioning/,
    );
    await from(rowsAt("2026-03-01", "b", 2)).save(iceberg({ table, fields }), { mode: "append" });
    expect(await ids()).toEqual([1, 2]);
    const invalid = iceberg({ table: `${table}_new`, fields, partitionBy: ["hour(shop)"] });
    await expectFailure(unread.save(invalid), "JOB_INVALID", "hour(shop)");
    expect(await python('result = catalog.table_exists(name + "_new")')).toBe(false);
  });

  it("gets each new file once, beside a Delta table and plain files, and is followed by newRows()", async () => {
    const own = 'const fields = { id: "int32" } as const;\nimport { iceberg } from "fanfold/iceberg";';
    const outputs = `i: rows.write(iceberg({ table: "${table}", fields })), t: rows.write(delta({ fields })), lines: rows.write(jsonLines())`;
    const load = new Project().define("newFiles(jsonLines({ fields }))", outputs, own);
    const follower = new Project().define(
      `newRows(iceberg({ table: "${table}", fields }))`,
      "copy: rows.write(jsonLines())",
      own,
    );
    for (const id of [1, 2, 3]) {
      load.put(`${id}.jsonl`, [{ id }]);
      for (const loaded of [1, 0]) expect((await load.run()).newFiles?.loaded).toBe(loaded);
      if (id !== 2) await follower.run({ inputs: [] });
    }
    const lines = [1, 2, 3].map((id) => JSON.stringify({ id }));
    expect([await ids(), await rowsOf(load.table, "SELECT id FROM t"), load.lines("lines")]).toEqual([
      [1, 2, 3],
      ["1", "2", "3"],
      lines,
    ]);
    expect(follower.lines("copy")).toEqual(lines);
  });

  it("is written by several workers, and not by a trial or an explanation", async () => {
    const cwd = tempFolder();
    const lines = Array.from({ length: 3000 }, (_, id) => `${id},${id % 7}\n`);
    writeFileSync(join(cwd, "in.csv"), `id,shop\n${lines.join("")}`);
    writeFileSync(
      join(cwd, "job.ts"),
      `import { from } from "fanfold"; import { iceberg } from "fanfold/iceberg";
      export default from("in.csv").write(iceberg({ table: "${table}", fields: { id: "bigint", shop: "int32" }, partitionBy: ["bucket(3, shop)"] }));`,
    );
    const command = async (...args: string[]) => {
      const { exitCode, stderr } = await fanfold(args, { cwd });
      expect(exitCode, stderr).toBe(0);
    };
    await command("sim", "job.ts", "--seeds", "1");
    await command("dev", "job.ts", "--once");
    await command("explain", "job.ts");
    expect(await python("result = catalog.table_exists(name)")).toBe(false);
    await command(
      "run",
      "job.ts",
      "--out",
      "out",
      "--workers",
      "2",
      "--split-size",
      "4K",
      "--fail-on-warnings",
    );
    expect(await ids()).toEqual(lines.map((_, id) => id));
    expect(await ids("shop = 6 and id > 2990")).toEqual([2995]);
    expect(await operations()).toEqual(["append"]);
    if (place === "a disk") {
      const metadata = join(
        oracles.catalog.warehouse.replace("file://", ""),
        ...table.split("."),
        "metadata",
      );
      expect(readdirSync(metadata).filter((name) => !/^snap-|-m0\.avro$|metadata\.json/.test(name))).toEqual(
        [],
      );
    }
  });
});
