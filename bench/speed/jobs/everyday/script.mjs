import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { inferSchema, initParser } from "udsv";
import { generated, optional, sales, shops, steps } from "./rows.mjs";

const text = (path) => readFileSync(path, "utf8");
const read = (path = "sales.csv") => parse(text(path));
const events = () =>
  text("events.jsonl")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
const cell = (value) =>
  typeof value === "string" && /[",\n]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
const saveCsv = (rows, names = Object.keys(rows[0])) =>
  writeFileSync(
    "out.csv",
    `${names}\n${rows.map((row) => names.map((name) => cell(row[name])).join()).join("\n")}\n`,
  );
const sorted = (rows) => rows.sort((a, b) => a.cents - b.cents || a.id - b.id);

/** Dates stay texts until a work needs them. */
function parse(content) {
  const schema = inferSchema(content);
  for (const column of schema.cols) if (column.type === "d") column.type = "s";
  return initParser(schema).typedObjs(content);
}

function totals(rows, key = "shop", keeps = () => true) {
  const groups = new Map();
  for (const row of rows) {
    if (!keeps(row)) continue;
    if (!groups.has(row[key])) groups.set(row[key], { [key]: row[key], n: 0, total: 0 });
    const group = groups.get(row[key]);
    group.n += 1;
    group.total += row.cents;
  }
  return [...groups.values()];
}

function withField(rows, name, f) {
  for (const row of rows) row[name] = f(row);
  return rows;
}

function joined(rows, others) {
  const towns = new Map(others.map(({ shop, town }) => [shop, town]));
  return withField(rows, "town", (row) => towns.get(row.shop));
}

function soFar(rows) {
  const sums = new Map();
  for (const row of rows.sort((a, b) => a.id - b.id)) {
    row.cents += sums.get(row.shop) ?? 0;
    sums.set(row.shop, row.cents);
  }
  return totals(rows);
}

export const works = {
  "csv-group": () => totals(read(), "shop", (row) => row.cents > 500),
  "csv-plain": () => totals(read(), "kind"),
  "csv-dates": () =>
    totals(
      withField(read(), "month", (row) => new Date(row.day).getUTCMonth()),
      "month",
    ),
  "csv-gzip": () => totals(parse(gunzipSync(readFileSync("sales.csv.gz")).toString())),
  "csv-to-jsonl": () =>
    writeFileSync(
      "out.jsonl",
      read()
        .map((row) => JSON.stringify(row))
        .join("\n"),
    ),
  "csv-to-json": () => read().filter((row) => row.kind !== "gift"),
  "csv-dedupe": () => {
    const first = new Map();
    for (const row of read()) if (!(first.get(row.user)?.id < row.id)) first.set(row.user, row);
    saveCsv([...first.values()]);
  },
  "csv-sort-top": () =>
    read()
      .sort((a, b) => b.cents - a.cents || a.id - b.id)
      .slice(0, 10)
      .map(({ id, cents }) => ({ id, cents })),
  "csv-pivot": () => {
    const groups = new Map();
    for (const { day, kind, cents } of read()) {
      if (!groups.has(day)) groups.set(day, { day });
      const group = groups.get(day);
      group[kind] = (group[kind] ?? 0) + cents;
    }
    return [...groups.values()];
  },
  "csv-sort": () => saveCsv(sorted(read())),
  "csv-join": () => totals(joined(read(), read("shops.csv")), "town"),
  "csv-window": () => soFar(read()),
  "jsonl-group": () => totals(events(), "shop", (row) => row.device.version > 2),
  "jsonl-to-csv": () => saveCsv(events(), ["id", "user", "cents", "note"]),
  "json-group": () => totals(JSON.parse(text("events.json"))),
  "wide-copy": () => saveCsv(read("wide-10.csv").filter((row) => row.c0 > 0)),
  "small-files": () => totals(readdirSync("small-10").flatMap((name) => read(`small-10/${name}`))),
  generator: () => totals(generated(), "shop", (row) => row.cents > 500),
  "optional-fields": () => withField(optional(), "twice", (row) => 2 * row.cents),
  "many-steps": () =>
    steps.reduce((rows, [name, f]) => withField(rows, name, f), sales()).filter((row) => row.f29 < 100),
  "array-sort": () => sorted(sales()),
  "array-join": () => joined(sales(), shops()),
  "array-window": () => soFar(sales()),
};
