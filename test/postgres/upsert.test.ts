/** Loads into a real PostgreSQL server, which `psql` reads afterwards. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { type IssueEvent, IssueModel } from "../loading/lake.js";
import { expectFailure, Project } from "../loading/project.js";
import { testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { hasPostgres, leftoversQuery, PostgresServer, psql } from "./postgres-server.js";

describe.skipIf(!hasPostgres)("a load into PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());
  beforeEach(async () => void (await server.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public")));

  function rows(query = "TABLE t"): string[] {
    const { stdout, stderr } = psql(server.url, query, { PGTZ: "UTC", PGCLIENTENCODING: "UTF8" });
    expect(stderr).toBe("");
    return stdout.split("\n").filter(Boolean).sort();
  }
  const writing = (options: string, reader = "jsonLines()"): Project =>
    new Project().define(reader, `t: rows.write(postgresSink({ table: "t", ${options} }))`);
  const merged = 'upsert: true, newer: "updated", deleteIf: "erased"';

  it("equals a plain model, also if the rows lack a column that must not be null", async () => {
    await server.query(
      "CREATE TABLE t (id int PRIMARY KEY, updated int, title text NOT NULL, team text NOT NULL)",
    );
    const [project, draws, model] = [writing(merged), new Draws(testSeed), new IssueModel()];
    for (let run = 0; run < 3; run += 1) {
      const events = Array.from({ length: 500 }, (_, index): IssueEvent => {
        const updated = draws.below(1000) * 2_000 + run * 500 + index;
        return { id: draws.below(300), updated, title: `t${index}`, team: "a", erased: draws.below(4) === 0 };
      });
      const isLast = run === 2;
      const given = events.filter(({ id }) => !isLast || model.rows.has(id));
      await project.runOn(
        given.map(({ id, updated, title, team, erased }) =>
          erased ? { id, updated, erased } : { id, updated, title, ...(!isLast && { team }) },
        ),
      );
      model.load(given);
      expect(rows("SELECT concat_ws(' ', id, updated, title, team) FROM t")).toEqual(model.texts);
    }
  });

  it("lets the later row win a tie, and counts a missing version as the oldest", {
    tags: "breadth",
  }, async () => {
    await server.query("CREATE TABLE t (id int PRIMARY KEY, updated int, title text)");
    const given = [
      ...["b", "a", "c"].map((title) => ({ id: 1, updated: 1, title })),
      { id: 2, updated: 1, title: "x" },
      { id: 2, updated: 1, erased: true },
      { id: 3, updated: null, title: "none" },
    ];
    await writing(merged).runOn(given.toReversed());
    expect(rows()).toEqual(["1|1|b", "2|1|x", "3||none"]);
    await writing(merged).runOn(given);
    expect(rows()).toEqual(["1|1|c", "3||none"]);
    await writing(merged).runOn([
      { id: 1, updated: null, title: "stale" },
      { id: 3, updated: 0, title: "new" },
    ]);
    await writing('upsert: "id", deleteIf: "erased"').runOn([{ id: 9, erased: true }]);
    expect(rows()).toEqual(["1|1|c", "3|0|new"]);
  });

  it("adds optional columns with the commit, and refuses others before the first task", async () => {
    await server.query("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
    const adding = (type: string): Project =>
      writing(`create: { id: "int PRIMARY KEY", "a b": "${type}" }, addColumns: true`);
    await expectFailure(
      adding("text NOT NULL").runOn(["{"]),
      "USER_CODE_FAILED",
      "only columns that allow null",
    );
    await expect(adding("text").runOn([{ id: 1, "a b": "x" }])).rejects.toThrow("duplicate key");
    expect(rows()).toEqual(["1"]);
    await adding("text").runOn([{ id: 2, "a b": "x" }]);
    expect(rows()).toEqual(["1|", "2|x"]);
  });

  it("makes a row that the server cannot store a bad record, named by its key", async () => {
    await server.query(
      "CREATE TABLE t (id int PRIMARY KEY, note varchar(3) NOT NULL, n smallint, data jsonb)",
    );
    const good = { note: "abc", n: -32_768, data: { text: "\\u0000 😀" } };
    const bad = [
      { note: "a\0" },
      { note: "abcd" },
      { note: null },
      { n: 32_768 },
      { n: 1.5 },
      { data: ["\0"] },
      { id: null },
    ];
    const project = writing("upsert: true");
    const given = [{}, ...bad].map((change, id) => ({ id, ...good, ...change }));
    await expectFailure(project.runOn(given), "USER_CODE_FAILED", /the row \(id\)=\(1\) for t: .*NUL/);
    expect((await project.run({ skipBadRecords: 10 })).skippedRecords).toBe(bad.length);
    expect(rows("SELECT id, note, n, data ->> 'text' FROM t")).toEqual(["0|abc|-32768|\\u0000 😀"]);
  });

  it("stores nested values and Decimals with every digit, orders by a Decimal, and reads them back", {
    tags: "breadth",
  }, async () => {
    await server.query(
      "CREATE TABLE t (id numeric(30, 2) PRIMARY KEY, price numeric(30, 4), prices numeric[], data jsonb, items json)",
    );
    const fields = `{ id: decimal(30, 2), price: decimal(30, 4), prices: list(decimal(30, 4)),
      data: struct({ big: "bigint", at: "timestamp", price: decimal(30, 4), tags: "string[]", any: "json" }), items: list(struct({ cost: optional(decimal(5, 2)) })) }`;
    const long = "12345678901234567890123456.0001";
    const line = (price: string): string =>
      `{"id":"1234567890123456789.01","price":${price},"prices":[${long},0.1],"items":[{"cost":1.5},{}],` +
      `"data":{"big":9007199254740993,"at":"2026-03-01T01:02:03.456Z","price":${long},"tags":["a\\"b"],"any":{"x":[null]}}}`;
    const project = writing('upsert: true, newer: "price"', `jsonLines({ fields: ${fields} })`);
    await project.runOn([line("9"), line("10.5")]);
    await project.runOn([line("10.4999")]);
    const parts =
      "data ->> 'big', data ->> 'price', (data ->> 'at')::timestamptz, data #>> '{tags,0}', data -> 'any', items #>> '{0,cost}'";
    expect(rows(`SELECT id, price, prices, ${parts} FROM t`)).toEqual([
      `1234567890123456789.01|10.5000|{${long},0.1000}|9007199254740993|${long}|2026-03-01 01:02:03.456+00|a"b|{"x": [null]}|1.50`,
    ]);
    await server.query("CREATE TABLE copy (LIKE t)");
    project.define(
      `postgres({ table: "t", fields: ${fields} })`,
      'copy: rows.write(postgresSink({ table: "copy" }))',
      'import { postgres } from "fanfold/postgres";',
    );
    await project.run({ inputs: [] });
    expect(rows("TABLE copy")).toEqual(rows());
  });

  it("keeps the record of its files through a rename, and loads a dropped table again", async () => {
    const project = writing('create: { n: "int" }', "newFiles(jsonLines())");
    for (const n of [1, 2]) {
      project.put(`${n}.jsonl`, [{ n }]);
      await project.run();
    }
    await server.query("DROP TABLE t");
    expect((await project.run()).newFiles?.loaded).toBe(2);
    await server.query("ALTER TABLE t RENAME TO u");
    project.put("3.jsonl", [{ n: 3 }]);
    await project.define("newFiles(jsonLines())", 't: rows.write(postgresSink({ table: "public.u" }))').run();
    expect([rows("TABLE u"), rows(leftoversQuery)]).toEqual([["1", "2", "3"], []]);
    await expectFailure(
      project.run({ out: `${project.out}2` }),
      "OUTPUT_UNWRITABLE",
      "Use the --out folder of its earlier runs",
    );
  });

  it("refuses sinks that could not take each file exactly once", async () => {
    await server.query("CREATE TABLE t (n int)");
    await expectFailure(
      writing("replace: true", "newFiles(jsonLines())").runOn([]),
      "USER_CODE_FAILED",
      "replace would keep only",
    );
    const twice =
      'a: rows.write(postgresSink({ table: "t" })), b: rows.write(postgresSink({ table: "public.t" }))';
    await expectFailure(
      new Project().define("newFiles(jsonLines())", twice).runOn([]),
      "JOB_INVALID",
      "Two outputs write to public.t",
    );
  });
});
