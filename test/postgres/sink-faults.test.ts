/** What a sink does when its table, its rights, its connection or other transactions are in its way. */
import { postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { breadthIf, itEach } from "../tags.js";
import { CuttingProxy } from "./cutting-proxy.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "./postgres-server.js";
import { jobOf } from "./steps.js";

let server: PostgresServer;

beforeAll(async () => {
  if (!hasPostgres) return;
  server = await PostgresServer.start({ fsync: "off" });
  Object.assign(process.env, server.environment);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => server?.remove());

const prepared = (): Promise<readonly object[]> => server.query("SELECT gid FROM pg_prepared_xacts");

describe.skipIf(!hasPostgres).each([false, true])(
  "a sink with staging: %s whose connection breaks at each message in turn",
  (staging) => {
    let proxy: CuttingProxy;
    const direct = postgresSink({ table: "cut", staging });
    const sink = postgresSink({ table: "cut", urlFrom: "PROXY_URL", staging });
    // More than one message of COPY.
    const rows = Array.from({ length: 100 }, (_, n) => ({ n, text: "x".repeat(1_000) }));

    beforeAll(async () => {
      await server.query("CREATE TABLE IF NOT EXISTS cut (n int, text text)");
      proxy = await CuttingProxy.start(server.port);
      process.env["PROXY_URL"] = server.url
        .replace(`:${server.port}/`, `:${proxy.port}/`)
        .concat("?sslmode=disable");
    });
    afterAll(() => proxy.close());

    const cases = [
      ["prepare", "commit"],
      ["prepare", "abort"],
      ["commit", "commit"],
      ["abort", "abort"],
    ] as const;

    itEach(cases, (step, end) => !staging || (step === "prepare" && end === "abort"))(
      "of %s has each row once or none, when another worker goes on to %s",
      async (step, end) => {
        for (let message = 1; ; message += 1) {
          const job = jobOf(`${staging}-${step}-${end}-${message}`);
          if (step !== "prepare") await direct.prepare(job, rows);
          const wasCut = await proxy.cutAt(message, () => sink[step](job, rows));
          if (step === "prepare" && end === "commit") await direct.prepare(job, rows);
          await direct[end](job);
          const found = await server.query(
            `WITH found AS (DELETE FROM cut RETURNING n)
         SELECT count(*)::int AS rows, count(DISTINCT n)::int AS keys, (SELECT count(*)::int FROM (${leftoversQuery}) l) AS prepared FROM found`,
          );
          const count = end === "commit" ? rows.length : 0;
          expect(found, `cut at message ${message}`).toEqual([{ rows: count, keys: count, prepared: 0 }]);
          if (!wasCut) return expect(message).toBeGreaterThan(8);
        }
      },
    );

    it("names the server", breadthIf(!staging), async () => {
      let error: unknown;
      await proxy.cutAt(12, () =>
        Promise.resolve(sink.prepare(jobOf(`named-${staging}`), rows)).catch((thrown) => (error = thrown)),
      );
      expect(String(error)).toContain(`the connection to 127.0.0.1:${proxy.port} was lost`);
    });
  },
);

describe.skipIf(!hasPostgres)("a sink that waits", () => {
  it.each([
    ["prepare", false],
    ["abort", false],
    ["prepare", true],
    ["abort", true],
  ] as const)("is ended by the %s of another worker, with staging: %s", async (step, staging) => {
    const table = `held_${step}_${staging}`;
    // The row 0 waits for a lock that the test holds, as if its worker were frozen.
    await server.query(`CREATE TABLE ${table} (n int CHECK (n > 0 OR pg_advisory_xact_lock(1)::text = ''))`);
    const holder = new pg.Client(server.url);
    await holder.connect();
    await holder.query("SELECT pg_advisory_lock(1)");
    const [sink, job] = [postgresSink({ table, staging }), jobOf(table)];
    const ended = expect(sink.prepare(job, [{ n: 0 }])).rejects.toThrow(/terminating connection|was lost/);
    await expect
      .poll(() => server.query("SELECT 1 FROM pg_locks WHERE NOT granted"), { timeout: 30_000 })
      .toHaveLength(1);
    await sink[step](job, [{ n: 1 }]);
    await ended;
    await holder.end();
    if (step === "prepare") await sink.commit(job);
    else await expect(sink.prepare(job, [{ n: 2 }])).rejects.toThrow("was already aborted");
    expect(await server.query(`SELECT n FROM ${table}`)).toEqual(step === "prepare" ? [{ n: 1 }] : []);
  });

  it("names a transaction that was left behind, even after a restart, and how to end it", {
    tags: "breadth",
  }, async () => {
    await server.query("CREATE TABLE latest (n int)");
    const sink = postgresSink({ table: "latest", replace: true });
    await sink.prepare(jobOf("killed"), [{ n: 1 }]);
    await postgresSink({ table: "unrelated", create: { n: "int" } }).prepare(jobOf("other"), [{ n: 1 }]);
    await server.stop();
    await server.startAgain();
    const warnings: string[] = [];
    vi.spyOn(console, "warn").mockImplementation((text: string) => void warnings.push(text));
    const next = sink.prepare(jobOf("next"), [{ n: 2 }]);
    await expect
      .poll(() => warnings, { timeout: 30_000 })
      .toEqual([expect.stringContaining("fanfold:killed:rows")]);
    await server.query(/ROLLBACK.*'/.exec(warnings[0]!)![0]);
    await next;
    await sink.commit(jobOf("next"));
    await sink.abort(jobOf("other"));
    expect(await server.query("SELECT n FROM latest")).toEqual([{ n: 2 }]);
  });

  it.each([
    ["create a table", { table: "twice_new", create: { n: "int" } }],
    ["replace a table", { table: "twice", replace: true }],
    ["add the same key", { table: "twice" }],
  ])("fails if two outputs of its job %s", async (jobId, options) => {
    await server.query("CREATE TABLE IF NOT EXISTS twice (n int PRIMARY KEY)");
    const sink = postgresSink(options);
    await sink.prepare(jobOf(jobId, "a"), [{ n: 1 }]);
    await expect(sink.prepare(jobOf(jobId, "b"), [{ n: 1 }])).rejects.toThrow(
      'needs rows or locks of the output "a"',
    );
    await sink.abort(jobOf(jobId, "a"));
    expect(await prepared()).toEqual([]);
  });

  it("does not blame another output of its job whose lock is not in its way", async () => {
    await server.query(
      "CREATE TABLE ports (id int PRIMARY KEY); INSERT INTO ports VALUES (1); CREATE TABLE ships (port int REFERENCES ports)",
    );
    const [ships, ports] = [postgresSink({ table: "ships" }), postgresSink({ table: "ports" })];
    await ships.prepare(jobOf("fleet", "ships"), [{ port: 1 }]);
    const holder = new pg.Client(server.url);
    await holder.connect();
    await holder.query("BEGIN; LOCK ports IN SHARE MODE");
    const prepare = Promise.allSettled([ports.prepare(jobOf("fleet", "ports"), [{ id: 2 }])]);
    // Until the sink has looked at who blocks it, or has given up.
    const looked =
      "SELECT 1 FROM pg_stat_activity WHERE state = 'idle' AND query LIKE '%JOIN pg_prepared_xacts%'";
    let hasEnded = false;
    void prepare.then(() => (hasEnded = true));
    await expect
      .poll(async () => hasEnded || (await server.query(looked)).length > 0, { timeout: 30_000 })
      .toBe(true);
    await holder.end();
    expect(await prepare).toMatchObject([{ status: "fulfilled" }]);
    await ships.commit(jobOf("fleet", "ships"));
    await ports.commit(jobOf("fleet", "ports"));
  });

  it("takes two outputs of a job with different keys", async () => {
    await server.query("CREATE TABLE halves (n int PRIMARY KEY)");
    const sink = postgresSink({ table: "halves" });
    for (const n of [1, 2]) await sink.prepare(jobOf("halves", `half${n}`), [{ n }]);
    for (const n of [1, 2]) await sink.commit(jobOf("halves", `half${n}`));
    expect(await server.query("SELECT n FROM halves ORDER BY n")).toEqual([{ n: 1 }, { n: 2 }]);
  });
});

describe.skipIf(!hasPostgres)("the check of a sink", () => {
  const job = jobOf("checked");

  it.each(["CASCADE", "SET NULL"])("refuses to replace rows that others follow by %s", async (action) => {
    const table = action.toLowerCase().replace(" ", "_");
    await server.query(
      `CREATE TABLE ${table}_towns (id int PRIMARY KEY, near int REFERENCES ${table}_towns ON DELETE CASCADE)`,
    );
    const sink = postgresSink({ table: `${table}_towns`, replace: true });
    await sink.check!(job);
    await server.query(
      `CREATE TABLE ${table}_shops (town int REFERENCES ${table}_towns ON DELETE ${action})`,
    );
    const message = `would delete or change rows of ${table}_shops`;
    await expect(sink.check!(job)).rejects.toThrow(message);
    await expect(sink.prepare(job, [{ id: 1 }])).rejects.toThrow(message);
  });

  it("refuses that also through a table that inherits", async () => {
    await server.query(`CREATE TABLE places (id int); CREATE TABLE isles (PRIMARY KEY (id)) INHERITS (places);
      CREATE TABLE ferries (isle int REFERENCES isles ON DELETE CASCADE)`);
    await expect(postgresSink({ table: "places", replace: true }).check!(job)).rejects.toThrow(
      "rows of ferries",
    );
  });

  it("tries the columns of a new table, and leaves none", async () => {
    await expect(postgresSink({ table: "tried", create: { n: "integr" } }).check!(job)).rejects.toThrow(
      'type "integr" does not exist',
    );
    await postgresSink({ table: "tried", create: { n: "integer" } }).check!(job);
    expect(await server.query("SELECT to_regclass('tried') AS found")).toEqual([{ found: null }]);
  });

  it("says which rights another role lacks", async () => {
    await server.query("CREATE ROLE guest LOGIN PASSWORD 'guest'; CREATE TABLE guarded (n int)");
    await postgresSink({ table: "guarded" }).check!(job);
    process.env["GUEST_URL"] = `postgres://guest:guest@127.0.0.1:${server.port}/postgres`;
    const sink = postgresSink({
      table: "guarded",
      create: { n: "int" },
      replace: true,
      urlFrom: "GUEST_URL",
    });
    for (const table of ["fanfold_jobs", "guarded"]) {
      const refusal = String(await Promise.resolve(sink.check!(job)).catch((error: unknown) => error));
      expect(refusal).toMatch(new RegExp(`GRANT .* ON "?${table}`));
      await server.query(/GRANT.*/.exec(refusal)![0]);
    }
    await sink.prepare(job, [{ n: 1 }]);
    await sink.commit(job);
    expect(await server.query("SELECT n FROM guarded")).toEqual([{ n: 1 }]);
  });
});
