/** The server leaves out rows and columns of a table, and the results stay those of JavaScript. `FANFOLD_SEEDS=0-500` runs other seeds. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { defineSource, from, type Source } from "fanfold";
import { postgres } from "fanfold/postgres";
import pg from "pg";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { comparisons, type FieldCondition } from "../../packages/job/dist/index.js";
import { mayMeet } from "../../packages/postgres/dist/source/column-conditions.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";
import { rowsOf } from "./steps.js";

type Row = Readonly<Record<string, unknown>>;
type Filter = (row: Row) => boolean;

interface Kind {
  readonly type: string;
  /** Texts for the server. */
  readonly values: readonly string[];
  /** JavaScript expressions. */
  readonly constants: readonly string[];
  readonly declared: readonly string[];
}

const words = (text: string): string[] => text.split(" ");
const whole = words("-1 0 1 2 0.5 -0.5 1.5 1n 0n 9007199254740992 9007199254740993n 1e30 -1e30 1e999");
const fractions = words(
  "-1 0 1 0.1 0.10000000149011612 0.3 0.30000000000000004 16777216 5e-324 1e-45 1.7976931348623157e308 1n",
);
const texts = ["", "a", "A", "a ", "b", "B", "ä", "a\u0308", "5", "it's", "\\", "a\tb", "\uffee", "😀"];
const textConstants = [...texts, "\0"].map((text) => JSON.stringify(text));
const times = [
  "1969-12-31 23:59:59.9995",
  "1970-01-01",
  "2026-03-01",
  "2026-03-01 00:00:00.0005",
  "2026-03-01 23:30",
  "2026-03-02",
];
const timeConstants = [
  -1, 0, 1, 1772323199999, 1772323200000, 1772323200001, 1772407800000, 1772409600000, 8e15, -8e15,
].map((ms) => `new Date(${ms})`);
const uuids = ["00000000-0000-0000-0000-00000000000a", "f0000000-0000-0000-0000-000000000000"];

const kinds: Readonly<Record<string, Kind>> = {
  small: {
    type: "smallint",
    values: words("-1 0 1 2"),
    constants: whole,
    declared: words("int32 number bigint string"),
  },
  large: {
    type: "bigint",
    values: words("-1 0 1 9007199254740992 9007199254740993"),
    constants: whole,
    declared: words("bigint bigint number int32"),
  },
  single: {
    type: "real",
    values: words("-1 -0 0.1 0.3 1e-45 16777217 NaN Infinity"),
    constants: fractions,
    declared: words("number float32"),
  },
  double: {
    type: "float8",
    values: words("-0 0.1 0.3 0.30000000000000004 5e-324 NaN -Infinity"),
    constants: fractions,
    declared: ["number"],
  },
  exact: {
    type: "numeric",
    values: words("0 1e-400 0.1 0.099999999999999999999 0.300000000000000000001 1 NaN"),
    constants: fractions,
    declared: words("number number string decimal(9,2)"),
  },
  plain: { type: "text", values: texts, constants: textConstants, declared: ["string"] },
  sorted: {
    type: 'varchar(9) COLLATE "en-x-icu"',
    values: texts,
    constants: textConstants,
    declared: ["string"],
  },
  loose: { type: "text COLLATE loose", values: texts, constants: textConstants, declared: ["string"] },
  padded: { type: "char(4)", values: texts, constants: textConstants, declared: ["string"] },
  key: {
    type: "uuid",
    values: uuids,
    constants: [...uuids, uuids[0]!.toUpperCase(), "a"].map((text) => `"${text}"`),
    declared: ["string"],
  },
  flag: {
    type: "boolean",
    values: ["t", "f"],
    constants: words('true false "t" 1'),
    declared: words("boolean string"),
  },
  day: {
    type: "date",
    values: [...times, "0044-03-15 BC"],
    constants: timeConstants,
    declared: words("date timestamp"),
  },
  local: {
    type: "timestamp",
    values: [...times, "infinity"],
    constants: timeConstants,
    declared: words("timestamp timestamp_us"),
  },
  zoned: {
    type: "timestamptz",
    values: times.map((time) => `${time}+00`),
    constants: timeConstants,
    declared: ["timestamp"],
  },
  json: {
    type: "jsonb",
    values: ["1", '"a"', "[]", '{"valueOf": 1, "toString": 1}'],
    constants: whole,
    declared: ["any"],
  },
};

function randomTerm(draws: Draws, names: readonly string[]): string {
  const name = draws.pick(names);
  const constant = draws.pick(kinds[draws.oneIn(8) ? draws.pick(Object.keys(kinds)) : name]!.constants);
  if (draws.oneIn(12))
    return draws.pick([`r.${name}`, `r.${name} != null`, `(r.${name} < ${constant} || r.id > 9)`]);
  const sides = [`r.${name}`, constant];
  return (draws.oneIn(4) ? sides.toReversed() : sides).join(` ${draws.pick(words("=== == < <= > >="))} `);
}

const anyComparison = {
  ignoreWarnings: ["TYPES_MIXED", "TEXT_AS_NUMBER", "BIGINT_AS_NUMBER", "DATE_AS_TEXT", "OBJECTS_COMPARED"],
} as const;
const filterOf = (body: string): Filter => new Function(`return (r) => ${body}`)();
const byId = (rows: readonly Row[]): Row[] => rows.toSorted((a, b) => Number(a["id"]) - Number(b["id"]));
const outcomeOf = (rows: Promise<readonly Row[]>): Promise<Row[] | "fails"> => rows.then(byId, () => "fails");

describe.skipIf(!hasPostgres)("a filter on a table", () => {
  let server: PostgresServer;
  const queries = vi.spyOn(pg.Client.prototype, "query");
  /** Returns the statement of the last read, and the number of rows that the server sent. */
  const lastCopy = (): { readonly text: string; readonly rowCount: number } =>
    queries.mock.calls
      .map(([query]) => query as never as ReturnType<typeof lastCopy>)
      .findLast(({ text }) => text?.startsWith("COPY"))!;

  beforeAll(async () => {
    server = await PostgresServer.start(
      { fsync: "off", timezone: "Asia/Tokyo" },
      { "pg_hba.conf": "host all all 127.0.0.1/32 trust\n" },
    );
    Object.assign(process.env, server.environment);
    await server.query(`CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
      CREATE TABLE orders (id int PRIMARY KEY, note text, at timestamptz NOT NULL);
      INSERT INTO orders SELECT n, nullif('n' || n, 'n7'), timestamptz '2026-01-01 00:00+00' + n * interval '1 hour' FROM generate_series(1, 5000) n; ANALYZE`);
  });
  afterAll(() => server.remove());
  afterEach(() => void vi.unstubAllEnvs());

  it.each(seeds({ sample: 8, full: 500 }))(
    "keeps the rows of JavaScript, with and without the server's help: seed %i",
    async (seed) => {
      const [draws, table] = [new Draws(seed), `random_${seed}`];
      const names = draws.some(Object.keys(kinds), 1, 3);
      const hasNulls = !draws.oneIn(3);
      const rows = Array.from({ length: 40 }, (_, id) => ({
        id: `${id}`,
        ...Object.fromEntries(
          names.map((name) => [name, hasNulls && draws.oneIn(8) ? null : draws.pick(kinds[name]!.values)]),
        ),
      }));
      await server.query(
        `CREATE TABLE ${table} (id int PRIMARY KEY, ${names.map((name) => `"${name}" ${kinds[name]!.type}`)})`,
      );
      await server.query(
        `INSERT INTO ${table} SELECT id, ${names.map((name) => `"${name}"::${kinds[name]!.type.split(" ")[0]}`)}
       FROM json_to_recordset($1) AS given (id int, ${names.map((name) => `"${name}" text`)})`,
        [JSON.stringify(rows)],
      );
      for (let round = 0; round < 6; round += 1) {
        const declared = names.map((name) => [
          name,
          draws.pick(kinds[name]!.declared) + (draws.oneIn(hasNulls ? 8 : 2) ? "" : "?"),
        ]);
        const fields = draws.oneIn(2) ? undefined : { id: "int32", ...Object.fromEntries(declared) };
        const source: Source<Row> = postgres({ table, ...(fields && { fields }) });
        const bodies = Array.from({ length: draws.oneIn(4) ? 2 : 1 }, () =>
          Array.from({ length: draws.oneIn(3) ? 2 : 1 }, () => randomTerm(draws, names)).join(" && "),
        );
        const filters = bodies.map(filterOf);
        const expected = await outcomeOf(
          rowsOf(source).then((all) => (all as Row[]).filter((row) => filters.every((keeps) => keeps(row)))),
        );
        for (const off of ["", "skip-data"]) {
          vi.stubEnv("FANFOLD_OFF", off);
          const chain = filters.reduce((rest, keeps) => rest.filter(keeps), from(source));
          const found = await outcomeOf(chain.toArray(anyComparison));
          expect(found, JSON.stringify({ off, bodies, fields, sql: lastCopy().text })).toEqual(expected);
        }
      }
    },
  );

  it.each(Object.entries(kinds))(
    "misses no value with any constant of its column: %s",
    async (name, { type, values, constants }) => {
      const table = `all_${name}`;
      await server.query(`CREATE TABLE ${table} (id serial, value ${type})`);
      for (const value of values) await server.query(`INSERT INTO ${table} (value) VALUES ($1)`, [value]);
      const [column] = await server.query(`SELECT pg_typeof(value)::oid::int AS id FROM ${table} LIMIT 1`);
      const resolved = { id: column!["id"], name: type, modifier: -1, delimiter: "," };
      // The planner passes on no text with such characters.
      const tried = constants
        .filter((text) => !/[\ud800-\uffff]/.test(text))
        .flatMap((text) => comparisons.map((is) => ({ text, is })));
      const declared = ({ exact: "number", single: "float32" } as const)[name];
      for (const as of new Set([undefined, declared])) {
        const rows = byId(
          (await rowsOf(postgres({ table, ...(as && { fields: { id: "int32", value: as } }) }))) as Row[],
        );
        const terms = tried.map(({ text, is }) => {
          const given = filterOf(text)({}) as unknown;
          const [type, value] = given instanceof Date ? ["time", given.getTime()] : [typeof given, given];
          const condition = { field: "value", is, type, value: String(value) } as FieldCondition;
          const spec = as && { name: "value", type: as, isOptional: false };
          return mayMeet({ name: "value", type: resolved, ...(spec && { spec }) }, condition) ?? "true";
        });
        const sent = await server.query(`SELECT ARRAY[${terms}] AS meets FROM ${table} ORDER BY id`);
        const missed = tried.flatMap(({ text, is }, n) =>
          rows
            .filter((row, at) => !sent[at]!["meets"][n] && filterOf(`r.value ${is.slice(0, 2)} ${text}`)(row))
            .map((row) => [row, terms[n]]),
        );
        expect(missed).toEqual([]);
      }
    },
  );

  const orders = postgres<{ id: number; note: string; at: Date }>({ table: "orders" });

  it.each([
    ["r.id > 4990", 10],
    ["r.note != null && r.id >= 10n && 12.5 > r.id", 3],
    ['r.note === "n12"', 1],
    ['r.note < "n10"', 2],
    ['r.at < new Date("2026-01-01T02:30Z")', 2],
    ["r.id > 4990 || r.id < 0", 5_000],
  ])("fetches few rows: %s", async (body, fetched) => {
    await from(orders).filter(filterOf(body)).toArray(anyComparison);
    expect(lastCopy().rowCount).toBe(fetched);
  });

  it("uses an index, fetches only the columns in use, and can be switched off", async () => {
    const declared = from(postgres({ table: "orders", fields: { id: "int32", note: "string?" } }));
    expect(await declared.filter(({ id }) => id === 7).toArray()).toEqual([{ id: 7, note: undefined }]);
    const plan = await server.query(`EXPLAIN ${/^COPY \((.*)\) TO STDOUT$/.exec(lastCopy().text)![1]}`);
    expect(JSON.stringify(plan)).toContain("orders_pkey");

    expect(await from(orders).count()).toBe(5_000);
    const notes = from(orders)
      .filter(({ id }) => id < 3)
      .map(({ note }) => note);
    expect(await notes.toArray()).toEqual(["n1", "n2"]);
    expect(lastCopy().text).toContain('SELECT "id", "note" FROM');
    vi.stubEnv("FANFOLD_OFF", "skip-data,prune-fields");
    expect(await notes.toArray()).toEqual(["n1", "n2"]);
    expect([lastCopy().rowCount, lastCopy().text]).toEqual([5_000, expect.stringContaining('"at"')]);
  });

  it("keeps a null that is less than 1, and the rows on which the filter or a declared type fails", async () => {
    await server.query(`CREATE TABLE odd (id int, n int, doc jsonb, large bigint, price numeric, at timestamp);
      INSERT INTO odd VALUES (1, NULL, '{"valueOf": 1, "toString": 1}', 9007199254740993, 0.001, 'infinity'), (2, 5, '1', 1, 1, now())`);
    const countOf = (body: string, fields?: Row): Promise<number> =>
      from(postgres({ table: "odd", ...(fields && { fields }) }))
        .filter(filterOf(body))
        .count(anyComparison);
    expect([await countOf("r.n < 1"), lastCopy().rowCount]).toEqual([1, 1]);
    for (const body of ["r.doc > 0 && r.id === 2", "(r.doc > 0 || r.n) && r.id === 2"])
      await expect(countOf(body)).rejects.toThrow("primitive");
    for (const more of [
      { large: "int32" },
      { large: "number" },
      { price: "decimal(9,2)" },
      { price: "bigint" },
      { at: "timestamp" },
    ])
      await expect(countOf("r.id === 2", { id: "int32", ...more })).rejects.toThrow(
        `the column ${Object.keys(more)} has`,
      );
  });

  it("sends comparisons of Temporal values", async () => {
    const rows = from(postgres({ table: "orders", fields: { id: "int32", at: "instant" } }));
    const early = rows.filter(filterOf('Temporal.Instant.compare(r.at, "2026-01-01T03:00Z") < 0'));
    expect([await early.count(), lastCopy().rowCount]).toEqual([2, 3]);
  });

  it("fetches everything if bad records are skipped", async () => {
    await from(orders)
      .filter(({ id }) => id > 4990)
      .count({ skipBadRecords: 1 });
    expect([lastCopy().rowCount, lastCopy().text]).toEqual([5_000, expect.stringContaining('"at"')]);
  });

  it("compares no texts in a database with another encoding", async () => {
    await server.query("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
    psql(server.url.replace(/postgres$/, "latin"), "CREATE TABLE names AS SELECT 'a' AS name");
    vi.stubEnv("PGDATABASE", "latin");
    expect(
      await from(postgres({ table: "names" }))
        .filter(filterOf('r.name < "€"'))
        .count(),
    ).toBe(1);
  });

  it("still reports a null in a required field, and a misspelled field", async () => {
    const required = from(postgres({ table: "orders", fields: { id: "int32", note: "string" } }));
    await expect(required.filter(({ id }) => id > 4990).count()).rejects.toThrow(
      "the column note is null in a row",
    );
    await server.query(`CREATE TABLE parent (id int NOT NULL, n int NOT NULL); CREATE TABLE child () INHERITS (parent);
      DO $$ BEGIN ALTER TABLE child ALTER n DROP NOT NULL; INSERT INTO child VALUES (1, NULL); END $$`);
    const inherited = from(postgres({ table: "parent", fields: { id: "int32", n: "int32" } }));
    await expect(inherited.filter(({ id }) => id > 5).count()).rejects.toThrow(
      "the column n is null in a row",
    );
    await expect(from(orders).filter(filterOf("r.noet > 1 && r.id < 0")).count()).rejects.toThrow(
      'Did you mean "note"',
    );
  });

  it("leaves a view's own conditions first, and tells a source that wraps the table nothing", async () => {
    await server.query(`CREATE TABLE cells AS SELECT unnest('{1,x,7}'::text[]) cell;
      CREATE VIEW numbers AS SELECT cell::int AS n FROM cells WHERE lower(lower(lower(lower(cell)))) <> 'x'`);
    expect(
      await from(postgres<{ n: number }>({ table: "numbers" }))
        .filter(({ n }) => n === 7)
        .toArray(),
    ).toEqual([{ n: 7 }]);
    const negated = defineSource({
      name: "negated",
      splits: (context) => orders.reader.splits!(context),
      async *read(split, context) {
        for await (const row of orders.reader.read!(split, context))
          yield { id: -(row as { id: number }).id };
      },
    });
    expect(
      await from(negated)
        .filter(({ id }) => id < -4990)
        .count(),
    ).toBe(10);
  });

  it("is explained and applied in each split of a job, unless the job stores the table's rows", async () => {
    const cwd = tempFolder();
    const jobWith = (
      rest: string,
    ): string => `import { from } from "fanfold"; import { postgres } from "fanfold/postgres";
      export default from(postgres({ table: "orders", splits: 3 })).filter((row) => row.id > 1000 && row.id <= 4000)${rest};`;
    writeFileSync(join(cwd, "job.ts"), jobWith('.select("id")'));
    writeFileSync(join(cwd, "sorted.ts"), jobWith('.orderBy("note")'));
    const options = { cwd, env: server.environment };
    expect((await fanfold(["explain", "job.ts"], options)).stdout).toContain(
      "skip data without id > 1000 and id <= 4000",
    );
    expect((await fanfold(["explain", "sorted.ts"], options)).stdout).toMatch(
      /^(?!.*skip data).*stored rows/s,
    );
    expect((await fanfold(["run", "job.ts", "--out", "out"], options)).exitCode).toBe(0);
    const ids = (await from<Row>(join(cwd, "out")).toArray()).map(({ id }) => id as number);
    expect(ids.sort((a, b) => a - b)).toEqual(Array.from({ length: 3_000 }, (_, n) => n + 1_001));
  });
});
