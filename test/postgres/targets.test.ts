/** Tables whose constraints, types or foreign data wrappers need care. */
import { existsSync, readdirSync } from "node:fs";
import { postgres } from "fanfold/postgres";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { notTested } from "../oracles.js";
import { hasMariadb, startMariadb } from "./mariadb-server.js";
import { hasPostgres, leftoversQuery, PostgresServer, password, psql } from "./postgres-server.js";
import { collectWarnings, rowsOf, write } from "./steps.js";

let server: PostgresServer;

beforeAll(async () => {
  if (!hasPostgres) return;
  server = await PostgresServer.start({ fsync: "off" });
  Object.assign(process.env, server.environment);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => server?.remove());

describe.skipIf(!hasPostgres)("an upsert of some columns", () => {
  it.each([
    ["required", "owner text NOT NULL"],
    ["checked", "owner text DEFAULT '' CHECK (owner <> '' OR stock < 5)"],
    ["of_domain", "owner filled"],
  ])("updates existing rows although another column is %s", async (table, owner) => {
    await server.query(`
      DO $$ BEGIN CREATE DOMAIN filled AS text NOT NULL; EXCEPTION WHEN duplicate_object THEN END $$;
      CREATE TABLE ${table} (shop text, item int, stock int, ${owner}, PRIMARY KEY (shop, item));
      INSERT INTO ${table} VALUES ('a', 1, 0, 'Ada'), ('a', 2, 0, 'Bo')`);
    const stocks = () => server.query(`SELECT stock, owner FROM ${table} ORDER BY item`);
    const expected = [
      { stock: 0, owner: "Ada" },
      { stock: 9, owner: "Bo" },
    ];
    await write({ table, upsert: true }, [{ shop: "a", item: 2, stock: 9 }]);
    expect(await stocks()).toEqual(expected);
    if (table !== "checked") await write({ table, upsert: true }, [{ shop: "a", item: 1 }]);
    const withNewKey = [1, 3].map((item) => ({ shop: "a", item, stock: 7 }));
    await expect(write({ table, upsert: true }, withNewKey)).rejects.toThrow(/null|check/);
    expect(await stocks()).toEqual(expected);
    expect(await server.query(leftoversQuery)).toEqual([]);
  });

  it("inserts the new keys that meet the constraint", async () => {
    await server.query(`CREATE TABLE ranges (id int PRIMARY KEY, low int, high int DEFAULT 10, CHECK (low < high));
      INSERT INTO ranges VALUES (1, 0, 100)`);
    await write({ table: "ranges", upsert: true }, [
      { id: 1, low: 50 },
      { id: 2, low: 5 },
    ]);
    expect(await server.query("TABLE ranges ORDER BY id")).toEqual([
      { id: 1, low: 50, high: 100 },
      { id: 2, low: 5, high: 10 },
    ]);
  });
});

it
  .skipIf(!hasPostgres)
  .each([{}, { fields: { full: "string", short: "string", list: "string[]" } } as const])(
  "char(n) is read as PostgreSQL casts it to text: %j",
  async (options) => {
    const warnings = collectWarnings();
    const query = `SELECT 'abc'::char(3) AS full, E' a b\\t'::char(8) AS short, '{y,""}'::char(2)[] AS list`;
    expect(await rowsOf(postgres({ query, ...options }))).toEqual(
      await server.query(`SELECT t.full::text, short::text, list::text[] FROM (${query}) t`),
    );
    expect(warnings).toEqual([]);
  },
);

it.skipIf(!hasPostgres)("a long integer in JSON is a bigint unless a number has its value", async () => {
  const query = "SELECT '[7000000000000001000, 7000000000000000000]'::jsonb AS ids";
  expect(await rowsOf(postgres({ query }))).toEqual([{ ids: [7000000000000001000n, 7e18] }]);
  const rows = [{ ids: [7000000000000001000n, 7000000000000001000] }];
  await write({ table: "long_ids", create: { ids: "jsonb" } }, rows);
  expect(await rowsOf(postgres({ table: "long_ids" }))).toEqual(rows);
});

it.skipIf(!hasPostgres)(
  "a foreign partition of postgres_fdw is written once, without a warning",
  async () => {
    await server.query(`CREATE EXTENSION postgres_fdw; CREATE TABLE remote (n int CHECK (n > 0));
    CREATE SERVER self FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '${server.port}', dbname 'postgres');
    CREATE USER MAPPING FOR tester SERVER self OPTIONS (user 'tester', password '${password}');
    CREATE TABLE sharded (n int) PARTITION BY RANGE (n);
    CREATE FOREIGN TABLE shard PARTITION OF sharded DEFAULT SERVER self OPTIONS (table_name 'remote')`);
    const warnings = collectWarnings();
    await write({ table: "sharded" }, [{ n: 1 }]);
    expect([await server.query("TABLE remote"), warnings]).toEqual([[{ n: 1 }], []]);
  },
);

const hasMysql =
  hasPostgres &&
  hasMariadb &&
  readdirSync("/usr/share/postgresql").some((version) =>
    existsSync(`/usr/share/postgresql/${version}/extension/mysql_fdw.control`),
  );
if (!hasMysql) notTested("mysql_fdw, which needs mariadb-server-core and postgresql-VERSION-mysql-fdw");

describe.skipIf(!hasMysql)("a foreign table of mysql_fdw, which cannot roll back", () => {
  beforeAll(async () => {
    // mysql_fdw needs a unique first column. It is generated, so that nothing stops a row from being doubled.
    const { port, stop } = await startMariadb("sales (id int AUTO_INCREMENT PRIMARY KEY, via text)");
    await server.query(`CREATE EXTENSION mysql_fdw;
      CREATE SERVER maria FOREIGN DATA WRAPPER mysql_fdw OPTIONS (host '127.0.0.1', port '${port}');
      CREATE USER MAPPING FOR tester SERVER maria OPTIONS (username 'tester', password '');
      CREATE FOREIGN TABLE sales (id int, via text) SERVER maria OPTIONS (dbname 'shop', table_name 'sales');
      CREATE VIEW inner_view AS TABLE sales; CREATE VIEW outer_view AS TABLE inner_view;
      CREATE TABLE ruled (id int, via text); CREATE RULE forward AS ON INSERT TO ruled DO INSTEAD INSERT INTO sales VALUES (NEW.*)`);
    return stop;
  });

  it.each(["sales", "outer_view", "ruled"])(
    "gets each row once, with a warning, through %s",
    async (table) => {
      const warnings = collectWarnings();
      await write({ table }, [{ via: table }, { via: table }]);
      expect(await server.query(`SELECT via FROM sales WHERE via = '${table}'`)).toHaveLength(2);
      expect(warnings).toEqual([expect.stringMatching(/sales uses mysql_fdw.*not atomic/)]);
    },
  );
});

describe.skipIf(!hasPostgres)("an upsert with deletions", () => {
  const stored = (table: string): string[] =>
    psql(server.url, `TABLE ${table} ORDER BY 1`).stdout.trim().split("\n");
  const merge = { upsert: "id", deleteIf: "gone" } as const;

  beforeAll(async () => {
    await server.query(`CREATE COLLATION "any case" (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
      CREATE DOMAIN caseless AS text COLLATE "any case"`);
  });

  it.each([
    ["by_column", 'text COLLATE "any case"', "id"],
    ["by_domain", "caseless", "id"],
    ["by_index", 'text COLLATE "C"', 'id COLLATE "any case"'],
  ])("compares keys as the table does: %s", async (table, type, indexed) => {
    await server.query(`CREATE TABLE ${table} (id ${type}, v int); CREATE UNIQUE INDEX ON ${table} (${indexed}) INCLUDE (v);
      INSERT INTO ${table} VALUES ('a', 0), ('b', 0)`);
    await write({ table, ...merge, newer: "v" }, [
      { id: "a", v: 1 },
      { id: "A", v: 2, gone: true },
      { id: "B", v: 5 },
      { id: "b", v: 4 },
    ]);
    expect(stored(table)).toEqual(["b|5"]);
  });

  it("warns if a deleted and a new key differ only in what their collation ignores", async () => {
    const table = "respelt";
    await server.query(
      `CREATE TABLE ${table} (id text COLLATE "any case" PRIMARY KEY, v int); INSERT INTO ${table} VALUES ('b', 0)`,
    );
    const warnings = collectWarnings();
    await write({ table, ...merge }, [
      { id: "b", gone: true },
      { id: "B", v: 6 },
    ]);
    expect(stored(table)).toEqual(["B|6"]);
    expect(warnings.join()).toContain("2 rows have the key");
  });

  it("needs no values for the domains of a deleted row, and works if all tables are published", async () => {
    await server.query(`CREATE DOMAIN code AS char(2) NOT NULL; CREATE DOMAIN land AS code CHECK (VALUE <> 'xx');
      CREATE DOMAIN lands AS land[] CHECK (VALUE IS NOT NULL);
      CREATE TABLE ports (id int PRIMARY KEY, v int, land land, near lands); INSERT INTO ports VALUES (1, 0, 'de', '{}');
      CREATE PUBLICATION everything FOR ALL TABLES`);
    try {
      const [options, row] = [
        { table: "ports", ...merge, newer: "v" },
        { id: 2, v: 1, land: "fr", near: ["be"] },
      ];
      await write(options, [row, { ...row, v: 0 }, { id: 1, v: 1, gone: true }]);
      for (const land of [null, "xx", "long"])
        await expect(write(options, [{ ...row, land }])).rejects.toThrow(/domain|too long/);
      expect(stored("ports")).toEqual(["2|1|fr|{be}"]);
    } finally {
      await server.query("DROP PUBLICATION everything");
    }
  });

  const plant = (action: string) =>
    server.query(`DROP TABLE IF EXISTS tree;
      CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree ON DELETE ${action}, name text UNIQUE, size int NOT NULL);
      INSERT INTO tree VALUES (1, NULL, 'root', 7), (2, 1, 'branch', 7), (3, 2, 'leaf', 7)`);

  it.each(["NO ACTION", "RESTRICT", "CASCADE", "SET NULL"])(
    "moves rows away from a deleted parent, and reuses its name: %s",
    async (action) => {
      await plant(action);
      await write({ table: "tree", ...merge }, [
        { id: 1, gone: true },
        { id: 2, parent: 4, name: "branch", size: 8 },
        { id: 4, parent: null, name: "root", size: 9 },
      ]);
      expect(stored("tree")).toEqual(["2|4|branch|8", "3|2|leaf|7", "4||root|9"]);
      await write({ table: "tree", ...merge }, [
        { id: 4, gone: true },
        { id: 2, parent: null, name: "root" },
      ]);
      expect(stored("tree")).toEqual(["2||root|8", "3|2|leaf|7"]);
    },
  );

  it("reuses the name of a row that a cascade deletes", async () => {
    await plant("CASCADE");
    await write({ table: "tree", ...merge }, [
      { id: 2, gone: true },
      { id: 5, parent: 1, name: "leaf", size: 1 },
    ]);
    expect(stored("tree")).toEqual(["1||root|7", "5|1|leaf|1"]);
  });
});
