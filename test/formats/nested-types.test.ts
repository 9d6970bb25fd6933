/** `struct`, `list`, `optional` and `"json"` in each format, judged by pyarrow, DuckDB and deltalake. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { csv, delta, inFolders, jsonLines, list, optional, parquet, type Reader, struct } from "fanfold";
import { describe, expect, expectTypeOf, it } from "vitest";
import { createSinkFactory } from "../../packages/formats/dist/index.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { createRecordSource, planSplits } from "../../packages/tables/dist/index.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const hasOracles = hasPython(["pyarrow", "duckdb", "deltalake"], "nested types in other programs");
const python = pythonAnswers<string, Record<string, unknown>>(`
import duckdb, glob, pyarrow as pa, pyarrow.parquet as pq
from deltalake import DeltaTable, QueryBuilder
def answer(folder):
    out = folder + "/out"
    def seen(table):
        types = {field.name: str(field.type).replace("element:", "item:") for field in table.schema}
        return [types, json.loads(json.dumps(table.to_pylist(), default=str))]
    file = lambda name: glob.glob(f"{out}/{name}/part*")[0]
    table = DeltaTable(folder + "/tables/delta")
    return {
        "parquet": seen(pq.read_table(file("parquet"))),
        "planned": seen(pq.read_table(file("planned"))),
        "arrow": seen(pa.ipc.open_file(file("arrow")).read_all()),
        "delta": seen(pa.table(QueryBuilder().register("t", table).execute("select * from t").read_all()))[1],
        "duckdb": duckdb.execute("select typeof(items), typeof(payload), payload->>'big' from read_parquet(?) limit 1", [file("parquet")]).fetchone(),
    }
`);

const lines = `{"id":1,"actor":{"login":"kim","other":1,"seen":"2026-05-04T10:00:00.000001Z","address":{"city":"Oslo"}},"items":[{"price":1234567890123456.78,"day":"2026-05-04","sizes":[1,2]}],"payload":{"big":9007199254740993}}
{"id":2,"actor":{"login":"lee","seen":"2026-05-04T10:00:00Z"},"items":[],"payload":"text"}
`;
const declarations = `import { arrow, definePipeline, delta, jsonLines, list, optional, parquet, struct } from "fanfold";
const typed = {
  id: "int32",
  actor: struct({ login: "string", seen: "timestamp_us", address: optional(struct({ city: "string" })) }),
  items: list(struct({ price: "decimal(20,2)", day: "date", sizes: list("int32") })),
} as const;
const fields = { ...typed, payload: "json" } as const;
`;
const write = `${declarations}export default definePipeline({
  name: "write",
  inputs: { rows: jsonLines({ fields }) },
  plan: ({ rows }) => ({ parquet: rows.write(parquet({ fields })), planned: rows.write(parquet()), arrow: rows.write(arrow({ fields })), json: rows.write(jsonLines({ fields })) }),
});`;
const writeDelta = (declared: string): string => `${declarations}export default definePipeline({
  name: "write",
  inputs: { rows: jsonLines({ fields }) },
  plan: ({ rows }) => ({ delta: rows.write(delta({ fields: ${declared} })) }),
});`;
const read = `${declarations}export default definePipeline({
  name: "read",
  inputs: { parquet: parquet({ fields }), arrow: arrow({ fields }), delta: delta({ fields: typed }), json: jsonLines({ fields }) },
  plan: (inputs) => inputs,
});`;

async function run(cwd: string, job: string, ...args: string[]): Promise<string> {
  writeFileSync(join(cwd, "job.ts"), job);
  const { exitCode, stderr } = await fanfold(["run", "job.ts", "--quiet", ...args], { cwd });
  return exitCode === 0 ? stderr : `failed: ${stderr}`;
}

it.runIf(hasOracles)(
  "stores exactly the declared types in each format, and reads them back",
  async () => {
    const dir = tempFolder();
    writeFileSync(join(dir, "in.jsonl"), lines);
    expect(await run(dir, write, "in.jsonl", "--out", "out")).toBe("");
    expect(await run(dir, writeDelta("typed"), "in.jsonl", "--out", "tables")).toBe("");
    const inputs = ["parquet=out/parquet", "arrow=out/arrow", "json=out/json", "delta=tables/delta"];
    expect(await run(dir, read, ...inputs.flatMap((input) => ["--input", input]), "--out", "back")).toBe("");

    const typed = [
      {
        id: 1,
        actor: { login: "kim", seen: "2026-05-04T10:00:00.000001Z", address: { city: "Oslo" } },
        items: [{ price: "1234567890123456.78", day: "2026-05-04", sizes: [1, 2] }],
      },
      { id: 2, actor: { login: "lee", seen: "2026-05-04T10:00:00.000Z", address: null }, items: [] },
    ];
    const withPayloads = (rows: readonly object[], ...payloads: unknown[]) =>
      rows.map((row, n) => ({ ...row, payload: payloads[n] }));
    for (const name of ["parquet", "arrow", "json", "delta"]) {
      const [file] = readdirSync(join(dir, "back", name)).filter((each) => each.startsWith("part"));
      const rows = readFileSync(join(dir, "back", name, file!), "utf8")
        .trim()
        .split("\n");
      expect(
        rows.map((row) => JSON.parse(row)),
        name,
      ).toEqual(name === "delta" ? typed : withPayloads(typed, { big: "9007199254740993" }, "text"));
    }

    const inPython = typed.map((row) => ({
      ...row,
      actor: { ...row.actor, seen: row.actor.seen.replace("T", " ").replace(/(\.000)?Z/, "+00:00") },
    }));
    const table = [
      {
        id: "int32",
        actor: "struct<login: string, seen: timestamp[us, tz=UTC], address: struct<city: string>>",
        items: "list<item: struct<price: decimal128(20, 2), day: date32[day], sizes: list<item: int32>>>",
        payload: "extension<arrow.json>",
      },
      withPayloads(inPython, '{"big":9007199254740993}', '"text"'),
    ];
    expect(await python(dir)).toEqual({
      parquet: table,
      planned: table,
      arrow: table,
      delta: inPython,
      duckdb: ['STRUCT(price DECIMAL(20,2), "day" DATE, sizes INTEGER[])[]', "JSON", "9007199254740993"],
    });

    for (const path of ["out/parquet", "out/arrow", "tables/delta"]) {
      const { stdout } = await fanfold(["schema", path], { cwd: dir });
      expect(stdout.replaceAll(/\s|\?|optional\(|\)/g, ""), path).toContain(
        'items:list(struct({price:decimal(20,2,day:"date",sizes:"int32[]",}',
      );
    }
    await fanfold(["init", "first", "--from", "in.jsonl"], { cwd: dir });
    expect(
      await run(dir, readFileSync(join(dir, "first/summary.ts"), "utf8"), "in.jsonl", "--out", "report"),
    ).toBe("");

    const append = (declared: string): Promise<string> =>
      run(dir, writeDelta(declared), "in.jsonl", "--out", "tables", "--mode", "append");
    expect(await append("typed")).toBe("");
    expect(await append('{ ...typed, actor: struct({ login: "string" }) }')).toContain(
      "but the job writes struct<login: string>",
    );
    expect(await append("{ ...typed, items: list(optional(typed.items.item)) }")).toContain(
      'allows no nulls in "items"',
    );
    expect(await append("fields")).toContain('"payload" cannot be written as "json"');
  },
  180_000,
);

describe("a part that does not fit", () => {
  const fields = { items: list(struct({ count: "int32", valueOf: "string?" })) };
  const cases: [unknown, string][] = [
    [[{ count: "two" }], '"items[].count"'],
    [[{}], '"items[].count" is missing'],
    [[null], '"items[]" is null'],
    [[[]], '"items[]" is not an object'],
    [{}, '"items" is not an array'],
  ];

  async function rowsOf(path: string, { reader }: Reader<unknown>): Promise<unknown[]> {
    const rows: unknown[] = [];
    for (const split of await planSplits({ inputs: [path], reader, splitBytes: undefined }))
      for await (const { records } of createRecordSource(reader).batches(split)) rows.push(...records);
    return rows;
  }

  it.each(cases)("%j is named by its path", async (items, message) => {
    const path = join(tempFolder(), "rows.jsonl");
    writeFileSync(path, `${JSON.stringify({ items })}\n`);
    await expect(rowsOf(path, jsonLines({ fields }))).rejects.toThrow(message);

    const sinks = createSinkFactory();
    await sinks.load?.([parquet().writer]);
    const strict = sinks.open(parquet({ fields }).writer, `${path}-strict`);
    expect(() => strict.writeValue({ items })).toThrow(message);
    strict.abort();
    const loose = sinks.open(parquet({ fields: { items: "json" } }).writer, `${path}-loose`);
    loose.writeValue({ items });
    await expect(rowsOf(loose.close().path, parquet({ fields }))).rejects.toThrow(message);
  });
});

it("refuses what a format cannot hold", () => {
  const place = struct({ city: "string" });
  expect(() => csv({ fields: { place } as never })).toThrow('"place" is nested');
  expect(() => inFolders(["place"], parquet({ fields: { place, n: "int32" } }))).toThrow(
    "cannot name a folder",
  );
  // @ts-expect-error JSON has no bytes
  expect(() => jsonLines({ fields: { file: struct({ data: "bytes" }) } })).toThrow(
    '"file.data" must be declared',
  );
  expect(() => delta({ fields: { place: struct({}) } })).toThrow('the struct "place": declare 1 to');
});

it("infers the row", () => {
  const fields = {
    a: optional(struct({ b: list(struct({ c: "bigint", type: "date?" })) })),
    d: "json",
    e: list("string?"),
  } as const;
  type Row = {
    readonly a: { readonly b: { readonly c: bigint; readonly type: Date | undefined }[] } | undefined;
    readonly d: unknown;
    readonly e: (string | undefined)[];
  };
  const rowOf = <T>(_: Reader<T>): T => undefined as T;
  expectTypeOf(rowOf(jsonLines({ fields }))).toEqualTypeOf<Row>();
  expectTypeOf(rowOf(parquet({ fields }))).toEqualTypeOf<Row>();
});
