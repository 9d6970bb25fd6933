/** Tables are read page by page: whatever their pages hold, they have the rows that pyarrow has written. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parquet } from "@fanfold/job";
import { MemoryBudget } from "@fanfold/records";
import type { InputStore } from "@fanfold/stores";
import { describe, expect, test, vi } from "vitest";
import { ObjectFile } from "../../../stores/src/objects/object-file.js";
import { createRecordSource } from "../../../tables/src/index.js";
import { leafKey } from "../../src/parquet/chosen-leaves.js";
import { openParquet, rowGroupsOf } from "../../src/parquet/parquet-file.js";
import { groupColumnsOf } from "../../src/parquet/parquet-group.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "../files.js";
import { hasPython, pythonAnswers } from "../python.js";

const folder = temporaryFolder();

const upTo = (length: number): number[] => Array.from({ length }, (_, n) => n);

interface Table {
  readonly path: string;
  readonly rows: number;
  readonly options: Readonly<Record<string, unknown>>;
}

describe.skipIf(!hasPython(["pyarrow"], "pages of Parquet files"))("a table of many pages", () => {
  const write = pythonAnswers<Table, null>(`
import pyarrow as pa, pyarrow.parquet as pq
def answer(table):
    ids = range(table["rows"])
    pq.write_table(pa.table({
        "id": pa.array(ids, pa.int32()),
        "big": pa.array([i * 2**40 for i in ids], pa.int64()),
        "share": pa.array([None if i % 7 == 0 else i / 8 for i in ids]),
        "word": pa.array([None if i % 1000 < 500 else f"wört {i % 50}" for i in ids]),
        "text": pa.array([f"text {i}" for i in ids]),
        "even": pa.array([i % 2 == 0 for i in ids]),
        "none": pa.array([None for i in ids], pa.string()),
        "lists": [None if i % 5 == 0 else [None if n == 1 else [i] * n for n in range(i % 4)] for i in ids],
        "pair": [{"n": i, "inner": {"even": None if i % 2 else i}} for i in ids],
        "map": [None if i % 3 == 0 else [(f"k{n}", [{"n": i}]) for n in range(i % 4)] for i in ids],
    }, pa.schema([pa.field("id", pa.int32(), nullable=False), ("big", pa.int64()), ("share", pa.float64()),
        ("word", pa.string()), ("text", pa.string()), ("even", pa.bool_()), ("none", pa.string()),
        ("lists", pa.list_(pa.list_(pa.int32()))),
        pa.field("pair", pa.struct([pa.field("n", pa.int32(), False), ("inner", pa.struct([("even", pa.int32())]))]), False),
        ("map", pa.map_(pa.string(), pa.list_(pa.struct([("n", pa.int32())]))))])),
        table["path"], data_page_size=2000, write_batch_size=100, **table["options"])
`);
  const rows = Array.from({ length: 4_000 }, (_, id) => ({
    id,
    big: id * 2 ** 40,
    share: id % 7 === 0 ? null : id / 8,
    word: id % 1000 < 500 ? null : `wört ${id % 50}`,
    text: `text ${id}`,
    even: id % 2 === 0,
    none: null,
    lists: id % 5 === 0 ? null : upTo(id % 4).map((n) => (n === 1 ? null : upTo(n).map(() => id))),
    pair: { n: id, inner: { even: id % 2 === 0 ? id : null } },
    map: id % 3 === 0 ? null : Object.fromEntries(upTo(id % 4).map((n) => [`k${n}`, [{ n: id }]])),
  }));

  test.each([
    { data_page_version: "1.0" },
    { data_page_version: "2.0" },
    { data_page_version: "1.0", use_dictionary: false, compression: "none" },
    { data_page_version: "2.0", use_dictionary: false, compression: "zstd" },
    // The dictionary is full after a few pages.
    { dictionary_pagesize_limit: 500, compression: "gzip" },
    { row_group_size: 1_111, write_page_index: true, write_page_checksum: true },
  ])("has the rows that were written with %o", async (options) => {
    const path = join(folder, "table.parquet");
    await write({ path, rows: rows.length, options });
    const found = await recordsOf(parquet().reader, [rangeOf(path)]);
    expect(found.map(({ record }) => record)).toEqual(rows);
    expect(found.map(({ offset }) => offset)).toEqual(rows.map(({ id }) => id));
    const inWindows: unknown[] = [];
    const source = createRecordSource(parquet().reader);
    for await (const { records } of source.batches({ ranges: [rangeOf(path)] }, new MemoryBudget(1000)))
      inWindows.push(...records);
    expect(inWindows).toEqual(rows);
    const some = await recordsOf(parquet({ fields: { word: "string?", id: "int32" } }).reader, [
      rangeOf(path),
    ]);
    expect(some.map(({ record }) => record)).toEqual(
      rows.map(({ word, id }) => ({ word: word ?? undefined, id })),
    );
  });

  test("is refused where a page has another checksum than its header", async () => {
    const path = join(folder, "checked.parquet");
    await write({ path, rows: 100, options: { write_page_checksum: true, compression: "none" } });
    const bytes = readFileSync(path);
    bytes.write("next 42", bytes.indexOf("text 42"));
    await expect(
      recordsOf(parquet().reader, [rangeOf(fileOf(folder, "changed.parquet", bytes))]),
    ).rejects.toThrow(
      'is damaged, or uses an unsupported feature: a page of the column "text" has a wrong checksum',
    );
  });
});

describe.skipIf(!hasPython(["pyarrow"], "large row groups of Parquet files"))("a large row group", () => {
  const write = pythonAnswers<{ readonly path: string; readonly isPacked: boolean }, null>(`
import numpy as np, pyarrow as pa, pyarrow.parquet as pq
def answer(request):
    values = np.arange(20_000_000 if request["isPacked"] else 3_000_000, dtype=np.int32) % 100
    lists = pa.ListArray.from_arrays(np.arange(0, len(values) + 1, 100, dtype=np.int32), values)
    options = {} if request["isPacked"] else {"use_dictionary": False, "compression": "none"}
    pq.write_table(pa.table({"values": lists}), request["path"], max_rows_per_page=1000, **options)
`);

  test("of lists is read with a heap that is smaller than its values", async () => {
    const path = join(folder, "lists.parquet");
    await write({ path, isPacked: true });
    const program = `
      import { parquet } from "@fanfold/job";
      import { createRecordSource } from "../tables/dist/index.js";
      const ranges = [${JSON.stringify(rangeOf(path))}];
      let total = 0;
      for await (const { records } of createRecordSource(parquet().reader).batches({ ranges }))
        for (const { values } of records) for (const value of values) total += value;
      console.log(total);`;
    const flags = ["--max-old-space-size=64", "--input-type=module", "-e", program];
    const printed = execFileSync(process.execPath, flags, { cwd: join(import.meta.dirname, "../..") });
    expect(Number(printed)).toBe(200_000 * 4_950);
  });

  test("that is too large to hold is fetched in parts", async () => {
    const path = join(folder, "plain.parquet");
    await write({ path, isPacked: false });
    const object = readFileSync(path);
    const read: InputStore["read"] = async (_key, { start, end }) => object.subarray(start, end);
    const stored = new ObjectFile({ read } as InputStore, "plain", rangeOf(path));
    const file = await openParquet(stored, object);
    const leaves = new Set([leafKey(["values", "list", "element"])]);
    const [column] = groupColumnsOf(file, rowGroupsOf(file)[0]!, leaves, 4 * 1024 * 1024);
    const readInto = vi.spyOn(file, "readInto");
    const rows = Array.from((await column!.take(30_000)).values as unknown[], String);
    expect(new Set(rows)).toEqual(new Set([String(upTo(100))]));
    expect(readInto).toHaveBeenCalledTimes(3);
  });
});

describe.skipIf(!hasPython(["pyarrow"], "reused buffers of Parquet pages"))("the doubles of a batch", () => {
  // Random numbers do not shrink, so pages of version 2 store them without compression.
  const write = pythonAnswers<
    { readonly path: string; readonly codec: string; readonly version: string },
    number[]
  >(`
import random, pyarrow as pa, pyarrow.parquet as pq
random.seed(1)
def answer(table):
    values = [random.random() for _ in range(8000)]
    schema = pa.schema([pa.field("x", pa.float64(), False)])
    # Headers of many lengths, because only aligned values are read without a copy.
    pq.write_table(pa.table([values], schema), table["path"], row_group_size=1000, max_rows_per_page=50, write_page_checksum=True,
        use_dictionary=False, compression=table["codec"], data_page_version=table["version"])
    return values
`);

  test.each([
    ["none", "1.0"],
    ["snappy", "1.0"],
    ["snappy", "2.0"],
    ["zstd", "2.0"],
  ])("stay the same while later row groups are read: %s, pages of version %s", async (codec, version) => {
    const path = join(folder, "kept.parquet");
    const expected = await write({ path, codec, version });
    const batches = [];
    for await (const batch of createRecordSource(parquet().reader).batches({ ranges: [rangeOf(path)] }))
      batches.push(batch);
    expect(batches.flatMap(({ records }) => records)).toEqual(expected.map((x) => ({ x })));
  });
});
