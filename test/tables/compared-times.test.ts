/** Functions that get numbers in place of dates give the results that they give on the rows themselves. */
import { join } from "node:path";
import { from, parquet, type Rows } from "fanfold";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { type Switch, watchPaths } from "../../packages/job/dist/index.js";

type Row = { a: Date; b: Date; day: Date };
type Run = (row: Row) => unknown;

const path = join(temporaryFolder(), "times.parquet");
const readers = [parquet(), parquet({ fields: { a: "timestamp?", b: "timestamp?", day: "date" } })];
const tables = (): Rows<Row>[] => readers.map((reader) => from(path, reader as never) as never);
const [cut, text] = [new Date(0), "1970-01-01" as unknown as Date];

beforeAll(async () => {
  const micros = [undefined, -1001n, -1n, 0n, 1n, 999n, 1000n, 1_772_445_600_000_001n];
  // The last and the first days of all years in a cycle of the calendar.
  const rows = Array.from({ length: 900 }, (_, n) => ({
    a: micros[n % 8],
    b: micros[(n >> 3) % 8],
    day: new Date(Date.UTC(1750 + (n >> 1), 0, n % 2)),
  }));
  await from(rows).save(path, parquet({ fields: { a: "timestamp_us?", b: "timestamp_us?", day: "date" } }));
});

async function takesPath(run: Run): Promise<boolean> {
  const taken = new Set<Switch>();
  watchPaths(taken);
  onTestFinished(() => watchPaths(undefined));
  for (const rows of tables()) {
    const wanted = (await rows.toArray()).map(run);
    expect(
      await rows.map(run).toArray({ ignoreWarnings: ["DATE_AS_TEXT", "OBJECTS_COMPARED", "TYPES_MIXED"] }),
    ).toEqual(wanted);
  }
  return taken.has("compared-times");
}

it.each<Run>([
  (row) => [row.a < row.b, row.a >= row.b, row.day > row.a, +row.a - +row.b],
  ({ a, day: when }) => [a <= cut, a > text, when < text, a === null, a === undefined, a != null],
  (row) => [row.a?.getTime(), row.a > cut, row.day.getUTCFullYear()],
  (row) => row.a >= new Date("1970-01-01") && row.day < new Date(-86400000 * 2),
  (row) => row.a > new Date(0) || row.day <= new Date("1969-12-31") || row.b < new Date("never"),
])("passes numbers to %s", async (run) => {
  expect(await takesPath(run)).toBe(true);
});

it.each<Run>([
  (row) => [row.a > cut, row.a ? 1 : 0],
  (row) => [row.a > cut, row.a],
  (row) => row.day + String(text),
  (row) => row.a === row.b,
  (row) => row.a === new Date(0),
  ({ a = cut }) => String(a),
  (row) => [row.day > cut, Object.values(row)],
])("passes dates to %s", async (run) => {
  expect(await takesPath(run)).toBe(false);
});

it("compares a date that another function has modified", async () => {
  const [rows] = tables();
  const moved = rows!.filter((row) => row.day.setTime(5) > 0);
  expect(await moved.filter((row) => row.day.getTime() === 5 && row.day > cut).count()).toBe(900);
  const twice = rows!.map((row) => ({ a: row.day, b: row.day }));
  expect(await twice.filter((row) => row.a.setTime(5) > 0 && +row.b === 5).count()).toBe(900);
});
