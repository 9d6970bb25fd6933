/** Running totals in a real PostgreSQL server. `psql` compares them with a query on all rows. */

import { postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { started, succeeded } from "../loading/lake.js";
import { expectFailure, Project } from "../loading/project.js";
import { testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { hasPostgres, leftoversQuery, PostgresServer, psql } from "./postgres-server.js";

const summing = 'upsert: "id", combine: { n: "sum" }';

it.each<[object, RegExp]>([
  [{ upsert: "id", commitEvery: 10 }, /commitEvery cannot be used with combine/],
  [{ upsert: "id", replace: true }, /combine cannot be used with replace/],
  [{ upsert: "id", newer: "at" }, /combine and newer/],
  [{ upsert: "id", deleteIf: "gone" }, /combine and deleteIf/],
  [{ update: "id" }, /combine needs a key/],
  [{}, /combine needs a key/],
  [{ upsert: "n" }, /part of the key/],
])("refuses combine with %o", (options, message) => {
  expect(() => postgresSink({ table: "t", combine: { n: "sum" }, ...options })).toThrow(message);
});

describe.skipIf(!hasPostgres)("combine in PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off", default_transaction_isolation: "serializable" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());
  beforeEach(async () => void (await server.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public")));

  function rows(query = "TABLE t"): string[] {
    const { stdout, stderr } = psql(server.url, query, { PGTZ: "UTC", PGCLIENTENCODING: "UTF8" });
    expect(stderr).toBe("");
    return stdout.split("\n").filter(Boolean).sort();
  }
  const writing = (options = summing): Project =>
    new Project().define("jsonLines()", `t: rows.write(postgresSink({ table: "t", ${options} }))`);

  it("equals a query on the rows of all loads", async () => {
    await server.query(`
      CREATE TABLE t (id int PRIMARY KEY, n bigint, price numeric(12,2), first timestamptz, word text COLLATE "en-x-icu", note text);
      CREATE TABLE events (place serial, id int, price numeric(12,2), at timestamptz, word text, note text)`);
    const project = new Project().define(
      'newFiles(jsonLines({ fields: { id: "int32", price: decimal(12, 2), at: "timestamp?", word: "string?", note: "string" } }))',
      `t: rows.groupBy("id", { n: count(), price: sum("price"), first: min("at"), word: max("word"), note: last("note") })
        .write(postgresSink({ table: "t", upsert: true, combine: { n: "sum", price: "sum", first: "min", word: "max" } }))`,
      'import { last, max, min, sum } from "fanfold";',
    );
    const draws = new Draws(testSeed);
    for (let run = 0; run < 3; run += 1) {
      const events = Array.from({ length: 150 }, (_, index) => ({
        id: draws.below(60),
        price: ((draws.below(20_000) - 10_000) / 100).toFixed(2),
        at: draws.oneIn(2) ? null : `2026-03-01T10:00:00.${100_000 + draws.below(2_000)}Z`,
        word: draws.pick([null, null, "a", "B", "é", "z", "\uff5e", "😀"]),
        note: `${run}.${index}`,
      }));
      project.put(`${run}.jsonl`, events);
      await server.query(
        "INSERT INTO events (id, price, at, word, note) SELECT id, price, at, word, note FROM json_populate_recordset(NULL::events, $1)",
        [JSON.stringify(events)],
      );
      await project.run();
    }
    await project.run();
    expect(rows()).toEqual(
      rows(
        'SELECT id, count(*), sum(price), min(at), max(word COLLATE "C"), (array_agg(note ORDER BY place DESC))[1] FROM events GROUP BY id',
      ),
    );
    await expectFailure(project.run({ reload: [`${project.input}/0.jsonl`] }), "USAGE", /a second time/);
  });

  it("adds once for each key, and never without one", async () => {
    await server.query("CREATE TABLE t (id int PRIMARY KEY, n int)");
    const project = writing();
    for (const once of ["a", "a", "b"]) await project.runOn([{ id: 1, n: 5 }], { once });
    await expectFailure(project.run(), "USAGE", /would add the rows again/);
    project.define(
      "jsonLines()",
      "t: rows.write({ prepare: (...all) => inner.prepare(...all), commit: (each) => inner.commit(each), abort: (each) => inner.abort(each) })",
      `const inner = postgresSink({ table: "t", ${summing} });`,
    );
    await expect(project.run()).rejects.toThrow(/would add the rows again/);
    expect(rows()).toEqual(["1|10"]);
  });

  it("ignores missing values, and applies constraints to the totals", async () => {
    await server.query(`CREATE DOMAIN stock AS int CHECK (VALUE >= 0);
      CREATE TABLE t (id int PRIMARY KEY, n stock NOT NULL, low int); INSERT INTO t VALUES (1, 5, NULL), (2, 5, 3)`);
    const project = writing('upsert: "id", columns: ["id", "n", "low"], combine: { n: "sum", low: "min" }');
    const given = [
      { id: 1, n: -2, low: 7 },
      { id: 2, n: null, low: null },
      { id: 3, n: 1, low: null },
    ];
    await project.runOn(given, { once: "a" });
    await project.runOn([{ id: 1, n: 1 }], { once: "b" });
    await expect(project.runOn([{ id: 1, n: -5 }], { once: "c" })).rejects.toThrow(/stock/);
    await expect(project.runOn([{ id: 4, n: null }], { once: "c" })).rejects.toThrow(/not-null/);
    expect(rows()).toEqual(["1|4|7", "2|5|3", "3|1|"]);
  });

  it("fails if a sum outgrows its column, and leaves the key unused", async () => {
    await server.query("CREATE TABLE t (id int PRIMARY KEY, n smallint); INSERT INTO t VALUES (2, 32000)");
    const [project, given] = [writing(), [1, 2].map((id) => ({ id, n: 1000 }))];
    await expect(project.runOn(given, { once: "a" })).rejects.toThrow(/out of range/);
    expect([rows(), rows(leftoversQuery)]).toEqual([["2|32000"], []]);
    await server.query("ALTER TABLE t ALTER n TYPE int");
    await project.run({ once: "a" });
    expect(rows()).toEqual(["1|1000", "2|33000"]);
  });

  it.each([
    [
      "id int PRIMARY KEY, n text",
      summing,
      /cannot take the sum of the column n of t, which is of type text/,
    ],
    ["id int PRIMARY KEY, n mood", 'upsert: "id", combine: { n: "max" }', /max of the column n .* type mood/],
    ["id int PRIMARY KEY, m int", summing, /has no column n/],
    ["id int, n int, PRIMARY KEY (id, n)", 'upsert: true, combine: { n: "sum" }', /part of the key/],
    ["id text COLLATE anycase PRIMARY KEY, n int", summing, /2 rows have the key .* by its collation/],
  ])("refuses the table (%s)", { tags: "breadth" }, async (columns, options, message) => {
    await server.query(`CREATE TYPE mood AS ENUM ('sad', 'glad');
      CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false); CREATE TABLE t (${columns})`);
    const given = ["a", "A"].map((id) => ({ id, n: 1 }));
    await expect(writing(options).runOn(given, { once: "a" })).rejects.toThrow(message);
    expect(rows()).toEqual([]);
  });

  // The constraint makes the sink update first, and insert the other rows afterwards.
  it.for([
    ["n int", 1],
    ["n int CHECK (n >= 0)", -1],
  ] as const)(
    "counts two jobs and another program that add to %s at once",
    { tags: "breadth" },
    async ([column, step]) => {
      await server.query(`CREATE TABLE t (id int PRIMARY KEY, ${column}); INSERT INTO t VALUES (1, 100)`);
      const other = new pg.Client(server.url);
      await other.connect();
      onTestFinished(() => other.end());
      // Only the commit of a job writes its mark, so this holds it after its rows, and not in its trial.
      await writing().runOn([{ id: 9, n: 0 }], { once: "first" });
      await server.query(`CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN NEW; END';
      CREATE TRIGGER hold BEFORE INSERT ON fanfold_loads FOR EACH ROW EXECUTE FUNCTION hold()`);
      await other.query("SELECT pg_advisory_lock(7)");
      const waiting = (count: number) =>
        expect
          .poll(() => rows("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"), {
            timeout: 60_000,
          })
          .toEqual([`${count}`]);
      const start = (once: string, n: number) => {
        const project = writing();
        project.put("rows.jsonl", [
          { id: 2, n },
          { id: 1, n: n * step },
        ]);
        return succeeded(
          started(project.dir, ["run", "job.ts", "in", "--once", once], {}, { DATABASE_URL: server.url }),
        );
      };
      const first = start("a", 1);
      await waiting(1);
      const second = start("b", 10);
      await waiting(2);
      const third = server.query(
        "BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE t SET n = n + 1000 WHERE id = 1; COMMIT",
      );
      await waiting(3);
      await other.query("SELECT pg_advisory_unlock(7)");
      await Promise.all([first, second, third]);
      expect(rows()).toEqual([`1|${1100 + 11 * step}`, "2|11", "9|0"]);
    },
  );
});
