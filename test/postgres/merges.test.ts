/** `update`, `sync` and `commitEvery` on a real PostgreSQL server, which `psql` reads afterwards. */
import { from } from "fanfold";
import { type PostgresSinkOptions, postgres, postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { FanfoldProcess, fanfold } from "../harness/fanfold-process.js";
import { expectFailure, Project } from "../loading/project.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { itEach } from "../tags.js";
import { hasPostgres, leftoversQuery, PostgresServer, psql } from "./postgres-server.js";
import { jobOf, write } from "./steps.js";

type Options = Omit<PostgresSinkOptions, "table">;
type Row = { doc: string; n: number; v: number; body: { text: string } | null };
const range = (length: number): number[] => Array.from({ length }, (_, n) => n);
const none = { inserted: 0, updated: 0, deleted: 0, unchanged: 0, unmatched: 0 };
const named = (counts: object) =>
  Object.fromEntries(Object.entries({ ...none, ...counts }).map(([name, n]) => [`t.${name}`, n]));
const save = async (rows: readonly Record<string, unknown>[], options: Options) =>
  (await from(rows).save(postgresSink({ table: "t", ...options }))).counters;

/** Applies a job's rows to a plain map, and returns the counts. */
function merge(
  model: Map<string, Row>,
  given: readonly (Row & { gone?: boolean })[],
  { update, sync, within, newer }: Options,
) {
  const counts: typeof none & { outdated?: number } = { ...none };
  const keyOf = ({ doc, n }: Row) => `${doc}|${n}`;
  for (const [key, { doc }] of sync ? model : [])
    if (!given.some((row) => keyOf(row) === key) && (!within || given.some((row) => row.doc === doc)))
      counts.deleted += Number(model.delete(key));
  for (const { gone, ...row } of given) {
    const old = model.get(keyOf(row));
    if (old === undefined && update) counts.unmatched++;
    else if (newer && old !== undefined && old.v > row.v) counts.outdated = (counts.outdated ?? 0) + 1;
    else if (gone) counts[model.delete(keyOf(row)) ? "deleted" : "unchanged"]++;
    else {
      counts[
        old === undefined ? "inserted" : JSON.stringify(old) === JSON.stringify(row) ? "unchanged" : "updated"
      ]++;
      model.set(keyOf(row), row);
    }
  }
  return counts;
}

describe.skipIf(!hasPostgres)("a merge into PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());
  beforeEach(async () => void (await server.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public")));

  function rows(query = "TABLE t"): string[] {
    const { stdout, stderr } = psql(server.url, query, { PGCLIENTENCODING: "UTF8" });
    expect(stderr).toBe("");
    return stdout.split("\n").filter(Boolean).sort();
  }
  const createUsers = () =>
    server.query(
      "CREATE TABLE t (id int PRIMARY KEY, v int, visits int NOT NULL DEFAULT 0); INSERT INTO t SELECT generate_series(0, 8), 0",
    );
  const filled = range(9).map((id) => ({ id, v: 1 }));

  /** Returns the application's connection, in a transaction that has changed one row. */
  async function holding(id: number): Promise<pg.Client> {
    const application = new pg.Client(server.url);
    await application.connect();
    onTestFinished(() => application.end());
    await application.query(`BEGIN; UPDATE t SET visits = visits + 1 WHERE id = ${id}`);
    return application;
  }
  const whenBlocked = (action = "pid") =>
    vi.waitUntil(
      async () =>
        (await server.query(`SELECT ${action} FROM pg_stat_activity WHERE wait_event = 'transactionid'`))
          .length > 0,
      { timeout: 60_000, interval: 20 },
    );

  itEach(seeds({ sample: 3, full: 30 }), (seed) => seed === 2 || seed === 3)(
    "equals a plain model, and writes only the rows that differ: seed %i",
    async (seed) => {
      await server.query("CREATE TABLE t (doc text, n int, v int NOT NULL, body json, PRIMARY KEY (doc, n))");
      const [draws, model] = [new Draws(seed), new Map<string, Row>()];
      const pick = <T>(...all: T[]): T => all[draws.below(all.length)]!;
      for (let run = 0; run < 12; run++) {
        const extras = { ...pick({}, { newer: "v" }), ...pick({}, { deleteIf: "gone" }) };
        const sync = { sync: ["doc", "n"], maxDeleted: 1 };
        const options: Options = {
          ...pick<Options>({ update: true, ...extras }, { upsert: true, commitEvery: 100, ...extras }, sync, {
            ...sync,
            within: "doc",
          }),
          ...pick({}, { commitEvery: 1 + draws.below(6) }),
        };
        const given = ["it's", "a\\b", "É $1"].flatMap((doc) =>
          range(pick(0, 4, 12)).map((n) => ({
            doc,
            n,
            v: pick(1, 2),
            body: pick(null, { text: "x" }),
            ...(options.deleteIf && { gone: draws.below(4) === 0 }),
          })),
        );
        const versions = rows("SELECT xmin, doc, n FROM t");
        const counts = merge(model, given, options);
        expect(await save(given, options), JSON.stringify(options)).toEqual(counts);
        expect(rows()).toEqual(
          [...model].map(([key, { v, body }]) => `${key}|${v}|${body ? JSON.stringify(body) : ""}`).sort(),
        );
        expect(rows("SELECT xmin, doc, n FROM t").filter((row) => !versions.includes(row))).toHaveLength(
          counts.inserted + counts.updated,
        );
      }
      expect(await server.query(leftoversQuery)).toEqual([]);
    },
  );

  it.each([{}, { commitEvery: 2 }])(
    "changes nothing if it would delete more than maxDeleted: %o",
    async (more) => {
      await createUsers();
      await expect(save([], { sync: true, ...more })).rejects.toThrow("delete 9 of the 9 rows");
      await expect(save(filled.slice(5), { sync: true, ...more })).rejects.toThrow("delete 5 of the 9 rows");
      await expect(save(filled.slice(1), { sync: true, maxDeleted: 0, ...more })).rejects.toThrow(
        "delete 1 of the 9 rows",
      );
      expect(rows("SELECT count(*), sum(v) FROM t")).toEqual(["9|0"]);
      expect(await save(filled.slice(3), { sync: true, maxDeleted: 1 / 3, ...more })).toEqual({
        ...none,
        deleted: 3,
        updated: 6,
      });
    },
  );

  it.each([{}, { commitEvery: 1 }])("creates the table, and frees unique values first: %o", async (more) => {
    const options = {
      sync: true,
      create: { id: "int PRIMARY KEY", mail: "text UNIQUE", price: "numeric" },
      ...more,
    };
    await save(
      [
        { id: 2, mail: "a", price: "1" },
        { id: 3, mail: "b", price: "1" },
      ],
      options,
    );
    await save(
      [
        { id: 1, mail: "b", price: "1" },
        { id: 2, mail: "a", price: "1.0" },
      ],
      options,
    );
    expect(rows()).toEqual(["1|b|1", "2|a|1.0"]);
  });

  it("keeps the subtree of a row that leaves a deleted parent", async () => {
    await server.query(
      "CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t ON DELETE CASCADE); INSERT INTO t VALUES (1, null), (2, 1), (3, 2)",
    );
    const tree = [
      { id: 2, parent: 4 },
      { id: 3, parent: 2 },
      { id: 4, parent: null },
    ];
    await expect(save(tree, { sync: true, commitEvery: 1 })).rejects.toThrow("foreign key to itself");
    await save(tree, { sync: true });
    expect(rows()).toEqual(["2|4", "3|2", "4|"]);
    for (const orphans of [tree.slice(1), [tree[0]!, tree[2]!, { id: 5, parent: 3 }], [{ id: 2 }, { id: 3 }]])
      await expect(save(orphans, { sync: true })).rejects.toThrow("rows that must stay");
    await save(tree.slice(2), { sync: true, maxDeleted: 1 });
    expect(rows()).toEqual(["4|"]);
  });

  it("leaves alone the rows that the application deletes or edits during a backfill", async () => {
    await createUsers();
    const { counters } = await from(postgres({ table: "t", fields: { id: "int32", visits: "int32" } }))
      .map((user) => {
        if (user.id === 5) rows("DELETE FROM t WHERE id = 1; UPDATE t SET visits = 1 WHERE id = 2");
        return { ...user, v: 1 };
      })
      .save(postgresSink({ table: "t", update: "id", newer: "visits", commitEvery: 4 }));
    expect(counters).toEqual({ ...none, updated: 7, outdated: 1, unmatched: 1 });
    expect(rows("SELECT * FROM t WHERE id < 4")).toEqual(["0|1|0", "2|0|1", "3|1|0"]);
  });

  it("gives way to an application with which it deadlocks", async () => {
    await createUsers();
    const application = await holding(4);
    const saved = save(filled, { update: true, commitEvery: 3 });
    await whenBlocked();
    await application.query("UPDATE t SET visits = 1 WHERE id IN (3, 5); COMMIT");
    expect(await saved).toEqual({ ...none, updated: 9 });
    expect(rows("SELECT sum(v), sum(visits) FROM t")).toEqual(["9|3"]);
  });

  it("repeats no batch when a second run of the commit replaces a stuck one", async () => {
    await createUsers();
    const [sink, job, application] = [
      postgresSink({ table: "t", upsert: true, commitEvery: 3 }),
      jobOf(),
      await holding(7),
    ];
    await sink.prepare(job, filled);
    const stuck = Promise.resolve(sink.commit(job)).catch((error: Error) => error.message);
    await whenBlocked("pg_terminate_backend(pid)");
    expect(await stuck).toMatch(/connection/);
    await application.query("UPDATE t SET v = 7 WHERE id = 0; DELETE FROM t WHERE id = 5; COMMIT");
    for (const _ of range(2)) await sink.commit(job);
    expect(rows("SELECT string_agg(v::text, '' ORDER BY id) FROM t")).toEqual(["71111111"]);
  });

  itEach(
    [
      ["update", 0],
      ["sync", 3],
      ["upsert", 6],
    ] as const,
    (mode) => mode !== "sync",
  )("is completed by the next run after a kill: %s, at row %i", async (mode, id) => {
    await createUsers();
    const project = new Project().define(
      "jsonLines()",
      `t: rows.write(postgresSink({ table: "t", ${mode}: true, commitEvery: 3 }))`,
    );
    const args = ["run", project.module, project.put("rows.jsonl", filled), "--workers=1", "--json"];
    const [application, killed] = [await holding(id), new FanfoldProcess(args)];
    await whenBlocked();
    killed.child.kill("SIGKILL");
    await killed.finished;
    await vi.waitUntil(
      () => rows("SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'fanfold%'").length === 0,
      60_000,
    );
    await application.query("COMMIT");
    const { stdout, stderr } = await fanfold(args);
    expect(JSON.parse(stdout).counters, stderr).toEqual(named({ updated: 9 - id, unchanged: id }));
    expect(rows("SELECT sum(v), sum(visits) FROM t")).toEqual(["9|1"]);
    expect(await server.query(leftoversQuery)).toEqual([]);
  });

  it("follows new files within their groups, and refuses them otherwise", async () => {
    await server.query("CREATE TABLE t (doc text, n int, PRIMARY KEY (doc, n))");
    const project = new Project();
    const run = (options: string) =>
      project
        .define(
          "newFiles(jsonLines())",
          `t: rows.write(postgresSink({ table: "t", sync: true, ${options} }))`,
        )
        .run();
    project.put("1.jsonl", [
      { doc: "a", n: 0 },
      { doc: "a", n: 1 },
      { doc: "b", n: 0 },
    ]);
    await expectFailure(run(""), "USER_CODE_FAILED", "all earlier files");
    await expectFailure(run('within: "doc", commitEvery: 5'), "USER_CODE_FAILED", "maxFiles");
    await run('within: "doc"');
    project.put("2.jsonl", [{ doc: "a", n: 0 }]);
    expect((await run('within: "doc"')).counters).toEqual(named({ deleted: 1, unchanged: 1 }));
    expect(rows()).toEqual(["a|0", "b|0"]);
  });

  it.each<[Options, string]>([
    [{ update: true, sync: true }, "choose one"],
    [{ update: true, commitEvery: 0.5 }, "whole number"],
    [{ update: true, within: "v" }, "need sync"],
    [{ sync: true, maxDeleted: 20 }, "from 0 to 1"],
    [{ sync: true, newer: "v" }, "cannot be used with sync"],
    [{ sync: true, replace: true }, "cannot be used with replace"],
    [{ sync: true, within: "visits" }, "no value in the column visits"],
    [{ sync: true, dryRun: true } as Options, '"dryRun" is not an option'],
    [{ update: "v" }, "an update of t needs a unique index"],
  ])("refuses %o", async (options, text) => {
    await createUsers();
    await expect(write({ table: "t", ...options }, filled)).rejects.toThrow(text);
  });
});
