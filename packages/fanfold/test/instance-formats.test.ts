/** Rows whose `toJSON()` masks, formats or leaves out values. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { from, list, parquet, type Rows, struct } from "fanfold";
import { afterAll, expect, it } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: the same steps run on rows of several classes
type Row = any;

const dir = mkdtempSync(join(tmpdir(), "fanfold-instances-"));
afterAll(() => rmSync(dir, { recursive: true }));
let files = 0;
const fresh = (end: string): string => join(dir, `${files++}${end}`);

function model(fields: object, toJSON: (this: Row) => unknown): Rows<Row> {
  class Model {}
  Object.defineProperty(Model.prototype, "toJSON", { value: toJSON });
  return from<Row>([Object.assign(new Model(), structuredClone(fields))]);
}

it("keeps a mask through edits, and stops a withFields that would remove it", async () => {
  const rows = model({ card: " 12345678" }, () => ({ card: "****5678" }));
  const trimmed = (own: Rows<Row>) => own.withFields({ card: (row) => row.card.trim() }).toArray();
  expect(await trimmed(rows.limit(1))).toEqual([{ card: "****5678" }]);
  await expect(trimmed(rows)).rejects.toThrow('replaces the field "card"');
  await expect(
    model({ card: 1 }, () => "****")
      .drop("card")
      .toArray(),
  ).rejects.toThrow("returns no fields");
});

it("stops an edit that toJSON() can no longer mask, and no other", async () => {
  function toJSON(this: Row) {
    return { id: this.id, note: this.note, iban: this.iban && `…${this.iban.slice(-2)}`, cents: this.cents };
  }
  const rows = model({ id: 1, note: null, iban: null, cents: 250, token: "t0" }, toJSON);
  const enriched = (edit: (row: Row) => Promise<Row>) => rows.mapAsync("enrich", edit).toArray();
  await expect(enriched(async (row) => Object.assign(row, { iban: "DE0212" }))).rejects.toThrow(
    'assigns the field "iban", which the toJSON() of Model hides or changes',
  );
  const renewed = (row: Row) => {
    row.token = "t1";
    return row;
  };
  await expect(rows.orderBy("id").map(renewed).toArray()).rejects.toThrow('assigns the field "token"');
  expect(await rows.map(renewed).orderBy("id").toArray()).toEqual([
    { id: 1, note: null, iban: null, cents: 250 },
  ]);
  expect(await enriched(async (row) => Object.assign(row, { note: "a", cents: 9, rank: 2 }))).toEqual([
    { id: 1, note: "a", iban: null, cents: 9, rank: 2 },
  ]);
});

it("describes the fields that are saved", async () => {
  function toJSON(this: Row) {
    return { euros: this.cents / 100 };
  }
  const rows = model({ cents: 250 }, toJSON);
  for (const each of [rows, rows.limit(1)])
    expect(await each.describe().toArray()).toMatchObject([{ field: "euros", max: 2.5 }]);
});

it("gives a declared struct the fields of an instance that toJSON() writes as text", async () => {
  class Span {
    low = 2;
    high = 9;
    toJSON() {
      return `${this.low}-${this.high}`;
    }
  }
  const span = struct({ low: "int32", high: "int32" });
  const writer = parquet({ fields: { one: span, many: list(span), outer: struct({ span }) } });
  const rowOf = (make: () => object) => ({ one: make(), many: [make()], outer: { span: make() } });
  const rows = from<Row>([rowOf(() => new Span())]);
  for (const each of [
    rows,
    rows.map(({ one, many, outer }) => ({ one, many, outer })),
    rows.select("one", "many", "outer"),
  ]) {
    const path = fresh(".parquet");
    expect((await each.save(path, writer)).warnings).toEqual([]);
    expect(await from(path).toArray()).toEqual([rowOf(() => ({ low: 2, high: 9 }))]);
  }
});

it("gives a declared column the instance's number only if toJSON() shows it", async () => {
  const [path, writer] = [fresh(".parquet"), parquet({ fields: { pay: "number" } })];
  const shownAs = (pay: unknown) => model({ pay: 52_300 }, () => ({ pay })).save(path, writer);
  for (const pay of ["high", "***00", undefined]) await expect(shownAs(pay)).rejects.toThrow('column "pay"');
  await shownAs("52,300 EUR");
  expect(await from(path).toArray()).toEqual([{ pay: 52_300 }]);
});

it("takes a proxy whose traps expect string keys", async () => {
  const lower = (key: string | symbol): string => (key as string).toLowerCase();
  const get = (fields: Row, key: string | symbol): unknown => fields[lower(key)];
  const has = (fields: Row, key: string | symbol): boolean => lower(key) in fields;
  const rows = from<Row>([{ get }, { get, has }].map((traps, no) => new Proxy({ no }, traps)));
  const twice = rows.withFields({ twice: (row) => row.NO * 2 });
  expect(await twice.orderBy("-no").toArray()).toEqual([
    { no: 1, twice: 2 },
    { no: 0, twice: 0 },
  ]);
  expect(await rows.joinOn(rows, "no").toArray()).toHaveLength(2);
  expect((await rows.limit(5).save(fresh(".jsonl"))).warnings).toEqual([]);
});
