import type { ColumnType, SchemaNote } from "@fanfold/formats";
import { csv, FanfoldError, inFolders, parquet } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { rowsIn } from "../../../formats/test/files.js";
import { type PublishRequest, publish } from "../../src/index.js";
import { type StagedTables, withSharedSchemas } from "../../src/output/shared-schema.js";
import { storedTable } from "../../src/output/updates/stored-table.js";
import { schemasToTry } from "../../src/output/updates/stored-types.js";
import { entriesOf, manifestAt, outInStore, places, put, requestOf, warningLog } from "./places.js";
import { bytesOf, jobOf, typedTable } from "./written-tables.js";

type Types = Record<string, string | object>;
const listOf = (kind: string, more = {}) => ({ kind: "list", item: { kind }, ...more });
const noteOf = (types: Types, writer: object = { kind: "parquet" }) =>
  ({
    writer,
    columns: Object.entries(types).map(([name, type]) => ({
      name,
      type: (typeof type === "string" ? { kind: type } : type) as ColumnType,
    })),
  }) as SchemaNote;
const differ =
  'SCHEMAS_DIFFER: the files of the output "part" have different schemas, and other programs may refuse or misread them: ';

describe.each(places)("the files of an output %s", (_, newOut) => {
  test.each([
    ["without folders", parquet(), ["part-00000.parquet", "part-00001.parquet"]],
    [
      "in folders",
      inFolders(["d"], parquet()),
      ["d=a/part-00000.parquet", "d=b/part-00000.parquet", "d=c/part-00001.parquet"],
    ],
  ])("%s all get a column that only one task has seen", async (_, format, names) => {
    const rows = [
      [
        { d: "a", id: 1 },
        { d: "b", id: 2 },
      ],
      [{ d: "c", id: 3, note: "late" }],
    ];
    const job = await jobOf(newOut(), format, rows);
    await publish(job);
    expect(entriesOf(job.out)).toEqual(["_SUCCESS", ...names]);
    expect(await rowsIn(format.reader, job.out)).toMatchObject(rows.flat());
    expect((await storedTable(job, "part", format.writer))?.types.get("note"), "in the first file").toEqual({
      kind: "string",
    });
    const { files, totals } = await manifestAt(job.out);
    expect(totals).toEqual({ bytes: bytesOf(files) });
  });

  test("in folders stay as they are if a value does not fit the table's type", async () => {
    const [out, format] = [newOut(), inFolders(["d"], parquet())];
    await publish(await jobOf(out, format, [[{ d: "a", n: 2n ** 60n }]]));
    await publish(await jobOf(out, format, [[{ d: "a", n: 2.5 }]], { mode: "replace-partitions" }));
    expect(await rowsIn(format.reader, out)).toMatchObject([{ d: "a", n: 2.5 }]);
  });

  test("cause a warning if they have different CSV headers", async () => {
    const { warn, warnings } = warningLog();
    await publish(await jobOf(newOut(), csv(), [[{ a: 1 }], [{ a: 2 }]], { warn }));
    await publish(await jobOf(newOut(), csv(), [[{ a: 1 }], [{ b: 2 }]], { warn }));
    expect(warnings).toEqual([
      `${differ}one has the header ["a"] and another ["b"]; declare the columns with csv({ columns })`,
    ]);
  });

  test("take the table's type in an update, unless a value does not fit it", async () => {
    const [out, { warn, warnings }] = [newOut(), warningLog()];
    await publish(await jobOf(out, parquet(), [[{ n: 2n ** 60n }]]));
    const typeOfAdded = async (n: number) => {
      const { files } = await publish(
        await jobOf(out, parquet(), [[{ n }]], { mode: "replace-partitions", maxDeleted: 1, warn }),
      );
      expect(files).toHaveLength(1);
      return (await storedTable({ out, jobId: "next" }, "part", { kind: "parquet" }))?.types.get("n")?.kind;
    };
    expect([await typeOfAdded(2), await typeOfAdded(2.5)]).toEqual(["bigint", "number"]);
    expect(
      warnings.filter((text) => text.startsWith(differ.replace("SCHEMAS_DIFFER", "OUTPUT_FORM"))),
    ).toHaveLength(1);
  });
});

test("a file in a store is not rewritten from an incomplete copy", async () => {
  const job = await jobOf(outInStore(), parquet(), [[{ a: 1 }], [{ b: 2 }]]);
  await put(job.out, { [entriesOf(job.out).find((name) => name.includes("/copies/"))!]: "cut" });
  await expect(publish(job)).rejects.toThrow(
    'the copy that a task staged for "part" is missing or incomplete',
  );
});

describe("giving files one schema", () => {
  /** Returns the indexes of the rewritten files, and then the warnings. */
  async function share(
    notes: (Types | "")[],
    { records = 1, error }: { records?: number; error?: Error } = {},
  ) {
    const { warn, warnings } = warningLog();
    const outputs = notes.map((types) => ({
      name: "part",
      path: types && JSON.stringify(noteOf(types)),
      bytes: 1,
      records,
      sha256: "",
    }));
    const staged: StagedTables = {
      noteOf: async ({ path }) => path,
      rewrite: async (file) => (error ? Promise.reject(error) : { ...file, path: "new" }),
    };
    const tasks = [{ stage: "map", index: 0, attempt: 1, outputs } as const];
    const shared = await withSharedSchemas(requestOf("/out", "a", { tasks, warn }), staged);
    return [
      ...shared.tasks[0]!.outputs.flatMap(({ path }, index) => (path === "new" ? index : [])),
      ...warnings,
    ];
  }
  const [untyped, text] = [{ a: "nothing" }, { a: "string" }];

  test("rewrites only those that differ, and ignores a note that a crash has left empty", async () => {
    expect(await share([untyped, text, "", untyped])).toEqual([0, 3]);
    expect(await share([untyped, text], { records: 0 })).toEqual([]);
  });

  test("only warns if a column has no common type, or none at all", async () => {
    expect(await share([text, { a: "boolean" }])).toEqual([
      expect.stringMatching(`^${differ}.*the column "a"`),
    ]);
    const rest =
      'of the output "part" has no value, and so no type; pandas and DuckDB may refuse to read it with other files: declare it with parquet({ types })';
    expect(await share([{ a: "nothing", b: listOf("nothing"), c: "string" }])).toEqual([
      `OUTPUT_FORM: the column "a" ${rest}`,
      `OUTPUT_FORM: a part of the column "b" ${rest}`,
    ]);
  });

  test("keeps a file that cannot be converted or is already moved, but fails for other errors", async () => {
    const failing = (error: Error) => share([untyped, text], { error });
    expect(await failing(new FanfoldError("VALUE_UNSUPPORTED", "too large"))).toEqual([`${differ}too large`]);
    expect(await failing(Object.assign(new Error("gone"), { code: "ENOENT" }))).toEqual([]);
    for (const error of [new Error("broken"), new FanfoldError("DISK_FULL", "full")])
      await expect(failing(error)).rejects.toBe(error);
  });
});

describe("the types of an update", () => {
  const tried = (out: string, own: SchemaNote, options: Partial<PublishRequest> = {}) =>
    schemasToTry(requestOf(out, "new", { mode: "append", ...options }), "part", own);

  test("are the table's if those hold the same values without rounding, and otherwise its own", async () => {
    const fields = {
      n: "number",
      i: "int32",
      b: "bigint",
      f: "float32",
      t: "timestamp",
      d: "date",
      l: "number?[]",
    } as const;
    const out = await typedTable(parquet({ fields }), {
      n: 1,
      i: 1,
      b: 1n,
      f: 1,
      t: new Date(0),
      d: new Date(0),
      l: [1],
    });
    const minimum = "sampled";
    const own = noteOf({
      n: "float32",
      i: "bigint",
      b: "number",
      t: "date",
      d: "timestamp",
      l: listOf("int32", { minimum }),
    });
    expect(await tried(out, own)).toEqual([
      noteOf({
        n: "number",
        i: "int32",
        b: "bigint",
        t: "timestamp",
        d: "date",
        l: listOf("number", { minimum }),
      }),
      own,
    ]);
    expect(await tried(out, own, { mode: undefined })).toEqual([own]);
    expect(await tried(outInStore(), own)).toEqual([own]);
    const kept = noteOf({
      f: "number",
      n: "date",
      i: listOf("number"),
      b: { kind: "bigint", minimum },
      l: listOf("float32", { length: 1 }),
      added: listOf("int32"),
    });
    expect(await tried(out, kept, { mode: "replace-partitions" })).toEqual([kept]);
    const { writer } = parquet({ fields: { n: "int32", b: "any" } });
    expect((await tried(out, noteOf({ n: "int32", b: "int32" }, writer)))[0], "declared").toEqual(
      noteOf({ n: "int32", b: "bigint" }, writer),
    );
  });

  test("first try the null type for a scalar column in which the table has no value", async () => {
    const out = await typedTable(parquet(), { a: null, b: null, c: null });
    const nested = { b: listOf("string"), c: { kind: "object", fields: new Map() } };
    const own = noteOf({ a: "string", ...nested });
    expect(await tried(out, own)).toEqual([noteOf({ a: "nothing", ...nested }), own]);
  });

  test("refuse an append that leaves a column with two types", async () => {
    const [out, { warn, warnings }] = [
      await typedTable(parquet(), { a: "x", b: "x", c: null, d: 1.5 }),
      warningLog(),
    ];
    const own = noteOf({ a: "boolean", b: "nothing", c: "string", d: "int32", e: "string" });
    await tried(out, own, { warn, mode: "replace-partitions" });
    await tried(out, own, { warn, isWhole: true });
    expect(warnings).toEqual([]);
    await expect(tried(out, own)).rejects.toThrow(
      'has the column "a" as string in earlier files, but as boolean',
    );
    await tried(out, noteOf({ a: "string", b: "nothing", c: "string", d: "int32", e: "string" }));
  });
});
