import { count, csv, from, pivot, running, sum } from "fanfold";
import { generated, kinds, optional, sales, shops, steps } from "./rows.mjs";

const totals = (rows, key = "shop", field = "cents") =>
  rows.groupBy(key, { n: count(), total: sum(field) }).toArray();
const save = (rows, extension) => rows.save(`out.${extension}`, { force: true });
const soFar = (rows) =>
  totals(rows.window({ by: "shop", order: "id" }, { soFar: running(sum("cents")) }), "shop", "soFar");

export const works = {
  "csv-group": () => totals(from("sales.csv").filter((row) => row.cents > 500)),
  "csv-plain": () =>
    totals(
      from("sales.csv", csv()).map((row) => ({ kind: row.kind, cents: Number(row.cents) })),
      "kind",
    ),
  "csv-dates": () => totals(from("sales.csv").withFields({ month: (row) => row.day.getUTCMonth() }), "month"),
  "csv-gzip": () => totals(from("sales.csv.gz")),
  "csv-to-jsonl": () => save(from("sales.csv"), "jsonl"),
  "csv-to-json": () =>
    save(
      from("sales.csv").filter((row) => row.kind !== "gift"),
      "json",
    ),
  "csv-dedupe": () => save(from("sales.csv").distinctOn("user", { order: "id" }), "csv"),
  "csv-sort-top": () => from("sales.csv").orderBy(["-cents", "id"]).limit(10).select("id", "cents").toArray(),
  "csv-pivot": () =>
    from("sales.csv")
      .groupBy("day", pivot("kind", kinds, sum("cents")))
      .toArray(),
  "csv-sort": () => save(from("sales.csv").orderBy(["cents", "id"]), "csv"),
  "csv-join": () => totals(from("sales.csv").joinOn(from("shops.csv"), "shop"), "town"),
  "csv-window": () => soFar(from("sales.csv")),
  "jsonl-group": () => totals(from("events.jsonl").filter((row) => row.device.version > 2)),
  "jsonl-to-csv": () => save(from("events.jsonl").select("id", "user", "cents", "note"), "csv"),
  "json-group": () => totals(from("events.json")),
  "wide-copy": () =>
    save(
      from("wide-10.csv").filter((row) => row.c0 > 0),
      "csv",
    ),
  "small-files": () => totals(from("small-10/*.csv")),
  generator: () => totals(from(generated()).filter((row) => row.cents > 500)),
  "optional-fields": () =>
    from(optional())
      .withFields({ twice: (row) => 2 * row.cents })
      .toArray(),
  "many-steps": () =>
    steps
      .reduce((rows, [name, f]) => rows.withFields({ [name]: f }), from(sales()))
      .filter((row) => row.f29 < 100)
      .toArray(),
  "array-sort": () => from(sales()).orderBy(["cents", "id"]).toArray(),
  "array-join": () => from(sales()).joinOn(from(shops()), "shop").toArray(),
  "array-window": () => soFar(from(sales())),
};
