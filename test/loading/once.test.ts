/** `once` and `partition`, in scripts and by the real command. DuckDB, deltalake and psql read the outputs. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { delta, from, inFolders, parquet, type SaveOptions, saveAll, type TransactionalSink } from "fanfold";
import { postgresSink } from "fanfold/postgres";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { hasPostgres, leftoversQuery, PostgresServer, psql } from "../postgres/postgres-server.js";

const fields = { day: "date", shop: "int32", id: "int32" } as const;
const rowsOf = (day: number, ids: readonly number[], shop = 1) =>
  ids.map((id) => ({ day: new Date(Date.UTC(2026, 2, day)), shop, id }));
const writers = {
  files: inFolders(["day", "shop"], parquet({ fields })),
  delta: delta({ fields, partitionBy: ["day", "shop"] }),
};
const idsIn = pythonAnswers<[kind: string, out: string], number[]>(`
import duckdb, deltalake
def answer(asked):
    kind, out = asked
    if kind == "delta": return sorted(deltalake.DeltaTable(out).to_pyarrow_table()["id"].to_pylist())
    return [id for id, in duckdb.sql(f"select id from '{out}/*/*/*.parquet' order by id").fetchall()]`);
const checkpoint = pythonAnswers<string, null>(`
import deltalake
def answer(out):
    deltalake.DeltaTable(out).optimize.compact()
    deltalake.DeltaTable(out).create_checkpoint()`);
const hasReaders = hasPython(["duckdb", "deltalake"], "keys and partitions");
const keyed = (once: string) => ({ mode: "append", name: "load", once, onWarning() {} }) as const;
const stated = (partition: NonNullable<SaveOptions["partition"]>) =>
  ({ mode: "replace-partitions", partition }) as const;

describe.skipIf(!hasReaders).each(["files", "delta"] as const)("an output of %s", (kind) => {
  function newTable() {
    const out = join(tempFolder(), "out");
    const save = (rows: ReturnType<typeof rowsOf>, options: SaveOptions) =>
      from(rows).save(out, writers[kind], options);
    return { out, save, ids: () => idsIn([kind, out]) };
  }

  it("takes each key once, also from overlapping runs, until force forgets it", async () => {
    const { out, save, ids } = newTable();
    const results = await Promise.all(
      [1, 2, 1, 3].map((day) => save(rowsOf(day, [day]), keyed(`day ${day}`))),
    );
    expect([results.map(({ rows }) => rows).sort(), await ids()]).toEqual([
      [0, 1, 1, 1],
      [1, 2, 3],
    ]);
    await save(rowsOf(3, [4]), { mode: "append" });
    if (kind === "delta") await checkpoint(out);
    const unread = from(rowsOf(2, [9])).filter(() => expect.unreachable());
    expect(await unread.save(out, writers[kind], keyed("day 2"))).toMatchObject({ rows: 0, isRepeat: true });
    expect(await save(rowsOf(2, [5]), { ...keyed("day 2"), name: "constructor" })).not.toHaveProperty(
      "isRepeat",
    );
    expect(await ids()).toEqual([1, 2, 3, 4, 5]);
    await save(rowsOf(1, [6]), { force: true });
    await save(rowsOf(2, [7]), keyed("day 2"));
    expect(await ids()).toEqual([6, 7]);
  });

  it("uses no key for a failed run, or one without rows", async () => {
    const { out, save, ids } = newTable();
    const broken = from(rowsOf(1, [9])).filter(() => expect.unreachable());
    await expect(broken.save(out, writers[kind], keyed("a"))).rejects.toThrow();
    await save(rowsOf(1, [1]), keyed("a"));
    await save([], keyed("b"));
    expect([(await save(rowsOf(2, [2]), keyed("b"))).rows, await ids()]).toEqual([1, [1, 2]]);
  });

  it("replaces exactly the stated partition, and refuses a row outside it", async () => {
    const { save, ids } = newTable();
    await save([...rowsOf(1, [1]), ...rowsOf(2, [2]), ...rowsOf(2, [3], 2), ...rowsOf(3, [4], 2)], {
      mode: "append",
    });
    const late = save([...rowsOf(2, [5]), ...rowsOf(1, [6])], stated({ day: "2026-03-02" }));
    await expect(late).rejects.toThrow(/only day=2026-03-02 .* rows for day=2026-03-01/);
    expect(await ids()).toEqual([1, 2, 3, 4]);
    await save(rowsOf(2, [5]), stated({ day: "2026-03-02" }));
    expect(await ids()).toEqual([1, 4, 5]);
    await save([], stated({ day: "2026-03-01", shop: 2 }));
    await save([], stated({ shop: 2 }));
    expect(await ids()).toEqual([1, 5]);
  });

  it("refuses a partition that shrinks to a fraction, but not one that is corrected", async () => {
    const { save } = newTable();
    const replace = (count: number) =>
      save(rowsOf(1, [...Array(count).keys()]), { mode: "replace-partitions", onWarning() {} });
    await replace(100);
    expect(await replace(60)).toMatchObject({ warnings: [], counters: { "replaced rows": 100 } });
    await expect(replace(1)).rejects.toThrow(/day=2026-03-01.* has 60 rows, .* with 1\./);
  });
});

it.each<[SaveOptions, RegExp]>([
  [{ mode: "append", once: "a" }, /needs the option name/],
  [{ name: "n", once: "a", force: true }, /forgets its keys/],
  [{ name: "n", once: "", mode: "append" }, /1 to 200/],
  [{ mode: "append", partition: { day: "x" } }, /needs mode: "replace-partitions"/],
  [stated({ id: 1 }), /not partitioned by id/],
  [stated({}), /columns with values/],
  [{ ...stated({ day: "2026-03-01" }), skipBadFiles: 1 }, /may skip bad files/],
  [stated({ day: "yesterday" }), /"yesterday", which is not of type date/],
])("%j is refused before the work", async (options, message) => {
  const rows = from(rowsOf(1, [1])).filter(() => expect.unreachable());
  await expect(rows.save(join(tempFolder(), "out"), writers.delta, options)).rejects.toThrow(message);
});

it.each([{ mode: "append" }, stated({ shop: 1 })] as const)(
  "with %j, a new output catches up with a key that the others have",
  async (how) => {
    const out = join(tempFolder(), "out");
    const save = async (id: number, ...names: string[]) => {
      const outputs = names.map((name) => [name, from(rowsOf(1, [id])).write(writers.files)]);
      return (await saveAll(out, Object.fromEntries(outputs), { ...keyed("k"), ...how })).rows;
    };
    expect([await save(1, "a"), await save(2, "a", "b"), await save(3, "b", "a")]).toEqual([1, 1, 0]);
    const idsOf = async (name: string) =>
      (await from<{ id: number }>(join(out, name)).toArray()).map(({ id }) => id);
    expect([await idsOf("a"), await idsOf("b")]).toEqual([[1], [2]]);
  },
);

it("a custom sink gets the key, and is not called once the folder has it", async () => {
  const [out, seen] = [join(tempFolder(), "out"), [] as unknown[]];
  const sink: TransactionalSink = {
    honors: ["once"],
    prepare() {},
    commit: ({ jobName, once }) => void seen.push([jobName, once]),
    abort() {},
  };
  for (const key of ["a", "a", "b"]) await saveAll(out, { sent: from([1]).write(sink) }, keyed(key));
  for (const key of ["c", "c"]) await from([1]).save(sink, keyed(key));
  expect(seen).toEqual([..."abcc"].map((key) => ["load", key]));
  await expect(from([1]).save({ ...sink, honors: [] }, keyed("d"))).rejects.toThrow('honors: ["once"]');
  await expect(from([1]).save(sink, stated({ day: 1 }))).rejects.toThrow('honors: ["partition"]');
});

it("keys are found at the end of a manifest that is longer than its head", async () => {
  const out = join(tempFolder(), "out");
  const save = (key: string) => from(rowsOf(1, [1])).save(out, writers.files, keyed(key));
  await save("first");
  const manifest = JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8"));
  manifest.once["load/"].unshift(...Array.from({ length: 90_000 }, (_, n) => `hour ${n}`));
  writeFileSync(join(out, "_SUCCESS"), JSON.stringify(manifest, undefined, 2));
  const rows = [];
  for (const key of ["second", "first", "second", "hour 7"]) rows.push((await save(key)).rows);
  expect(rows).toEqual([1, 0, 0, 0]);
});

it.skipIf(!hasPostgres)("PostgreSQL takes each key once, and replaces a stated partition", async () => {
  const server = await PostgresServer.start({ fsync: "off" });
  onTestFinished(() => server.remove());
  vi.stubEnv("DATABASE_URL", server.url);
  const ask = (sql: string) => psql(server.url, sql).stdout.trim();
  const ids = () => ask("SELECT string_agg(id::text, ' ' ORDER BY id) FROM sales");
  const sink = postgresSink({ table: "sales", create: { day: "date", shop: "int", id: "int" } });
  const save = (day: number, own: number[], options: SaveOptions) =>
    from(rowsOf(day, own)).save(sink, options);
  await save(1, [1], keyed("it's 1"));
  const results = await Promise.all([2, 3, 2].map((day) => save(day, [day], keyed(`it's ${day}`))));
  expect([results.map(({ rows }) => rows).sort(), ids()]).toEqual([[0, 1, 1], "1 2 3"]);
  expect((await save(1, [9], keyed("it's 1"))).isRepeat).toBe(true);

  await expect(save(1, [4], stated({ day: "2026-03-02" }))).rejects.toThrow("(day)=(2026-03-01)");
  await expect(save(1, [4], stated({ month: "3" }))).rejects.toThrow("no column month");
  await save(2, [5, 6], stated({ day: "2026-03-02" }));
  await save(3, [], stated({ day: "2026-03-03", shop: 1 }));
  expect(ids()).toBe("1 5 6");

  // The folder has the first key, but the new table has none.
  const out = join(tempFolder(), "out");
  const both = (day: number) =>
    saveAll(
      out,
      { kept: from(rowsOf(day, [day])), sales: from(rowsOf(day, [day])).write(sink) },
      keyed(`it's ${day}`),
    );
  expect((await both(1)).rows).toBe(1);
  ask("DROP TABLE sales");
  expect([(await both(1)).rows, (await both(2)).rows, ids(), ask(leftoversQuery)]).toEqual([1, 2, "1 2", ""]);
});

it.skipIf(!hasReaders)("the command exits with 0 for a repeat, even if its input is gone", async () => {
  const dir = tempFolder();
  const [job, input, out] = ["job.mjs", "day.csv", "out"].map((name) => join(dir, name)) as [
    string,
    string,
    string,
  ];
  writeFileSync(
    job,
    `import { csv, delta, from } from "fanfold";
    const fields = ${JSON.stringify(fields)};
    export default from(${JSON.stringify(input)}, csv({ fields })).write(delta({ fields, partitionBy: ["day"] }));`,
  );
  const run = (...more: string[]) => fanfold(["run", job, "--out", out, "--workers", "1", ...more]);
  const once = ["--mode", "append", "--once", "2026-03-01"];
  expect((await run(...once)).stderr).toContain("INPUT_NOT_FOUND");
  writeFileSync(input, "day,shop,id\n2026-03-01,1,1\n");
  expect(await run(...once)).toMatchObject({ exitCode: 0 });
  const late = await run("--mode", "replace-partitions", "--partition", "day=2026-03-02");
  expect(late.stderr).toContain("it has rows for day=2026-03-01");
  rmSync(input);
  expect(await run(...once)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("nothing to do") });
  expect(JSON.parse((await run(...once, "--json")).stdout)).toMatchObject({ isRepeat: true });
  expect((await run(...once, "--out", "-")).stderr).toContain("needs a folder");
  expect(await idsIn(["delta", join(out, "result")])).toEqual([1]);
});
