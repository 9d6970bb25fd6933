/** Fanfold and the package `deltalake` read and write the same tables. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { delta, type InputSpec, inFolders, parquet } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sweep } from "../../../../test/sweeps.js";
import { fileOf } from "../../../formats/test/files.js";
import { hasPython } from "../../../formats/test/python.js";
import { checkDestination, firstRows, listSplits, surveyInput, tableOf } from "../../src/index.js";
import { readTable, writeTable } from "../delta-jobs.js";
import { folder, logPath, newPath, python } from "../delta-oracle.js";

const fields = { id: "int32", shop: "string?", note: "string?" } as const;
interface Row {
  readonly id: number;
  readonly shop: string | undefined;
  readonly note: string | undefined;
}
const byId = <T extends { readonly id: unknown }>(rows: readonly T[]): T[] =>
  rows.toSorted((one, other) => Number(one.id) - Number(other.id));
const shops = ["a", "b c", "x=y/z", "50%", "é😀", "a+b&c,d;e@f!(g)$~*'", undefined];
const operation = fc.record({
  by: fc.constantFrom(
    "append",
    "replace-partitions",
    "force",
    "their append",
    "their overwrite",
    "delete",
    "update",
    "compact",
    "checkpoint",
  ),
  shops: fc.array(fc.constantFrom(...shops), { maxLength: 5 }),
  n: fc.integer({ min: 2, max: 3 }),
});

describe.skipIf(!hasPython(["deltalake", "pyarrow", "pyroaring"], "Delta Lake"))("a Delta table", () => {
  const toArrow =
    'data = pa.Table.from_pylist(rows, pa.schema([("id", pa.int32(), False), ("shop", pa.string()), ("note", pa.string())]))';

  it("has the rows of a model in every version, whichever program has made it", async () => {
    const operations = fc.array(operation, { minLength: 6, maxLength: 12 });
    await fc.assert(
      fc.property(operations, fc.boolean(), fc.boolean(), async (all, isPartitioned, hasVectors) => {
        const [path, partitionBy] = [newPath(), isPartitioned ? (["shop"] as const) : []];
        const writer = delta({ fields, partitionBy });
        let [model, ids] = [[] as Row[], 0];
        await writeTable(path, writer, []);
        const settings = {
          "delta.checkpointInterval": "4",
          ...(hasVectors && { "delta.enableDeletionVectors": "true" }),
        };
        await python(path, "DeltaTable(path).alter.set_table_properties(settings)", { settings });
        const versions = new Map<number, Row[]>([[0, []]]);
        for (const { by, shops: own, n } of all) {
          const rows = own.map((shop) => ({
            id: ++ids,
            shop,
            note: ids % 3 === 0 ? undefined : `note ${ids}`,
          }));
          if (by === "append" || by === "replace-partitions" || by === "force")
            await writeTable(
              path,
              writer,
              rows,
              by === "force" ? { force: true } : { mode: by, maxDeleted: 1 },
            );
          else {
            const code = {
              "their append": `${toArrow}\nwrite_deltalake(path, data, mode="append")`,
              "their overwrite": `${toArrow}\nwrite_deltalake(path, data, mode="overwrite")`,
              delete: `DeltaTable(path).delete("id % ${n} = 0")`,
              update: `DeltaTable(path).update(predicate="id >= ${ids - n}", new_values={"note": "changed"})`,
              compact: "DeltaTable(path).optimize.compact()",
              checkpoint: "DeltaTable(path).create_checkpoint()",
            }[by];
            await python(path, code, { rows });
          }
          const isReplaced = ({ shop }: Row): boolean =>
            rows.some((row) => !isPartitioned || row.shop === shop);
          if (by.endsWith("append")) model = [...model, ...rows];
          if (by === "force" || by === "their overwrite") model = rows;
          if (by === "replace-partitions") model = [...model.filter((row) => !isReplaced(row)), ...rows];
          if (by === "delete") model = model.filter(({ id }) => id % n !== 0);
          if (by === "update")
            model = model.map((row) => (row.id >= ids - n ? { ...row, note: "changed" } : row));
          versions.set((await python(path, "result = DeltaTable(path).version()")) as number, model);
        }
        for (const [version, rows] of versions) {
          expect(byId(await readTable(path, delta({ fields, version })))).toEqual(rows);
          const theirs = await python(path, 'result = query(path, "select * from t order by id", version)', {
            version,
          });
          expect(theirs).toEqual(rows.map(({ id, shop = null, note = null }) => ({ id, shop, note })));
          const later = await readTable(path, delta({ fields, version }), [
            { field: "id", is: ">=", type: "number", value: "5" },
          ]);
          expect(byId(later).filter(({ id }) => id >= 5)).toEqual(rows.filter(({ id }) => id >= 5));
        }
      }),
      { numRuns: sweep({ sample: 4, full: 100 }) },
    );
  });

  const typed = {
    id: "bigint",
    n: "int32?",
    f: "float32?",
    x: "number?",
    paid: "boolean?",
    day: "date?",
    at: "timestamp_us?",
    price: "decimal(12,2)?",
    text: "string?",
    big: "decimal(30,4)?",
    raw: "bytes?",
    tags: "string[]?",
  } as const;
  const full = {
    ...{
      id: 2n ** 60n + 1n,
      n: -7,
      f: 1.5,
      x: 0.1,
      paid: true,
      day: new Date("1969-12-31"),
      at: 1_700_000_000_123_456n,
    },
    ...{
      price: "-12.30",
      text: "ä: b",
      big: "12345678901234567890.1234",
      raw: new Uint8Array([0, 255]),
      tags: ["a", "b"],
    },
  };
  const scalars = ["id", "n", "f", "x", "paid", "day", "at", "text"] as const;

  it.each([[[]], [scalars]])("keeps the values of all types, partitioned by %j", async (partitionBy) => {
    const [path, copy] = [newPath(), newPath()];
    await writeTable(path, delta({ fields: typed, partitionBy }), [{ id: 1n }, full]);
    const found = await python(
      path,
      `result = {name: str(value) for name, value in query(path, "select * from t where id > 1 and at > '2023-11-14T22:13:20.1234Z' and day < '1970-01-01' and text >= 'ä'")[0].items()}
write_deltalake(copy, pa.table(QueryBuilder().register("t", DeltaTable(path)).execute("select * from t").read_all()), partition_by=by)`,
      { copy, by: partitionBy },
    );
    expect(found).toEqual({
      ...{
        id: "1152921504606846977",
        n: "-7",
        f: "1.5",
        x: "0.1",
        paid: "True",
        day: "1969-12-31",
        at: "2023-11-14 22:13:20.123456+00:00",
      },
      ...{
        price: "-12.30",
        text: "ä: b",
        big: "12345678901234567890.1234",
        raw: "b'\\x00\\xff'",
        tags: "['a', 'b']",
      },
    });
    for (const each of [path, copy])
      expect(byId(await readTable(each, delta({ fields: typed })))).toEqual([{ id: 1n }, full]);
    // Their spelling of each partition is recognised as the same.
    await writeTable(copy, delta({ fields: typed, partitionBy }), [{ id: 1n }, full], {
      mode: "replace-partitions",
      maxDeleted: 1,
    });
    expect(await readTable(copy, delta())).toHaveLength(2);
  });

  it.each(["file", "log"])("is read without the rows of a deletion vector in its %s", async (place) => {
    const path = newPath();
    // Single rows, a dense pattern and a run, which Roaring bitmaps store in three ways. deltalake reads vectors, but writes none.
    const theirs = await python(
      path,
      `import base64, json, struct, uuid, zlib, pyroaring
write_deltalake(path, pa.table({"id": pa.array(range(300000), pa.int32()), "note": [str(n) for n in range(300000)]}), configuration={"delta.enableDeletionVectors": "true"})
rows = pyroaring.BitMap([0, 9, *range(66000, 130001, 3), *range(140000, 270001)])
rows.run_optimize()
data, name = struct.pack("<IQI", 1681511377, 1, 0) + rows.serialize(), uuid.uuid4()
z85 = lambda raw: base64.b85encode(raw).translate(bytes.maketrans(base64._b85alphabet, b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#")).decode()
open(f"{path}/deletion_vector_{name}.bin", "wb").write(struct.pack(">BI", 1, len(data)) + data + struct.pack(">I", zlib.crc32(data)))
vector = {"storageType": "u", "pathOrInlineDv": z85(name.bytes), "offset": 1} if place == "file" else {"storageType": "i", "pathOrInlineDv": z85(data + bytes(-len(data) % 4))}
[add] = [line["add"] for line in map(json.loads, open(first)) if "add" in line]
open(second, "w").write(json.dumps({"remove": {"path": add["path"], "dataChange": True}}) + chr(10) + json.dumps({"add": {**add, "deletionVector": {**vector, "sizeInBytes": len(data), "cardinality": len(rows)}}}))
result = query(path, "select sum(id) as total from t")[0]["total"]`,
      { place, first: logPath(path, 0), second: logPath(path, 1) },
    );
    const isKept = (id: number): boolean =>
      !(
        id === 0 ||
        id === 9 ||
        (id >= 66_000 && id <= 130_000 && id % 3 === 0) ||
        (id >= 140_000 && id <= 270_000)
      );
    const rows = await readTable(path, delta({ fields: { id: "int32", note: "string" } }));
    expect(rows.map(({ id, note }) => (String(id) === note ? id : -1)).join()).toBe(
      [...Array(300_000).keys()].filter(isKept).join(),
    );
    expect(rows.reduce((sum, { id }) => sum + id, 0)).toBe(theirs);
    await writeTable(path, delta({ fields: { id: "int32", note: "string" } }), [{ id: 1, note: "new" }], {
      force: true,
    });
    expect(await python(path, 'result = query(path, "select * from t")')).toEqual([{ id: 1, note: "new" }]);
  });

  it.each(["name", "id"])(
    "is read by its columns' %s when they are mapped, renamed and added",
    async (mode) => {
      const path = newPath();
      await python(
        path,
        `write_deltalake(path, pa.table({"id": [1], "shop": ["a"], "items": [[{"sku": "x"}]]}), partition_by=["shop"], configuration={"delta.columnMapping.mode": mode})`,
        { mode },
      );
      const line = readFileSync(logPath(path, 0), "utf8")
        .split("\n")
        .find((each) => each.includes('"metaData"'))!;
      const { metaData } = JSON.parse(line);
      const schema = JSON.parse(
        metaData.schemaString.replace('"sku"', '"code"').replace('"name":"id"', '"name":"key"'),
      );
      const metadata = { "delta.columnMapping.id": 99, "delta.columnMapping.physicalName": "col-new" };
      schema.fields.push({ name: "id", type: "long", nullable: true, metadata });
      writeFileSync(
        logPath(path, 1),
        JSON.stringify({ metaData: { ...metaData, schemaString: JSON.stringify(schema) } }),
      );
      expect(await readTable(path, delta({ version: 0 }))).toEqual([
        { id: 1, shop: "a", items: [{ sku: "x" }] },
      ]);
      expect(await readTable(path, delta())).toEqual([
        { key: 1, shop: "a", items: [{ code: "x" }], id: null },
      ]);
      await expect(writeTable(path, delta({ fields }), [], { mode: "append" })).rejects.toThrow(
        'has the column "key", which the job does not write',
      );
    },
  );

  it("is read by both programs from Fanfold's checkpoint alone", async () => {
    const path = newPath();
    const writer = delta({ fields, partitionBy: ["shop"] });
    for (let id = 0; id <= 100; id += 1)
      await writeTable(path, writer, [{ id, shop: shops[id % 7], note: "n" }], {
        mode: "replace-partitions",
      });
    for (let version = 0; version < 100; version += 1) rmSync(logPath(path, version));
    const ids = [94, 95, 96, 97, 98, 99, 100];
    expect(
      await python(path, 'result = [row["id"] for row in query(path, "select * from t order by id")]'),
    ).toEqual(ids);
    expect(byId(await readTable(path, writer)).map(({ id }) => id)).toEqual(ids);
    await expect(readTable(path, delta({ version: 99 }))).rejects.toThrow(
      "has no version 99: that part of its log has been cleaned up",
    );
    await expect(readTable(path, delta({ version: 101 }))).rejects.toThrow("its latest version is 100");
  });

  it.each([
    ['DeltaTable(path).alter.add_constraint({"positive": "id > 0"})', "the feature checkConstraints"],
    ['DeltaTable(path).alter.set_table_properties({"delta.appendOnly": "true"})', "appendOnly"],
  ])("is not written after %s", async (code, message) => {
    const path = newPath();
    await writeTable(path, delta({ fields }), [{ id: 1 }]);
    await python(path, code);
    await expect(writeTable(path, delta({ fields }), [], { force: true })).rejects.toThrow(message);
  });
});

describe("delta()", () => {
  const writer = delta({ fields, partitionBy: ["shop"] });
  async function table(): Promise<string> {
    const path = newPath();
    await writeTable(
      path,
      writer,
      [1, 2, 3, 4].map((id) => ({ id, shop: id < 3 ? "a" : "b", note: "n" })),
    );
    return path;
  }

  it("lists only the files that may match, and keeps the splits of unchanged files", async () => {
    const path = await table();
    const splitsOf = (field: string, type: "string" | "number", value: string) =>
      tableOf({ inputs: [path], reader: writer.reader, where: [{ field, is: "===", type, value }] }).splits(
        {},
      );
    const before = await splitsOf("shop", "string", "b");
    expect(before).toMatchObject([{ ranges: [{ path: expect.stringContaining("shop=b") }] }]);
    await writeTable(path, writer, [{ id: 9, shop: "a" }], { mode: "append" });
    expect(await splitsOf("id", "number", "4")).toEqual(before);
  });

  it("is found by a survey", async () => {
    const survey = await surveyInput([await table()]);
    expect(survey).toMatchObject({
      format: "delta",
      fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
    });
    expect(await firstRows(survey, 3)).toMatchObject([{ id: 1, shop: "a" }, { id: 2 }, { id: 3, shop: "b" }]);
  });

  it.each([
    [
      { minReaderVersion: 3, minWriterVersion: 7, readerFeatures: ["typeWidening"] },
      "with the feature typeWidening, which Fanfold cannot read",
    ],
    [{ minReaderVersion: 4, minWriterVersion: 7 }, "reader version 4"],
  ])("refuses to read a table with %j", async (protocol, message) => {
    const path = await table();
    writeFileSync(logPath(path, 1), JSON.stringify({ protocol }));
    await expect(readTable(path, delta())).rejects.toMatchObject({
      code: "INPUT_UNSUPPORTED",
      message: expect.stringContaining(message),
    });
    expect(await readTable(path, delta({ version: 0 }))).toHaveLength(4);
  });

  it("reports a log that is damaged or has a gap, a missing column, and a folder without a log", async () => {
    const path = await table();
    await expect(readTable(path, delta({ fields: { other: "string" } }))).rejects.toThrow(
      'has no column "other", but "id", "shop", "note"',
    );
    await expect(readTable(join(path, "shop=a"), delta())).rejects.toThrow("is not a Delta table");
    writeFileSync(logPath(path, 2), "{}");
    await expect(readTable(path, delta())).rejects.toThrow("00000000000000000001.json");
    writeFileSync(logPath(path, 1), '{"add":');
    await expect(readTable(path, delta())).rejects.toMatchObject({ code: "INPUT_CORRUPT" });
  });

  it.each([
    [delta({ fields }), 'is partitioned by ["shop"]'],
    [delta({ fields: { ...fields, id: "bigint" } }), 'has "id" as integer, but the job writes long'],
    [delta({ fields: { ...fields, id: "int32?" } }), 'allows no nulls in "id"'],
    [delta({ fields: { id: "int32" } }), 'has the column "shop"'],
    [delta({ fields: { ...fields, more: "string" } }), 'has no column "more"'],
    [delta({ fields: { id: "any" } }), 'cannot be written as "any"'],
  ])("refuses other columns before the first task (%#)", async ({ writer: other }, message) => {
    await expect(
      checkDestination(await table(), { force: false, mode: "append", tables: [{ writer: other }] }),
    ).rejects.toThrow(message);
  });

  it("neither replaces a table as a folder, nor makes a table of a folder with other files", async () => {
    const path = await table();
    await expect(writeTable(path, writer, [])).rejects.toThrow("already exists");
    await expect(checkDestination(path, { force: true })).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    const other = newPath();
    mkdirSync(other);
    fileOf(other, "mine.parquet", "");
    await expect(writeTable(other, writer, [], { force: true })).rejects.toThrow(
      "holds files such as mine.parquet",
    );
    expect([readdirSync(other), existsSync(logPath(path, 1))]).toEqual([["mine.parquet"], false]);
  });

  it.each([
    [{ n: 1, town: "" }, 'delta(): the partition column "town" has the text ""'],
    [{ n: 1, town: "__HIVE_DEFAULT_PARTITION__" }, "counts as a missing value"],
    [{ town: "Ulm" }, 'delta(): the column "n" has a missing value'],
  ])("refuses a null in a required column: %j", async (row, message) => {
    const towns = delta({ fields: { n: "int32", town: "string" }, partitionBy: ["town"] });
    await expect(writeTable(newPath(), towns, [row])).rejects.toThrow(message);
  });

  it.each([[[]], [["year"]]] as const)(
    "fills its columns from a pair, partitioned by %j",
    async (partitionBy) => {
      const totals = delta({ fields: { town: "string?", year: "int32?", sums: "number[]?" }, partitionBy });
      const path = newPath();
      await writeTable(path, totals, [
        [
          ["Ulm", 2026],
          [1, 2],
        ],
      ]);
      expect(await readTable(path, totals)).toEqual([{ town: "Ulm", year: 2026, sums: [1, 2] }]);
    },
  );

  it("reads a table and plain files beside the table that it writes, and that one only through its log", async () => {
    const path = await table();
    const list = (name: string, input: string, reader: InputSpec) =>
      listSplits([{ inputs: [input], reader }], {
        excludes: [folder],
        tables: [{ name, writer: writer.writer }],
      });
    for (const [input, { reader }] of [
      [path, writer],
      [join(path, "shop=a"), parquet()],
    ] as const) {
      expect(await list("totals", input, reader)).toHaveLength(1);
    }
    expect(await list(basename(path), path, writer.reader)).toHaveLength(1);
    await expect(list(basename(path), join(path, "shop=a"), parquet().reader)).rejects.toThrow(
      "is in the output folder",
    );
  });

  it("checks its options", () => {
    expect(() => delta({ timeZone: "Berlin" })).toThrow("timeZone must be");
    expect(() => delta({ version: -1 })).toThrow("version must be");
    expect(() => delta({ fields, partitionBy: ["day" as "id"] })).toThrow(
      'has "day", which is not in fields',
    );
    expect(() => inFolders(["shop"], delta({ fields }))).toThrow("partitionBy");
    expect(() => inFolders(["shop"], parquet({ fields }))).not.toThrow();
  });
});
