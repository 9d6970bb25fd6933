/** A value reaches its column or its job as it is, or there is a warning or an error. `psql` says what a column holds. */
import { struct } from "fanfold";
import { postgres } from "fanfold/postgres";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { itEach } from "../tags.js";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";
import { collectWarnings, partsOf, rowsOf, write } from "./steps.js";

let server: PostgresServer;
let tables = 0;

beforeAll(async () => {
  if (!hasPostgres) return;
  // Defaults that no value may depend on.
  server = await PostgresServer.start({
    fsync: "off",
    timezone: "Pacific/Chatham",
    datestyle: "SQL,DMY",
    bytea_output: "escape",
    extra_float_digits: "-3",
    array_nulls: "off",
  });
  Object.assign(process.env, server.environment);
  await server.query(`CREATE DOMAIN note AS jsonb; CREATE DOMAIN memo AS note; CREATE DOMAIN price AS numeric(6,2); CREATE DOMAIN cost AS price;
    CREATE DOMAIN day AS date; CREATE DOMAIN birthday AS day; CREATE DOMAIN pair AS int[];
    CREATE TYPE mood AS ENUM ('a b', 'NULL'); CREATE TYPE spot AS (n int, name text)`);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => server?.remove());

function shown(query: string): string {
  const env = {
    PGTZ: "UTC",
    PGDATESTYLE: "ISO",
    PGCLIENTENCODING: "UTF8",
    PGOPTIONS: "-c bytea_output=hex -c extra_float_digits=1 -c array_nulls=on",
  };
  const { status, stdout, stderr } = psql(server.url, query, env);
  expect(status, stderr).toBe(0);
  return stdout.slice(0, -1);
}

/** Writes the value twice, and returns what `psql` shows of it. */
async function stored(type: string, c: unknown, staging = false): Promise<string> {
  tables += 1;
  await write({ table: `t${tables}`, create: { c: type }, staging }, [{ c }, { c }]);
  return shown(`SELECT c FROM t${tables} LIMIT 1`);
}

/** Awkward values of every built-in type that a table can have. `false`: only text keeps it. */
const samples: readonly (readonly [type: string, text: string, isExactAsAny?: false])[] = [
  ["boolean", "f"],
  ["smallint", "-32768"],
  ["integer", "2147483647"],
  ["bigint", "-9223372036854775808"],
  ["oid", "4294967295"],
  ["real", "1.1754944e-38"],
  ["real", "16777216"],
  ["real", "3e10"],
  ["float8", "0.30000000000000004"],
  ["float8", "-Infinity"],
  ["float8", "1.2345678901234567e19"],
  ["numeric", "123456789012345678901234567890.1000"],
  ["numeric", "NaN"],
  ["money", "-92233720368547758.08"],
  ["text", "a\t\\N\r\n\\.\n😀\b"],
  ["text", ""],
  ["varchar(3)", "ä😀 "],
  ["char(3)", "a"],
  ['"char"', "\\303"],
  ["name", "x"],
  ["bytea", "\\x005cff"],
  ["date", "4713-01-01 BC"],
  ["date", "infinity"],
  ["timestamp", "0099-12-31 23:59:59.999"],
  ["timestamptz", "1883-11-18 12:00+05:45"],
  ["timestamptz", "2026-01-01 00:00:00.000001+00"],
  ["time", "24:00"],
  ["timetz", "01:02:03.456789-03:30"],
  ["interval", "-1 mon +2 days -00:00:00.000001"],
  ["json", '{"b":1,"a":["\\u0000whole:7",12345678901234567890]}'],
  ["jsonb", '{"__proto__": 1e40, "n": 0.1}'],
  ["jsonb", '"5"'],
  ["jsonb", "0.12345678901234567890", false],
  ["json", "[1e400]", false],
  ["jsonpath", "$.a[*] ? (@ > 1)"],
  ["xml", "<a>\t</a>"],
  ["uuid", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"],
  ["inet", "::1/64"],
  ["cidr", "10.1/16"],
  ["macaddr", "08:00:2b:01:02:03"],
  ["macaddr8", "08:00:2b:01:02:03:04:05"],
  ["bit(3)", "010"],
  ["varbit", "0010"],
  ["point", "(0.1,2)"],
  ["line", "{1,2,3}"],
  ["lseg", "(0,0),(1,1)"],
  ["box", "(1,1),(0,0)"],
  ["path", "[(0,0),(1,1)]"],
  ["polygon", "((0,0),(1,1),(1,0))"],
  ["circle", "<(0,0),0.1>"],
  ["tsvector", "'a b':1A"],
  ["tsquery", "a & !b"],
  ["int4range", "empty"],
  ["numrange", "(,1.50]"],
  ["tstzrange", "[2026-01-01 00:00:00.000001+01,)"],
  ["daterange", "[2026-01-02,2026-03-04]"],
  ["pg_lsn", "16/B374D848"],
  ["tid", "(1,2)"],
  ["xid", "7"],
  ["regclass", "pg_class"],
  ["mood", "NULL"],
  ["spot", '(,"a,""b""")'],
  ["memo", '"5"'],
  ["cost", "1.5"],
  ["birthday", "2026-03-08"],
  ["pair", "{1,2}"],
];

describe.skipIf(!hasPostgres)("a column that is read and written again", () => {
  itEach(
    samples.map(([type, text, isExact]) => ({ type, text, isExact })),
    ({ type }) => !["numeric", "timestamptz", "jsonb", "bytea"].includes(type),
  )("keeps the $type $text, alone and in an array", async ({ type, text, isExact }) => {
    const value = `$$${text}$$::${type}`;
    const query = `SELECT ${value} AS one, ARRAY[${value}, NULL::${type}] AS many`;
    for (const declared of ["any", "string"] as const) {
      const warnings = collectWarnings();
      const rows = await rowsOf(postgres({ query, fields: { one: declared, many: declared } }));
      if (declared === "any" && isExact === false) {
        expect(warnings).toEqual(
          ["one", "many"].map((name) => expect.stringMatching(`column ${name} .* declare it as "string"`)),
        );
        continue;
      }
      const table = `copy${++tables}`;
      const jsonText = declared === "string" && /^(?:jsonb?|memo)$/.test(type) ? ["one"] : [];
      await write(
        { table, create: { one: type, many: `${type}[]` }, jsonText, staging: declared === "string" },
        rows,
      );
      expect(shown(`TABLE ${table}`), declared).toBe(shown(query));
      expect(warnings).toEqual([]);
    }
  });
});

describe.skipIf(!hasPostgres)("a value that is written", () => {
  const noon = new Date("2026-03-08T12:00:00.250Z");

  it.each<readonly [string, unknown, string]>([
    ["date", new Date("2026-03-08"), "2026-03-08"],
    ["date", "2026-03-08T00:00:00+01:00", "2026-03-08"],
    ["timestamp", noon, "2026-03-08 12:00:00.25"],
    ["timestamp", "2026-03-08T12:00:00Z", "2026-03-08 12:00:00"],
    ["timestamptz(2)", noon, "2026-03-08 12:00:00.25+00"],
    ["numeric(6,2)", 0.1 + 0.2, "0.30"],
    ["numeric(6,2)", "1.2500", "1.25"],
    ["numeric(20,2)", 123456789012345.5, "123456789012345.50"],
    ["numeric", 1e21, "1000000000000000000000"],
    ["float8", 2n ** 60n, "1.152921504606847e+18"],
    ["real", 0.1, "0.1"],
    ["text", noon, "2026-03-08T12:00:00.250Z"],
    // biome-ignore lint/suspicious/noSparseArray: a hole is the case
    ["int[]", [1, , 3], "{1,NULL,3}"],
    ["jsonb", { n: Number.NaN, far: -1 / 0, none: undefined }, '{"n": "NaN", "far": "-Infinity"}'],
    [
      "json",
      [new Map([["a", 1n]]), new Set([1]), Buffer.from("hi"), new Float32Array([1.5]), noon],
      '[[["a",1]],[1],"aGk=",[1.5],"2026-03-08T12:00:00.250Z"]',
    ],
    ["memo[]", ["5", { a: 1 }], '{"\\"5\\"","{\\"a\\": 1}"}'],
  ])("to %s as %o is stored as %s, without a warning", async (type, value, text) => {
    const warnings = collectWarnings();
    expect(await stored(type, value)).toBe(text);
    expect(warnings).toEqual([]);
  });

  it.each<readonly [string, unknown, string, string]>([
    ["numeric(6,2)", 1.005, "1.01", "keeps 2 decimal places"],
    ["numeric(6,2)", 1e-7, "0.00", "keeps 2 decimal places"],
    ["numeric(20,2)", 1234567890123.456, "1234567890123.46", "keeps 2 decimal places"],
    ["cost[]", ["1.239"], "{1.24}", "keeps 2 decimal places"],
    ["money", 0.125, "$0.13", "keeps 2 decimal places"],
    ["real", 16777217, "1.6777216e+07", "rounds 16777217 to 16777216"],
    ["float8", "9007199254740993", "9.007199254740992e+15", "rounds 9007199254740993"],
    ["bigint", 2 ** 60, "1152921504606847000", "compute it as a bigint"],
    ["date", "2026-03-08T23:30:00-08:00", "2026-03-08", "drops the time of day"],
    ["date", "03/08/2026", "2026-08-03", "DateStyle"],
    ["date", 260308, "2026-03-08", "reads the number 260308"],
    ["timestamp", "2026-03-08T12:00:00+02:00", "2026-03-08 12:00:00", "has no time zone"],
    ["time", "12:00 PST", "12:00:00", "has no time zone"],
    ["timestamptz(0)", noon, "2026-03-08 12:00:00+00", "keeps 0 digits of a second"],
    [
      "timestamptz",
      "2026-03-08 12:00:00.1234567Z",
      "2026-03-08 12:00:00.123457+00",
      "keeps 6 digits of a second",
    ],
    ["varchar(2)", "ab  ", "ab", "drops the spaces"],
    ["text", new Uint8Array([104, 105]), "\\x6869", "gets bytes as hexadecimal text"],
    ["bytea", "a\\\\b", "\\x615c62", "backslashes"],
    ["bytea", 12, "\\x3132", "stores the characters"],
    ["jsonb", '{"a":1}', '"{\\"a\\":1}"', "jsonText"],
  ])("to %s as %o is stored as %s, with one warning", async (type, value, text, warning) => {
    const warnings = collectWarnings();
    expect(await stored(type, value, true)).toBe(text);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
  });

  it.each<readonly [string, unknown, string]>([
    ["date", new Date("2026-03-07T23:00:00Z"), "has a time of day"],
    ["birthday[]", [noon], "has a time of day"],
    ["float8", 2n ** 53n + 1n, "without rounding it"],
    ["real[]", [16777217n], "without rounding it"],
    ["oid", -1, "negative"],
    ["text", "😀".slice(0, 1), "surrogate"],
    ["text", "a\0b", "NUL character"],
    ["name", "ä".repeat(32), "more than 63 bytes"],
    ['"char"', "yes", "more than 1 bytes"],
    ["int[]", [[], []], "empty array within an array"],
    ["integer", 1.5, 'invalid input syntax for type integer: "1.5"'],
    ["jsonb", { later: Promise.resolve(1) }, "promise"],
  ])("to %s as %o is refused", async (type, value, message) => {
    await expect(stored(type, value)).rejects.toThrow(message);
  });

  it("is refused as a row if it has no fields, and gives no inherited property to a column", async () => {
    const options = { table: "odd", create: { n: "int", constructor: "text" } };
    await expect(write(options, [new Map([["n", 1]])])).rejects.toThrow("not of type Map");
    await write(options, [{ n: 1 }]);
    expect(shown('SELECT n, "constructor" IS NULL FROM odd')).toBe("1|t");
  });
});

describe.skipIf(!hasPostgres)("a source", () => {
  it("gives days, times with microseconds, and Temporal values", async () => {
    const warnings = collectWarnings();
    const query = `SELECT at, day, at AS instant, day AS plain, ARRAY[day] AS list, jsonb_build_object('at', at, 'day', day) AS parts
      FROM (VALUES (timestamptz '2026-01-01 00:00:00.001999Z', date '2026-03-02')) AS t (at, day)`;
    const parts = struct({ at: "instant", day: "date" });
    const fields = {
      at: "timestamp",
      day: "date",
      instant: "instant",
      plain: "plain_date",
      list: "plain_date[]",
      parts,
    } as const;
    const shown = (value: unknown): unknown =>
      value instanceof Date
        ? `Date ${String(value).length === 10 ? value : value.toISOString()}`
        : Symbol.toStringTag in Object(value)
          ? `${Reflect.get(Object(value), Symbol.toStringTag)} ${value}`
          : Object.values(Object(value)).map(shown);
    const [at, day] = ["2026-01-01T00:00:00.001999Z", "2026-03-02"];
    const [instant, plain] = [`Temporal.Instant ${at}`, `Temporal.PlainDate ${day}`];
    expect(shown(await rowsOf(postgres({ query, fields })))).toEqual([
      [`Date ${at}`, `Date ${day}`, instant, plain, [plain], [instant, `Date ${day}`]],
    ]);
    expect(warnings).toEqual([]);
  });

  it("keeps all digits of exact times and decimals", async () => {
    const query = `SELECT at, at AS nanos, ARRAY[at] AS list, (extract(epoch FROM at) * 1000000)::bigint AS micros, 12345678901234567890.5 AS price
      FROM (VALUES (timestamptz '1969-12-31 23:59:58.00199Z')) AS t (at)`;
    const fields = {
      at: "timestamp_us",
      nanos: "timestamp_ns",
      list: "timestamp_us[]",
      micros: "bigint",
      price: "decimal(30,2)",
    } as const;
    expect(await rowsOf(postgres({ query, fields }))).toEqual([
      {
        at: -1998010n,
        nanos: -1998010000n,
        list: [-1998010n],
        micros: -1998010n,
        price: "12345678901234567890.50",
      },
    ]);
    await expect(rowsOf(postgres({ query, fields: { price: "decimal(30,0)" } }))).rejects.toThrow(
      "cannot hold",
    );
  });

  it("gives VALUE_CHANGED for lost array bounds, and refuses a number that would become infinite", async () => {
    const warnings = collectWarnings();
    await rowsOf(postgres({ query: "SELECT '[0:0]={1}'::int[] AS c", fields: { c: "int32[]" } }));
    expect(warnings).toEqual([expect.stringContaining("first index is not 1")]);
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("[VALUE_CHANGED]"));
    await expect(
      rowsOf(postgres({ query: "SELECT 1e400 + 0.5 AS c", fields: { c: "number" } })),
    ).rejects.toThrow("would round");
  });

  it.each([
    [{ query: "SELECT n, random() AS k FROM numbers" }, 900, "random()"],
    [
      { query: "SELECT n, n AS k FROM numbers ORDER BY md5(clock_timestamp()::text) LIMIT 300;" },
      300,
      "clock_timestamp()",
    ],
    [{ table: "lottery" }, 900, "random()"],
    [{ query: "SELECT n, n AS k FROM numbers TABLESAMPLE BERNOULLI (100)" }, 900, "TABLESAMPLE"],
    [{ query: "SELECT n, n AS k FROM numbers LIMIT 300" }, 300, "LIMIT without ORDER BY"],
  ])("reads %o by one task, because each part would see other rows", async (relation, count, cause) => {
    await server.query(`CREATE TABLE IF NOT EXISTS numbers AS SELECT generate_series(1, 900) AS n;
      CREATE OR REPLACE VIEW lottery AS SELECT n, random() AS k FROM numbers`);
    const warnings = collectWarnings();
    const parts = await partsOf(postgres({ ...relation, splitBy: "k", splits: 4, fields: { n: "int32" } }));
    expect(parts.map((rows) => new Set(rows.map((row) => JSON.stringify(row))).size)).toEqual([count]);
    expect(warnings).toEqual([expect.stringMatching(/splitBy "k" is ignored/)]);
    expect(warnings[0]).toContain(cause);
  });

  it("still splits a query whose LIMIT has an order", async () => {
    await server.query("CREATE TABLE ranked AS SELECT generate_series(1, 900) AS n");
    const query = "SELECT n FROM ranked ORDER BY n DESC LIMIT 300";
    expect(await partsOf(postgres({ query, splitBy: "n", splits: 3 }))).toHaveLength(3);
  });

  it("still splits a query that only mentions a volatile function in text", async () => {
    const query = "SELECT n, lower('random()' || n) FROM generate_series(1, 900) n";
    expect(await partsOf(postgres({ query, splitBy: "n", splits: 3 }))).toHaveLength(3);
  });
});
