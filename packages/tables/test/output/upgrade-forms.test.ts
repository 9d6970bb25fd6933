/** An update writes its values in the forms that the table already has. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { arrow, csv, inFolders, jsonLines, parquet, type Writer, type WriterSpec } from "@fanfold/job";
import { describe, expect, test, vi } from "vitest";
import { withWarnings } from "../../../formats/test/warnings.js";
import { publish, withEarlierForms } from "../../src/index.js";
import { storedTable } from "../../src/output/updates/stored-table.js";
import { listing, outInStore, outOnDisk, put, storeAt } from "./places.js";
import { jobOf, textTable, typedTable } from "./written-tables.js";

describe("looking into a table", () => {
  const look = async (out: string, format: Writer, ...wanted: string[]) =>
    (await withWarnings(() => storedTable({ out, jobId: "new" }, "part", format.writer, wanted))).result;
  const textsOf = async (...request: Parameters<typeof look>) =>
    Object.fromEntries((await look(...request))!.texts);

  test("finds the first header, and the first value of each wanted column in a file or a folder's name", async () => {
    const out = await textTable({
      "d=__HIVE_DEFAULT_PARTITION__/e=1/part-0.csv": 'a;b;c\nNULL;;0\n1;;"two\nlines"\n2;;0\n',
      "d=5/e=1/part-0.csv": "b;a\nmalformed;row;here\n3,5;4\n",
    });
    expect(await look(out, csv({ delimiter: ";" }), "a", "b", "d", "absent")).toEqual({
      extension: ".csv",
      header: "a;b;c",
      types: new Map(),
      texts: new Map([
        ["a", "1"],
        ["b", "3,5"],
        ["d", "5"],
      ]),
    });
  });

  test("finds values in JSON, also within a pair, but reads no file of another format", async () => {
    const out = await textTable({ "part-0.jsonl": 'null\n{broken\n{"a":1}\n{"key":0,"value":{"b":"2"}}\n' });
    expect(await textsOf(out, jsonLines(), "a", "b")).toEqual({ a: "1", b: "2" });
    for (const format of [jsonLines(), csv()])
      expect(await look(out, format)).toEqual({ extension: ".jsonl", types: new Map(), texts: new Map() });
  });

  test("searches 32 files at most, and none after the last wanted value", async () => {
    const texts = [...Array(31).fill(""), "a\n1\n", "b\n2\n"];
    const out = await textTable(Object.fromEntries(texts.map((text, n) => [`part-${n}.csv`, text])));
    expect(await textsOf(out, csv(), "a", "b")).toEqual({ a: "1" });
    await put(out, { _SUCCESS: { jobId: "old", files: listing("part-32.csv", "part-missing.csv") } });
    expect(await textsOf(out, csv(), "b")).toEqual({ b: "2" });
  });

  test("takes types from the first file, except for a wanted column without values", async () => {
    const out = await typedTable(arrow(), { a: null, b: null });
    await publish(await jobOf(out, arrow(), [[{ a: "x", b: "x" }]], { mode: "append" }));
    expect(Object.fromEntries((await look(out, arrow(), "a"))!.types)).toEqual({
      a: { kind: "string" },
      b: { kind: "nothing" },
    });
  });

  test("skips other outputs, files without rows, and the job's own files", async () => {
    const out = outInStore();
    const files = [
      ...listing("errors-0.a"),
      { name: "part-0.b", records: 0 },
      { name: "part-1.c", records: 1, jobId: "new" },
      ...listing("part-2.d"),
    ];
    await put(out, { _SUCCESS: { jobId: "old", files } });
    expect((await look(out, csv()))?.extension).toBe(".d");
  });

  test("finds nothing if a file is damaged, and only the extension if all are missing", async () => {
    const out = outOnDisk();
    await publish(await jobOf(out, parquet(), [[{ a: 1 }]]));
    writeFileSync(join(out, "part-00000.parquet"), "this is not Parquet");
    expect(await look(out, parquet())).toBeUndefined();
    rmSync(join(out, "part-00000.parquet"));
    expect(await look(out, parquet())).toEqual({ extension: ".parquet", types: new Map(), texts: new Map() });
  });

  test("finds nothing if a header cannot be parsed", async () => {
    expect(await look(await textTable({ "part-0.csv": 'a,"b\n1,2\n' }), csv(), "a")).toBeUndefined();
  });

  test("fails with the store, unless another job has replaced the table meanwhile", async () => {
    const out = await textTable({ "part-0.csv": "a\n1\n" });
    const [store, meanwhile] = [storeAt(out), vi.fn()];
    const read = store.read.bind(store);
    store.read = async (key, range) => {
      if (key !== "out/part-0.csv") return read(key, range);
      await meanwhile();
      throw new Error("unreachable");
    };
    await expect(look(out, csv())).rejects.toThrow("unreachable");
    meanwhile.mockImplementation(() =>
      put(out, { "part-1.csv": "b\n2\n", _SUCCESS: { jobId: "later", files: listing("part-1.csv") } }),
    );
    expect((await look(out, csv()))?.header).toBe("b");
  });
});

describe("a task that updates a table", () => {
  async function writerAt(
    out: string,
    writer: object,
    mode: "append" | "replace-partitions" = "append",
    jobId: string = crypto.randomUUID(),
  ) {
    const task = { program: { outputs: { main: writer as WriterSpec, rows: [] } } };
    return (await withEarlierForms(task, { out, jobId, options: { mode } })).program.outputs.main;
  }
  const keeps = (what: string, output = "part") =>
    `the output "${output}" keeps ${what}, as in the table's earlier files; to change that, write the whole table again`;
  const csvWith = (column: object, more = {}) => ({
    ...csv({ delimiter: ";" }).writer,
    decimal: ",",
    dates: { columns: [{ name: "a", ...column }] },
    ...more,
  });
  const [iso, midnight] = ["2026-01-02T03:04:05.123456Z", "2026-01-02T00:00:00.000Z"];
  const earlier = { output: "part", header: "a" };
  const isPlanned = true;
  const micros = { type: "timestamp_us", dateFormat: "yyyy-MM-dd HH:mm:ss.SSSSSS" };

  test.each([
    [".txt.gz", { kind: "textLines" }, "gzip"],
    [".tsv.zst", { kind: "tsv" }, "zstd"],
    [".jsonl.gz", { kind: "jsonLines" }, "gzip"],
    [".own", { kind: "custom", extension: ".own", compression: "gzip" }, undefined],
    [".gzx.zst", { kind: "custom", extension: ".gzx", compression: "gzip" }, "zstd"],
    [".own.gz", { kind: "custom", extension: ".own.gz", compression: "gzip" }, undefined],
  ])(
    "keeps the compression of %s files, unless it replaces them all",
    async (extension, writer, compression) => {
      const out = await textTable({ [`part-0${extension}`]: "" });
      expect(await writerAt(out, writer)).toEqual({
        ...writer,
        compression,
        warning: keeps(`${extension} files`),
      });
      expect(
        await writerAt(out, { ...writer, folders: { names: ["d"] } }, "replace-partitions"),
      ).toMatchObject({ compression });
      expect(await writerAt(out, writer, "replace-partitions")).toEqual(writer);
    },
  );

  test.each([
    [".tsv", { kind: "tsv" }],
    [".own.gz", { kind: "custom", extension: ".own" }],
    [".gz.zst", { kind: "custom", extension: ".gz", compression: "zstd" }],
  ])("needs no change for %s files with %j", async (extension, writer) => {
    expect(await writerAt(await textTable({ [`part-0${extension}`]: "" }), writer)).toStrictEqual(writer);
  });

  test.each([
    ["-1700000", { type: "timestamp_us", isPlanned }, {}],
    ["1700000", { ...micros, isPlanned }, {}],
    ["1.50", { type: "decimal(9,2)", isPlanned }, {}],
    [iso, micros, { type: "timestamp_us" }],
    [iso, { type: "timestamp_ns", dateFormat: `${micros.dateFormat}SSS` }, { type: "timestamp_ns" }],
  ])("keeps the form of %s for %j, and says so", async (text, column, kept) => {
    const out = await textTable({ "part-0.csv": `a\n${text}\n` });
    expect(await writerAt(out, csvWith(column))).toEqual(
      csvWith(kept, { earlier, warning: keeps('the form of "a"') }),
    );
    expect(await writerAt(out, csvWith(column), "replace-partitions")).toEqual(csvWith(column));
  });

  test.each([
    ["2026-01-02", { type: "date", isPlanned }, {}],
    ["NULL", { type: "date", isPlanned }, {}],
    [midnight, { type: "date" }, {}],
    [midnight, { type: "date", isPlanned }, { folders: { names: ["a"] } }],
    ["1,50", { type: "decimal(9,2)", isPlanned }, {}],
    ["1.50", { type: "decimal(9,2)", isPlanned }, { decimal: "." }],
    ["15", { isPlanned }, {}],
    [iso, { type: "timestamp_us", isPlanned }, {}],
    ["2026-01-02 03", { type: "timestamp_us", isPlanned }, {}],
    [iso, { ...micros, type: "timestamp_ns" }, {}],
    ["1700000", micros, {}],
    [`at ${iso}`, micros, {}],
    [`${iso}[UTC]`, micros, {}],
    ["20260102", { type: "timestamp_us", dateFormat: "yyyyMMdd", isPlanned }, {}],
  ])("writes its own form beside %s for %j %j", async (text, column, more) => {
    const out = await textTable({ "part-0.csv": `a\n${text}\n` });
    expect(await writerAt(out, csvWith(column, more))).toEqual(csvWith(column, { ...more, earlier }));
  });

  test("keeps days as timestamps without a warning, even if it replaces all files", async () => {
    const [out, more] = [await textTable({ "part-0.csv": `a\n${midnight}\n` }), { decimal: "." }];
    expect(await writerAt(out, csvWith({ type: "date", isPlanned }, more), "replace-partitions")).toEqual(
      csvWith({ type: "timestamp" }, more),
    );
  });

  test.each([
    ["Parquet", parquet()],
    ["Arrow", arrow()],
  ])("keeps exact times as integers and decimals as text in %s", async (_, format) => {
    const big = 2n ** 60n;
    const out = await typedTable(inFolders(["f"], format), {
      f: 17,
      t: big,
      l: [big],
      d: "1.5",
      own: "1.5",
      n: 1.5,
      s: "x",
      i: big,
    });
    const columns = (types: Record<string, string>) =>
      Object.entries(types).map(([name, type]) => ({ name, type }));
    const same = [
      { name: "own", type: "decimal(9,2)", isDecimal: true },
      ...columns({ n: "decimal(9,2)", s: "timestamp_us", i: "int32", added: "timestamp_us" }),
    ];
    const planned = [
      ...columns({ f: "timestamp_us", t: "timestamp_ns", l: "timestamp_us", d: "decimal(9,2)" }),
      ...same,
    ];
    const writer = { ...format.writer, compression: "zstd", planned };
    expect(await writerAt(out, writer)).toEqual({
      ...writer,
      planned: [...columns({ f: "bigint", t: "bigint", l: "bigint", d: "string" }), ...same],
      warning: keeps('the form of "f" and the form of "t" and the form of "l" and the form of "d"'),
    });
    expect(await writerAt(out, writer, "replace-partitions")).toEqual(writer);
  });

  test("adjusts each output to its own files", async () => {
    const out = await textTable({ "a-0.tsv.gz": "", "b/part-0.tsv.zst": "" });
    const writer = { kind: "tsv" } as WriterSpec;
    const outputs = {
      named: { a: { writer } as Writer },
      rows: [
        { name: "b", writer },
        { name: "c", writer },
      ],
    };
    const job = { out, jobId: crypto.randomUUID(), options: { mode: "append" } } as const;
    expect(await withEarlierForms({ index: 3, program: { name: "p", outputs } }, job)).toEqual({
      index: 3,
      program: {
        name: "p",
        outputs: {
          named: {
            a: { writer: { kind: "tsv", compression: "gzip", warning: keeps(".tsv.gz files", "a") } },
          },
          rows: [
            {
              name: "b",
              writer: { kind: "tsv", compression: "zstd", warning: keeps(".tsv.zst files", "b") },
            },
            { name: "c", writer },
          ],
        },
      },
    });
  });

  test("writes as the job's earlier tasks did, while the next job looks again", async () => {
    const [out, writer, jobId] = [outInStore(), { kind: "tsv" }, crypto.randomUUID()];
    await writerAt(out, writer, "append", jobId);
    await put(out, { _SUCCESS: { jobId: "old", files: listing("part-0.tsv.gz") } });
    expect(await writerAt(out, writer, "append", jobId)).toEqual(writer);
    expect(await writerAt(out, writer)).toMatchObject({ compression: "gzip" });
  });
});
