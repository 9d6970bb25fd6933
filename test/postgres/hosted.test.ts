/** Sources and sinks on servers as providers run them: default settings, timeouts, policies, triggers, and a pooler in front. */
import { spawnSync } from "node:child_process";
import { postgres, postgresSink } from "fanfold/postgres";
import { sinkContract } from "fanfold/testing";
import pg from "pg";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { breadthIf } from "../tags.js";
import { hasPgBouncer, PgBouncer } from "./pgbouncer.js";
import { defaultSettings, hasPostgres, leftoversQuery, PostgresServer, psql } from "./postgres-server.js";
import { collectWarnings, jobOf, partsOf, rowsOf, write } from "./steps.js";

let server: PostgresServer;
const asApp = { urlFrom: "APP_URL" };

function sql(command: string, url = server.url): string {
  const { status, stdout, stderr } = psql(url, command);
  expect(status, stderr).toBe(0);
  return stdout.trim().replaceAll("\n", " ");
}

describe.skipIf(!hasPostgres).each([
  { name: "with default settings", settings: defaultSettings },
  { name: "with prepared transactions", settings: {} },
])("on a server $name", ({ settings }) => {
  const isDefault = settings === defaultSettings;
  const variation = breadthIf(!isDefault);

  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off", ...settings });
    process.env["DATABASE_URL"] = server.url;
    process.env["APP_URL"] = `postgres://app:app@127.0.0.1:${server.port}/postgres`;
    sql("CREATE ROLE app LOGIN PASSWORD 'app'; CREATE SCHEMA app; GRANT ALL ON SCHEMA app TO app");
  });
  afterEach(() => {
    vi.restoreAllMocks();
    expect(sql(leftoversQuery)).toBe("");
  });
  afterAll(() => server?.remove());

  describe.skipIf(!hasPgBouncer)("behind PgBouncer in transaction mode", variation, () => {
    let pooler: PgBouncer;
    beforeAll(async () => {
      pooler = new PgBouncer();
      await pooler.start(server.port);
      Object.assign(process.env, { POOL_URL: pooler.urlOf("postgres"), SINGLE_URL: pooler.urlOf("single") });
      sql("CREATE TABLE pooled (n int CHECK (n > 0))");
      // Fills the pool, so that consecutive transactions get different sessions.
      const clients = Array.from({ length: 4 }, () => new pg.Client(pooler.urlOf("postgres")));
      await Promise.all(clients.map((client) => client.connect().then(() => client.query("BEGIN"))));
      await Promise.all(clients.map((client) => client.query("COMMIT").then(() => client.end())));
    });
    afterAll(() => pooler?.remove());

    const contract = sinkContract<{ n: number }>({
      sink: postgresSink({ table: "pooled", urlFrom: "POOL_URL" }),
      values: [{ n: 1 }, { n: 2 }],
      visible: () => rowsOf(postgres({ query: "TABLE pooled ORDER BY n", urlFrom: "POOL_URL" })) as never,
      clear: () => void sql("DELETE FROM pooled"),
    });
    for (const { name, run } of contract) it(name, run);

    it("leaves the pool's session as it was, also after a failure", async () => {
      const state =
        "SELECT pg_backend_pid(), string_agg(name || setting, ',' ORDER BY name), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory') FROM pg_settings";
      const options = { table: "pooled", urlFrom: "SINGLE_URL", replace: true };
      const before = sql(state, pooler.urlOf("single"));
      await write(options, [{ n: 1 }]);
      await rowsOf(postgres({ table: "pooled", urlFrom: "SINGLE_URL" }));
      expect(sql(state, pooler.urlOf("single"))).toBe(before);
      await expect(write(options, [{ n: 0 }])).rejects.toThrow("violates check");
      // The pooler drops a session whose transaction failed.
      expect(sql(state, pooler.urlOf("single")).replace(/^\d+/, "")).toBe(before.replace(/^\d+/, ""));
    });
  });

  it("reads and writes for longer than the role's timeouts", variation, async () => {
    sql(`CREATE ROLE hasty LOGIN SUPERUSER PASSWORD 'h'; ALTER ROLE hasty SET statement_timeout = '1s';
      ALTER ROLE hasty SET idle_in_transaction_session_timeout = '1s';
      CREATE TABLE slow (n int CHECK (pg_sleep(1.1)::text = ''))`);
    process.env["HASTY_URL"] = `postgres://hasty:h@127.0.0.1:${server.port}/postgres`;
    const rows = await rowsOf(postgres({ query: "SELECT 1 AS n FROM pg_sleep(1.1)", urlFrom: "HASTY_URL" }));
    function* lateRows(): Generator<unknown> {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_100);
      yield* rows;
    }
    await write({ table: "slow", urlFrom: "HASTY_URL" }, lateRows());
    expect(sql("TABLE slow")).toBe("1");
  });

  it("fires triggers that notify once, at the commit", variation, async () => {
    sql(`CREATE TABLE news (n int) PARTITION BY LIST (n); CREATE TABLE all_news PARTITION OF news DEFAULT;
      CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_notify('news', NEW.n::text); RETURN NEW; END $$;
      CREATE TRIGGER tell AFTER INSERT ON all_news FOR EACH ROW EXECUTE FUNCTION tell()`);
    const listener = new pg.Client(server.url);
    const heard: unknown[] = [];
    listener.on("notification", ({ payload }) => heard.push(payload));
    await listener.connect();
    await listener.query("LISTEN news");
    const [sink, job] = [postgresSink({ table: "news" }), jobOf()];
    await sink.prepare(job, [{ n: 1 }, { n: 2 }]);
    sql("NOTIFY news, 'prepared'");
    await sink.commit(job);
    sql("NOTIFY news, 'committed'");
    await expect.poll(() => heard, { timeout: 30_000 }).toEqual(["prepared", "1", "2", "committed"]);
    await listener.end();
  });

  it("creates a table at the commit where an event trigger notifies", variation, async () => {
    sql(`CREATE FUNCTION reload() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN NOTIFY api; END $$;
      CREATE EVENT TRIGGER reload ON ddl_command_end EXECUTE FUNCTION reload()`);
    const [sink, job] = [postgresSink({ table: "Fresh", create: { id: "serial", "a b": "text" } }), jobOf()];
    await sink.prepare(job, [{ "a b": "x" }, { "a b": "y" }]);
    expect(sql(`SELECT to_regclass('"Fresh"')`)).toBe("");
    await sink.commit(job);
    expect(sql('TABLE "Fresh"')).toBe("1|x 2|y");
    sql("DROP EVENT TRIGGER reload");
  });

  it("writes through a view, with the defaults of its table", variation, async () => {
    sql(
      "CREATE TABLE beneath (n int, note text DEFAULT 'usual'); CREATE VIEW above AS SELECT *, n * 2 AS twice FROM beneath",
    );
    await write({ table: "above" }, [{ n: 1 }]);
    await write({ table: "above", replace: true }, [{ n: 2 }]);
    expect(sql("TABLE above")).toBe("2|usual|4");
  });

  it("obeys row-level security, and warns a reader of it", variation, async () => {
    sql(`CREATE TABLE app.secured (n int); INSERT INTO app.secured VALUES (100); ALTER TABLE app.secured ENABLE ROW LEVEL SECURITY;
      GRANT ALL ON app.secured TO app`);
    const options = { table: "app.secured", ...asApp };
    await expect(postgresSink(options).check!(jobOf())).rejects.toThrow("no policy allows INSERT to app");
    sql(
      "CREATE POLICY adds ON app.secured FOR INSERT TO app WITH CHECK (n < 10); CREATE POLICY reads ON app.secured FOR SELECT USING (n < 10)",
    );
    await expect(postgresSink({ ...options, replace: true }).check!(jobOf())).rejects.toThrow(
      "no policy allows DELETE",
    );
    await expect(write(options, [{ n: 1 }, { n: 11 }])).rejects.toThrow("violates row-level security");
    await write(options, [{ n: 1 }]);
    const warnings = collectWarnings();
    expect(await rowsOf(postgres({ table: "app.secured" }))).toHaveLength(2);
    expect(warnings).toEqual([]);
    expect(await rowsOf(postgres(options))).toEqual([{ n: 1 }]);
    await rowsOf(postgres({ query: "SELECT count(*) FROM app.secured", ...asApp }));
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining("row-level security applies to secured")));
  });

  it("hides staged rows from a role that gets rights on every new table", variation, async () => {
    sql(
      "CREATE SCHEMA open; GRANT USAGE ON SCHEMA open TO app; ALTER DEFAULT PRIVILEGES IN SCHEMA open GRANT ALL ON TABLES TO app",
    );
    const [sink, job] = [
      postgresSink({ table: "open.secrets", create: { n: "int" }, staging: true }),
      jobOf(),
    ];
    await sink.prepare(job, [{ n: 1 }]);
    const count = `SELECT count(*) FROM open.${sql(leftoversQuery)}`;
    expect([sql(count), sql(count, process.env["APP_URL"])]).toEqual(["1", "0"]);
    await sink.abort(job);
  });

  it(
    "upserts by the primary key or a named one, and keeps the columns that rows lack",
    variation,
    async () => {
      sql(`CREATE TABLE stock (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, shop text, item text, n int, note text, UNIQUE (shop, item));
      INSERT INTO stock (shop, item, n, note) VALUES ('a', 'x', 1, 'kept'), ('a', 'y', 2, 'gone')`);
      const byItem = { table: "stock", upsert: ["shop", "item"] };
      const rows = [
        { shop: "a", item: "x", n: 5 },
        { shop: "b", item: "x", n: 6 },
      ];
      for (const _night of [1, 2]) await write(byItem, rows);
      await expect(write({ table: "stock", upsert: true }, [{ id: 2, note: undefined }])).rejects.toThrow(
        "eraseMissing",
      );
      await write({ table: "stock", upsert: true }, [{ id: 2, note: null }]);
      await write(byItem, [{ shop: "a", item: "y" }]);
      await write(byItem, []);
      expect(sql("SELECT shop, item, n, note FROM stock ORDER BY 1, 2")).toBe("a|x|5|kept a|y|2| b|x|6|");
      await expect(write(byItem, [...rows, rows[0]])).rejects.toThrow(
        "2 rows have the key (shop, item)=(a,x)",
      );
      await expect(write(byItem, [{ shop: "a", item: null }])).rejects.toThrow("null in its key");
      await expect(write(byItem, [{ shop: "a" }])).rejects.toThrow("lack the column item");
      await expect(write(byItem, [rows[0], { shop: "c", item: "z" }])).rejects.toThrow(
        "column n keeps its value",
      );
    },
  );

  it.each([
    [{ table: "sums" }, "cannot insert into view"],
    [{ table: "frozen" }, "cannot change materialized view"],
    [{ table: "loose", upsert: true }, "has no primary key"],
    [{ table: "loose", upsert: "n" }, 'CREATE UNIQUE INDEX ON public.loose ("n")'],
    [{ table: "loose", upsert: "m" }, "has no column m"],
    [{ table: "parents_view", replace: true }, "would delete or change rows of children"],
    [{ table: "parents_view", staging: false }, 'remove "staging: false"'],
    [{ table: "parents", upsert: true, ...asApp }, 'GRANT INSERT, UPDATE, SELECT ON "parents"'],
    [{ table: "parents_view", ...asApp }, 'GRANT CREATE ON SCHEMA public TO "app"'],
  ])("refuses %o before the first task", variation, async (options, message) => {
    await postgresSink({ table: "any", create: { n: "int" } }).check!(jobOf());
    sql(`CREATE TABLE IF NOT EXISTS loose (n int); CREATE OR REPLACE VIEW sums AS SELECT sum(n) FROM loose;
      CREATE MATERIALIZED VIEW IF NOT EXISTS frozen AS TABLE loose; CREATE TABLE IF NOT EXISTS parents (n int PRIMARY KEY);
      CREATE TABLE IF NOT EXISTS children (n int REFERENCES parents ON DELETE CASCADE); CREATE OR REPLACE VIEW parents_view AS TABLE parents;
      GRANT ALL ON parents_view, fanfold_jobs TO app; DROP SCHEMA IF EXISTS app CASCADE`);
    await expect(postgresSink(options).check!(jobOf())).rejects.toThrow(message);
  });

  it(
    "finds a deferred constraint, and the keys of the job's other output, before the commit",
    variation,
    async () => {
      sql("CREATE TABLE keyed (n int PRIMARY KEY, other int REFERENCES keyed DEFERRABLE INITIALLY DEFERRED)");
      const sink = postgresSink({ table: "keyed", staging: true });
      await expect(sink.prepare(jobOf(), [{ n: 1, other: 2 }])).rejects.toThrow("violates foreign key");
      await expect(sink.prepare(jobOf(), [{ n: "x" }])).rejects.toThrow("COPY keyed, line 1, column n");
      await sink.prepare(jobOf("both", "a"), [{ n: 1 }]);
      await expect(sink.prepare(jobOf("both", "b"), [{ n: 1 }])).rejects.toThrow("duplicate key");
      const replacing = postgresSink({ table: "public.keyed", staging: true, replace: true });
      await expect(replacing.prepare(jobOf("both", "b"), [{ n: 2 }])).rejects.toThrow(
        'the output "a" writes the same table',
      );
      await sink.prepare(jobOf("both", "b"), [{ n: 2 }]);
      await Promise.all(["a", "b"].map((output) => sink.commit(jobOf("both", output))));
      expect(sql("SELECT n FROM keyed ORDER BY n")).toBe("1 2");
    },
  );

  it(
    "keeps staged rows when another program has taken their key, and commits them later",
    variation,
    async () => {
      sql("CREATE TABLE raced (n int PRIMARY KEY)");
      const [sink, job] = [postgresSink({ table: "raced", staging: true }), jobOf()];
      await sink.prepare(job, [{ n: 1 }, { n: 2 }]);
      sql("INSERT INTO raced VALUES (2)");
      await expect(sink.commit(job)).rejects.toThrow(
        /duplicate key.*the rows are kept in public.fanfold_staging_/,
      );
      sql("DELETE FROM raced");
      await Promise.allSettled([sink.commit(job), sink.commit(job)]);
      await sink.commit(job);
      expect(sql("TABLE raced")).toBe("1 2");
    },
  );

  describe("what another job has left", () => {
    const deadPid = (): number => spawnSync(process.execPath, ["--version"]).pid;
    const options = { table: "nightly" };
    const leave = (jobId: string, ownerPid?: number, more = {}, output = "rows") =>
      postgresSink({ ...options, ...more }).prepare(
        { ...jobOf(jobId, output), ...(ownerPid ? { ownerPid } : {}) },
        [{ n: 1 }],
      );
    /** Returns the table after the next job. */
    async function next(job = jobOf()): Promise<string> {
      await write(options, [{ n: 2 }], job);
      return sql("WITH gone AS (DELETE FROM nightly RETURNING n) SELECT n FROM gone ORDER BY n");
    }
    beforeAll(
      () =>
        void sql(
          "CREATE TABLE nightly (n int); CREATE SCHEMA elsewhere; CREATE TABLE elsewhere.other (n int)",
        ),
    );

    it("is rolled back if its process is gone, and cannot come back", async () => {
      await leave("killed", deadPid(), { replace: true });
      const warnings = collectWarnings();
      expect(await next()).toBe("2");
      expect(warnings).toEqual(['rolled back the output "rows" that job killed left behind']);
      await expect(leave("killed")).rejects.toThrow("was already aborted");
    });

    it("is committed if that job has committed another output", async () => {
      await leave("half", deadPid(), { replace: true });
      await write({ table: "elsewhere.other" }, [{ n: 1 }], jobOf("half", "other"));
      const warnings = collectWarnings();
      expect(await next()).toBe("1 2");
      expect(warnings).toEqual([expect.stringMatching(/^committed the output "rows"/)]);
    });

    it.each([
      ["a living process", process.pid],
      ["a cluster", undefined],
    ])("stays if it belongs to %s", async (jobId, pid) => {
      await leave(jobId, pid);
      expect(await next()).toBe("2");
      await postgresSink(options).commit(jobOf(jobId));
      expect(await next()).toBe("1 2");
    });

    it("of a process on another machine stays for twelve hours", async () => {
      await leave("far", deadPid());
      sql(
        "UPDATE fanfold_jobs SET state = state || ' elsewhere', at = now() - interval '11 hours' WHERE job = 'far'",
      );
      await next();
      expect(sql(leftoversQuery)).not.toBe("");
      sql("UPDATE fanfold_jobs SET at = now() - interval '13 hours' WHERE job = 'far'");
      collectWarnings();
      expect(await next()).toBe("2");
    });

    it("does not replace the rows of a later job", async () => {
      await leave("late", process.pid, { replace: true, staging: true });
      await write({ table: "elsewhere.other" }, [{ n: 1 }], jobOf("late", "other"));
      await write(options, [{ n: 3 }]);
      sql(
        `UPDATE fanfold_jobs SET state = replace(state, ' ${process.pid} ', ' ${deadPid()} ') WHERE job = 'late'`,
      );
      collectWarnings();
      expect(await next()).toBe("2 3");
    });

    it("is rolled back by a later round of the same job, or after an abort of its other output", async () => {
      collectWarnings();
      await leave("jresumed");
      await leave("failed");
      await postgresSink(options).abort(jobOf("failed", "other"));
      expect(await next(jobOf("jresumed-2"))).toBe("2");
    });
  });

  it.runIf(isDefault)("splits a table by the size of the tables that inherit from it", async () => {
    sql(`CREATE TABLE events (id int PRIMARY KEY, pad text); CREATE TABLE events_1 () INHERITS (events);
      INSERT INTO events_1 SELECT n, repeat('x', 500) FROM generate_series(1, 20000) n`);
    for (const by of [{ splitBy: "id" }, { splitBy: "ctid" }]) {
      const parts = await partsOf(postgres({ table: "events", fields: { id: "int32" }, ...by }));
      expect(parts.map(({ length }) => length > 3_000)).toEqual([true, true, true]);
      expect(new Set(parts.flat().map((row) => JSON.stringify(row))).size).toBe(20_000);
      expect(parts.flat()).toHaveLength(20_000);
    }
  });
});
