import { defineSource, from, type Rows } from "fanfold";
import { type PostgresSinkOptions, postgres, postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { CuttingProxy } from "./cutting-proxy.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "./postgres-server.js";

type Row = Readonly<Record<string, unknown>>;
type Options = Omit<PostgresSinkOptions, "table">;

describe.skipIf(!hasPostgres)("a pipelined chain and PostgreSQL", () => {
  let server: PostgresServer;
  let client: pg.Client;
  const ask = async (text: string) => (await client.query({ text, rowMode: "array" })).rows.join(" ");
  const until = (text: string, answer: string) =>
    expect.poll(() => ask(text), { timeout: 30_000 }).toBe(answer);
  const fill = (rows: number) =>
    client.query(`DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, v text CHECK (v <> 'bad'), at int);
      INSERT INTO t SELECT n, 'old' || n, 5 FROM generate_series(1, ${rows}) n`);
  const sink = (options: Options = { update: "id" }) =>
    postgresSink({ table: "t", commitEvery: 100, ...options });
  const stored = () => from(postgres<{ id: number; v: string }>({ table: "t" }));
  const quiet = { onWarning: () => undefined };
  const written = "SELECT count(*) FROM t WHERE v = 'new'";
  const sessions = "FROM pg_stat_activity WHERE application_name LIKE 'fanfold%'";
  const never = new Promise<never>(() => undefined);

  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    client = new pg.Client(server.url);
    await client.connect();
  });
  beforeEach(() => void vi.stubEnv("DATABASE_URL", server.url));
  afterEach(async () => {
    expect(await ask(leftoversQuery)).toBe("");
    await until(`SELECT count(*) ${sessions}`, "0");
  });
  afterAll(async () => {
    await client.end();
    await server.remove();
  });

  /** Expects the same table, counters and warnings with and without the mark. */
  async function compare(
    size: number,
    rows: Rows<Row>,
    options: Options,
    warnings?: unknown[],
  ): Promise<void> {
    const outcome = async (chain: Rows<Row>) => {
      await fill(size);
      return { ...(await chain.save(sink(options), quiet)), table: await ask("TABLE t ORDER BY id") };
    };
    expect(await outcome(rows.pipelined())).toEqual({
      ...(await outcome(rows)),
      ...(warnings && { warnings, warningCodes: ["WORK_WASTED"] }),
    });
  }

  it("outlasts an outage in which a proxy accepts connections and closes them", async () => {
    await fill(2);
    const proxy = await CuttingProxy.start(server.port);
    vi.stubEnv("DATABASE_URL", server.url.replace(`:${server.port}`, `:${proxy.port}`));
    async function* rows() {
      yield { id: 1, v: "new" };
      await until(written, "1");
      proxy.refusalsLeft = 3;
      await ask(`SELECT pg_terminate_backend(pid) ${sessions}`);
      yield { id: 2, v: "new" };
    }
    await from(rows())
      .pipelined()
      .save(sink())
      .finally(() => proxy.close());
    expect([await ask(written), proxy.refusalsLeft]).toEqual(["2", 0]);
  });

  it("writes a column that the toJSON() of a row hides only if select names it", async () => {
    await fill(1);
    class Secret {
      [column: string]: unknown;
      id = 1;
      v = "new";
      toJSON() {
        return { id: this.id };
      }
    }
    const [rows, table] = [from<Row>([new Secret()]), sink({ update: "id", columns: ["id", "v"] })];
    await expect(rows.save(table, quiet)).rejects.toThrow("name it in select()");
    await rows.select("id", "v").save(table, quiet);
    expect(await ask(written)).toBe("1");
  });

  it("writes a partial batch during a call, holds no snapshot, reconnects, and keeps edits", async () => {
    await fill(900);
    const { counters, warnings } = await stored()
      .pipelined()
      .mapAsync("call", async ({ id }) => {
        if (id === 131) {
          await until(written, "130");
          await until(`SELECT count(xact_start) ${sessions}`, "0");
          await client.query(
            `UPDATE t SET v = 'edited' WHERE id = 131; SELECT pg_terminate_backend(pid) ${sessions}`,
          );
        }
        return { id, v: "new" };
      })
      .save(sink({ update: "id", keepEdits: true }), quiet);
    expect(counters).toMatchObject({ updated: 899, outdated: 1, unchanged: 0 });
    expect(warnings).toEqual([expect.stringContaining("left alone 1 row, such as (id)=(131)")]);
    expect(await ask("SELECT v FROM t WHERE v <> 'new'")).toBe("edited");
  });

  it.each([
    ["md5(n::text)::uuid a", "PRIMARY KEY (a)", 0],
    ["E'\\\\''\\t' || n % 7 a, now() + n * interval '1 microsecond' b", "PRIMARY KEY (a, b)", 0],
    ["n / 7::float8 a", "UNIQUE (a), ALTER a SET NOT NULL", 0],
    ["nullif(n, 300) a", "UNIQUE (a)", 1],
  ])("reads each row once with %s and %s", async (columns, key, warned) => {
    await client.query(
      `DROP TABLE IF EXISTS k; CREATE TABLE k AS SELECT n, ${columns} FROM generate_series(1, 800) n; ALTER TABLE k ADD ${key}`,
    );
    const onWarning = vi.fn();
    const rows = await from(postgres({ table: "k", fields: { n: "int32" }, splits: 3 }))
      .pipelined()
      .mapAsync("call", async ({ n }) => n)
      .toArray({ onWarning });
    expect(rows.sort((a, b) => a - b).join(" ")).toBe(await ask("SELECT n FROM k ORDER BY n"));
    expect(onWarning.mock.calls).toEqual(Array(warned).fill([expect.stringContaining("one snapshot")]));
  });

  it("does not read its own writes", async () => {
    const shifted = stored().map(({ id, v }) => ({ id: id + 2_000, v: `${v}+` }));
    await compare(4_000, shifted, { upsert: "id", commitEvery: 250 }, [
      expect.stringContaining("yet to read"),
    ]);
  });

  it.each(["update", "upsert"])("%s chooses among repeated keys, and counts each once", async (mode) => {
    const rows = Array.from({ length: 90 }, (_, n) => ({
      id: n % 23,
      v: n < 8 ? `old${n}` : `v${(n * 7) % 10}`,
      at: n < 8 ? 5 : [null, 3, 3, 4, 6, 6, 4][(n * n + (n >> 3)) % 7],
    }));
    await compare(15, from(rows), { [mode]: "id", newer: "at", commitEvery: 11 });
  });

  it.each<[Options, Row[]]>([
    [
      { upsert: "id", deleteIf: "gone" },
      [
        { id: 1, gone: true },
        { id: 9, v: "new" },
        { id: 2, gone: true },
      ],
    ],
    [
      { update: "id" },
      [
        { id: 1, v: undefined },
        { id: 2, v: "new" },
        { id: 3, v: undefined },
      ],
    ],
    [{ update: "id", columns: ["id", "v"] }, [{ id: 1, v: "new" }, { id: 2 }]],
    [{ update: "id", columns: ["id", "v"] }, [{ id: 1 }, { id: 2 }]],
    [
      { update: "id", newer: "at", deleteIf: "gone" },
      [
        { id: 1, at: 6, gone: true },
        { id: 1, at: 7 },
      ],
    ],
    [{ sync: "id" }, [{ id: 1 }, { id: 2 }]],
    [{ upsert: "id" }, []],
  ])("gives the result of an unmarked run with %j for %j", (options, rows) =>
    compare(3, from(rows), { ...options, commitEvery: 1 }),
  );

  it.each([
    [{ id: 1, v: "again" }, "2 rows have the key (id)=(1)"],
    [{ id: 2, v: "bad" }, "t_v_check"],
    [{ id: 2 }, "row 2 for t: the column v"],
    [{ id: null, v: "new" }, "null in the column id"],
  ])("fails at %j although the input is silent, and says what is written", async (bad, text) => {
    await fill(3);
    async function* rows(): AsyncGenerator<Row> {
      yield* [{ id: 1, v: "new" }, bad];
      await never;
    }
    const run = from(rows())
      .pipelined()
      .save(sink({ update: "id", commitEvery: 1 }));
    await expect(run).rejects.toThrow(text);
    await expect(run).rejects.toThrow("earlier batches have changed 1 row");
    expect(await ask("SELECT v FROM t ORDER BY id")).toBe("new old2 old3");
  });

  it("writes nothing before the verdict of a check", async () => {
    await fill(300);
    const rows = stored()
      .pipelined()
      .map(({ id }) => ({ id, v: "new" }));
    await expect(rows.check("few", { rows: { max: 299 } }).save(sink())).rejects.toThrow("few");
    expect(await ask(written)).toBe("0");
  });

  it("stops reading while a batch waits for a lock, and reads later pages afresh", async () => {
    await fill(2_000);
    await client.query("BEGIN; SELECT FROM t WHERE id = 1 FOR UPDATE");
    const run = stored()
      .pipelined()
      .map(({ id, v }) => ({ id, at: v.length }))
      .save(sink(), quiet);
    await until("SELECT count(*) FROM pg_locks WHERE NOT granted", "1");
    await client.query("UPDATE t SET v = '' WHERE id = 2000; COMMIT");
    await run;
    expect(await ask("SELECT count(*) FROM t WHERE at = length(v)")).toBe("2000");
  });

  it("keeps its batches after an abort, and makes a later run of the same column wait", async () => {
    await fill(3);
    const [stop, onWarning] = [new AbortController(), vi.fn()];
    const source = defineSource({
      name: "pages",
      splits: () => [0],
      async *read() {
        yield { id: 1, v: "new" };
        await never;
      },
    });
    const first = from(source).pipelined().save(sink(), { signal: stop.signal, onWarning });
    await until(written, "1");
    await from([{ id: 1, at: 6 }])
      .pipelined()
      .save(sink());
    const second = from([{ id: 2, v: "later" }]).save(sink());
    await until(
      `SELECT count(*) ${sessions} AND query LIKE '%pg_stat_activity WHERE application_name = $1'`,
      "1",
    );
    stop.abort(new Error("enough"));
    await expect(first).rejects.toBe(stop.signal.reason);
    await second;
    expect(onWarning).toHaveBeenCalledWith("The run was aborted; earlier batches have changed 1 row.");
    expect(await ask("TABLE t ORDER BY id")).toBe("1,new,6 2,later,5 3,old3,5");
  });
});
