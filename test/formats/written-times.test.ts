/** Other programs read the days and times of every writer and sink with the same type and every digit. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  arrow,
  csv,
  delta,
  from,
  inFolders,
  jsonLines,
  list,
  mapOf,
  parquet,
  range,
  struct,
  type Writer,
} from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { postgresSink } from "fanfold/postgres";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { dayAt, fineTimeAt } from "../../packages/job/src/index.js";
import { canTestPyiceberg } from "../iceberg/oracles.js";
import { testCatalog } from "../iceberg/test-catalog.js";
import { Project } from "../loading/project.js";
import { hasPostgres, PostgresServer, psql } from "../postgres/postgres-server.js";

const folder = temporaryFolder();
let paths = 0;
const newPath = (name = ""): string => join(folder, `${paths++}${name}`);
const quiet = { onWarning: (): void => undefined };
const append = { ...quiet, mode: "append" } as const;

const day = dayAt(Date.UTC(2026, 2, 2));
const millis = new Date("2026-03-02T10:00:00.123Z");
const micros = fineTimeAt(Date.parse("1969-12-31T23:59:59.999Z"), 999_000);
const nanos = fineTimeAt(millis.getTime(), 456_789);
const plainDate = Temporal.PlainDate.from("2026-03-03");
const instant = Temporal.Instant.from("2026-03-02T10:00:00.000001Z");
const zoned = Temporal.ZonedDateTime.from("2026-10-25T02:10+01:00[Europe/Berlin]");
const local = Temporal.PlainDateTime.from("2026-03-02T10:00:00.000002");

/** Gives the types that a column has in the files of an output, and its distinct values as sorted texts. */
const leavesIn = pythonAnswers<readonly [path: string, format: string], Record<string, string[]>>(`
import glob, deltalake, pyarrow as pa, pyarrow.compute as pc, pyarrow.feather, pyarrow.parquet as pq
def leaves(name, column):
    kind = column.type
    if pa.types.is_struct(kind): return [leaf for part in kind for leaf in leaves(f"{name}.{part.name}", pc.struct_field(column, part.name))]
    if pa.types.is_map(kind): return leaves(name, column.items)
    if pa.types.is_list(kind): return leaves(name, column.flatten())
    return [(name, column.drop_null())] if pa.types.is_temporal(kind) else []
def answer(request):
    path, format = request
    if format == "delta": tables = [deltalake.DeltaTable(path).to_pyarrow_table()]
    else:
        read = pa.feather.read_table if format == "arrow" else lambda each: pq.read_table(each, partitioning=None)
        tables = [read(each) for each in glob.glob(f"{path}/**/part-*", recursive=True)]
    types, texts = {}, {}
    for table in tables:
        for top in table.column_names:
            for name, column in leaves(top, table[top].combine_chunks()):
                types.setdefault(name, set()).add(str(column.type))
                texts.setdefault(name, set()).update(column.unique().cast(pa.string()).to_pylist())
    return {name: sorted(types[name]) + sorted(texts[name]) for name in types}`);

async function written(rows: readonly object[], writer: Writer, format = "parquet") {
  const path = newPath();
  await from(rows).save(path, writer, quiet);
  return leavesIn([path, format]);
}

const [ms, us, ns] = ["ms", "us", "ns"].map((unit) => `timestamp[${unit}, tz=UTC]`);
const date = "date32[day]";
const inMicros = ["1969-12-31 23:59:59.999999Z", "2026-03-02 10:00:00.123000Z"];

describe.runIf(hasPython(["pyarrow", "deltalake"], "written times"))("with pyarrow and deltalake", () => {
  const formats = Object.entries<(options?: object) => Writer>({ parquet, arrow });

  it.each(formats)("%s takes the type of an undeclared column from its values", async (name, format) => {
    const columns = {
      days: [day, plainDate],
      mixed: [day, new Date(Date.UTC(2026, 2, 4))],
      micros: [millis, micros],
      nanos: [day, nanos],
      instants: [instant, zoned],
      local: [plainDate, local],
    };
    const wanted = {
      days: [date, "2026-03-02", "2026-03-03"],
      mixed: [ms, "2026-03-02 00:00:00.000Z", "2026-03-04 00:00:00.000Z"],
      micros: [us, ...inMicros],
      nanos: [ns, "2026-03-02 00:00:00.000000000Z", "2026-03-02 10:00:00.123456789Z"],
      instants: [ns, "2026-03-02 10:00:00.000001000Z", "2026-10-25 01:10:00.000000000Z"],
      local: ["timestamp[us]", "2026-03-02 10:00:00.000002", "2026-03-03 00:00:00.000000"],
    };
    const rows = [0, 1].map((n) =>
      Object.fromEntries(Object.entries(columns).map(([key, each]) => [key, each[n]])),
    );
    for (const writer of [format(), inFolders(["id"], format())]) {
      const withIds = rows.map((row, id) => ({ id, ...row }));
      expect(await written(withIds, writer, name)).toEqual(wanted);
    }
    const inner = await written(
      rows.map((row) => ({ all: [row] })),
      format(),
      name,
    );
    expect(Object.values(inner)).toEqual(Object.values(wanted));
  });

  it.each(formats)("%s gives a declared timestamp the unit that its values need", async (name, format) => {
    const fields = {
      id: "int32",
      day: "date",
      whole: "timestamp",
      fine: "timestamp",
      at: "instant",
      stops: list(struct({ at: "timestamp" })),
    } as const;
    const rows = [
      { id: 0, day: plainDate, whole: zoned, fine: millis, at: millis, stops: [{ at: millis }] },
      { id: 1, day, whole: day, fine: micros, at: zoned, stops: [{ at: micros }] },
    ];
    for (const writer of [
      format({ fields }),
      format({ types: fields }),
      inFolders(["id"], format({ fields })),
    ])
      expect(await written(rows, writer, name)).toEqual({
        day: [date, "2026-03-02", "2026-03-03"],
        whole: [ms, "2026-03-02 00:00:00.000Z", "2026-10-25 01:10:00.000Z"],
        fine: [us, ...inMicros],
        at: [ns, "2026-03-02 10:00:00.123000000Z", "2026-10-25 01:10:00.000000000Z"],
        "stops.at": [us, ...inMicros],
      });
  });

  it.each([
    ["undeclared", parquet()],
    ["declared", parquet({ fields: { a: "timestamp", b: "timestamp", c: mapOf("timestamp") } })],
  ] as const)("widens %s columns after the first row group", { tags: "breadth" }, async (_name, writer) => {
    const path = newPath();
    await from(range(66_000))
      .map((n) => ({
        a: n < 65_900 ? day : millis,
        b: n === 7 ? micros : n === 65_950 ? nanos : millis,
        c: { k: n < 65_999 ? millis : micros },
      }))
      .save(path, writer, quiet);
    expect(Object.values(await leavesIn([path, "parquet"]))).toEqual([
      [ms, "2026-03-02 00:00:00.000Z", "2026-03-02 10:00:00.123Z"],
      [
        ns,
        "1969-12-31 23:59:59.999999000Z",
        "2026-03-02 10:00:00.123000000Z",
        "2026-03-02 10:00:00.123456789Z",
      ],
      [us, ...inMicros],
    ]);
  });

  it("gives the files of all tasks one type, after a function in another file", async () => {
    const project = new Project().define(
      'jsonLines({ fields: { day: "date", due: "date", at: "timestamp" } })',
      `own: rows.map(copy).write(parquet()), declared: rows.map(copy).write(arrow({ fields: { at: "timestamp" } })),
       copied: rows.write(parquet()), text: rows.map(copy).write(csv())`,
      'import { copy } from "./copy.ts";',
    );
    writeFileSync(
      join(project.dir, "copy.ts"),
      "export const copy = (row) => ({ ...row, due: row.at.getTime() < 0 ? row.at : row.due });",
    );
    for (const [n, at] of [millis, micros].entries())
      project.put(`${n}.jsonl`, [{ day: "2026-03-02", due: "2026-03-03", at }]);
    await project.run({ splitBytes: 64 });
    expect(readdirSync(join(project.out, "declared")).length).toBeGreaterThan(1);
    const [days, at] = [
      [date, "2026-03-02"],
      [us, ...inMicros],
    ];
    expect(await leavesIn([join(project.out, "own"), "parquet"])).toEqual({
      day: days,
      due: [us, inMicros[0], "2026-03-03 00:00:00.000000Z"],
      at,
    });
    expect(await leavesIn([join(project.out, "declared"), "arrow"])).toEqual({ at });
    expect(await leavesIn([join(project.out, "copied"), "parquet"])).toMatchObject({ day: days, at });
    expect(project.lines("text").slice(0, 2)).toEqual([
      "2026-03-02,1969-12-31T23:59:59.999999Z,1969-12-31T23:59:59.999999Z",
      "2026-03-02,2026-03-03,2026-03-02T10:00:00.123Z",
    ]);
  });

  it("keeps the types of a table that it appends to, unless they would lose digits", async () => {
    const [path, midnight] = [newPath(), new Date(day.getTime())];
    await from([{ day: midnight, inner: { day: midnight }, at: micros }]).save(path, parquet(), append);
    await from([{ day, inner: { day }, at: millis }]).save(path, parquet(), {
      ...append,
      failOnWarnings: true,
    });
    const days = [ms, "2026-03-02 00:00:00.000Z"];
    expect(await leavesIn([path, "parquet"])).toEqual({
      day: days,
      "inner.day": days,
      at: [us, ...inMicros],
    });

    const [other, writer] = [newPath(), parquet({ fields: { at: "timestamp" } })];
    await from([{ at: millis }]).save(other, writer, append);
    const confirmed = { ...append, ignoreWarnings: ["SCHEMAS_DIFFER"] } as const;
    expect((await from([{ at: micros }]).save(other, writer, confirmed)).warningCodes).toContain(
      "OUTPUT_FORM",
    );
    expect(await leavesIn([other, "parquet"])).toEqual({
      at: [ms, us, inMicros[0], "2026-03-02 10:00:00.123Z"],
    });
  });

  it("merges into a Delta table by days and microseconds", async () => {
    const path = newPath();
    const fields = { day: "plain_date", at: "instant", seen: "timestamp", all: list("instant") } as const;
    const writer = delta({ fields, partitionBy: ["day"], upsert: ["day", "at"], newer: "seen" });
    const later = (micro: number) => instant.add({ microseconds: micro });
    const row = (at: number, seen: number) => ({
      day: plainDate,
      at: later(at),
      seen: later(seen),
      all: [zoned],
    });
    await from([row(0, 1), row(1, 1)]).save(path, writer, quiet);
    await from([row(0, 2), row(1, 0), row(2, 3)]).save(path, writer, append);
    const texts = (...all: number[]) => [us, ...all.map((n) => `2026-03-02 10:00:00.00000${n + 1}Z`)];
    expect(await leavesIn([path, "delta"])).toEqual({
      day: [date, "2026-03-03"],
      at: texts(0, 1, 2),
      seen: texts(1, 2, 3),
      all: [us, "2026-10-25 01:10:00.000000Z"],
    });
  });
});

it.each([
  [nanos, delta({ fields: { at: "timestamp" } }), /microseconds.*10:00:00\.123456789Z; round/],
  [nanos, parquet({ fields: { at: "timestamp_us" } }), /microseconds.*10:00:00\.123456789Z; round/],
  [Temporal.Instant.from("9999-12-31T00:00Z"), parquet(), /1677 to 2262.*9999-12-31.*timestamp_us/],
  [zoned, arrow({ types: { at: "date" } }), /01:10:00\.000Z has a time of day/],
  [instant, csv({ fields: { at: "date" } }), /has a time of day/],
  [
    instant.epochNanoseconds,
    jsonLines({ fields: { at: "timestamp_us" } }),
    /microseconds.*1772445600000001000.*year 58136/,
  ],
])("refuses a time that its column cannot hold, case %#", async (at, writer, message) => {
  await expect(from([{ at }]).save(newPath(), writer, quiet)).rejects.toThrow(message);
});

describe.each(["", "generated-code"])("text with FANFOLD_OFF=%s", (off) => {
  const row = { day, plainDate, nanos, instant, zoned, local };
  async function lastLine(writer: Writer): Promise<string> {
    vi.stubEnv("FANFOLD_OFF", off);
    onTestFinished(() => void vi.unstubAllEnvs());
    const path = newPath(writer.writer.kind === "csv" ? ".csv" : ".jsonl");
    await from(Array.from({ length: 100 }, () => row)).save(path, writer, quiet);
    const lines = readFileSync(path, "utf8").trim().split("\n");
    expect(new Set(lines.slice(1)).size).toBe(1);
    return lines.at(-1)!;
  }
  const own = ["2026-03-03", "2026-03-02T10:00:00.123456789Z", ...[instant, zoned, local].map(String)];
  const fields = {
    day: "timestamp",
    plainDate: "date",
    nanos: "timestamp_ns",
    instant: "instant",
    zoned: "timestamp",
    local: "instant",
  } as const;
  const inUtc = [
    "2026-03-02T00:00:00.000Z",
    ...own.slice(0, 3),
    "2026-10-25T01:10:00.000Z",
    "2026-03-02T10:00:00.000002Z",
  ];

  it("has an undeclared value's own text, and a declared time in UTC", async () => {
    expect(await lastLine(csv())).toBe(["2026-03-02", ...own].join());
    expect(Object.values(JSON.parse(await lastLine(jsonLines())))).toEqual([inUtc[0], ...own]);
    expect(await lastLine(csv({ fields }))).toBe(inUtc.join());
    expect(Object.values(JSON.parse(await lastLine(jsonLines({ fields }))))).toEqual(inUtc);
    expect(
      await lastLine(csv({ fields: { nanos: "timestamp" }, dateFormat: "d.M.yyyy H:mm:ss.SSSSSS" })),
    ).toContain(",2.3.2026 10:00:00.123456,2.3.2026 10:00:00.000001,25.10.2026 1:10:00.000000,");
  });
});

it("refuses nanoseconds as microseconds in a job of map and reduce", async () => {
  const project = new Project().save(`export default defineJob({
    name: "times", input: jsonLines(), output: parquet({ fields: { id: "int32", at: "timestamp_us" } }),
    map: (row, emit) => emit(1, BigInt(row.at)) });`);
  await project.runOn([{ at: "1772445600000001" }]);
  await expect(project.runOn([{ at: "1772445600000001000" }])).rejects.toThrow("year 58136");
});

it("writes microseconds as text from columns too", async () => {
  const [input, path] = [newPath(".csv"), newPath(".csv")];
  const times = Array.from(
    { length: 999 },
    (_, n) => `2026-03-02T23:59:59.999${String(n + 1).padStart(3, "0")}Z`,
  );
  writeFileSync(input, `day,at\n${times.map((at) => `2026-03-02,${at}\n`).join("")}`);
  await from(input, csv({ fields: { day: "date", at: "timestamp" } })).save(path);
  expect(readFileSync(path, "utf8")).toBe(readFileSync(input, "utf8"));
});

it("names folders by days and by all digits", async () => {
  const path = newPath();
  const rows = [day, plainDate, nanos, zoned].map((at) => ({ at, n: 1 }));
  await from(rows).save(path, inFolders(["at"], jsonLines()), quiet);
  expect(
    readdirSync(path)
      .filter((name) => name.startsWith("at="))
      .map(decodeURIComponent)
      .sort(),
  ).toEqual(["at=2026-03-02", "at=2026-03-02 10:00:00.123456789", "at=2026-03-03", "at=2026-10-25 01:10:00"]);
});

it("goes on writing days as timestamps in a CSV table that has them so", async () => {
  const path = newPath();
  await from([{ long: new Date(day.getTime()), short: day }]).save(path, csv(), append);
  await from([{ long: day, short: day }]).save(path, csv(), append);
  const files = readdirSync(path).filter((name) => name.endsWith(".csv"));
  expect(files.map((name) => readFileSync(join(path, name), "utf8"))).toEqual(
    Array(2).fill("long,short\n2026-03-02T00:00:00.000Z,2026-03-02\n"),
  );
});

it.skipIf(!hasPostgres)("writes and merges every digit in PostgreSQL, or refuses the time", async () => {
  const server = await PostgresServer.start({ fsync: "off" });
  onTestFinished(() => server.remove());
  vi.stubEnv("DATABASE_URL", server.url);
  onTestFinished(() => void vi.unstubAllEnvs());
  await server.query(
    "CREATE TABLE t (at timestamptz PRIMARY KEY, day date, plain timestamp, many timestamptz[], note text, doc jsonb)",
  );
  const sink = postgresSink({ table: "t", upsert: "at" });
  const row = {
    at: instant,
    day: plainDate,
    plain: local,
    many: [zoned, micros],
    note: zoned,
    doc: { nanos, plainDate },
  };
  for (const at of [instant, micros, instant])
    await from([{ ...row, at }]).save(sink, { failOnWarnings: true });
  const rest = `2026-03-03|2026-03-02 10:00:00.000002|{"2026-10-25 01:10:00+00","1969-12-31 23:59:59.999999+00"}|${zoned}|{"nanos": "2026-03-02T10:00:00.123456789Z", "plainDate": "2026-03-03"}`;
  expect(
    psql(server.url, "SET TimeZone = 'UTC'; TABLE t ORDER BY 1").stdout.trim().split("\n").slice(-2),
  ).toEqual([`1969-12-31 23:59:59.999999+00|${rest}`, `2026-03-02 10:00:00.000001+00|${rest}`]);
  await expect(from([{ ...row, at: nanos }]).save(sink)).rejects.toThrow(/123456789Z.*microseconds/);
  await expect(from([{ ...row, day: zoned }]).save(sink)).rejects.toThrow("has a time of day");
});

describe.skipIf(!canTestPyiceberg())("with pyiceberg", { tags: "breadth" }, () => {
  const oracles = testCatalog("a disk");

  it("partitions and bounds an Iceberg table by days and microseconds", async () => {
    const name = "shop.times";
    const fields = { day: "plain_date", at: "instant", seen: "timestamp" } as const;
    const rows = [
      { day: plainDate, at: zoned, seen: instant },
      { day, at: micros, seen: local },
    ];
    await from(rows).save(iceberg({ table: name, fields, partitionBy: ["day", "hour(at)"] }));
    const found = await oracles.pyiceberg.python(
      `table = catalog.load_table(name)
result = [[str(value) for row in table.scan(where).to_arrow().to_pylist() for value in row.values()]
    for where in ["at < '1970-01-01T00:00:00+00:00' and day = '2026-03-02'", "seen <= '2026-03-02T10:00:00.000001+00:00'"]]`,
      { name },
    );
    expect(found).toEqual([
      ["2026-03-02", "1969-12-31 23:59:59.999999+00:00", "2026-03-02 10:00:00.000002+00:00"],
      ["2026-03-03", "2026-10-25 01:10:00+00:00", "2026-03-02 10:00:00.000001+00:00"],
    ]);
  });
});
