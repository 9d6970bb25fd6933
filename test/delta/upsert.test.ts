/** Merges into Delta tables, which `deltalake` writes before and reads afterwards. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { logPath, python } from "../../packages/tables/test/delta-oracle.js";
import { type IssueEvent, IssueModel, rowsOf, started, type succeeded } from "../loading/lake.js";
import { expectFailure, Project } from "../loading/project.js";
import { testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { itEach } from "../tags.js";

const fields = `{ id: "bigint", at: "bigint?", note: "string?" }`;
const created = `write_deltalake(path, pa.table({"id": [1, 2], "at": [5, 5], "note": ["a", "b"]}), configuration=settings)`;
const upserting = (options = `upsert: "id", newer: "at", deleteIf: "gone"`): Project =>
  new Project().define("jsonLines()", `t: rows.write(delta({ fields: ${fields}, ${options} }))`);
const all = ({ table }: Project): Promise<string[]> => rowsOf(table, "select * from t");

function actionsOf({ table }: Project, version: number, kind: string): { path: string }[] {
  const lines = readFileSync(logPath(table, version), "utf8").trim().split("\n");
  return lines.flatMap((line) => JSON.parse(line)[kind] ?? []);
}

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "merges into Delta tables"))("a merge", () => {
  it.each(["[]", '["team"]'])(
    "equals a plain model in many tasks, with partitionBy %s",
    async (partitionBy) => {
      const project = new Project().define(
        "jsonLines()",
        `t: rows.write(delta({ fields: { id: "bigint", updated: "int32", title: "string", team: "string" },
        upsert: ["id"], newer: "updated", deleteIf: "erased", partitionBy: ${partitionBy} }))`,
      );
      const [draws, model] = [new Draws(testSeed), new IssueModel()];
      for (let run = 0; run < 4; run += 1) {
        const events = Array.from({ length: 3_000 }, (_, index): IssueEvent => {
          const updated = draws.below(1000) * 20_000 + run * 3_000 + index;
          const team = ["a", "b c", "ü/%"][draws.below(3)]!;
          return {
            id: run * 500 + draws.below(2_500),
            updated,
            title: `t${index}`,
            team,
            erased: draws.below(6) === 0,
          };
        });
        await project.runOn(events, { reducers: 1 + draws.below(4), splitBytes: 100_000 });
        model.load(events);
        expect(await rowsOf(project.table, "select id, updated, title, team from t")).toEqual(model.texts);
      }
      const unlisted = "result = DeltaTable(path).vacuum(0, enforce_retention_duration=False, full=True)";
      const removed = [1, 2, 3].flatMap((version) => actionsOf(project, version, "remove"));
      expect(await python(project.table, unlisted)).toHaveLength(removed.length);
    },
  );

  it.each(["[]", '["code"]'])(
    "ignores final blanks only in a key of CHAR(n), with partitionBy %s",
    async (partitionBy) => {
      const project = new Project().define(
        "jsonLines()",
        `t: rows.write(delta({ fields: { code: "string", tag: "string", n: "bigint" },
      upsert: ["code", "tag"], newer: "n", deleteIf: "gone", partitionBy: ${partitionBy} }))`,
      );
      await python(
        project.table,
        `
schema = pa.schema([pa.field(name, pa.string(), metadata={"__CHAR_VARCHAR_TYPE_STRING": type}) for name, type in [("code", "char(4)"), ("tag", "varchar(4)")]] + [("n", pa.int64())])
for code in ["a   ", "b", "c   "]: write_deltalake(path, pa.table([[code], ["x"], [1]], schema=schema), mode="append", partition_by=${partitionBy})`,
      );
      const changes = [
        ["a", "x", 3],
        ["a ", "x", 2],
        ["a", "x ", 4],
        ["b  ", "x", 5],
        ["c", "x", 6, true],
      ];
      await project.runOn(
        changes.map(([code, tag, n, gone]) => ({ code, tag, n, gone })),
        { reducers: 3 },
      );
      expect(
        await python(project.table, 'result = sorted(row["n"] for row in query(path, "select n from t"))'),
      ).toEqual([3, 4, 5]);
    },
  );

  it("writes and rewrites required fields of missing structs so that pyarrow reads them", async () => {
    const fields = `{ id: "int32", day: "int32", box: optional(struct({ size: struct({ w: "int32", h: "int32?" }), tags: "string[]",
      parts: list(optional(struct({ no: "int32" }))), named: mapOf(optional(struct({ no: "int32" }))) })) }`;
    const project = new Project().define(
      "jsonLines()",
      `t: rows.write(delta({ fields: ${fields}, upsert: "id" })),
      p: rows.write(delta({ fields: ${fields}, partitionBy: ["day"] }))`,
    );
    const full = {
      size: { w: 1, h: 2 },
      tags: ["a", "b"],
      parts: [null, { no: 3 }],
      named: { a: { no: 4 }, b: null },
    };
    const bare = { size: { w: 5, h: null }, tags: [], parts: [], named: {} };
    const rows = [full, null, bare, null].map((box, id) => ({ id, day: 1, box }));
    await project.runOn(rows, { reducers: 1 });
    await project.runOn([rows[3]]);
    const read =
      'result = DeltaTable(path).to_pyarrow_table().sort_by("id").to_pylist(maps_as_pydicts="strict")';
    expect(await python(project.table, read)).toEqual(rows);
    expect(await python(join(project.out, "p"), read)).toEqual([...rows, rows[3]]);
  });

  it("rewrites only the files that hold a key, and does not open those that the statistics rule out", async () => {
    const project = upserting();
    await python(
      project.table,
      `for first in range(0, 400, 100): write_deltalake(path, pa.table({"id": range(first, first + 100, 2), "at": [5] * 50, "note": ["old"] * 50}), mode="append")`,
    );
    const [first, second, , fourth] = [0, 1, 2, 3].map(
      (version) => actionsOf(project, version, "add")[0]!.path,
    );
    const bytes = readFileSync(join(project.table, first!));
    writeFileSync(join(project.table, first!), "");
    const notes = [
      { id: 100, at: 5 },
      { id: 201, at: 1 },
      { id: 202, at: 4 },
      { id: 398, at: 6, gone: true },
    ];
    await project.runOn(notes.map((row) => ({ ...row, note: "new" })));
    writeFileSync(join(project.table, first!), bytes);
    expect(
      actionsOf(project, 4, "remove")
        .map(({ path }) => path)
        .sort(),
    ).toEqual([second, fourth].sort());
    expect(await rowsOf(project.table, "select note, count(*), sum(id) from t group by note")).toEqual([
      "new 2 301",
      `old 198 ${199 * 200 - 100 - 398}`,
    ]);
  });

  const ordered: readonly (readonly [type: string, low: string, high: string])[] = [
    ['"string"', '"\\uffff"', '"😀"'],
    ['"string"', `"${"x".repeat(90)}a"`, `"${"x".repeat(90)}b"`],
    ['"int32"', "-2", "0"],
    ['"bigint"', "2n ** 62n", "2n ** 62n + 1n"],
    ['"bigint"', "9", "10n"],
    ['"number"', "-0.5", "-0"],
    ['"float32"', "0.1", "0.3"],
    ['"boolean"', "false", "true"],
    ['"date"', 'new Date("1969-12-31")', 'new Date("2026-03-01")'],
    ['"timestamp"', "new Date(1001)", "new Date(1002)"],
    ['"timestamp_us"', "1772359200123456n", "1772359200123457n"],
    ["decimal(12, 2)", '"9.5"', '"10.25"'],
    ['"decimal(30,2)"', '"-1234567890123456789012.02"', '"-1234567890123456789012.01"'],
    ['"bytes"', "Uint8Array.of(1, 255)", "Uint8Array.of(2)"],
  ];
  itEach(ordered, (type) => type !== '"string"')(
    "matches keys and orders versions of type %s: %s, %s",
    async (type, low, high) => {
      const project = new Project().define(
        "jsonLines()",
        `t: rows.map(({ key, at, note }) => ({ key: values[key], at: values[at], note })).write(delta({ ...options, upsert: "key" })),
       parts: rows.map(({ key, at, note }) => ({ key: values[key], at: values[at], note, one: 1 })).write(delta({ ...options,
         fields: { ...options.fields, one: "int32" }, upsert: ["one", "key"], partitionBy: ${type === '"bytes"' ? '["one"]' : '["key"]'} }))`,
        `const values = [${low}, ${high}], options = { fields: { key: ${type}, at: ${type}, note: "string" }, newer: "at" };`,
      );
      await project.runOn([
        { key: 0, at: 1, note: "kept" },
        { key: 1, at: 0, note: "replaced" },
      ]);
      await project.runOn([
        { key: 0, at: 0, note: "stale" },
        { key: 1, at: 1, note: "new" },
        { key: 1, at: 0, note: "beaten" },
      ]);
      for (const name of ["t", "parts"])
        expect(await rowsOf(join(project.out, name), "select note from t")).toEqual(["kept", "new"]);
    },
  );

  it("lets the later row win a tie, and needs newer for a repeated key", async () => {
    const rows = ["a", "b", "c"].flatMap((note) => [1, 2, 3, 4].map((id) => ({ id, at: 1, note })));
    const [one, other] = [upserting(), upserting()];
    await one.runOn([...rows, { id: 4, at: 1, gone: true }]);
    await other.runOn([{ id: 4, at: 1, gone: true }, ...rows.toReversed()], { reducers: 3 });
    expect(await all(one)).toEqual(["1 1 c", "2 1 c", "3 1 c"]);
    expect(await all(other)).toEqual(["1 1 a", "2 1 a", "3 1 a", "4 1 a"]);
    await expectFailure(
      upserting('upsert: "id"').runOn(rows),
      "VALUE_UNSUPPORTED",
      "several rows have the key (id)=(",
    );
  });

  it("replaces all rows that another writer has appended with one key, and leaves those without a key", async () => {
    const project = upserting();
    await python(
      project.table,
      `write_deltalake(path, pa.table({"id": [1, 1, None, 2], "at": [1, None, 1, 1], "note": list("abcd")}))`,
    );
    await project.runOn([
      { id: 1, at: 2, note: "new" },
      { id: 2, note: "no time" },
    ]);
    expect(await all(project)).toEqual(["1 2 new", "2 1 d", "None 1 c"]);
  });

  it("skips a row without a key, or with a wrong type, as a bad record", async () => {
    const project = upserting();
    const rows = [{ id: 1 }, { at: 2 }, { id: 3, note: 4 }, { id: 4, gone: "yes" }];
    await expectFailure(
      project.runOn(rows),
      "VALUE_UNSUPPORTED",
      /"id" has a missing value.*rows\.jsonl|rows\.jsonl.*"id" has a missing/s,
    );
    expect((await project.run({ skipBadRecords: 3 })).skippedRecords).toBe(3);
    expect(await all(project)).toEqual(["1 None None"]);
    await project.runOn([]);
    expect(await all(project)).toEqual(["1 None None"]);
  });

  it("adds optional columns, also nested ones, and keeps every digit of the rows that it copies", async () => {
    const declared = (more: string, options = "addColumns: true"): string =>
      `t: rows.write(delta({ upsert: "id", ${options}, fields: { id: "bigint", at: "timestamp?", price: optional(decimal(30, 4)),
        user: optional(struct({ name: "string?", ${more} })), items: optional(list(optional(struct({ n: "bigint?", ${more} })))), ${more} } }))`;
    const project = new Project();
    const read = "result = [repr(row) for row in query(path, 'select * from t order by id')]";
    await python(
      project.table,
      `write_deltalake(path, pa.table({"id": [1, 2], "at": [datetime.datetime(2026, 3, 1, 1, 2, 3, 456789, datetime.timezone.utc), None],
  "price": pa.array([decimal.Decimal("12345678901234567890123456.0001"), None], pa.decimal128(30, 4)), "user": [{"name": "a"}, None], "items": [[{"n": 2 ** 62 + 1}, None], []]}))`,
    );
    const [before] = (await python(project.table, read)) as string[];
    const row = { id: 2, user: { name: "b", city: "Oslo" }, items: [{ n: 1, city: "Rome" }], city: "Bonn" };
    project.define("jsonLines()", declared('city: "string?"', "addColumns: false"));
    await expectFailure(project.runOn([row]), "OUTPUT_EXISTS", "addColumns: true adds optional columns");
    project.define("jsonLines()", declared('city: "string"'));
    await expectFailure(project.run(), "OUTPUT_EXISTS", "city");
    await project.define("jsonLines()", declared('city: "string?"')).run();
    expect(await python(project.table, read)).toEqual([
      before!.replaceAll("}", ", 'city': None}"),
      "{'id': 2, 'at': None, 'price': None, 'user': {'name': 'b', 'city': 'Oslo'}, 'items': [{'n': 1, 'city': 'Rome'}], 'city': 'Bonn'}",
    ]);
  });

  it("writes and copies maps, also inside other values, and refuses those with other keys", async () => {
    const maps =
      '{ id: "bigint?", labels: optional(mapOf("string?")), deep: optional(list(optional(mapOf(optional(struct({ n: optional(mapOf("bigint?")) })))))) }';
    const project = new Project().define(
      `jsonLines({ fields: ${maps} })`,
      `t: rows.write(delta({ fields: ${maps}, upsert: "id" })), plain: rows.write(parquet())`,
    );
    const create = `write_deltalake(path, pa.table({"id": [1, 2], "labels": pa.array([[(key, "x")], None], pa.map_(pa.scalar(key).type, pa.string())),
  "deep": pa.array([[[("k", {"n": [("big", 2 ** 62 + 1)]})]], []], pa.list_(pa.map_(pa.string(), pa.struct([("n", pa.map_(pa.string(), pa.int64()))]))))}), mode="overwrite", schema_mode="overwrite")`;
    await python(project.table, create, { key: 7 });
    await expectFailure(
      project.runOn([]),
      "OUTPUT_EXISTS",
      "map<long, string>, but the job writes map<string, string>",
    );
    await python(project.table, create, { key: "a" });
    await project.runOn([
      '{"id":2,"labels":{"__proto__":"p","":null},"deep":[null,{},{"a":null,"b":{"n":{"c":1,"d":null}},"e":{}}]}',
      { id: 3, labels: {} },
    ]);
    const written = [
      "2 [('__proto__', 'p'), ('', None)] [None, [], [('a', None), ('b', {'n': [('c', 1), ('d', None)]}), ('e', {'n': None})]]",
      "3 [] None",
    ];
    expect(await all(project)).toEqual([
      `1 [('a', 'x')] [[('k', {'n': [('big', ${2n ** 62n + 1n})]})]]`,
      ...written,
    ]);
    const read = 'result = [" ".join(map(str, row.values())) for row in pq.read_table(path).to_pylist()]';
    expect(await python(join(project.out, "plain"), read)).toEqual(written);
    project.define(
      `jsonLines({ fields: ${maps} })`,
      "a: rows.write(arrow())",
      'import { arrow } from "fanfold";',
    );
    await expectFailure(
      project.run({ out: join(project.dir, "arrow") }),
      "VALUE_UNSUPPORTED",
      "cannot write mapOf()",
    );
  });

  it("rewrites a file that is older than a column", async () => {
    const project = new Project();
    const declared = (more: string): string =>
      `t: rows.write(delta({ upsert: "id", newer: "at", addColumns: true, fields: { id: "int32", at: "int32?", user: struct({ ${more} name: "string" }) } }))`;
    project.define(
      "jsonLines()",
      't: rows.write(delta({ fields: { id: "int32", user: struct({ name: "string" }) } }))',
    );
    await project.runOn([1, 2].map((id) => ({ id, user: { name: "old" } })));
    await project
      .define("jsonLines()", declared('age: "int32?",'))
      .runOn([{ id: 2, at: 1, user: { age: 9, name: "new" } }]);
    expect(await all(project)).toEqual([
      "1 {'age': None, 'name': 'old'} None",
      "2 {'age': 9, 'name': 'new'} 1",
    ]);
  });

  it.each([
    ["delta.enableChangeDataFeed", "changeDataFeed"],
    ["delta.appendOnly", "appendOnly"],
  ])("is refused before its first task for a table with %s", async (setting, feature) => {
    const project = upserting();
    await python(project.table, created, { settings: { [setting]: "true" } });
    await expectFailure(project.runOn(["not JSON"]), "OUTPUT_UNWRITABLE", feature);
  });

  it.each([
    ['newer: "at"', "need a key"],
    ['upsert: "key"', 'upsert has "key", which is not in fields'],
    ['upsert: "id", newer: "id"', "part of the key"],
    ['upsert: "id", deleteIf: "note"', "it is not stored"],
  ])("refuses the options %s", (options, text) =>
    expectFailure(upserting(options).runOn([]), "JOB_INVALID", text),
  );

  describe("that another writer overtakes", () => {
    async function overtaken(project: Project, input: string, code: string): ReturnType<typeof succeeded> {
      await python(project.table, created, { settings: {} });
      const args = ["run", "job.ts", input, "--out", "lake", "--mode", "append", "--workers", "1"];
      const held = started(project.dir, args, { hold: /_delta_log\/\d+\.json$/ });
      await held.printed(/held/);
      await python(project.table, code);
      held.child.stdin?.end();
      return await held.finished;
    }
    const appended = (id: number): string =>
      `write_deltalake(path, pa.table({"id": [${id}], "at": [9], "note": ["theirs"]}), mode="append")`;

    it.each([
      ["an append of other keys", appended(70), false, ["1 6 new", "2 5 b", "3 6 new", "70 9 theirs"]],
      ["an append of its key", appended(3), true, ["1 6 new", "2 5 b", "3 9 theirs"]],
      ["a deletion from its file", "DeltaTable(path).delete('id = 2')", true, ["1 6 new", "3 6 new"]],
    ])("is repeated only if it must be, after %s", async (_, code, isRepeated, expected) => {
      const project = upserting();
      project.put(
        "rows.jsonl",
        [1, 3].map((id) => ({ id, at: 6, note: "new" })),
      );
      const { exitCode, stderr } = await overtaken(project, "in", code);
      expect(exitCode, stderr).toBe(0);
      expect(stderr.includes("merged again")).toBe(isRepeated);
      expect(await all(project)).toEqual(expected);
    });

    it("fails if it has read the table, and succeeds when it runs again", async () => {
      const project = new Project().define(
        `delta({ fields: ${fields} })`,
        `t: rows.map((row) => ({ ...row, at: row.at + 1n })).write(delta({ fields: ${fields}, upsert: "id" }))`,
      );
      const { exitCode, stderr } = await overtaken(project, "lake/t", appended(70));
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining("OUTPUT_CONFLICT")]);
      await project.run({ inputs: [project.table] });
      expect(await all(project)).toEqual(["1 6 a", "2 6 b", "70 10 theirs"]);
    });
  });

  it("stands beside plain files, which --force replaces without touching other tables", async () => {
    const project = new Project().define(
      "jsonLines()",
      `t: rows.write(delta({ fields: ${fields}, upsert: "id" })), plain: rows`,
    );
    const other = join(project.out, "other");
    await python(other, created, { settings: {} });
    await project.runOn([{ id: 1 }], { force: false });
    await expectFailure(project.run({ force: false }), "OUTPUT_EXISTS", "lake");
    await project.runOn([{ id: 2 }]);
    expect([await all(project), project.lines("plain")]).toEqual([
      ["1 None None", "2 None None"],
      ['{"id":1}', '{"id":2}'],
    ]);
    await project.runOn([{ id: 3 }], { force: true });
    expect([await all(project), project.lines("plain")]).toEqual([["3 None None"], ['{"id":3}']]);
    expect(await rowsOf(other, "select id from t")).toEqual(["1", "2"]);
    expect(readdirSync(project.out).sort()).toEqual(["_SUCCESS", "other", "plain", "t"]);
    project.define("jsonLines()", "plain: rows");
    await project.run({ force: true }).catch(() => undefined);
    expect([other, project.table].map((table) => existsSync(logPath(table, 0)))).toEqual([true, true]);
  });
});
