/** Rows, values and options that are not plain, constant data. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Aggregator,
  all,
  approxDistinct,
  collect,
  count,
  countDistinct,
  csv,
  delta,
  distinct,
  from,
  parquet,
  pivot,
  type Rows,
  rolling,
  running,
  sum,
  topK,
} from "fanfold";
import { postgresSink } from "fanfold/postgres";
import { afterAll, expect, it } from "vitest";

const dir = mkdtempSync(join(tmpdir(), "fanfold-values-"));
afterAll(() => rmSync(dir, { recursive: true }));
const range = (length: number): number[] => Array.from({ length }, (_, n) => n);
const quiet = { onWarning: expect.unreachable };

class Trip {
  readonly #km: number;
  constructor(km: number) {
    this.#km = km;
  }
  get km(): number {
    return this.#km;
  }
  get kind(): string {
    return this.#km > 2 ? "far" : "near";
  }
}

it("reads getters by name beside the function of an aggregator", async () => {
  const trips = from([1, 2, 4].map((km) => new Trip(km)));
  const twice = sum((trip: Trip) => 2 * trip.km);
  const by = { km: sum("km"), twice, ...pivot("kind", ["far"], twice) };
  const whole = { km: 7, twice: 14, far: 8 };
  expect(await trips.groupBy("kind", by).orderBy("kind").toArray(quiet)).toEqual([
    { kind: "far", km: 4, twice: 8, far: 8 },
    { kind: "near", km: 3, twice: 6, far: 0 },
  ]);
  expect(await trips.total("all", all(by)).toArray(quiet)).toEqual([whole]);
  expect(
    await trips
      .keyBy(() => 0)
      .reduce("all", all(by))
      .toArray(quiet),
  ).toEqual([[0, whole]]);
});

it("orders the ties of a window alike for a field and a function", async () => {
  const tied = from(range(30).map((id) => ({ id }))).groupBy("id", { n: count() });
  const sums = (by: Aggregator<{ id: number }, number>) =>
    tied.window({ order: "n" }, { sum: running(by) }).toArray();
  expect(await sums(sum((row: { id: number }) => row.id))).toEqual(await sums(sum("id")));
});

it("shows only the user's fields in errors", async () => {
  const [rows, by] = [from([{ id: "a" }]), sum((row: { id: string }) => row.id as unknown as number)];
  await expect(rows.groupBy("town" as never, { n: count(() => true) }).toArray()).rejects.toThrow(
    /they have "id"\./,
  );
  await expect(rows.window({ order: "id" }, { n: running(by) }).toArray()).rejects.toThrow(
    /^[^…]*takes numbers[^…]*$/,
  );
});

it("keeps nested options as they were given", async () => {
  const [over, last] = [{ order: ["n"] as ("n" | "-n")[] }, { rows: 2 }];
  const rows = from([1, 2, 4].map((n) => ({ n }))).window(over, { sum: rolling(sum("n"), last) });
  over.order[0] = "-n";
  last.rows = 1;
  expect((await rows.toArray()).map((row) => row.sum)).toEqual([1, 3, 6]);
});

it.each<[string, (n: number) => unknown]>([
  ["URLs", (n) => new URL(`file:///${n}`)],
  ["nested queries", (n) => ({ all: [new URLSearchParams({ n: String(n) })] })],
  ["headers", (n) => new Headers({ n: String(n) })],
  ["boxed numbers", (n) => Object(n)],
  ["patterns", (n) => new RegExp(`a{${n}}`)],
  ["private fields", (n) => new Trip(n)],
  ["private fields beside public ones", (n) => Object.assign(new Trip(n), { by: "bus" })],
])("tells %s apart", async (_, make) => {
  const rows = from(range(200)).map((n) => ({ value: make(n % 100) }));
  const counts = rows.groupBy([], { exact: countDistinct("value"), about: approxDistinct("value") });
  expect(await counts.toArray(quiet)).toEqual([{ exact: 100, about: 100 }]);
  for (const options of [{}, { by: "value" }] as const)
    expect((await rows.split({ half: 0.5 }, options).half.toArray(quiet)).length).toBeCloseTo(100, -2);
});

it("does not silently take unreadable objects for equal", async () => {
  const warnings: string[] = [];
  const counted = (rows: readonly object[]) =>
    from(rows)
      .total("n", countDistinct())
      .toArray({ failOnWarnings: false, onWarning: (text) => warnings.push(text) });
  await expect(counted([new WeakMap()])).rejects.toThrow("an instance of WeakMap");
  expect(await counted([1, 2].map((id) => ({ id, cache: new WeakMap() })))).toEqual([2]);
  expect(warnings).toEqual([expect.stringContaining("An instance of WeakMap")]);
});

it("warns about a lost exact time only if it is written as an integer", async () => {
  writeFileSync(join(dir, "times.csv"), "seen\n2020-05-06T07:08:09.000001Z\n");
  const times = from(join(dir, "times.csv"), csv({ fields: { seen: "timestamp_us" } }));
  const warningsOf = async (rows: Rows<unknown>) =>
    (await rows.save(join(dir, "times.jsonl"), { force: true, failOnWarnings: false, onWarning() {} }))
      .warnings;
  for (const rows of [
    times.mapBatches("same", async (batch) => batch, { size: 2 }),
    times.flatMap((row) => [row]),
  ])
    expect(await warningsOf(rows)).toEqual([expect.stringContaining('"seen" as an integer')]);
  expect(await warningsOf(times.mapAsync("text", async ({ seen }) => ({ seen: String(seen) })))).toEqual([]);
});

it("writes an outer join of undeclared fields to Parquet", async () => {
  const path = join(dir, "joined");
  await from(range(5).map((id) => ({ id })))
    .joinOn(from([{ id: 4, note: "late" }]), "id", "left")
    .orderBy("id")
    .save(path, parquet(), { rowsPerFile: 2 });
  expect(await from(path).toArray()).toEqual([...range(4).map((id) => ({ id })), { id: 4, note: "late" }]);
});

it.each<object>([{ commitEvery: 5 }, { vacuum: 7 }, { compact: "yes" }, { within: "id" }, { maxDeleted: 3 }])(
  "refuses %o, which cannot apply",
  (odd) => {
    const refusal = { code: "JOB_INVALID", message: expect.stringContaining(Object.keys(odd)[0]!) };
    expect(() => delta({ fields: { id: "int32" }, ...odd })).toThrow(expect.objectContaining(refusal));
    const sink = () => postgresSink({ table: "t", ...odd });
    expect(sink).toThrow(expect.objectContaining(refusal));
  },
);

/** `pnpm types` checks that this compiles. */
function written<V extends number>(rows: Rows<V[]> | Rows<string>, one: Rows<V>): unknown {
  const lists = { top: topK<V>(1), unique: distinct<V>() };
  lists.top = lists.unique = collect<V>();
  // @ts-expect-error A size needs its unit.
  one.write(csv(), 5);
  return [rows.write(csv()), rows.write(csv(), { files: 2 }), [csv()].map(one.write, one)];
}
void written;

it.each([false, true])(
  "a join's condition does not modify a class instance (broadcast: %s)",
  async (isSmall) => {
    class Crate {
      dock = 1;
      kilos = 4;
      get isHeavy() {
        return this.kilos > 3;
      }
    }
    const cranes = from([3, 5, 3].map((lifts) => ({ dock: 1, lifts })));
    const lifted = from([new Crate()]).joinOn(isSmall ? cranes.broadcast() : cranes, "dock", "left", {
      where: (crate, { lifts }) => crate.kilos-- <= lifts,
    });
    expect(await lifted.toArray()).toEqual([{ dock: 1, kilos: 4, lifts: 5 }]);
  },
);
