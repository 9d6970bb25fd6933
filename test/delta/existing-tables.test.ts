/** A table that deltalake has made chooses the names and types of the rows that Fanfold adds. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delta, from, list, mapOf, optional, scheduleJob, struct } from "fanfold";
import { describe, expect, it, vi } from "vitest";
import { misfitsOf } from "../../packages/tables/src/index.js";
import { logPath, newPath, python } from "../../packages/tables/test/delta-oracle.js";
import { startCoordinator, token } from "../harness/fanfold-process.js";
import { Project } from "../loading/project.js";
import { breadthIf } from "../tags.js";

const append = { mode: "append" } as const;
const fields = {
  id: "int32",
  tiny: "int32?",
  small: "number?",
  ratio: "number?",
  at: "timestamp?",
  day: "timestamp?",
  shelf: "int32?",
  user: optional(struct({ age: "int32?", seen: "timestamp?" })),
  items: optional(list(struct({ count: "int32?" }))),
  scores: optional(mapOf("number?")),
} as const;
const partitionBy = ["day", "shelf"] as const;
const at = new Date("2026-03-01T05:06:07.089Z");
const rowOf = (id: number, more: object = {}): object => ({
  ...{ id, tiny: -128, small: 32_767, ratio: 0.1, at, day: at, shelf: 7 },
  ...{ user: { age: 127, seen: at }, items: [{ count: -32_768 }], scores: { a: 0.5 }, ...more },
});

async function tableWith(mode: string, path = newPath()): Promise<string> {
  await python(
    path,
    `ntz = pa.timestamp("us")
schema = pa.schema({"id": pa.int16(), "tiny": pa.int8(), "small": pa.int16(), "ratio": pa.float32(), "at": ntz, "day": ntz, "shelf": pa.int8(),
    "user": pa.struct({"age": pa.int8(), "seen": ntz}), "items": pa.list_(pa.struct({"count": pa.int16()})), "scores": pa.map_(pa.string(), pa.float32())})
first = {"id": 1, "tiny": 1, "day": datetime.datetime(2026, 3, 1, 5, 6, 7, 89000), "shelf": 7}
write_deltalake(path, pa.Table.from_pylist([first], schema), partition_by=["day", "shelf"], configuration={} if mode == "none" else {"delta.columnMapping.mode": mode})`,
    { mode },
  );
  return path;
}

const sql = (path: string, text: string): Promise<unknown> =>
  python(path, 'result = [" ".join(map(str, row.values())) for row in query(path, text)]', { text });
const actionOf = (path: string, version: number, name: string) =>
  readFileSync(logPath(path, version), "utf8")
    .split("\n")
    .flatMap((line) => (line && JSON.parse(line)[name]) || [])[0];

describe.each(["none", "name", "id"])("a table with the column mapping %s", (mode) => {
  it("gets rows, partition values and statistics in its own forms", async () => {
    const path = await tableWith(mode);
    await from([rowOf(2)]).save(path, delta({ fields, partitionBy }), append);
    const time = "2026-03-01 05:06:07.089000";
    const columns = `tiny, small, ratio, at, day, shelf, t.user['age'], t.user['seen'], items[1]['count'], scores['a']`;
    const filter = `at = '${time}' and day = '${time}' and shelf = 7 and tiny < 0 and ratio > 0.1`;
    expect(await sql(path, `select ${columns} from t where ${filter}`)).toEqual([
      `-128 32767 ${Math.fround(0.1)} ${time} ${time} 7 127 ${time} -32768 0.5`,
    ]);
    const [theirs, ours] = [actionOf(path, 0, "add"), actionOf(path, 1, "add")];
    expect(ours.partitionValues).toEqual(theirs.partitionValues);
    const schema = `result = [(c.path, c.physical_type, str(c.logical_type).split(", is_from")[0]) for c in pq.ParquetFile(path + "/" + urllib.parse.unquote(file)).schema]`;
    const [one, other] = [theirs, ours].map(({ path: file }) =>
      python(path, `import urllib.parse\n${schema}`, { file }),
    );
    expect(JSON.stringify(await other)).toEqual(
      JSON.stringify(await one)
        .replaceAll(".item.", ".element.")
        .replaceAll(".entries.", ".key_value."),
    );
    expect(Object.values(JSON.parse(ours.stats).maxValues)).toEqual([
      ...[2, -128, 32_767, Math.fround(0.1)],
      "2026-03-01T05:06:07.090",
    ]);
  });

  it("is merged, updated, compacted and replaced by partition", breadthIf(mode !== "name"), async () => {
    const path = await tableWith(mode);
    const all = (): Promise<unknown> => sql(path, "select id, tiny, t.user['age'] from t order by id");
    await from([rowOf(2), rowOf(3)]).save(path, delta({ fields, partitionBy }), append);
    const changes = [rowOf(2, { tiny: 2 }), rowOf(4), { id: 1, gone: true }];
    await from(changes).save(path, delta({ fields, partitionBy, upsert: "id", deleteIf: "gone" }), append);
    await from([{ id: 3, tiny: 3 }]).save(
      path,
      delta({ fields: { id: "int32", tiny: "int32?" }, update: "id" }),
    );
    expect(await all()).toEqual(["2 2 127", "3 3 127", "4 -128 127"]);
    await from([rowOf(5)]).save(path, delta({ fields, partitionBy }), {
      mode: "replace-partitions",
      maxDeleted: 1,
    });
    expect(await all()).toEqual(["5 -128 127"]);
    for (let id = 6; id < 15; id++)
      await from([rowOf(id)]).save(path, delta({ fields, partitionBy, compact: true }), append);
    expect(await python(path, "result = len(DeltaTable(path).file_uris())")).toBe(1);
    expect(await sql(path, "select count(*), min(t.user['age']) from t")).toEqual(["10 127"]);
  });
});

it("refuses a value that the table cannot hold, and publishes nothing", async () => {
  const path = await tableWith("name");
  const before = readdirSync(path, { recursive: true });
  for (const [more, message] of [
    [{ tiny: 128 }, '"tiny" as byte, which holds whole numbers from -128 to 127, but the job writes 128'],
    [{ small: 1.5 }, '"small" as short'],
    [{ ratio: 1e39 }, '"ratio" as float'],
    [{ shelf: -129 }, '"shelf" as byte'],
    [{ user: { age: 200 } }, '"user.age" as byte'],
    [{ items: [{ count: 32_768 }] }, '"items[].count" as short'],
    [{ scores: { a: -1e39 } }, '"scores.*" as float'],
  ] as const)
    for (const merge of [{}, { upsert: "id" }] as const)
      await expect(
        from([rowOf(2), rowOf(3, more)]).save(path, delta({ fields, partitionBy, ...merge }), append),
      ).rejects.toThrow(message);
  expect(readdirSync(path, { recursive: true })).toEqual(before);
  await expect(
    from([rowOf(2)]).save(path, delta({ fields, partitionBy, upsert: "ratio" }), append),
  ).rejects.toThrow('has "ratio" as float, but the job writes double');
});

it("is written by the executors of a job, under names that only column mapping allows", async () => {
  const project = new Project();
  await python(
    project.table,
    `write_deltalake(path, pa.table({"unit price": pa.array([1], pa.int8())}), configuration={"delta.columnMapping.mode": "name"})`,
  );
  project.define("jsonLines()", `t: rows.write(delta({ fields: { "unit price": "int32?" } }))`);
  project.put("1.jsonl", [{ "unit price": 2 }]);
  await project.run();
  expect(await sql(project.table, "select * from t order by 1")).toEqual(["1", "2"]);
});

it("adds nothing if the table's columns change while the job runs", async () => {
  const path = await tableWith("name");
  const metaData = actionOf(path, 0, "metaData");
  metaData.schemaString = metaData.schemaString.replace("col-", "other-");
  const saving = from([rowOf(2)])
    .map((row) => {
      writeFileSync(logPath(path, 1), JSON.stringify({ metaData }));
      return row;
    })
    .save(path, delta({ fields, partitionBy }), append);
  await expect(saving).rejects.toMatchObject({ code: "OUTPUT_CONFLICT" });
});

it("refuses a variant column only if it is read", async () => {
  const path = newPath();
  await python(path, 'write_deltalake(path, pa.table({"id": [1]}))');
  const metaData = actionOf(path, 0, "metaData");
  const schema = JSON.parse(metaData.schemaString);
  schema.fields.push({ name: "payload", type: "variant", nullable: true, metadata: {} });
  const features = { readerFeatures: ["variantType"], writerFeatures: ["variantType"] };
  const actions = [
    { protocol: { minReaderVersion: 3, minWriterVersion: 7, ...features } },
    { metaData: { ...metaData, schemaString: JSON.stringify(schema) } },
  ];
  writeFileSync(logPath(path, 1), actions.map((action) => JSON.stringify(action)).join("\n"));
  expect(await from(path, delta({ fields: { id: "bigint?" } })).toArray()).toEqual([{ id: 1n }]);
  expect(await from(path).select("id").toArray()).toEqual([{ id: 1 }]);
  await expect(from(path).toArray()).rejects.toThrow('"payload" has the type variant');
});

it("tells ahead of a run which tables the rows cannot fit, but nothing of one that it cannot read", async () => {
  const path = await tableWith("none");
  const misfits = (out: string, own: object): Promise<string[]> =>
    misfitsOf(out, { force: false, ...append, tables: [{ writer: delta({ fields, ...own }).writer }] });
  expect(await misfits(path, { partitionBy })).toEqual([]);
  expect(await misfits(path, {})).toEqual([expect.stringContaining("is partitioned by")]);
  expect(await misfits(newPath(), { update: "id" })).toEqual([]);
  writeFileSync(logPath(path, 1), "{");
  expect(await misfits(path, {})).toEqual([]);
});

it("warns of a schedule whose rows cannot fit its table, and stores it", { tags: "breadth" }, async () => {
  const project = new Project().define(
    "newFiles(jsonLines())",
    't: rows.write(delta({ fields: { id: "string" } }))',
  );
  await from([{ id: 1 }]).save(project.table, delta({ fields: { id: "int32" } }));
  const { url } = await startCoordinator(`${project.dir}/coordinator`);
  const place = { coordinators: [url], token, inputs: ["/absent"], out: project.out };
  const options = { ...place, ...append, cron: "0 0 1 1 *" };
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  expect(await scheduleJob(project.module, options)).toMatchObject({ name: "load" });
  expect(warn.mock.calls.join()).toContain('has "id" as integer, but the job writes string');
  warn.mockRestore();
});
