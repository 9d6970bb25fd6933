import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { desc, from, fromCSV, loadCSV, loadJSON, op, rolling } from "arquero";
import { generated, optional, optionalNames, sales, shops, steps } from "./rows.mjs";

const read = () => loadCSV("sales.csv");
const events = () => loadJSON("events.jsonl", { type: "ndjson" });
const totals = (table, key = "shop") =>
  table
    .groupby(key)
    .rollup({ n: op.count(), total: op.sum("cents") })
    .objects();
const saveCsv = (table) => writeFileSync("out.csv", table.toCSV());
const soFar = (table) =>
  totals(
    table
      .groupby("shop")
      .orderby("id")
      .derive({ cents: rolling(op.sum("cents")) }),
  );

export const works = {
  "csv-group": async () => totals((await read()).filter((row) => row.cents > 500)),
  "csv-plain": async () => totals(await read(), "kind"),
  "csv-dates": async () => totals((await read()).derive({ month: (row) => op.utcmonth(row.day) }), "month"),
  "csv-gzip": async () => totals(await loadCSV("sales.csv.gz")),
  "csv-to-jsonl": async () => writeFileSync("out.jsonl", (await read()).toJSON({ type: "ndjson" })),
  "csv-to-json": async () =>
    writeFileSync("out.json", (await read()).filter((row) => row.kind !== "gift").toJSON()),
  "csv-dedupe": async () => saveCsv((await read()).orderby("id").dedupe("user")),
  "csv-sort-top": async () =>
    (await read()).orderby(desc("cents"), "id").slice(0, 10).select("id", "cents").objects(),
  "csv-pivot": async () =>
    (await read())
      .groupby("day")
      .pivot("kind", { cents: op.sum("cents") })
      .objects(),
  "csv-sort": async () => saveCsv((await read()).orderby("cents", "id")),
  "csv-join": async () => totals((await read()).join(await loadCSV("shops.csv"), "shop"), "town"),
  "csv-window": async () => soFar(await read()),
  "jsonl-group": async () => totals((await events()).filter((row) => row.device.version > 2)),
  "jsonl-to-csv": async () => saveCsv((await events()).select("id", "user", "cents", "note")),
  "json-group": async () => totals(await loadJSON("events.json")),
  "wide-copy": async () => saveCsv((await loadCSV("wide-10.csv")).filter((row) => row.c0 > 0)),
  "small-files": () => {
    const [first, ...others] = readdirSync("small-10").map((name) =>
      fromCSV(readFileSync(`small-10/${name}`, "utf8")),
    );
    return totals(first.concat(others));
  },
  generator: () => totals(from([...generated()]).filter((row) => row.cents > 500)),
  "optional-fields": () =>
    from(optional(), ["id", "cents", ...optionalNames])
      .derive({ twice: (row) => 2 * row.cents })
      .objects(),
  "many-steps": () =>
    steps
      .reduce((table, [name], n) => table.derive({ [name]: `d.cents + ${n}` }), from(sales()))
      .filter((row) => row.f29 < 100)
      .objects(),
  "array-sort": () => from(sales()).orderby("cents", "id").objects(),
  "array-join": () => from(sales()).join(from(shops()), "shop").objects(),
  "array-window": () => soFar(from(sales())),
};
