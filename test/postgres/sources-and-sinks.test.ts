/** Tables as sources and sinks, on a real server. Whole jobs that are killed on their way are in `jobs.test.ts`. */

import type { Source } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";
import { sinkContract, sourceContract } from "fanfold/testing";
import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from "vitest";
import { fineTimeAt } from "../../packages/job/dist/index.js";
import { hasPostgres, PostgresServer } from "./postgres-server.js";
import { partsOf, rowsOf } from "./steps.js";

let server: PostgresServer;

beforeAll(async () => {
  if (!hasPostgres) return;
  server = await PostgresServer.start();
  Object.assign(process.env, server.environment);
});
afterAll(() => server?.remove());

describe.skipIf(!hasPostgres)("a table as a source", () => {
  const people = Array.from({ length: 500 }, (_, n) => ({
    id: n * 3,
    name: n % 7 === 0 ? null : `name ${n}\t\\N\n`,
  }));

  beforeAll(async () => {
    await server.query(`CREATE SCHEMA shop; CREATE TABLE shop."People" (id bigint PRIMARY KEY, name text);
      CREATE TABLE keyless (n int); INSERT INTO keyless SELECT generate_series(1, 3000);
      CREATE TABLE pairs (a int, b text, PRIMARY KEY (a, b)); INSERT INTO pairs SELECT n / 10, 'b' || n FROM generate_series(1, 500) n`);
    await server.query(
      'INSERT INTO shop."People" SELECT * FROM json_to_recordset($1) AS p(id bigint, name text)',
      [JSON.stringify(people)],
    );
  });

  const sources = {
    "by its primary key": { source: postgres({ table: "shop.People", splits: 7 }), records: people },
    "by its pages": {
      source: postgres({ table: "keyless", splits: 4 }),
      records: Array.from({ length: 3_000 }, (_, n) => ({ n: n + 1 })),
    },
    "by a key of two columns": {
      source: postgres({ table: "pairs", splits: 5 }),
      records: Array.from({ length: 500 }, (_, n) => ({ a: Math.floor((n + 1) / 10), b: `b${n + 1}` })),
    },
    "by a column that may be null": {
      source: postgres({ query: 'SELECT name, id FROM shop."People" -- all', splitBy: "name", splits: 3 }),
      records: people.map(({ id, name }) => ({ name, id })),
    },
  } as const;

  for (const [how, { source, records }] of Object.entries(sources)) {
    for (const { name, run } of sourceContract<unknown>({ source, records })) it(`${how}: ${name}`, run);
  }

  it("is cut into as many parts as asked for, each with about as many rows", async () => {
    const parts = await partsOf(sources["by its primary key"].source);
    expect(parts).toHaveLength(7);
    expect(Math.min(...parts.map(({ length }) => length))).toBeGreaterThan(60);
  });

  it("keeps every type exactly", async () => {
    const query = `SELECT 9007199254740993::int8 AS large, 42::int8 AS small, 0.10::numeric AS price, 'NaN'::float8 AS nan,
      date '2026-12-24' AS day, timestamptz '2026-12-24 10:00:00.123456+02' AS at, timestamp '0044-03-15 12:00 BC' AS ides, timestamptz 'infinity' AS never,
      '{{1,NULL},{3,4}}'::int8[] AS matrix, ARRAY['a "b"', 'NULL', NULL, '', 'c,\\d'] AS texts, '[2:3]={5,6}'::int[] AS shifted,
      '{"id": 12345678901234567890, "text": "12345678901234567890", "n": 1.5}'::jsonb AS json, '\\x00ff'::bytea AS bytes, true AS yes, NULL::int AS nothing,
      interval '1 day 2 hours' AS span, ARRAY[date '2026-01-01'] AS days`;
    expect(await rowsOf(postgres({ query }))).toEqual([
      {
        large: 9007199254740993n,
        small: 42,
        price: "0.10",
        nan: Number.NaN,
        day: new Date("2026-12-24"),
        at: fineTimeAt(Date.parse("2026-12-24T08:00:00.123Z"), 456_000),
        ides: new Date("-000043-03-15T12:00:00Z"),
        never: Number.POSITIVE_INFINITY,
        matrix: [
          [1, null],
          [3, 4],
        ],
        texts: ['a "b"', "NULL", null, "", "c,\\d"],
        shifted: [5, 6],
        json: { id: 12345678901234567890n, text: "12345678901234567890", n: 1.5 },
        bytes: new Uint8Array([0, 255]),
        yes: true,
        nothing: null,
        span: "P1DT2H",
        days: [new Date("2026-01-01")],
      },
    ]);
  });

  it("gives declared columns alone, and refuses those of another type before it reads a row", async () => {
    const source = postgres({ table: "shop.People", fields: { id: "bigint", name: "string?" } });
    expect((await rowsOf(source)).slice(0, 2)).toEqual([
      { id: 0n, name: undefined },
      { id: 3n, name: "name 1\t\\N\n" },
    ]);
    await expect(rowsOf(postgres({ table: "shop.People", fields: { name: "number" } }))).rejects.toThrow(
      'the column name is of type text, and the job declares it as "number"',
    );
    await expect(rowsOf(postgres({ table: "shop.People", fields: { name: "string" } }))).rejects.toThrow(
      'the column name is null in a row: declare it with "?"',
    );
  });

  it("gives declared dates, bytes and arrays with their types", async () => {
    await server.query("CREATE DOMAIN positive AS int CHECK (VALUE > 0)");
    const source = postgres({
      query: `SELECT date '2026-12-24' AS day, timestamptz '2026-12-24 10:00:00.123456+02' AS at, '\\x00ff'::bytea AS bytes,
        '{1,9007199254740993}'::int8[] AS ids, ARRAY['a "b"', 'NULL', NULL] AS tags, NULL::date[] AS days,
        ARRAY[timestamp '2026-01-01 12:00'] AS times, '{7}'::positive[] AS sizes, '{{1},{2}}'::int[] AS matrix,
        ARRAY['[1]'::jsonb, 'null'] AS documents, '1 2'::int2vector AS vector`,
      fields: {
        day: "date",
        at: "timestamp",
        bytes: "bytes",
        ids: "bigint[]",
        tags: "string?[]",
        days: "date[]?",
        times: "timestamp[]",
        sizes: "int32[]",
        matrix: "any",
        documents: "any[]",
        vector: "any",
      },
    });
    type Row = typeof source extends Source<infer R> ? R : never;
    expectTypeOf<[Row["day"], Row["ids"], Row["tags"], Row["days"]]>().toEqualTypeOf<
      [Date, bigint[], (string | undefined)[], Date[] | undefined]
    >();
    expect(await rowsOf(source)).toStrictEqual([
      {
        day: new Date("2026-12-24"),
        at: fineTimeAt(Date.parse("2026-12-24T08:00:00.123Z"), 456_000),
        bytes: new Uint8Array([0, 255]),
        ids: [1n, 9007199254740993n],
        tags: ['a "b"', "NULL", undefined],
        days: undefined,
        times: [new Date("2026-01-01T12:00:00Z")],
        sizes: [7],
        matrix: [[1], [2]],
        documents: [[1], null],
        vector: "1 2",
      },
    ]);
  });

  it.each([
    ["now()", "date", 'is of type timestamp with time zone, and the job declares it as "date"'],
    ["date 'infinity'", "date", "has infinity, which is not a Date"],
    ["'{a}'::text", "string[]", 'is of type text, and the job declares it as "string[]"'],
    ["ARRAY['a']", "int32[]", 'is of type text[], and the job declares it as "int32[]"'],
    ["ARRAY[1]", "int32", 'is of type integer[], and the job declares it as "int32"'],
    ["ARRAY[1, NULL]", "int32[]?", 'has null in an array: declare it as "int32?[]"'],
    ["NULL::int[]", "int32?[]", "is null in a row"],
    ["ARRAY[[1]]", "int32[]", "has an array of several dimensions"],
    ["ARRAY[9007199254740993]", "number[]", 'has 9007199254740993, which "number" would round'],
  ] as const)("refuses %s declared as %s", async (value, c, message) => {
    const source = postgres({ query: `SELECT ${value} AS c`, fields: { c } });
    await expect(rowsOf(source)).rejects.toThrow(`the column c ${message}`);
  });

  it("gives every long id as a bigint, and whole decimals where they are declared so", async () => {
    const query = "SELECT 4611686018427388000 AS printed, 9007199254740991 AS safe, 12.00 AS whole";
    expect(await rowsOf(postgres({ query }))).toEqual([
      { printed: 4611686018427388000n, safe: 9007199254740991, whole: "12.00" },
    ]);
    expect(await rowsOf(postgres({ query, fields: { whole: "bigint" } }))).toEqual([{ whole: 12n }]);
  });

  it("is not cut by columns that its primary key only includes", async () => {
    await server.query(`CREATE TABLE covered (id int, note text, PRIMARY KEY (id) INCLUDE (note));
      INSERT INTO covered SELECT generate_series(1, 90)`);
    const parts = await partsOf(postgres({ table: "covered", splits: 3 }));
    expect(parts.map(({ length }) => length)).toEqual([30, 30, 30]);
  });

  it("takes a query that ends in a semicolon", async () => {
    expect(await rowsOf(postgres({ query: "SELECT ';' AS c;\n", splitBy: "c", splits: 2 }))).toEqual([
      { c: ";" },
    ]);
  });

  it("has the run's parameters as settings, whatever they hold", async () => {
    const source = postgres({ query: "SELECT current_setting('fanfold.day') AS day" });
    const day = `'; DROP TABLE pairs; --\\`;
    expect(await rowsOf(source, { day })).toEqual([{ day }]);
  });

  it("takes Temporal values as parameters", async () => {
    const zoned = Temporal.ZonedDateTime.from("2026-10-25T02:10:00.000001+01:00[Europe/Berlin]");
    const params = { zoned, instant: zoned.toInstant(), day: zoned.toPlainDate() };
    const query = `SELECT current_setting('fanfold.zoned')::timestamptz::text AS zoned,
      current_setting('fanfold.instant')::timestamptz::text AS instant, current_setting('fanfold.day')::date::text AS day`;
    const at = "2026-10-25 01:10:00.000001+00";
    expect(await rowsOf(postgres({ query }), params)).toEqual([
      { zoned: at, instant: at, day: "2026-10-25" },
    ]);
  });
});

describe.skipIf(!hasPostgres)("a table as a sink", () => {
  const values = [
    {
      id: 1,
      word: "one\t\\N",
      at: new Date("2026-12-24T10:00:00Z"),
      tags: ["a", 'b "c"', null],
      more: { n: 12345678901234567890n },
    },
    { id: 2, word: null, at: null, tags: [], more: null },
  ];

  beforeAll(async () => {
    await server.query(
      "CREATE TABLE totals (id int, word text, at timestamptz, tags text[], more jsonb, made timestamptz DEFAULT now())",
    );
  });

  const visible = (): Promise<never[]> =>
    rowsOf(postgres({ query: "SELECT id, word, at, tags, more FROM totals ORDER BY id" })) as Promise<
      never[]
    >;
  const contract = {
    sink: postgresSink({ table: "totals" }),
    values,
    visible,
    clear: async () => void (await server.query("DELETE FROM totals")),
  };
  for (const { name, run } of sinkContract<(typeof values)[number]>(contract)) it(name, run);

  const job = { jobName: "job", output: "rows", params: {} };

  it("takes back every date that it gives", async () => {
    const rows = ["-000043-03-15", "0000-01-01", "0001-01-01", "+012026-12-24"].map((day) => ({
      day: new Date(day),
      at: new Date(`${day}T12:00:00.500Z`),
    }));
    const sink = postgresSink({ table: "eras", create: { day: "date", at: "timestamptz" } });
    await sink.prepare({ ...job, jobId: "eras" }, rows);
    await sink.commit({ ...job, jobId: "eras" });
    expect(await rowsOf(postgres({ table: "eras" }))).toEqual(rows);
  });

  it.each([
    ["jsonb[]", '{"[1, 2]","[3, 4]"}', "any"],
    ["json[]", "{[],1,NULL}", "any"],
    ["jsonb[]", '{{1,"null"},{[3],NULL}}', "string"],
    ["float8", "-0", "any"],
    ["real[]", "{-0,0}", "any"],
    ["box[]", "{{(1,1),(0,0);NULL};{(3,3),(2,2);NULL}}", "any"],
  ] as const)("copies the %s %s, read as %s", async (type, text, c) => {
    const table = `copy_${type.replace("[]", "s")}_${c}`;
    const rows = await rowsOf(postgres({ query: `SELECT '${text}'::${type} AS c`, fields: { c } }));
    const sink = postgresSink({ table, create: { c: type } });
    await sink.prepare({ ...job, jobId: table }, rows as never[]);
    await sink.commit({ ...job, jobId: table });
    expect(await server.query(`SELECT c::text FROM ${table}`)).toEqual([{ c: text }]);
  });

  it("is made if there is none, takes arrays, and replaces what is there at the commit", async () => {
    const sink = postgresSink({
      table: "counts",
      create: { word: "text PRIMARY KEY", count: "bigint" },
      columns: ["word", "count"],
      replace: true,
    });
    for (const [jobId, count] of [
      ["first", 1n],
      ["second", 2n],
    ] as const) {
      await sink.check!({ ...job, jobId });
      await sink.prepare({ ...job, jobId }, [["a", count]]);
      await sink.commit({ ...job, jobId });
    }
    expect(await server.query("SELECT * FROM counts")).toEqual([{ word: "a", count: "2" }]);
  });

  it("has only the later job's rows when two jobs replace it at the same time", async () => {
    await server.query("CREATE TABLE latest AS SELECT 0 AS n");
    const sink = postgresSink({ table: "latest", replace: true });
    await sink.prepare({ ...job, jobId: "earlier" }, [{ n: 1 }]);
    const later = sink.prepare({ ...job, jobId: "later" }, [{ n: 2 }]);
    await expect
      .poll(() => server.query("SELECT 1 FROM pg_locks WHERE NOT granted"), { timeout: 30_000 })
      .toHaveLength(1);
    await sink.commit({ ...job, jobId: "earlier" });
    await later;
    await sink.commit({ ...job, jobId: "later" });
    expect(await server.query("SELECT n FROM latest")).toEqual([{ n: 2 }]);
  });

  it("copies JSON exactly as text", async () => {
    await server.query(
      `CREATE TABLE documents AS SELECT d::jsonb FROM unnest('{0.12345678901234567890123,"null","\\"a\\"",NULL}'::text[]) d`,
    );
    const rows = await rowsOf(postgres({ table: "documents", fields: { d: "string?" } }));
    const sink = postgresSink({ table: "copies", create: { d: "jsonb" }, jsonText: ["d"] });
    await sink.prepare({ ...job, jobId: "copies" }, rows as never[]);
    await sink.commit({ ...job, jobId: "copies" });
    const copies = await server.query<{ d: string | null }>("SELECT d::text FROM copies");
    expect(copies.map(({ d }) => d)).toEqual(["0.12345678901234567890123", "null", '"a"', null]);
  });

  it("takes the values of a domain's base type, and keeps a domain's default", async () => {
    await server.query("CREATE DOMAIN note AS jsonb");
    await server.query("CREATE DOMAIN marks AS int[] DEFAULT '{7}'");
    const sink = postgresSink({ table: "noted", create: { note: "note", given: "marks", usual: "marks" } });
    await sink.prepare({ ...job, jobId: "noted" }, [{ note: { a: 1 }, given: [1] }]);
    await sink.commit({ ...job, jobId: "noted" });
    expect(await rowsOf(postgres({ table: "noted" }))).toEqual([{ note: { a: 1 }, given: [1], usual: [7] }]);
  });

  it("names its session for later runs to find, even if the URL has a name", async () => {
    process.env["NAMED_URL"] = `postgres://127.0.0.1:${server.port}/postgres?application_name=reports`;
    const create = { n: "int", session: "text DEFAULT current_setting('application_name')" };
    const sink = postgresSink({ table: "sessions", create, urlFrom: "NAMED_URL" });
    await sink.prepare({ ...job, jobId: "named" }, [{ n: 1 }]);
    await sink.commit({ ...job, jobId: "named" });
    expect(await server.query("SELECT session FROM sessions")).toEqual([
      { session: expect.stringMatching(/^fanfold \w+$/) },
    ]);
  });

  it("names the row and the column that it cannot take, and keeps nothing", async () => {
    const sink = postgresSink({ table: "totals" });
    const refusal = async (rows: readonly Readonly<Record<string, unknown>>[]): Promise<string> => {
      const transaction = { ...job, jobId: `refused-${rows.flatMap(Object.keys).join()}` };
      const error = await Promise.resolve(sink.prepare(transaction, rows)).catch((thrown: Error) => thrown);
      await sink.abort(transaction);
      return String(error);
    };
    expect(await refusal([{ id: 1 }, { id: "two" }])).toContain(
      'invalid input syntax for type integer: "two"; COPY totals, line 2, column id: "two"',
    );
    expect(await refusal([{ id: 1 }, { id: 2, wort: "x" }])).toContain(
      "row 2 for totals: the table totals has no column wort; its columns: id, word, at, tags, more, made",
    );
    expect(await refusal([{ id: 1 }, { id: 2 }, { id: 3, made: new Date() }])).toContain(
      "row 3 for totals: the column made has a default, and the first row left it out",
    );
    expect(await refusal([{ made: new Date() }, { id: 2 }])).toContain(
      "row 2 for totals: the column made has a default, and the first row gave it",
    );
    expect(await refusal([{ word: { a: 1 } }])).toContain("the column word is of type text and cannot take");
    expect(await server.query("SELECT * FROM pg_prepared_xacts")).toEqual([]);
  });

  it("says when somebody has rolled the prepared rows back", async () => {
    const sink = postgresSink({ table: "totals" });
    const transaction = { ...job, jobId: "tampered" };
    await sink.prepare(transaction, [{ id: 1 }]);
    await server.query("ROLLBACK PREPARED 'fanfold:tampered:rows'");
    await expect(sink.commit(transaction)).rejects.toThrow(
      "fanfold:tampered:rows was rolled back by another session, and its rows are lost",
    );
  });
});
