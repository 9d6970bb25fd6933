/** Lists in the layouts of older writers, whose rows may go on in the next page. No program at hand writes those, so the test does. */
import { parquet } from "@fanfold/job";
import type { SchemaElement } from "hyparquet";
import { ByteWriter } from "hyparquet-writer";
import { writeMetadata } from "hyparquet-writer/src/metadata.js";
import { serializeTCompactProtocol } from "hyparquet-writer/src/thrift.js";
import { expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const lists = [[7], [], [1, 2, 3, 4, 5], [8, 9], []];

/** Each level as a run of one. */
function levels(all: readonly number[]): Buffer {
  return Buffer.from([all.length * 2, 0, 0, 0, ...all.flatMap((level) => [2, level])]);
}

/** Returns a file with two values in each page. */
function fileWith(column: readonly SchemaElement[]): Buffer {
  const writer = new ByteWriter();
  const entries = lists.map((list) => (list.length === 0 ? [undefined] : list));
  const [values, repetitions] = [
    entries.flat(),
    entries.flatMap((list) => list.map((_, at) => Math.min(at, 1))),
  ];
  const defined = column.filter(({ repetition_type }) => repetition_type !== "REQUIRED").length;
  writer.appendBytes(Buffer.from("PAR1"));
  for (let at = 0; at < values.length; at += 2) {
    const numbers = Buffer.from(
      new Int32Array(values.slice(at, at + 2).flatMap((value) => value ?? [])).buffer,
    );
    const page = Buffer.concat([
      levels(repetitions.slice(at, at + 2)),
      levels(values.slice(at, at + 2).map((value) => (value === undefined ? defined - 1 : defined))),
      numbers,
    ]);
    const dataPage = { field_1: 2, field_2: 0, field_3: 3, field_4: 3 };
    serializeTCompactProtocol(writer, {
      field_1: 0,
      field_2: page.length,
      field_3: page.length,
      field_5: dataPage,
    });
    writer.appendBytes(page);
  }
  const bytes = BigInt(writer.offset - 4);
  const sizes = {
    num_values: BigInt(values.length),
    total_uncompressed_size: bytes,
    total_compressed_size: bytes,
  };
  const place = { path_in_schema: column.map(({ name = "" }) => name), data_page_offset: 4n };
  const meta_data = { type: "INT32", codec: "UNCOMPRESSED", ...sizes, ...place } as const;
  const group = {
    num_rows: 5n,
    total_byte_size: bytes,
    columns: [{ file_offset: 4n, meta_data: { ...meta_data, encodings: [] } }],
  };
  const schema = [{ name: "root", num_children: 1 }, ...column];
  writeMetadata(writer, { version: 1, schema, num_rows: 5n, row_groups: [group], metadata_length: 0 });
  writer.appendBytes(Buffer.from("PAR1"));
  return Buffer.from(writer.getBuffer());
}

test.each<[string, SchemaElement[]]>([
  ["a repeated column", [{ name: "list", type: "INT32", repetition_type: "REPEATED" }]],
  [
    "a list without a level for its elements",
    [
      { name: "list", repetition_type: "OPTIONAL", num_children: 1, converted_type: "LIST" },
      { name: "array", type: "INT32", repetition_type: "REPEATED" },
    ],
  ],
])("the rows of %s are whole across pages", async (_, column) => {
  const found = await recordsOf(parquet().reader, [
    rangeOf(fileOf(folder, "lists.parquet", fileWith(column))),
  ]);
  expect(found.map(({ record }) => record)).toEqual(lists.map((list) => ({ list })));
});

test.each(["array", "list_tuple"])(
  "a repeated group named %s is a struct, although it has one field",
  async (name) => {
    const file = fileWith([
      { name: "list", repetition_type: "OPTIONAL", num_children: 1, converted_type: "LIST" },
      { name, repetition_type: "REPEATED", num_children: 1 },
      { name: "n", type: "INT32", repetition_type: "REQUIRED" },
    ]);
    const found = await recordsOf(parquet().reader, [rangeOf(fileOf(folder, "structs.parquet", file))]);
    expect(found.map(({ record }) => record)).toEqual(
      lists.map((list) => ({ list: list.map((n) => ({ n })) })),
    );
  },
);

test("a footer whose column has no name is refused as damaged", async () => {
  const column = { type: "INT32", repetition_type: "REPEATED" } as SchemaElement;
  const path = fileOf(folder, "nameless.parquet", fileWith([column]));
  await expect(recordsOf(parquet().reader, [rangeOf(path)])).rejects.toMatchObject({
    code: "INPUT_CORRUPT",
    message: expect.stringContaining("a column has no name"),
  });
});
