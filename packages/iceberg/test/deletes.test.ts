/** The rules of "Scan Planning" in the Iceberg Table Spec, on files that DuckDB has written. */
import { mkdtempSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { avroFile } from "../src/format/avro.js";
import {
  type DataFile,
  type Entry,
  entrySchema,
  listSchema,
  naming,
  statuses,
} from "../src/format/manifests.js";
import { jsonOf } from "../src/format/metadata.js";
import { Table } from "../src/format/table.js";
import { icebergSplits, liveFilesOf } from "../src/read/iceberg-listing.js";
import { icebergBatches } from "../src/read/iceberg-records.js";
import { type IcebergInput, openVersion } from "../src/read/table-version.js";

const folder = temporaryFolder();
const duckdb = await DuckDBInstance.create(":memory:", {
  autoinstall_known_extensions: "false",
  threads: "1",
});
const sql = await duckdb.connect();
afterAll(() => duckdb.closeSync());

const fields = ["id", "shop", "tag"].map((name, at) => ({ id: at + 1, name, required: false, type: "int" }));
const pathId = 2147483546;
const ids: Record<string, number> = { id: 1, shop: 2, tag: 3, file_path: pathId, pos: pathId - 1 };
const byShop = { name: "shop", transform: "identity", "source-id": 2, "field-id": 1000 };

/** Without `shop`, a file is of the unpartitioned spec. */
interface Placed extends Partial<Pick<Entry, "status" | "sequence_number">> {
  readonly sequence: number;
  readonly shop?: number;
  readonly more?: Partial<DataFile>;
}

/** A table with one manifest for each file. */
class Lake {
  readonly dir = mkdtempSync(join(folder, "lake-"));
  readonly #manifests: object[] = [];
  #files = 0;
  metadata: object = {
    "format-version": 3,
    location: this.dir,
    schemas: [{ "schema-id": 0, fields }],
    "partition-specs": [[], [byShop]].map((own, id) => ({ "spec-id": id, fields: own })),
    "current-snapshot-id": 1,
    snapshots: [{ "snapshot-id": 1, "manifest-list": join(this.dir, "list.avro") }],
  };

  /** Each row's tag is its id modulo 2, or null for 0. */
  data(rows: number[], placed: Placed): Promise<string> {
    const values = rows.map((id) => `${id}, ${placed.shop ?? 0}, ${id === 0 ? "null" : id % 2}`);
    return this.#parquet(["id", "shop", "tag"], values, { content: 0 }, placed);
  }

  positions(rows: [string, number][], placed: Placed): Promise<string> {
    const values = rows.map(([path, pos]) => `'${path}', ${pos}::bigint`);
    return this.#parquet(["file_path", "pos"], values, { content: 1 }, placed);
  }

  equal(columns: string[], values: string[], placed: Placed): Promise<string> {
    return this.#parquet(
      columns,
      values,
      { content: 2, equality_ids: columns.map((name) => ids[name]!) },
      placed,
    );
  }

  /** Writes the rows of a query. With `keys`, they are equality deletes of all earlier files. */
  async query(query: string, fieldIds: string, keys?: number[]): Promise<void> {
    const path = join(this.dir, `${this.#files++}.parquet`);
    await sql.run(`COPY (${query}) TO '${path}' (FIELD_IDS {${fieldIds}})`);
    const file = { file_format: "PARQUET", record_count: 1, content: keys ? 2 : 0, equality_ids: keys };
    await this.#list(path, file, { sequence: this.#files });
  }

  withColumns(...columns: object[]): this {
    const specs = [{ "spec-id": 0, fields: [] }];
    this.metadata = {
      ...this.metadata,
      schemas: [{ "schema-id": 0, fields: columns }],
      "partition-specs": specs,
    };
    return this;
  }

  /** The vector is in the middle of its file. It has one bitmap of one array container. */
  vector(
    data: string,
    rows: number[],
    placed: Placed,
    damage = (_framed: Buffer): unknown => undefined,
  ): Promise<string> {
    const head = Buffer.from("d1d33964010000000000000000000000" + "3a300000010000000000000010000000", "hex");
    head.writeUInt16LE(rows.length - 1, 26);
    const bytes = Buffer.concat([head, Buffer.from(Uint16Array.from(rows).buffer)]);
    const framed = Buffer.concat([Buffer.alloc(4), bytes, Buffer.alloc(4)]);
    framed.writeUInt32BE(bytes.length);
    framed.writeUInt32BE(crc32(bytes), framed.length - 4);
    damage(framed);
    const path = join(this.dir, `${this.#files++}.puffin`);
    writeFileSync(path, Buffer.concat([Buffer.from("PFA1"), framed, Buffer.from("PFA1")]));
    const place = { referenced_data_file: data, content_offset: 4, content_size_in_bytes: framed.length };
    return this.#list(
      path,
      { content: 1, file_format: "puffin", record_count: rows.length, ...place },
      placed,
    );
  }

  async ids(table: object = {}, where: object[] = []): Promise<unknown[]> {
    writeFileSync(
      join(this.dir, "list.avro"),
      await avroFile(listSchema(3), this.#manifests, { naming, notes: {} }),
    );
    const path = join(this.dir, "v1.metadata.json");
    writeFileSync(path, jsonOf(this.metadata));
    const declared = where.length > 0 && {
      fields: fields.map(({ name }) => ({ name, type: "int32", isOptional: true })),
    };
    const input = {
      inputs: [path],
      reader: { kind: "parquet", ...declared, table: { kind: "iceberg", ...table } },
      where,
    } as IcebergInput;
    const version = await openVersion(input);
    const found: unknown[] = [];
    for (const split of await icebergSplits(version, input, {}, await liveFilesOf(version)))
      for await (const { records } of icebergBatches(input.reader, split, {} as never))
        found.push(...records.map((row) => Object.values(row as object)[0]));
    return found;
  }

  async #parquet(
    columns: string[],
    values: string[],
    file: Partial<DataFile>,
    placed: Placed,
  ): Promise<string> {
    const [path, fieldIds] = [
      join(this.dir, `${this.#files++}.parquet`),
      columns.map((name) => `${name}: ${ids[name]}`),
    ];
    const rows = `FROM (VALUES ${values.map((each) => `(${each})`)}) t(${columns})`;
    await sql.run(`COPY (${rows}) TO '${path}' (FIELD_IDS {${fieldIds}})`);
    return await this.#list(path, { file_format: "PARQUET", record_count: values.length, ...file }, placed);
  }

  async #list(
    path: string,
    file: Partial<DataFile>,
    { sequence, shop, more, ...entry }: Placed,
  ): Promise<string> {
    const [specId, status] = [Number(shop !== undefined), entry.status ?? statuses.added];
    const partition = shop === undefined ? {} : { p1000: shop };
    const own = { file_path: path, partition, file_size_in_bytes: statSync(path).size, ...file, ...more };
    const schema = entrySchema(3, new Table("t", this.metadata).partitioning(specId).fields);
    const bytes = await avroFile(schema, [{ ...entry, status, data_file: own }], { naming, notes: {} });
    writeFileSync(`${path}.avro`, bytes);
    // A manifest that lists a removed file may have live ones too, so the entry's status must decide.
    this.#manifests.unshift({
      manifest_path: `${path}.avro`,
      manifest_length: bytes.length,
      partition_spec_id: specId,
      content: Math.min(1, own.content!),
      sequence_number: sequence,
      min_sequence_number: 0,
      added_snapshot_id: 1n,
      ...Object.fromEntries(
        Object.keys(statuses).flatMap((word) =>
          ["files", "rows"].map((unit) => [
            `${word}_${unit}_count`,
            Number(word === (status === statuses.existing ? "existing" : "added")),
          ]),
        ),
      ),
    });
    return path;
  }
}

describe.each([
  {
    name: "position deletes",
    sameCommit: [1],
    remove: (lake: Lake, data: string, placed: Placed) => lake.positions([[data, 1]], placed),
  },
  {
    name: "deletion vectors",
    sameCommit: [1],
    remove: (lake: Lake, data: string, placed: Placed) => lake.vector(data, [1], placed),
  },
  {
    name: "equality deletes",
    sameCommit: [1, 2],
    remove: (lake: Lake, _: string, placed: Placed) => lake.equal(["id"], ["2"], placed),
  },
])("$name", ({ sameCommit, remove }) => {
  it.each<[string, Partial<Placed>, Placed, number[]]>([
    ["a later commit", {}, { sequence: 6 }, [1]],
    ["the same commit", {}, { sequence: 5 }, sameCommit],
    ["an earlier commit", {}, { sequence: 4 }, [1, 2]],
    ["a file that was removed", {}, { sequence: 6, status: statuses.deleted, sequence_number: 6 }, [1, 2]],
    [
      "an earlier commit, in a merged manifest",
      {},
      { sequence: 9, status: statuses.existing, sequence_number: 4 },
      [1, 2],
    ],
    [
      "a commit before the merge of the data's manifest",
      { status: statuses.existing, sequence_number: 2 },
      { sequence: 3 },
      [1],
    ],
    ["a commit before a compaction that kept the number", { sequence_number: 2 }, { sequence: 3 }, [1]],
    ["the same partition", { shop: 7 }, { sequence: 6, shop: 7 }, [1]],
  ])("of %s", async (_, ofData, placed, left) => {
    const lake = new Lake();
    await remove(lake, await lake.data([1, 2], { sequence: 5, ...ofData }), placed);
    expect(await lake.ids()).toEqual(left);
  });
});

it("reads the live files in the order of their commits", async () => {
  const lake = new Lake();
  for (const sequence of [2, 3, 1]) await lake.data([sequence], { sequence });
  await lake.data([9], { sequence: 4, status: statuses.deleted });
  expect(await lake.ids()).toEqual([1, 2, 3]);
});

it("applies equality deletes to their partition, and those without one to all", async () => {
  const lake = new Lake();
  await lake.data([1, 2, 3], { sequence: 1, shop: 7 });
  await lake.data([1, 2, 3], { sequence: 2, shop: 8 });
  await lake.data([1, 2, 3], { sequence: 3 });
  await lake.equal(["id"], ["1"], { sequence: 4, shop: 7 });
  await lake.equal(["id"], ["2"], { sequence: 4, shop: 8 });
  await lake.equal(["id"], ["3"], { sequence: 4 });
  expect(await lake.ids()).toEqual([2, 1, 1, 2]);
});

it("applies deletes to the files that a filter leaves, and to the one that is read if it leaves none", async () => {
  const lake = new Lake();
  await lake.data([1, 2], { sequence: 1, shop: 7 });
  await lake.data([1, 3], { sequence: 2, shop: 8 });
  await lake.equal(["id"], ["1"], { sequence: 3 });
  const of = (value: number) => lake.ids({}, [{ field: "shop", is: "===", type: "int32", value }]);
  expect([await of(7), await of(8)]).toEqual([[2], [3]]);
  expect(await of(9)).not.toContain(1);
});

it("compares all columns of each equality delete, and a null equals a null", async () => {
  const lake = new Lake();
  await lake.data([0, 1, 2, 3, 4, 5], { sequence: 1 });
  await lake.equal(["tag", "id"], ["1, 1", "1, 2"], { sequence: 2 });
  await lake.equal(["id", "tag"], ["4, 0"], { sequence: 2 });
  await lake.equal(["tag"], ["null::int"], { sequence: 3 });
  expect(await lake.ids()).toEqual([2, 3, 5]);
});

it("applies an equality delete whose column was dropped, although another has its name", async () => {
  const lake = new Lake();
  await lake.data([1, 2], { sequence: 1 });
  await lake.equal(["tag"], ["1"], { sequence: 2 });
  const now = { "schema-id": 1, fields: [...fields.slice(0, 2), { ...fields[2], id: 4 }] };
  lake.metadata = { ...lake.metadata, "current-schema-id": 1, schemas: [{ "schema-id": 0, fields }, now] };
  expect(await lake.ids()).toEqual([2]);
});

describe("an equality delete on a field of a struct", () => {
  const x = { id: 5, name: "x", required: false, type: "int" };
  const point = { id: 4, name: "point", required: false, type: { type: "struct", fields: [x] } };
  const pointIds = "point: {__duckdb_field_id: 4, x: 5}";
  async function idsAfter(query: string, fieldIds: string): Promise<unknown[]> {
    const lake = new Lake().withColumns(fields[0]!, point);
    await lake.query(
      "FROM (VALUES (1, {x: 7}), (2, {x: null}), (3, null)) t(id, point)",
      `id: 1, ${pointIds}`,
    );
    await lake.query(query, fieldIds, [5]);
    return await lake.ids();
  }

  it.each([
    ["SELECT {x: 7} point", pointIds, [2, 3]],
    ["SELECT {x: null::int} point", pointIds, [1]],
    ["SELECT null::struct(x int) point", pointIds, [1]],
    ["SELECT 7 x", "x: 5", [2, 3]],
    ["SELECT null::int x", "x: 5", [1]],
  ])("takes a null struct as a null field: %s", async (query, fieldIds, left) => {
    expect(await idsAfter(query, fieldIds)).toEqual(left);
  });

  it.each([
    ["SELECT 1 id", "id: 1"],
    ["SELECT {y: 7} point", "point: {__duckdb_field_id: 4, y: 6}"],
  ])("is refused if its file lacks the key: %s", async (query, fieldIds) => {
    await expect(idsAfter(query, fieldIds)).rejects.toThrow("lacks its key column (id 5)");
  });
});

it.each([
  ["string", "'Ulm'::blob", "'Ulm'"],
  ["binary", "'Ulm'", "'Ulm'::blob"],
  ["date", "20513", "DATE '2026-03-01'"],
  ["time", "3600000001", "TIME '01:00:00.000001'"],
  ["timestamptz", "86400000001", "TIMESTAMP '1970-01-02 00:00:00.000001'"],
  ["timestamp_ns", "86400000000001", "TIMESTAMP_NS '1970-01-02 00:00:00.000000001'"],
  ["decimal(9, 2)", "1250", "12.50::decimal(9, 2)"],
])("reads a %s by the table's type, whatever its annotation", async (type, plain, annotated) => {
  const leaf = { id: 2, name: "a", required: false, type };
  const list = { type: "list", "element-id": 2, element: type, "element-required": false };
  const shapes: [object, (value: string) => string, string][] = [
    [leaf, (value) => value, "a: 2"],
    [{ ...leaf, id: 1, type: list }, (value) => `[${value}]`, "a: {__duckdb_field_id: 1, element: 2}"],
    [
      { ...leaf, id: 1, type: { type: "struct", fields: [leaf] } },
      (value) => `{old: ${value}}`,
      "a: {__duckdb_field_id: 1, old: 2}",
    ],
  ];
  for (const [column, shaped, fieldIds] of shapes) {
    const lake = new Lake().withColumns(column);
    for (const value of [plain, annotated]) await lake.query(`SELECT ${shaped(value)} a`, fieldIds);
    const [found, expected] = await lake.ids();
    expect(found).toStrictEqual(expected);
  }
});

it("applies each position to its own file, whether or not the bounds name one", async () => {
  const lake = new Lake();
  const [a, b] = [await lake.data([1, 2, 3], { sequence: 1 }), await lake.data([4, 5, 6], { sequence: 2 })];
  const bounds = (lower: string, upper: string) => ({
    lower_bounds: [{ key: pathId, value: Buffer.from(lower) }],
    upper_bounds: [{ key: pathId, value: Buffer.from(upper) }],
  });
  await lake.positions(
    [
      [a, 0],
      [b, 1],
    ],
    { sequence: 3, more: bounds(a, b) },
  );
  await lake.positions([[b, 2]], { sequence: 3, more: bounds(b, b) });
  await lake.positions([[a, 1]], { sequence: 3, more: { referenced_data_file: a } });
  expect(await lake.ids()).toEqual([3, 4]);
});

it("takes a vector in place of its file's position deletes, but beside equality deletes", async () => {
  const lake = new Lake();
  const [a, b] = [await lake.data([1, 2, 3, 4], { sequence: 1 }), await lake.data([5, 6], { sequence: 2 })];
  await lake.positions(
    [
      [a, 0],
      [b, 0],
    ],
    { sequence: 3 },
  );
  await lake.equal(["id"], ["2"], { sequence: 3 });
  await lake.vector(a, [3], { sequence: 4 });
  expect(await lake.ids()).toEqual([1, 3, 6]);
});

it.each<[string, (lake: Lake, data: string) => Promise<unknown>]>([
  [
    "two deletion vectors",
    (lake, data) => Promise.all([0, 1].map((row) => lake.vector(data, [row], { sequence: 2 }))),
  ],
  [
    "size or checksum",
    (lake, data) => lake.vector(data, [0], { sequence: 2 }, (bytes) => bytes.fill(1, 36, 37)),
  ],
  [
    "size or checksum",
    (lake, data) => lake.vector(data, [0], { sequence: 2 }, (bytes) => bytes.fill(1, 3, 4)),
  ],
  ["1 rows instead of 2", (lake, data) => lake.vector(data, [0], { sequence: 2, more: { record_count: 2 } })],
  [
    "delete files in Avro",
    (lake) => lake.equal(["id"], ["1"], { sequence: 2, more: { file_format: "avro" } }),
  ],
  ["data files in ORC", (lake) => lake.data([3], { sequence: 2, more: { file_format: "orc" } })],
  [
    "unknown or nested (id 9)",
    (lake) => lake.equal(["id"], ["1"], { sequence: 2, more: { equality_ids: [9] } }),
  ],
])("refuses a table with the words: %s", async (words, spoil) => {
  const lake = new Lake();
  await spoil(lake, await lake.data([1, 2], { sequence: 1 }));
  await expect(lake.ids()).rejects.toThrow(words);
});

it("reads a snapshot or a tag with the columns of its time, and a branch with the present ones", async () => {
  const lake = new Lake();
  await lake.data([5], { sequence: 1, shop: 7 });
  lake.metadata = {
    ...lake.metadata,
    schemas: [
      { "schema-id": 0, fields },
      { "schema-id": 1, fields: fields.slice(1) },
    ],
    "current-schema-id": 1,
    "current-snapshot-id": -1,
    snapshots: [{ "snapshot-id": 1, "schema-id": 0, "manifest-list": join(lake.dir, "list.avro") }],
    refs: { audited: { "snapshot-id": 1, type: "tag" }, work: { "snapshot-id": 1, type: "branch" } },
  };
  const found = [];
  for (const snapshot of [undefined, "1", "audited", "work"]) found.push(await lake.ids({ snapshot }));
  expect(found).toEqual([[], [5], [5], [7]]);
  await expect(lake.ids({ snapshot: "2" })).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
});
