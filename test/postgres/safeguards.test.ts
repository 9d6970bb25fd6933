/** A write by key changes only the rows that the job asks for, or else reports them. `psql` plays the other programs. */
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { from, jsonLines } from "fanfold";
import { type PostgresOptions, type PostgresSinkOptions, postgres, postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { Project } from "../loading/project.js";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";

type Options = Partial<PostgresSinkOptions>;
type Row = Readonly<Record<string, unknown>>;
const none = { inserted: 0, updated: 0, deleted: 0, unchanged: 0, unmatched: 0 };
const sink = (options: Options) => postgresSink({ table: "t", ...options });
const save = (rows: readonly Row[], options: Options) => from(rows).save(sink(options));
const texts = (...parts: string[]) => parts.map((part) => expect.stringContaining(part));
const modes: Options[] = [
  { upsert: true },
  { update: true },
  { update: true, commitEvery: 1 },
  { sync: true },
  { sync: true, commitEvery: 2 },
];
const deleting = modes.map((mode) => (mode.sync ? mode : { ...mode, deleteIf: "gone" }));
/** Returns the rows that set `v` to "x" for the keys 1 to 3, and delete the key 4. */
const withoutLast = ({ sync }: Options) => [
  ...[1, 2, 3].map((id) => ({ id, v: "x" })),
  ...(sync ? [] : [{ id: 4, gone: true }]),
];

describe.skipIf(!hasPostgres)("a write by key to PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    vi.stubEnv("DATABASE_URL", server.url);
    vi.stubEnv("CLERK", `${server.url}${server.url.includes("?") ? "&" : "?"}options=-crole%3Dclerk`);
    await server.query(
      "CREATE ROLE clerk; CREATE SCHEMA extensions; CREATE EXTENSION citext SCHEMA extensions",
    );
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    await server.query(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE t (id int PRIMARY KEY, v text, extra int);
      INSERT INTO t VALUES (4, 'd'), (3, 'c'), (2, 'b'), (1, 'a')`);
  });

  function sql(text: string): string {
    const { stdout, stderr } = psql(server.url, text);
    expect(stderr).toBe("");
    return stdout.trim().split("\n").sort().join(" ");
  }
  const stored = (table = "t") => sql(`SELECT concat(id, v) FROM ${table}`);
  async function application(text: string): Promise<pg.Client> {
    const client = new pg.Client(server.url);
    await client.connect();
    onTestFinished(() => client.end());
    await client.query(`BEGIN; ${text}`);
    return client;
  }
  const readDuring = (change: () => unknown, source: PostgresOptions = { table: "t" }) =>
    from(postgres<{ id: number; v: string }>(source)).mapAsync("change", async (row) => {
      if (row.id === 1) await change();
      return row;
    });
  const upper = ({ id, v }: { id: number; v: string }) => ({ id, v: v.toUpperCase() });

  it.each(modes)("keeps what was written after its own read: %o", async (mode) => {
    const early = await application("SAVEPOINT s; UPDATE t SET v = 'early' WHERE id = 2; RELEASE s");
    sql("UPDATE t SET v = 'seen' WHERE id = 4");
    const { counters, warnings } = await readDuring(() =>
      early.query("COMMIT; UPDATE t SET v = null WHERE id = 3; INSERT INTO t VALUES (5, 'new')"),
    )
      .map(upper)
      .save(sink({ ...mode, keepEdits: true }));
    expect(stored()).toBe("1A 2early 3 4SEEN 5new");
    expect(warnings).toEqual(texts(`left alone ${mode.sync ? 3 : 2} rows, such as (id)=(2)`));
    if (!mode.upsert) expect(counters).toMatchObject({ ...none, updated: 2, outdated: 2 });
  });

  it.each(modes)("finishes the rows that it has claimed, and warns: %o", async (mode) => {
    const { warnings } = await readDuring(() =>
      sql("UPDATE t SET v = 'claimed' WHERE id < 3; INSERT INTO t VALUES (5, 'new')"),
    )
      .map(upper)
      .save(sink(mode));
    expect(stored()).toBe("1A 2B 3C 4D 5new");
    expect(warnings).toEqual([
      ...(mode.sync ? texts("left alone 1 row, such as (id)=(5)") : []),
      expect.stringMatching(/has written 2 rows, such as \(id\)=\(1\).*keepEdits: true.*newer/),
    ]);
    const again = await readDuring(() => undefined)
      .map(upper)
      .save(sink(mode));
    expect([stored(), again.warnings]).toEqual(["1A 2B 3C 4D 5NEW", []]);
  });

  it.each<[Options, string, string[]]>([
    [{ sync: true, keepEdits: true }, "1A 2B 3late 4late", ["left alone 2 rows, such as (id)=(3), (4)"]],
    [{ sync: true }, "1A 2B 3C 4late", ["left alone 1 row", "has written 1 row"]],
    [{ update: true, deleteIf: "gone" }, "1A 2B 3C", ["has written or deleted 2 rows"]],
  ])("keeps edits only with keepEdits, even if it writes all columns: %o", async (options, rows, parts) => {
    const { warnings } = await readDuring(() => sql("UPDATE t SET v = 'late' WHERE id > 2"))
      .filter(({ id }) => !options.sync || id < 4)
      .map((row) => ({ ...row, ...upper(row), ...(row.id === 4 && { gone: true }) }))
      .save(sink(options));
    expect([stored(), warnings]).toEqual([rows, texts(...parts)]);
  });

  it("says where keepEdits cannot work", async () => {
    sql(`CREATE VIEW shown AS TABLE t;
      CREATE FUNCTION hidden() RETURNS SETOF t STABLE LANGUAGE plpgsql AS 'BEGIN RETURN QUERY TABLE t; END'`);
    const options = { update: "id", keepEdits: true };
    const run = (query: string, table = "t") =>
      readDuring(() => sql("UPDATE t SET v = 'late' WHERE id = 2"), { query })
        .map(({ id }) => ({ id, v: "x" }))
        .save(sink({ ...options, table }));
    await expect(run("SELECT * FROM hidden()")).rejects.toThrow("no valid postgres() input that reads t");
    await expect(run("SELECT * FROM t", "shown")).rejects.toThrow("cannot see the changes of shown");
    const ofOlderEngine = { jobId: "old", jobName: "old", output: "rows", params: {} };
    await expect(sink(options).check!(ofOlderEngine)).rejects.toThrow("0.7.0 or later");
    expect(() => sink({ ...options, newer: "extra" })).toThrow("keepEdits needs");
    expect(sink({ keepEdits: true })).toMatchObject({ warnings: texts("keepEdits needs") });
    expect(stored()).toBe("1a 2b 3c 4d");
    expect((await run("SELECT id FROM t")).warnings).toEqual(texts("guards only the columns"));
  });

  it.each(["keepIfSkiped", "keepEdit"])("refuses a sync with the misspelled option %s", (name) => {
    expect(() => sink({ sync: true, [name]: true })).toThrow("did you mean");
  });

  it.each([{ sync: true }, { upsert: true, commitEvery: 2 }])(
    "tells routed rows from blocked ones: %o",
    async (mode) => {
      sql(`TRUNCATE t; CREATE TABLE part () INHERITS (t); INSERT INTO part VALUES (1, 'a');
      CREATE FUNCTION route() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO part SELECT NEW.* WHERE NEW.id < 4; RETURN NULL; END';
      CREATE TRIGGER route BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION route()`);
      const { counters, warnings } = await save(
        [1, 2, 3, 4].map((id) => ({ id, v: "x" })),
        mode,
      );
      expect([stored("part"), warnings]).toEqual(["1x 2x 3x", texts("deleting 1 row.")]);
      expect(counters).toEqual({ ...none, updated: 1, inserted: 2, blocked: 1 });
    },
  );

  it("knows its partitioned table behind a query and a view", async () => {
    sql(`CREATE TABLE p (LIKE t INCLUDING ALL) PARTITION BY RANGE (id); ALTER TABLE p ATTACH PARTITION t DEFAULT;
      CREATE VIEW shown AS SELECT id, v AS name FROM p`);
    await readDuring(() => sql("UPDATE t SET v = 'late' WHERE id = 2"), {
      query: "SELECT id, trim(name) AS v FROM shown WHERE id < 4",
    })
      .map(upper)
      .save(sink({ table: "p", sync: true, keepEdits: true }));
    expect(stored()).toBe("1A 2late 3C");
  });

  it.each([{ table: "t" }, { query: "SELECT id FROM t WHERE extra IS NULL" }])(
    "fills a new column while others change: %o",
    async (source) => {
      const { warnings } = await readDuring(() => sql("UPDATE t SET v = 'late'"), source)
        .map(({ id }) => ({ id, extra: id }))
        .save(sink({ update: true }));
      expect([sql("SELECT extra FROM t"), warnings]).toEqual(["1 2 3 4", []]);
    },
  );

  it.each<[Options, string, string]>([
    [{ sync: true }, "DELETE FROM t WHERE id = 2", "has inserted 1 row, such as (id)=(2)"],
    [{ replace: true }, "INSERT INTO t VALUES (5)", "replace deletes rows of t that were changed"],
    [{ table: "shown", update: "id" }, "UPDATE t SET v = 'late'", "overwrites any changes"],
  ])("warns of a later change that it cannot keep: %o", async (options, change, text) => {
    sql("CREATE VIEW shown AS TABLE t");
    expect((await readDuring(() => sql(change)).save(sink(options))).warnings).toEqual(texts(text));
  });

  it.each(deleting)("reports what foreign keys do, and spares a history table: %o", async (mode) => {
    sql(`CREATE TABLE posts (id int PRIMARY KEY, author int REFERENCES t ON DELETE CASCADE); CREATE TABLE likes (post int REFERENCES posts ON DELETE SET NULL);
      CREATE TABLE unused (id int REFERENCES t ON DELETE CASCADE); CREATE TABLE history () INHERITS (t);
      INSERT INTO posts VALUES (1, 4), (2, 4), (3, 1); INSERT INTO likes VALUES (1), (1), (2), (3); INSERT INTO history VALUES (1, 'h'), (4, 'h'), (7, 'h')`);
    const { warnings } = await save(withoutLast(mode), mode);
    expect(warnings).toEqual(texts("deleted 2 rows of posts", "updated 3 rows of likes"));
    expect([stored("ONLY t"), stored("history")]).toEqual(["1x 2x 3x", "1h 4h 7h"]);
  });

  it("reports a cascade within the table", async () => {
    sql(
      "ALTER TABLE t ADD FOREIGN KEY (extra) REFERENCES t ON DELETE CASCADE; UPDATE t SET extra = id - 1 WHERE id IN (2, 4)",
    );
    const { warnings } = await save(
      [
        { id: 1, gone: true },
        { id: 2, extra: null },
        { id: 3, gone: true },
      ],
      { upsert: true, deleteIf: "gone" },
    );
    expect([stored(), warnings]).toEqual(["2b", texts("1 row, such as (id)=(3), to which other rows")]);
  });

  it("updates an inheriting table that holds a part of the keys", async () => {
    sql("CREATE TABLE more () INHERITS (t); INSERT INTO more VALUES (5, 'e'), (6, 'f')");
    const { warnings } = await save([...withoutLast({ sync: true }), { id: 5, v: "x" }], { sync: true });
    expect([stored(), warnings]).toEqual([
      "1x 2x 3x 5x 6f",
      texts("has kept 1 row", "has written to those tables"),
    ]);
  });

  it.each<[string, Options, string, string]>([
    ["bad.jsonl.gz", { maxDeleted: 0 }, "1x 2b 3c 4d 5x", "deletes nothing"],
    ["bad.jsonl", { keepIfSkipped: true, commitEvery: 1 }, "1x 2b 3c 4d 5x 6x", "deletes nothing"],
    ["bad.jsonl", {}, "1x 3c 5x 6x", "rows of posts"],
  ])("keeps rows after skipping in %s: %o", async (file, options, rows, text) => {
    sql("CREATE TABLE posts (author int REFERENCES t ON DELETE CASCADE); INSERT INTO posts VALUES (3)");
    const folder = dirname(
      new Project().put(
        "good.jsonl",
        [1, 5].map((id) => ({ id, v: "x" })),
      ),
    );
    writeFileSync(
      join(folder, file),
      file.endsWith("gz") ? Buffer.from([0x1f, 0x8b, 8, 0]) : '{"id":6,"v":"x"}\n{"id":?}\n',
    );
    const { warnings } = await from(folder, jsonLines<Row>()).save(sink({ sync: true, ...options }), {
      skipBadFiles: 1,
      skipBadRecords: 1,
    });
    expect([stored(), warnings.join()]).toEqual([rows, ...texts(text)]);
  });

  it.each(deleting)("reports the rows that a policy or trigger blocks: %o", async (mode) => {
    sql(`GRANT ALL ON SCHEMA public TO clerk; GRANT ALL ON t TO clerk; ALTER TABLE t ENABLE ROW LEVEL SECURITY; UPDATE t SET v = 'x' WHERE id = 1;
      CREATE POLICY seen ON t FOR SELECT USING (true); CREATE POLICY own ON t USING (id < 4);
      CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
      CREATE TRIGGER frozen BEFORE UPDATE ON t FOR EACH ROW WHEN (OLD.id = 3) EXECUTE FUNCTION skip()`);
    const { counters, warnings } = await save(withoutLast(mode), { ...mode, urlFrom: "CLERK" });
    expect([stored(), warnings]).toEqual(["1x 2x 3c 4d", texts("row-level security or a trigger")]);
    if (!mode.upsert) expect(counters).toEqual({ ...none, unchanged: 1, updated: 1, blocked: 2 });
  });

  it.each(deleting.filter(({ commitEvery }) => !commitEvery))("locks in key order: %o", async (mode) => {
    const other = await application("UPDATE t SET extra = 1 WHERE id = 1");
    const saved = save(withoutLast(mode).reverse(), mode);
    await vi.waitUntil(
      async () => (await server.query("SELECT pid FROM pg_locks WHERE NOT granted")).length > 0,
      60_000,
    );
    await other.query("SELECT FROM t FOR UPDATE NOWAIT; COMMIT");
    await saved;
    expect(stored()).toBe("1x 2x 3x");
  });

  it.each(modes)("compares keys by their own types: %o", async (mode) => {
    sql(`CREATE TYPE pair AS (a int, b int); CREATE TABLE k (name extensions.citext, at pair, v int, own int, PRIMARY KEY (name, at));
      INSERT INTO k VALUES ('a', '(,)', 0, 1), ('b', '(1,2)', 0, 2), ('C', '(1,2)', 0, 3)`);
    await save(
      [
        ["A", "(,)"],
        ["B", "(1,2)"],
        ["c", "(1,2)"],
      ].map(([name, at]) => ({ name, at, v: 1 })),
      { ...mode, table: "k" },
    );
    expect(sql("SELECT concat(name, v, own) FROM k")).toBe("C13 a11 b12");
  });

  it.each(modes)("does not take a field that no row has for null: %o", async (mode) => {
    const ids = [1, 2, 3, 4];
    const kept = await save(
      ids.map((id) => ({ id })),
      { ...mode, columns: ["id", "v", "extra"] },
    );
    expect([stored(), kept.warnings]).toEqual(["1a 2b 3c 4d", texts("no row has the field v")]);
    const erased = await save(
      ids.map((id) => ({ id, v: undefined })),
      mode,
    );
    expect([stored(), erased.warnings]).toEqual(["1 2 3 4", texts("erased that column in 4 rows")]);
  });

  it("leaves generated columns to the server, and says how to move a sequence", async () => {
    const options = {
      table: "g",
      upsert: true,
      create: { id: "serial PRIMARY KEY", v: "int GENERATED ALWAYS AS (-id) STORED" },
    };
    const { warnings } = await save([{ id: 1, v: 0 }], options);
    sql(`${warnings[0]!.split("To move it: ")[1]}; INSERT INTO g DEFAULT VALUES`);
    expect([(await save([{ id: 2 }], options)).warnings, stored("g")]).toEqual([[], "1-1 2-2"]);
  });
});
