/** Parquet files whose meaning is in their footer, written by pyarrow, pandas and DuckDB. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parquet, type Reader } from "@fanfold/job";
import { describe, expect, test } from "vitest";
import { gregorianDay } from "../src/parquet/parquet-footer.js";
import { rangeOf, recordsOf, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";
import { withWarnings } from "./warnings.js";

const path = join(temporaryFolder(), "table.parquet");

test("a day of the Julian calendar keeps its year, month and day", () => {
  // The Julian calendar is counted here day by day, backwards from 4 October 1582.
  const date = new Date(0);
  let [year, month, dayOfMonth] = [1582, 9, 4];
  for (let day = -141_428; year >= -5; day -= 1) {
    if (gregorianDay(day) * 86_400_000 !== date.setUTCFullYear(year, month, dayOfMonth))
      expect.fail(`${year}-${month + 1}-${dayOfMonth}`);
    if (--dayOfMonth > 0) continue;
    [year, month] = month === 0 ? [year - 1, 11] : [year, month - 1];
    dayOfMonth = [31, year % 4 === 0 ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month]!;
  }
  expect(gregorianDay(-141_427)).toBe(-141_427);
});

describe.skipIf(!hasPython(["duckdb", "pandas", "pyarrow"], "footers of Parquet files"))(
  "a file of another program",
  () => {
    const python = pythonAnswers<string, null>(`
import datetime, decimal, duckdb, pandas, pyarrow as pa, pyarrow.parquet as pq
path = ${JSON.stringify(path)}
def answer(code): exec(code, globals())
`);
    async function read(
      code: string,
      { reader }: Reader<unknown> = parquet(),
    ): Promise<{ result: unknown[]; warnings: string }> {
      await python(code);
      return withWarnings(async () => (await recordsOf(reader, [rangeOf(path)])).map(({ record }) => record));
    }

    test("has unsigned values from 2^31 on in the delta encoding", async () => {
      const { result } = await read(
        `duckdb.sql(f"copy (select (4000000000 - i * i * 7919)::uinteger n from range(700) t(i)) to '{path}' (parquet_version v2)")`,
      );
      expect(result).toEqual(Array.from({ length: 700 }, (_, i) => ({ n: 4_000_000_000 - i * i * 7919 })));
    });

    test("has columns of equal names, also in a struct", async () => {
      const { result } = await read(
        `pq.write_table(pa.table([[1], ["b"], [3], pa.StructArray.from_arrays([[4], [5]], ["x", "x"])], ["n", "n", "n_2", "s"]), path)`,
      );
      expect(result).toEqual([{ n: 1, n_3: "b", n_2: 3, s: { x: 4, x_2: 5 } }]);
    });

    test("has a named index of pandas only in its footer", async () => {
      const code = (name: string): string =>
        `pandas.DataFrame({"n": range(600)}, index=pandas.RangeIndex(5000, 3800, -2, name=${name})).to_parquet(path, row_group_size=250)`;
      const rows = Array.from({ length: 600 }, (_, n) => ({ n, depth: 5000 - 2 * n }));
      expect((await read(code('"depth"'))).result).toEqual(rows);
      expect((await read("", parquet({ fields: { depth: "int32" } }))).result.at(-1)).toEqual({
        depth: 3802,
      });
      expect((await read(code("None"))).result[0]).toEqual({ n: 0 });
    });

    test("has decimals, which get a warning unless they are declared, and lacks an optional column", async () => {
      const code = `pq.write_table(pa.table({"price": [decimal.Decimal("1.50")]}), path)`;
      expect((await read(code)).warnings).toContain('the decimals of "price" are read as strings');
      expect(await read(code, parquet({ fields: { price: "number" } }))).toEqual({
        result: [{ price: 1.5 }],
        warnings: "",
      });
      expect((await read(code, parquet({ fields: { prize: "number?" } }))).warnings).toContain(
        'there is no column "prize"',
      );
    });

    test.each([
      ['{"org.apache.spark.version": "2.4.8"}', "1000-01-01", true],
      [
        '{"org.apache.spark.version": "3.5.1", "org.apache.spark.legacyDateTime": "", "org.apache.spark.timeZone": "UTC"}',
        "1000-01-01",
        false,
      ],
      ['{"org.apache.spark.version": "3.5.1"}', "1000-01-06", false],
    ])("has the calendar that %s says", async (notes, day, isDoubted) => {
      const columns = `{"d": [[datetime.date(1000, 1, 6)]], "t": [datetime.datetime(1000, 1, 6, 12, tzinfo=datetime.timezone.utc)]}`;
      const { result, warnings } = await read(
        `pq.write_table(pa.table(${columns}, metadata=${notes}), path)`,
      );
      expect(result).toEqual([{ d: [new Date(day)], t: new Date(`${day}T12:00Z`) }]);
      expect(warnings.includes("legacy calendar")).toBe(isDoubted);
    });

    test("has thousands of columns", async () => {
      const { result } = await read(`pq.write_table(pa.table({f"c{i}": [i] for i in range(5000)}), path)`);
      expect(Object.values(result[0] as object)).toEqual([...new Array(5000).keys()]);
    });

    test.skipIf(process.platform !== "linux").each(["snappy", "zstd"])(
      "is read under ulimit -v, with %s",
      async (codec) => {
        await python(`pq.write_table(pa.table({"n": range(50000)}), path, compression="${codec}")`);
        const code = `const { createRecordSource } = await import(process.argv[1]); let sum = 0;
      for await (const { records } of createRecordSource({ kind: "parquet" }).batches({ ranges: [${JSON.stringify(rangeOf(path))}] }))
        for (const { n } of records) sum += n;
      console.log(sum);`;
        const node = [
          process.execPath,
          "--input-type=module",
          "-e",
          code,
          new URL("../../tables/dist/index.js", import.meta.url).href,
        ];
        const ended = spawnSync("sh", ["-c", 'ulimit -v 16000000 && exec "$@"', "sh", ...node], {
          encoding: "utf8",
        });
        expect(ended.stdout + ended.stderr).toBe(`${(50_000 * 49_999) / 2}\n`);
      },
    );
  },
);
