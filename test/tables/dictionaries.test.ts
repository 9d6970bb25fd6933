/** Keys that are looked up once per dictionary entry, and outputs that get columns, against DuckDB. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold } from "../harness/fanfold-process.js";

const ask = pythonAnswers<string, unknown[][]>(`
import duckdb
db = duckdb.connect(config={"threads": 1})
db.execute("SET TimeZone = 'UTC'")
def answer(sql): return [list(row) for row in db.execute(sql).fetchall()]
`);

const figures = "count(*) n, coalesce(sum(price), 0) total, max(id) AS last";
const answers = {
  placed: ["id, shop, item, day::date, price, town, floor, twice", "SELECT *, 2 * id twice FROM placed"],
  cheap: ["id, town, price", "FROM placed WHERE coalesce(price, 0) < 5"],
  moved: [
    "id, day::date",
    "SELECT id, if(id % 3 = 0, make_date(2001, month(day), day(day)), day) AS day FROM sales",
  ],
  byItem: ["shop, item, n, total, last", `SELECT shop, item, ${figures} FROM sales GROUP BY ALL`],
  byTown: ["town, day::date, n, total, last", `SELECT town, day, ${figures} FROM placed GROUP BY ALL`],
};

describe.skipIf(!hasPython(["duckdb"], "dictionary columns"))("a pipeline on dictionary columns", () => {
  let dir: string;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-dictionaries-"));
    // Each row group has other dictionaries, and some shops have two rows or none.
    await ask(`
      CREATE TABLE sales AS SELECT i::int id, if(hash(i) % 11 = 0, NULL, 'shop ' || (hash(i, 1) % 20 + i // 5000)) shop,
        if(hash(i) % 13 = 0, NULL, hash(i, 2) % 30)::int item, DATE '2026-03-01' + (hash(i, 3) % 9)::int AS day,
        if(hash(i) % 7 = 0, NULL, (hash(i, 4) % 80) / 4)::double price FROM range(30000) t(i);
      CREATE TABLE shops AS SELECT 'shop ' || (i % 18) shop, nullif('town ' || (i % 5), 'town 3') town, i::int AS floor FROM range(24) t(i);
      CREATE VIEW placed AS FROM sales LEFT JOIN shops USING (shop);
      COPY sales TO '${dir}/sales.parquet' (ROW_GROUP_SIZE 6000); COPY sales TO '${dir}/days.parquet';
      COPY shops TO '${dir}/shops.parquet'`);
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  it("gives DuckDB's rows, in the same bytes as without generated code", async () => {
    const job = fileURLToPath(new URL("jobs/dictionaries.ts", import.meta.url));
    const inputs = ["sales", "days", "shops"].flatMap((name) => [
      "--input",
      `${name}=${dir}/${name}.parquet`,
    ]);
    for (const kernels of ["on", "off"]) {
      const words = ["run", job, ...inputs, "--out", join(dir, kernels), "--memory", "8M", "--quiet"];
      expect(
        await fanfold(words, { env: { FANFOLD_OFF: kernels === "off" ? "kernels,generated-code" : "" } }),
      ).toMatchObject({
        exitCode: 0,
        stderr: "",
      });
    }
    for (const [name, [columns, sql]] of Object.entries(answers)) {
      const [own, theirs] = [
        `'${dir}/on/${name}/part-*.${{ cheap: "csv", byItem: "jsonl" }[name] ?? "parquet"}'`,
        `(${sql})`,
      ].map((table) => `(SELECT ${columns} FROM ${table})`);
      const differing = `SELECT count(*) FROM ((${own} EXCEPT ALL ${theirs}) UNION ALL (${theirs} EXCEPT ALL ${own}))`;
      expect(await ask(`SELECT (${differing}), (SELECT count(*) > 20 FROM ${own})`), name).toEqual([
        [0, true],
      ]);
    }
    const [on, off] = ["on", "off"].map((out) =>
      JSON.parse(readFileSync(join(dir, out, "_SUCCESS"), "utf8")).files.map(
        ({ sha256 }: { sha256: string }) => sha256,
      ),
    );
    expect(on).toEqual(off);
  });
});
