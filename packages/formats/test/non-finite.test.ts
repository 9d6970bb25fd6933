import { join } from "node:path";
import { csv, jsonLines, type ReaderSpec } from "@fanfold/job";
import { expect, test } from "vitest";
import { createSinkFactory } from "../src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const fields = { id: "int32", mean: "number?" } as const;
const meansIn = async (reader: ReaderSpec, path: string) =>
  (await recordsOf(reader, [rangeOf(path)])).map(({ record }) => (record as { mean?: number }).mean);

test.each([csv({ fields }), jsonLines({ fields })])(
  "$writer.kind reads back NaN and infinities",
  async ({ reader, writer }) => {
    const means = [Number.NaN, 1.5, Infinity, -Infinity];
    const sink = createSinkFactory().open(writer, join(folder, "means"));
    for (const [id, mean] of means.entries()) sink.writeValue({ id, mean });
    expect(await meansIn(reader, sink.close().path)).toEqual(means);
  },
);

test("nan in a cell is NaN, unless it is declared to be null", async () => {
  const path = fileOf(folder, "duckdb.csv", "id,mean\n1,nan\n2,-nan\n");
  expect(await meansIn(csv({ fields }).reader, path)).toEqual([Number.NaN, Number.NaN]);
  expect(await meansIn(csv({ fields, nulls: ["nan"] }).reader, path)).toEqual([undefined, Number.NaN]);
});
