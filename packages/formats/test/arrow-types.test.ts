/** Arrow files whose meaning is in their metadata, types that the library cannot decode, and damaged numbers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { arrow, parquet, type ReaderSpec } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { FlatTable } from "../src/arrow/flat-table.js";
import { headerOf, metadataOf } from "../src/arrow/ipc-messages.js";
import { fileOf, rowsIn, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
let files = 0;
const python = pythonAnswers<{ code: string; path: string }, unknown>(`
import pandas, pyarrow as pa, pyarrow.parquet as pq, uuid
from decimal import Decimal
def answer(request):
    def save(table, new=pa.ipc.new_stream, rows=None):
        with new(request["path"], table.schema) as out: out.write_table(table, max_chunksize=rows)
    exec(request["code"], {**globals(), "save": save, "path": request["path"]})`);

async function made(code: string) {
  const path = join(folder, `file-${files++}`);
  await python({ code, path });
  return path;
}

const read = (path: string, reader: ReaderSpec = arrow().reader) => rowsIn(reader, path);
/** The first message of a stream, and the next. */
const messagesOf = (stream: Buffer) => [stream, stream.subarray(headerOf(stream).headBytes)] as const;
const contentOf = (message: Buffer) => FlatTable.root(metadataOf(message)).table(2)!;

describe.runIf(hasPython(["pandas", "pyarrow"], "Arrow's types"))("Arrow", () => {
  it("gives UUIDs, JSON and 8-bit booleans their values at any depth, or the stored ones if those are declared", async () => {
    const path = await made(`
ids = pa.array([uuid.UUID(int=255).bytes, None], pa.uuid())
json = pa.array(['{"n": 12345678901234567891}', "[1]"], pa.json_())
flags = pa.ExtensionArray.from_storage(pa.bool8(), pa.array([2, 0], pa.int8()))
save(pa.table({"id": ids, "json": json, "flag": flags, "list": pa.ListArray.from_arrays([0, 2, 2], ids),
               "struct": pa.StructArray.from_arrays([flags, json], ["flag", "json"])}))`);
    const [id, json] = ["00000000-0000-0000-0000-0000000000ff", { n: 12345678901234567891n }];
    expect(await read(path)).toEqual([
      { id, json, flag: true, list: [id, null], struct: { flag: true, json } },
      { id: null, json: [1], flag: false, list: [], struct: { flag: false, json: [1] } },
    ]);
    const bytes = Uint8Array.of(...new Array(15).fill(0), 255);
    const stored = arrow({ fields: { id: "bytes?", json: "string", flag: "bigint", list: "bytes?[]" } });
    expect(await read(path, stored.reader)).toEqual([
      { id: bytes, json: '{"n": 12345678901234567891}', flag: 2n, list: [bytes, undefined] },
      { id: undefined, json: "[1]", flag: 0n, list: [] },
    ]);
  });

  it.each(["new_file", "new_stream"])("reads a pandas range as a column: %s", async (kind) => {
    const table =
      'pa.table(pandas.DataFrame({"v": range(600)}, index=pandas.RangeIndex(9000, 7200, -3, name="id")))';
    const path = await made(`save(${table}, pa.ipc.${kind}, 100)`);
    expect(await rowsIn(arrow().reader, path, { splitBytes: 2000 })).toEqual(
      Array.from({ length: 600 }, (_, v) => ({ v, id: 9000 - 3 * v })),
    );
    // A part of the table inherits the range of the whole.
    expect(await read(await made(`save(${table}.slice(5, 1), pa.ipc.${kind})`))).toEqual([{ v: 5 }]);
  });

  it("reads negative scales and long intervals, also in lists and dictionaries", async () => {
    const path = await made(`
prices = pa.array([Decimal("-12300"), None], pa.decimal128(5, -2))
spans = pa.array([(-1, 2, 2**63 - 1), (0, 0, -5)], pa.month_day_nano_interval())
save(pa.table({"price": prices, "wide": prices.cast(pa.decimal256(40, -1)), "span": spans, "n": [1, 2],
               "list": pa.ListArray.from_arrays([0, 1, 2], prices), "coded": pa.DictionaryArray.from_arrays([1, 1], spans)}), pa.ipc.new_file)`);
    const [long, short] = ["P-1M2DT9223372036.854775807S", "P0M0DT-0.000000005S"];
    expect(await read(path)).toEqual([
      { price: "-12300", wide: "-12300", span: long, n: 1, list: ["-12300"], coded: short },
      { price: null, wide: null, span: short, n: 2, list: [null], coded: short },
    ]);
  });

  it("reads integers of 128 bits, which have the layout of decimals", async () => {
    const stream = readFileSync(
      await made('save(pa.table({"n": pa.array([-(10**30), 7], pa.decimal128(38, 1))}))'),
    );
    const [field] = contentOf(stream).tables(1);
    // The precision and the scale become the width and the sign of an Int.
    metadataOf(stream).writeUInt8(2, field!.positionOf(2)!);
    metadataOf(stream).writeInt32LE(128, field!.table(3)!.positionOf(0)!);
    expect(await read(fileOf(folder, "int128", stream))).toEqual([{ n: -(10n ** 31n) }, { n: 70 }]);
  });

  it("refuses a huge count or offset wherever it is", async () => {
    const original = readFileSync(
      await made(`
lists = pa.array([["a"], [], ["b", "c"]])
save(pa.table({"coded": pa.DictionaryArray.from_arrays([2, 0, 1], lists), "lists": lists}))`),
    );
    const damages: ((schema: FlatTable, dictionary: FlatTable, body: Buffer) => Buffer)[] = [
      (schema) => lengthOf(schema.vector(1, 4)),
      (schema) => lengthOf(schema.tables(1)[1]!.vector(5, 4)),
      (_, dictionary) => lengthOf(dictionary.vector(2, 16)),
      (_, dictionary) => dictionary.vector(1, 16),
      (_, __, body) => body.subarray(12),
    ];
    for (const [index, place] of damages.entries()) {
      const stream = Buffer.from(original);
      const [schema, dictionary] = messagesOf(stream);
      const body = dictionary.subarray(headerOf(dictionary).headBytes);
      place(contentOf(schema), contentOf(dictionary).table(1)!, body).writeInt32LE(2 ** 31 - 9);
      await expect(read(fileOf(folder, `damaged-${index}`, stream))).rejects.toMatchObject({
        code: "INPUT_CORRUPT",
        message: expect.stringMatching(/beyond the end of its message|do not match its data/),
      });
    }
  });
});

const lengthOf = (vector: Buffer) => Buffer.from(vector.buffer, vector.byteOffset - 4, 4);

describe.runIf(hasPython(["pandas", "pyarrow"], "old Parquet files"))("Parquet", () => {
  it("allows for the short chunk sizes of early parquet-mr, and of no other writer", async () => {
    const bytes = readFileSync(
      await made(
        'pq.write_table(pa.table({"word": ["tea", "milk", "tea"]}), path, compression="none", write_statistics=False)',
      ),
    );
    const { parquetMetadata } = await import("hyparquet");
    const { created_by: writer, row_groups } = parquetMetadata(new Uint8Array(bytes).buffer);
    const size = Number(row_groups[0]!.columns[0]!.meta_data!.total_compressed_size);
    // Both sizes of the chunk are consecutive fields of Thrift, each one byte in zigzag form. The dictionary's header has 14 bytes.
    expect(size).toBeLessThan(64);
    bytes[bytes.lastIndexOf(Buffer.from([0x16, 2 * size, 0x16, 2 * size])) + 3] = 2 * (size - 14);
    await expect(read(fileOf(folder, "short", bytes), parquet().reader)).rejects.toThrow("damaged");
    bytes.write("parquet-mr version 1.2.8".padEnd(writer!.length), bytes.lastIndexOf(writer!));
    expect(await read(fileOf(folder, "old", bytes), parquet().reader)).toEqual(
      ["tea", "milk", "tea"].map((word) => ({ word })),
    );
  });

  it("reads a map without values as a list of its keys", async () => {
    const bytes = readFileSync(
      await made('pq.write_table(pa.table({"tags": [[4, 5], [], None]}), path, store_schema=False)'),
    );
    // After the name and the number of children: the converted type and the logical type, from LIST to MAP.
    const list = Buffer.from("tags\x15\x02\x15\x06\x4c\x3c", "latin1");
    bytes.write("\x02\x4c\x2c", bytes.indexOf(list) + 7, "latin1");
    expect(bytes.includes("tags\x15\x02\x15\x02")).toBe(true);
    expect(await read(fileOf(folder, "set", bytes), parquet().reader)).toEqual([
      { tags: [4, 5] },
      { tags: [] },
      { tags: null },
    ]);
  });
});
