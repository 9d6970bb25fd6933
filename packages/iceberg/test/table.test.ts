import { describe, expect, it } from "vitest";
import { avroBlocks, avroFile } from "../src/format/avro.js";
import { listSchema, type Manifest, naming } from "../src/format/manifests.js";
import { idOf, jsonOf, parseJson } from "../src/format/metadata.js";
import { Table } from "../src/format/table.js";
import { layoutOf } from "../src/write/table-layout.js";

const id = 2n ** 63n - 1n;
const column = { id: 1, name: "id", required: true, type: "long" };
const tableWith = (changes: object): Table =>
  new Table(
    "shop.t",
    parseJson(
      Buffer.from(
        jsonOf({ "format-version": 2, location: "s3://lake/t", schemas: [{ fields: [column] }], ...changes }),
      ),
    ),
  );

describe("a table", () => {
  it("tells apart snapshots whose ids are one double", () => {
    const snapshots = [id - 1n, id].map((each) => ({ "snapshot-id": each }));
    expect(idOf(tableWith({ snapshots, "current-snapshot-id": id }).current!)).toBe("9223372036854775807");
  });

  it("is parsed without its snapshot log, but with a property that quotes one", () => {
    const log = { "snapshot-log": [1, 2].map((n) => ({ "snapshot-id": n, "timestamp-ms": n })) };
    const rest = { properties: { note: JSON.stringify(log) }, snapshots: [{ "snapshot-id": 2 }] };
    for (const json of [
      { ...rest, ...log },
      { ...log, ...rest },
    ])
      expect(parseJson(Buffer.from(JSON.stringify(json)))).toEqual({ ...rest, "snapshot-log": [] });
  });

  it("keeps such an id in a manifest list, and notices that the list is cut off", async () => {
    const manifest = { manifest_path: "m", manifest_length: 1, partition_spec_id: 0, added_snapshot_id: id };
    const bytes = await avroFile(listSchema(1), [manifest], { naming, notes: {} });
    expect((await avroBlocks<Manifest>(bytes, naming).next()).value).toMatchObject([manifest]);
    await expect(avroBlocks(bytes.subarray(0, -20), naming).next()).rejects.toThrow("truncated");
  });

  it.each([
    ["format version 4", { "format-version": 4 }],
    ["encryption", { properties: { "encryption.key-id": "k" } }],
    ["lacks its current snapshot 5", { "current-snapshot-id": 5 }],
  ])("is refused with the words: %s", (words, changes) => {
    expect(() => tableWith(changes)).toThrow(words);
  });

  it("is not written with a transform that is unknown", () => {
    const table = tableWith({ "partition-spec": [{ name: "z", transform: "zorder", "source-id": 1 }] });
    expect(() => layoutOf(table, [{ name: "id", type: "bigint", isOptional: false }])).toThrow("zorder");
  });

  it("is partitioned by a column's current name, although a schema with a higher id has another", () => {
    const schemas = ["id", "key"].map((name, at) => ({ "schema-id": at, fields: [{ ...column, name }] }));
    const spec = [{ name: "p", transform: "bucket[4]", "source-id": 1 }];
    const table = tableWith({ schemas, "current-schema-id": 0, "partition-spec": spec });
    const { partitions } = layoutOf(table, [{ name: "id", type: "bigint", isOptional: false }]);
    expect(partitions).toMatchObject([{ path: ["id"] }]);
  });

  it("is not partitioned by a fixed, which Spark and pyiceberg store differently", () => {
    const schemas = [{ fields: [{ ...column, type: "fixed[3]" }] }];
    const by = (transform: string) =>
      tableWith({ schemas, "partition-spec": [{ name: "p", transform, "source-id": 1 }] }).partitioning();
    expect(() => by("identity")).toThrow("fixed[3]");
    expect(by("bucket[2]").fields).toHaveLength(1);
  });

  it("in a store cannot name a file on a worker's disk", () => {
    expect(tableWith({}).pathOf("s3://other/a.parquet")).toBe("s3://other/a.parquet");
    expect(() => tableWith({}).pathOf("file:///data/a.parquet")).toThrow("more than one kind of store");
  });
});
