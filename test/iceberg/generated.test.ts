/** Spark writes tables with random types, partitioning and histories. Fanfold must read its rows, and write what Spark and pyiceberg read. */
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { describe, expect, it, onTestFailed, type TestContext } from "vitest";
import { s3Problem } from "../../packages/stores/test/s3-server.js";
import { Draws } from "../../scripts/sweep/draws.js";
import { Project } from "../loading/project.js";
import { seeds } from "../sweeps.js";
import { expectReadableAppend } from "./checked-append.js";
import { type CanonicalRow, canonicalRows, canTestPyiceberg, canTestSpark } from "./oracles.js";
import { filterOf, randomFilter } from "./random-filters.js";
import { RandomTable } from "./random-table.js";
import type { Row } from "./random-values.js";
import { columnsOf, declarationOf, type Field } from "./table-types.js";
import { type TestCatalog, testCatalog } from "./test-catalog.js";

const canTest = canTestSpark() && canTestPyiceberg();
/** Decimals and large integers without `fields`, cause warnings. */
const quietly = { onWarning: (): void => undefined };

/** Some filters compare a bigint or a decimal with a number on purpose, because skipping must agree with JavaScript there too. */
const filtering = { ...quietly, ignoreWarnings: ["BIGINT_AS_NUMBER", "TYPES_MIXED"] } as const;

const idsOf = (rows: readonly Row[]): number[] =>
  rows.map(({ id }) => Number(id)).sort((one, other) => one - other);

/** Reads the table with exact `fields`, with some fields and times as `Date`s, and without `fields`. */
async function expectSameRows(
  table: RandomTable,
  all: readonly Field[],
  rows: readonly CanonicalRow[],
  snapshot?: string,
): Promise<void> {
  const { draws } = table;
  const some = draws.shuffled(all.filter(({ name }) => name === "id" || draws.chance(0.7)));
  const fewer = rows.map((row) => Object.fromEntries(some.map(({ name }) => [name, row[name]!])));
  const place = { table: table.name, snapshot: snapshot && BigInt(snapshot) };
  const ways = [
    ["with fields", iceberg({ ...place, fields: declarationOf(all) }), all, rows],
    ["with some fields", iceberg({ ...place, fields: declarationOf(some, "timestamp") }), some, fewer],
    ["without fields", iceberg(place), all, rows],
  ] as const;
  for (const [how, reader, columns, expected] of ways) {
    const way = `${how}, at the snapshot ${snapshot ?? "now"}`;
    const read = await from<Row>(reader).toArray(quietly);
    expect(canonicalRows(read), way).toEqual(expected);
    expect(await from<Row>(reader).count(quietly), way).toBe(rows.length);
    for (let left = read.length === 0 ? 0 : how === "without fields" ? 6 : 20; left > 0; left--) {
      const source = randomFilter(draws, columns, read);
      const found = await from<Row>(reader).filter(filterOf(source)).toArray(filtering);
      expect
        .soft(canonicalRows(found), `${source} ${way}`)
        .toEqual(canonicalRows(read.filter(filterOf(source))));
    }
  }
}

/** In a job, the splits and their deletes pass through the log. */
async function expectSameInJob(table: RandomTable, rows: readonly CanonicalRow[]): Promise<void> {
  const project = new Project().save(`import { from } from "fanfold";
    import { iceberg } from "fanfold/iceberg";
    export default from(iceberg({ table: "${table.name}", fields: { id: "bigint" } })).map(({ id }) => ({ id: Number(id) }));`);
  await project.run({ inputs: [], force: true });
  expect(idsOf(project.lines("result").map((line) => JSON.parse(line)))).toEqual(idsOf(rows));
}

/** Fanfold creates a table with the same columns and rows. */
async function expectSameCopy({ spark }: TestCatalog, table: RandomTable): Promise<void> {
  const [fields, copy] = [declarationOf(table.columns), `${table.name}_copy`];
  const partitionBy = table.draws.one([[], ["bucket(3, id)"], ["truncate(10, id)"]]);
  await from(iceberg({ table: table.name, fields })).save(iceberg({ table: copy, fields, partitionBy }));
  expect(await spark.rows(copy)).toEqual(await spark.rows(table.name));
}

async function expectRight(oracles: TestCatalog, seed: number, { skip }: TestContext): Promise<void> {
  const table = await RandomTable.create(oracles.catalog, `shop.t${seed}`, seed);
  onTestFailed(() => console.log(table.history.join("\n")));
  const rows = await table
    .change(12)
    .then(() => oracles.spark.rows(table.name))
    .catch((error: Error) => {
      // Spark cannot project a struct with a required field for an equality delete.
      skip(error.message.includes("Missing required field"), "Spark cannot read its own table");
      throw error;
    });
  await expectSameRows(table, table.columns, rows);
  expect(idsOf(await from<Row>(table.location).toArray(quietly))).toEqual(idsOf(rows));
  await expectSameInJob(table, rows);

  const { "snapshot-id": snapshot, "schema-id": schema } = table.draws.one(table.metadata.snapshots);
  const earlier = await oracles.spark.rows(table.name, { snapshot });
  await expectSameRows(table, columnsOf(table.metadata, schema), earlier, snapshot);

  await expectReadableAppend(oracles, table, rows);
  await expectSameCopy(oracles, table);
}

describe.skipIf(!canTest)("a generated table on a disk", () => {
  const oracles = testCatalog("a disk");

  it.for(seeds({ sample: 4, full: 60 }))("is read and extended as Spark does it: seed %i", (seed, context) =>
    expectRight(oracles, seed, context),
  );

  it("gets filters by which Fanfold skips files", async () => {
    const { spark } = oracles;
    await spark.sql(
      "CREATE TABLE shop.skipped (id long) USING iceberg",
      "INSERT INTO shop.skipped VALUES (100)",
    );
    const [lost] = await spark.sql("SELECT file_path FROM shop.skipped.files");
    await spark.sql("INSERT INTO shop.skipped VALUES (5)");
    rmSync(fileURLToPath(lost!["file_path"] as string));
    const rows = from(iceberg({ table: "shop.skipped", fields: { id: "bigint" } }));
    const draws = new Draws(1);
    const columns = [{ id: 1, name: "id", required: true, type: "long" }];
    const sources = Array.from({ length: 20 }, () => randomFilter(draws, columns, [{ id: 5n }]));
    const runs = await Promise.allSettled(
      sources.map((source) => rows.filter(filterOf(source)).toArray(filtering)),
    );
    expect(new Set(runs.map(({ status }) => status))).toEqual(new Set(["fulfilled", "rejected"]));
  });
});

describe.skipIf(!canTest || s3Problem !== undefined)("a generated table on S3", () => {
  const oracles = testCatalog("S3");

  it.for(seeds({ sample: 1, full: 8 }))("is read and extended as Spark does it: seed %i", (seed, context) =>
    expectRight(oracles, seed + 1_000_000, context),
  );
});
