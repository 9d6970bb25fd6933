/** What other engines conclude from the footers and folder names that Fanfold writes. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { inFolders, parquet, type Writer } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { createSinkFactory } from "../src/index.js";
import { temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";

const folder = temporaryFolder();
const sql = pythonAnswers<string, unknown[][]>(
  "import duckdb\ndef answer(text): return duckdb.sql(text).fetchall()",
);

async function written(name: string, { writer }: Writer, rows: object[]): Promise<string> {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  mkdirSync(join(folder, name));
  const sink = sinks.open(writer, join(folder, name, "part"));
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  sink.close();
  return `'${join(folder, name)}/**/*.parquet'`;
}

describe.skipIf(!hasPython(["duckdb"], "footers and folder names"))("DuckDB", () => {
  test("finds logical types, plain booleans, and bounds only where there is no NaN", async () => {
    const fields = {
      at: "timestamp",
      flags: "boolean[]",
      paid: "boolean",
      mean: "number",
      sum: "number",
    } as const;
    const rows = Array.from({ length: 40 }, (_, n) => ({
      at: new Date(n),
      flags: [true],
      paid: n > 9,
      mean: n === 7 ? Number.NaN : n,
      sum: n,
    }));
    const files = await written("footer", parquet({ fields }), rows);
    expect(await sql(`select typeof("at"), epoch_ms("at"), paid from ${files} where mean = 'NaN'`)).toEqual([
      ["TIMESTAMP WITH TIME ZONE", 7, false],
    ]);
    expect(await sql(`select logical_type from parquet_schema(${files}) where name = 'flags'`)).toEqual([
      ["ListType()"],
    ]);
    expect(
      await sql(`select distinct encodings from parquet_metadata(${files}) where type = 'BOOLEAN'`),
    ).toEqual([["PLAIN"]]);
    expect(
      await sql(`select stats_max_value::double from parquet_metadata(${files}) where type = 'DOUBLE'`),
    ).toEqual([[null], [39]]);
  });

  test("reads the times in the names of folders, and control characters beyond ASCII", async () => {
    const table = inFolders(
      ["hour", "text"],
      parquet({ fields: { hour: "timestamp", text: "string", n: "int32" } }),
    );
    const times = ["2026-12-21T00:00:00Z", "2026-12-21T10:00:00Z", "2026-12-21T10:00:00.250Z"];
    const files = await written(
      "times",
      table,
      times.map((time, n) => ({ hour: new Date(time), text: "a\u0085\tb", n })),
    );
    expect(
      await sql(
        `select typeof(hour), epoch_ms(hour), text from read_parquet(${files}, hive_types = {hour: timestamp}) order by n`,
      ),
    ).toEqual(times.map((time) => ["TIMESTAMP", Date.parse(time), "a\u0085\tb"]));
  });
});
