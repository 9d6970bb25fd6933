// The readers and writers of files, and the commands that inspect files. `Feature` in features/feature.ts describes an entry.
import {
  arrow,
  avro,
  count,
  csv,
  delta,
  files,
  fixedRecords,
  from,
  inArchives,
  inFolders,
  jsonLines,
  max,
  newFiles,
  newRows,
  parquet,
  range,
  splitFields,
  sum,
  textLines,
  tsv,
  values,
  wholeFiles,
  words,
  xlsx,
} from "fanfold";
import { summaries } from "./steps.mjs";

export const fields = {
  id: "int32",
  shop: "string",
  kind: "string",
  customer: "int32",
  cents: "int32",
  items: "int32",
  price: "number",
  rebate: "int32?",
  sold: "timestamp",
  note: "string",
};

/** Uses a column of each type, so that no reader can skip the costly ones. */
export const summarized = (source, more) => ({
  rows: (size) =>
    source(size).groupBy("kind", {
      n: count(),
      cents: sum("cents"),
      price: sum("price"),
      rebates: count("rebate"),
      sold: max("sold"),
      note: max("note"),
    }),
  sql: `SELECT kind, count(*) AS n, sum(cents) AS cents, fsum(price) AS price, count(rebate) AS rebates, max(sold) AS sold, max(note) AS note
    FROM input GROUP BY kind`,
  ...more,
});
const read = (input, reader, more) =>
  summarized(() => from(input, ...(reader ? [reader()] : [])), { inputs: [input], ...more });
const counted = (input, reader, key, sql, more) => ({
  rows: () =>
    from(input, reader())
      .map((row) => ({ v: key(row) }))
      .groupBy("v", { n: count() }),
  sql: `SELECT v, count(*) AS n FROM (SELECT ${sql} AS v FROM input) GROUP BY v`,
  inputs: [input],
  ...more,
});
const numbers = (source) => ({
  rows: (size) =>
    from(source(size))
      .map((n) => ({ id: n % 100, n }))
      .groupBy("id", { v: sum("n") }),
  inputs: [],
  writes: "array",
});

export const written = (writes, writer, more) => ({
  rows: () => from("sales"),
  output: (rows) => rows.write(writer()),
  sql: "FROM sales",
  check: "SELECT * REPLACE (sold::TIMESTAMP AS sold) FROM result",
  writes,
  ...more,
});
const rewritten = (writes, writer, row, sql, more) =>
  written(writes, writer, {
    rows: () => from("sales").map(row),
    sql: `SELECT ${sql} FROM sales`,
    check: "FROM result",
    ...more,
  });
const asFiles = (writes, writer, share) =>
  rewritten(
    writes,
    writer,
    ({ id, note }) => ({ path: `${id}.txt`, text: note }),
    "id || '.txt' AS path, note AS text",
    { share },
  );
export const upserted = (writes, writer, more) =>
  written(writes, writer, {
    rows: () => from("changes"),
    sql: "FROM changes",
    inputs: ["changes"],
    onto: "sales",
    mode: "append",
    ...more,
  });

const command = (name, input, more) => ({
  command: [name, input, "--json"],
  inputs: [input],
  writes: "jsonl",
  ...more,
});
const textOf = (bytes) => Buffer.from(bytes).toString("latin1");

export const features = {
  "read-csv": read("csv"),
  "read-csv-declared": read("csv", () => csv({ fields })),
  "read-csv-gzip": read("gzip"),
  "read-jsonLines": read("jsonl", () => jsonLines({ fields })),
  "read-jsonLines-whole": counted(
    "jsonl",
    jsonLines,
    (row) => Object.keys(row).length + row.kind,
    "10 || kind",
  ),
  "read-jsonLines-zstd": read("zstd", () => jsonLines({ fields })),
  "read-parquet": read("sales"),
  "read-parquet-nested": {
    rows: () =>
      from("nested").groupBy(
        { town: (row) => row.buyer.address.town },
        { v: sum((row) => row.payment.cents * row.payment.items) },
      ),
    sql: "SELECT buyer.address.town AS town, sum(payment.cents * payment.items) AS v FROM nested GROUP BY ALL",
    inputs: ["nested"],
  },
  "read-arrow": read("arrow"),
  "read-avro": read("avro", avro, { share: 0.3 }),
  "read-xlsx": read("xlsx", undefined, { share: 0.04 }),
  "read-xlsx-declared": read("xlsx", () => xlsx({ fields }), { share: 0.04 }),
  "read-delta": read("delta"),
  "read-inFolders": read("folders", () => inFolders(["kind"], parquet())),
  "read-textLines": counted("text", textLines, (line) => line.length, "length(line)"),
  "read-words": counted("text", words, (word) => word, "unnest(string_split(line, ' '))"),
  "read-splitFields": counted(
    "tsv",
    () => splitFields({ fields: [1] }),
    ([shop]) => shop,
    "shop",
  ),
  "read-fixedRecords": counted(
    "fixed",
    () => fixedRecords({ bytes: 50, keyBytes: 10 }),
    ({ key }) => textOf(key),
    "line[:10]",
  ),
  "read-wholeFiles": counted("files", wholeFiles, ({ text }) => text.length, "length(text)", { share: 0.01 }),
  "read-files": counted("files", files, ({ bytes }) => bytes, "size", {
    sql: "SELECT size AS v, count(*) AS n FROM read_blob('files/*') GROUP BY v",
    share: 0.01,
  }),
  "read-inArchives-tar": counted(
    "tar",
    () => inArchives(wholeFiles()),
    ({ text }) => text.length,
    "length(text)",
    { share: 0.03 },
  ),
  "read-inArchives-zip": counted(
    "zip",
    () => inArchives(wholeFiles()),
    ({ text }) => text.length,
    "length(text)",
    { share: 0.03 },
  ),
  "read-newFiles": read("csv", () => newFiles(csv({ fields }), { minAge: "0s" }), { mode: "append" }),
  "read-newRows": read("delta", () => newRows(delta({ fields })), { mode: "append" }),
  "read-range": numbers(range),
  "read-values": numbers((size) => values(Array.from({ length: size }, (_, n) => n))),

  "write-csv": written("csv", csv),
  "write-csv-gzip": written("gzip", () => csv({ compression: "gzip" })),
  "write-jsonLines": written("jsonl", jsonLines),
  "write-jsonLines-zstd": written("zstd", () => jsonLines({ compression: "zstd" })),
  "write-parquet": written("parquet", parquet),
  "write-parquet-nested": written("parquet", parquet, {
    rows: () => from("nested"),
    sql: "FROM nested",
    check: "FROM result",
    inputs: ["nested"],
  }),
  "write-arrow": written("arrow", arrow),
  "write-xlsx": written("xlsx", xlsx, { share: 0.04 }),
  "write-delta": written("delta", () => delta({ fields })),
  "write-delta-upsert": upserted("delta", () => delta({ fields, upsert: ["id"] })),
  "write-inFolders": written("folders", () => inFolders(["kind"], parquet())),
  "write-textLines": rewritten("text", textLines, (row) => row.note, "note AS line"),
  "write-tsv": rewritten("tsv", tsv, ({ id, shop, note }) => [id, shop, note], "id, shop, note"),
  "write-fixedRecords": rewritten(
    "fixed",
    () => fixedRecords({ bytes: 50 }),
    ({ shop, note }) => shop.padEnd(10) + note.padEnd(40),
    "rpad(shop, 10, ' ') || rpad(note, 40, ' ') AS line",
  ),
  "write-wholeFiles": asFiles("files", wholeFiles, 0.01),
  "write-inArchives": asFiles("tar", () => inArchives(wholeFiles()), 0.03),

  "command-head": command("head", "csv", {
    sql: "FROM input LIMIT 10",
    check: "SELECT id, shop, cents, price, note FROM result",
  }),
  "command-schema": command("schema", "csv", {
    sql: "SELECT list({name: column_name, type: column_type}) AS fields FROM (DESCRIBE FROM input)",
    check: "SELECT [field.name FOR field IN fields] AS names FROM result",
  }),
  "command-describe": command("describe", "csv", {
    sql: `SELECT ${summaries} AS fields FROM input`,
    check: "SELECT field, missing, mean FROM (SELECT unnest(fields, max_depth := 2) FROM result)",
  }),
};
