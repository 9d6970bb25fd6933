/** A write by key changes only the rows that the job asks for, or else is refused. `psql` plays the other programs. */
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { from, jsonLines, type TransactionalSink } from "fanfold";
import {
  type PostgresOptions,
  type PostgresRow,
  type PostgresSinkOptions,
  postgres,
  postgresSink,
} from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { Project } from "../loading/project.js";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";
import { jobOf } from "./steps.js";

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
    server = await PostgresServer.start({ fsync: "off", max_prepared_transactions: "4" });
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
      .save(sink(mode));
    expect(stored()).toBe("1A 2early 3 4SEEN 5new");
    expect(warnings).toEqual(texts(`left alone ${mode.sync ? 3 : 2} rows, such as (id)=(2)`));
    if (!mode.upsert) expect(counters).toMatchObject({ ...none, updated: 2, outdated: 2 });
  });

  it.each(modes)("finishes the rows that it has claimed with keepEdits: false: %o", async (mode) => {
    const { warnings } = await readDuring(() =>
      sql("UPDATE t SET v = 'claimed' WHERE id < 3; INSERT INTO t VALUES (5, 'new')"),
    )
      .map(upper)
      .save(sink({ ...mode, keepEdits: false }));
    expect(stored()).toBe("1A 2B 3C 4D 5new");
    expect(warnings).toEqual(mode.sync ? texts("left alone 1 row, such as (id)=(5)") : []);
    const again = await readDuring(() => undefined)
      .map(upper)
      .save(sink(mode));
    expect([stored(), again.warnings]).toEqual(["1A 2B 3C 4D 5NEW", []]);
  });

  it.each<[Options, string, string[]]>([
    [{ sync: true, keepEdits: true }, "1A 2B 3late 4late", ["left alone 2 rows, such as (id)=(3), (4)"]],
    [{ sync: true, keepEdits: false }, "1A 2B 3C 4late", ["left alone 1 row"]],
    [{ update: true, deleteIf: "gone" }, "1A 2B 3late 4late", ["left alone 2 rows"]],
    [{ update: true, deleteIf: "gone", keepEdits: false }, "1A 2B 3C", []],
  ])(
    "keeps edits unless keepEdits is false, even if it writes all columns: %o",
    async (options, rows, parts) => {
      const { warnings } = await readDuring(() => sql("UPDATE t SET v = 'late' WHERE id > 2"))
        .filter(({ id }) => !options.sync || id < 4)
        .map((row) => ({ ...row, ...upper(row), ...(row.id === 4 && { gone: true }) }))
        .save(sink(options));
      expect([stored(), warnings]).toEqual([rows, texts(...parts)]);
    },
  );

  it("says where keepEdits cannot work", async () => {
    sql(`CREATE VIEW shown AS TABLE t; CREATE TABLE copied AS TABLE t`);
    const options = { update: "id", keepEdits: true };
    const run = (query: string, table = "t") =>
      readDuring(() => sql("UPDATE t SET v = 'late' WHERE id = 2"), { query })
        .map(({ id }) => ({ id, v: "x" }))
        .save(sink({ ...options, table }));
    await expect(run("SELECT * FROM copied")).rejects.toThrow("no valid postgres() input that reads t");
    await expect(run("SELECT * FROM t", "shown")).rejects.toThrow("cannot see the changes of shown");
    const copied = { jobId: "old", jobName: "old", output: "rows", params: {} };
    await expect(sink(options).check!(copied)).rejects.toThrow("not a copy");
    expect(() => sink({ ...options, newer: "extra" })).toThrow("keepEdits needs");
    expect(() => sink({ keepEdits: true })).toThrow("keepEdits needs");
    expect(stored()).toBe("1a 2b 3c 4d");
    expect((await run("SELECT id FROM t")).warnings).toEqual(texts("left alone 1 row"));
  });

  it("keeps edits behind a sink that wraps it", async () => {
    const inner = sink({ update: true });
    const wrapper: TransactionalSink<PostgresRow> = {
      check: (transaction) => inner.check!(transaction),
      prepare: (transaction, rows) => inner.prepare(transaction, rows),
      commit: (transaction) => inner.commit(transaction),
      abort: (transaction) => inner.abort(transaction),
    };
    await readDuring(() => sql("UPDATE t SET v = 'late' WHERE id = 2"))
      .map(upper)
      .save(wrapper);
    expect(stored()).toBe("1A 2late 3C 4D");
  });

  it.each<Options>([{ upsert: true }, { sync: true }])(
    "does not drop the rows of a run that cannot be repeated: %o",
    async (mode) => {
      const run = (once: string, change: string, more: Options = {}) =>
        readDuring(() => sql(change))
          .map(upper)
          .save(sink({ ...mode, ...more }), { once, name: "upper" });
      const edit = "UPDATE t SET v = 'late' WHERE id = 2";
      await expect(run("a", edit)).rejects.toThrow(/would leave out 1 row.*keepEdits: true/);
      expect(stored()).toBe("1a 2late 3c 4d");
      await run("a", "INSERT INTO t VALUES (5, 'new')");
      expect(stored()).toBe("1A 2LATE 3C 4D 5new");
      await run("b", edit, { keepEdits: true });
      expect(stored()).toBe("1A 2late 3C 4D 5NEW");
    },
  );

  it.each<Options>([{ update: "id" }, { replace: true }])(
    "refuses to write back through a view, which hides changes: %o",
    async (mode) => {
      sql("CREATE VIEW shown AS TABLE t");
      const run = (more: Options) =>
        readDuring(() => undefined)
          .map(upper)
          .save(sink({ table: "shown", ...mode, ...more }));
      await expect(run({})).rejects.toThrow(/cannot see the changes of shown.*keepEdits: false/);
      expect(stored()).toBe("1a 2b 3c 4d");
      await run({ keepEdits: false });
      expect(stored()).toBe("1A 2B 3C 4D");
    },
  );

  it.each([false, true])(
    "replaces its own input only if nothing was written meanwhile, with staging: %s",
    async (staging) => {
      const run = (change: string, more: Options = {}) =>
        readDuring(() => sql(change))
          .map(upper)
          .save(sink({ replace: true, staging, ...more }));
      await expect(run("INSERT INTO t VALUES (5, 'new')")).rejects.toThrow(
        /changed or inserted.*keepEdits: false/,
      );
      expect(stored()).toBe("1a 2b 3c 4d 5new");
      await run("BEGIN; INSERT INTO t VALUES (6); ROLLBACK; SELECT FROM t FOR UPDATE");
      expect(stored()).toBe("1A 2B 3C 4D 5NEW");
      await run("INSERT INTO t VALUES (6)", { keepEdits: false });
      expect(stored()).toBe("1A 2B 3C 4D 5NEW");
    },
  );

  it("refuses a replacement whose commit waits for an edit", async () => {
    const [job, replacing] = [
      { ...jobOf(), sources: [postgres({ table: "t" }).reader] },
      sink({ replace: true, staging: true }),
    ];
    await replacing.check!(job);
    await replacing.prepare(job, [{ id: 1, v: "x" }]);
    const other = await application("SELECT FROM t WHERE id = 2 FOR UPDATE; SAVEPOINT s");
    const commit = Promise.resolve(replacing.commit(job)).catch((error: unknown) => error);
    await vi.waitUntil(
      async () => (await server.query("SELECT pid FROM pg_locks WHERE NOT granted")).length > 0,
      60_000,
    );
    await other.query("UPDATE t SET v = 'late' WHERE id = 2; COMMIT");
    expect(await commit).toMatchObject({ code: "OUTPUT_CONFLICT" });
    expect([stored(), sql("SELECT relname FROM pg_class WHERE relname LIKE 'fanfold_staging%'")]).toEqual([
      "1a 2late 3c 4d",
      "",
    ]);
  });

  it("replaces a partition of its own input unless that partition has changed", async () => {
    sql("UPDATE t SET extra = id % 2");
    const run = (change: string) =>
      readDuring(() => sql(change))
        .filter(({ id }) => id % 2 === 1)
        .map((row) => ({ ...upper(row), extra: 1 }))
        .save(sink({}), { mode: "replace-partitions", partition: { extra: "1" } });
    await expect(run("INSERT INTO t VALUES (5, 'new', 1)")).rejects.toThrow("changed or inserted");
    await run("INSERT INTO t VALUES (6, 'new', 0)");
    expect(stored()).toBe("1A 2b 3C 4d 5NEW 6new");
  });

  it("replaces the rows of inheriting tables only with replaceInherited", async () => {
    sql("CREATE TABLE history () INHERITS (t)");
    await save([{ id: 1, v: "x" }], { replace: true });
    sql("INSERT INTO history VALUES (7, 'h')");
    await expect(save([{ id: 2, v: "y" }], { replace: true })).rejects.toThrow(
      /\(history\).*replaceInherited: true/,
    );
    expect(stored()).toBe("1x 7h");
    await save([{ id: 2, v: "y" }], { replace: true, replaceInherited: true });
    expect(stored()).toBe("2y");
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

  it("warns that a sync may have inserted a deleted row again", async () => {
    const { warnings } = await readDuring(() => sql("DELETE FROM t WHERE id = 2")).save(sink({ sync: true }));
    expect(warnings).toEqual(texts("has inserted 1 row, such as (id)=(2)"));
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
    ["bad.jsonl", { commitEvery: 1 }, "1x 2b 3c 4d 5x 6x", "deletes nothing"],
    ["bad.jsonl", {}, "1x 2b 3c 4d 5x 6x", "keepIfSkipped: false"],
    ["bad.jsonl", { keepIfSkipped: false }, "1x 3c 5x 6x", "rows of posts"],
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
    const listed = save(
      ids.map((id) => ({ id })),
      { ...mode, columns: ["id", "v", "extra"] },
    );
    if (mode.update) expect((await listed).warnings).toEqual(texts("no row has the field v"));
    else await expect(listed).rejects.toThrow(/the field v.*4 rows.*columns/);
    const unset = ids.map((id) => ({ id, v: undefined }));
    await expect(save(unset, mode)).rejects.toThrow(/the field v.*eraseMissing: true/);
    expect(stored()).toBe("1a 2b 3c 4d");
    expect([(await save(unset, { ...mode, eraseMissing: true })).warnings, stored()]).toEqual([
      [],
      "1 2 3 4",
    ]);
  });

  it.each(modes)(
    "takes rows that leave a column out, give it null, or have no value to erase: %o",
    async (mode) => {
      const saved = async (rowOf: (id: number) => Row) => [
        (
          await save(
            [1, 2, 3, 4].map((id) => ({ id, ...rowOf(id) })),
            mode,
          )
        ).warnings,
        stored(),
      ];
      expect(await saved(() => ({ extra: undefined }))).toEqual([[], "1a 2b 3c 4d"]);
      expect(await saved((id) => ({ v: id === 4 ? "x" : undefined }))).toEqual([[], "1 2 3 4x"]);
      expect(await saved(() => ({ v: null }))).toEqual([[], "1 2 3 4"]);
    },
  );

  it("refuses a pipelined batch that would erase a column", async () => {
    const rows = from<Row>([
      { id: 9, gone: true },
      { id: 1, v: undefined },
    ]).pipelined();
    await expect(rows.save(sink({ update: true, deleteIf: "gone", commitEvery: 1 }))).rejects.toThrow(
      "eraseMissing: true",
    );
    expect(stored()).toBe("1a 2b 3c 4d");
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
