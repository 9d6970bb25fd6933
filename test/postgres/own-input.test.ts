/** A job that writes the table that it reads loses nothing, however it reads it. `psql` plays the application. */
import { from } from "fanfold";
import { type PostgresOptions, type PostgresSinkOptions, postgres, postgresSink } from "fanfold/postgres";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";

type Options = Partial<PostgresSinkOptions>;
type Row = { readonly id: number; readonly state: string; readonly note?: string | null };
const sink = (options: Options) => postgresSink({ table: "plans", ...options });
const body = (text: string, name = "f") =>
  `CREATE FUNCTION ${name}() RETURNS SETOF plans LANGUAGE plpgsql AS $$BEGIN RETURN QUERY ${text}; END$$`;

describe.skipIf(!hasPostgres)("a job that reads its PostgreSQL target", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off", max_prepared_transactions: "4" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    await server.query(`DROP SCHEMA IF EXISTS public, old CASCADE; CREATE SCHEMA public; CREATE SCHEMA old;
      CREATE TABLE plans (id int PRIMARY KEY, state text, note text); INSERT INTO plans VALUES (1, 'due'), (2, 'due'), (3, 'paid');
      CREATE TABLE old.plans AS TABLE plans`);
  });

  function sql(text: string): string {
    const { stdout, stderr } = psql(server.url, text);
    expect(stderr).toBe("");
    return stdout.trim().split("\n").sort().join(" ");
  }
  const stored = () => sql("SELECT concat(id, state, note) FROM plans");
  const renewal = "UPDATE plans SET state = 'renewed' WHERE id = 2";
  const readDuring = (change: string, source: PostgresOptions) =>
    from(postgres<Row>(source)).map((row) => {
      if (row.id === 1) sql(change);
      return row;
    });
  const closed = ({ id }: Row) => ({ id, state: "closed" });

  it.each<PostgresOptions>([
    { query: "SELECT id FROM plans WHERE state = 'due'" },
    { query: "SELECT id FROM plans JOIN (VALUES ('due')) wanted (state) USING (state)" },
    { query: "SELECT id FROM plans ORDER BY state LIMIT 2" },
    { table: "due" },
  ])("keeps the edit of a column that only chose the rows: %o", async (source) => {
    sql(
      `CREATE VIEW due AS SELECT id FROM plans WHERE state = 'due'; CREATE INDEX ON plans (id) WHERE state = 'due'`,
    );
    const { counters } = await readDuring(renewal, source)
      .map(closed)
      .save(sink({ update: "id" }));
    expect(stored()).toBe("1closed 2renewed 3paid");
    expect(counters).toMatchObject({ updated: 1, outdated: 1 });
  });

  it("fills the empty values of a large table, except the one that the application has set", async () => {
    sql("INSERT INTO plans SELECT generate_series(4, 3000), 'due'; ANALYZE plans");
    const { counters } = await readDuring(`${renewal}; UPDATE plans SET note = 'own' WHERE id = 3`, {
      query: "SELECT id FROM plans WHERE note IS NULL",
    })
      .map(({ id }) => ({ id, note: "guess" }))
      .save(sink({ update: "id" }));
    expect(sql("SELECT concat(id, note) FROM plans WHERE note IS DISTINCT FROM 'guess'")).toBe("3own");
    expect(counters).toMatchObject({ updated: 2999, outdated: 1 });
  });

  it("writes a column outside the fields of a table, while others change", async () => {
    sql("UPDATE plans SET note = id");
    const source = { table: "plans", fields: { id: "int32" } };
    const { warnings } = await readDuring(renewal, source)
      .map(({ id }) => ({ id, note: "!" }))
      .save(sink({ update: "id" }));
    expect([stored(), warnings]).toEqual(["1due! 2renewed! 3paid!", []]);
  });

  it("refuses a view as the target, which may rename a column that was read", async () => {
    sql("CREATE VIEW shown AS SELECT id, state AS phase FROM plans");
    const run = from(postgres({ table: "plans", fields: { id: "int32", state: "string" } }))
      .map(({ id, state }) => ({ id, phase: state.toUpperCase() }))
      .save(sink({ table: "shown", update: "id" }));
    await expect(run).rejects.toThrow("cannot see the changes of shown");
  });

  it.each([
    "CREATE FUNCTION f() RETURNS SETOF plans LANGUAGE sql AS 'SELECT * FROM PLANS'",
    "CREATE FUNCTION f() RETURNS SETOF plans LANGUAGE sql BEGIN ATOMIC SELECT * FROM plans; END",
    body('TABLE public."plans"'),
    body("EXECUTE 'TABLE pl' || 'ans'"),
    `${body("TABLE plans", 'old."G"')}; CREATE VIEW v AS SELECT * FROM old."G"(); ${body("TABLE v")}`,
  ])("keeps edits and new rows behind a function: %s", async (definition) => {
    sql(definition);
    const run = (change: string, options: Options) =>
      readDuring(change, { query: "SELECT * FROM f()" }).map(closed).save(sink(options));
    await run(`${renewal}; INSERT INTO plans VALUES (4, 'new')`, { sync: true });
    expect(stored()).toBe("1closed 2renewed 3closed 4new");
    await expect(run("INSERT INTO plans VALUES (5)", { replace: true })).rejects.toThrow(
      "changed or inserted",
    );
  });

  it.each([body("TABLE old.plans"), `CREATE TABLE other AS TABLE plans; ${body("TABLE other")}`])(
    "replaces a changing table from a function that reads another: %s",
    async (definition) => {
      sql(`${definition}; UPDATE plans SET note = 'x'`);
      const { warnings } = await readDuring(renewal, { query: "SELECT * FROM f()" })
        .map(closed)
        .save(sink({ replace: true }));
      expect([stored(), warnings]).toEqual(["1closed 2closed 3closed", []]);
    },
  );

  it.each([false, true])(
    "does not erase a column that its replacement lacks, with staging: %s",
    async (staging) => {
      const run = (rowOf: (row: Row) => Row, options: Options = {}) =>
        from(postgres<Row>({ table: "plans" }))
          .map(rowOf)
          .save(sink({ replace: true, staging, ...options }));
      await run(closed);
      sql("UPDATE plans SET note = '!' WHERE id = 3");
      await expect(run(closed)).rejects.toThrow(/stored values of note,.*eraseMissing: true/);
      await run((row) => (row.note === null ? closed(row) : row));
      expect(stored()).toBe("1closed 2closed 3closed!");
      await run(closed, { eraseMissing: true });
      expect(stored()).toBe("1closed 2closed 3closed");
    },
  );

  it("does not replace its own input after a skipped record", async () => {
    const run = (table: string, bad: number, options: Options = {}) =>
      from(postgres<Row>({ table }))
        .map((row) => {
          if (row.id === bad) throw new Error("unusable");
          return row;
        })
        .save(sink({ replace: true, ...options }), { skipBadRecords: 1 });
    await expect(run("plans", 2)).rejects.toThrow(/skipped bad input.*keepIfSkipped: false/);
    await run("plans", 0);
    expect(stored()).toBe("1due 2due 3paid");
    await run("plans", 2, { keepIfSkipped: false });
    expect(stored()).toBe("1due 3paid");
    await run("old.plans", 3);
    expect(stored()).toBe("1due 2due");
  });

  it("says what listing a field that only some rows have would do", async () => {
    const run = (options: Options) =>
      from([{ id: 1, state: "x" }, { id: 2 }]).save(sink({ upsert: true, ...options }));
    await expect(run({})).rejects.toThrow(/"columns" lists it.*NULL, in place of any stored value/);
    await run({ columns: ["id", "state"] });
    expect(stored()).toBe("1x 2 3paid");
  });
});
