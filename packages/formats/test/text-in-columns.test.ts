/** Pipelines read large text files in columns throughout: a block that falls back to rows is several times slower. */
import { csv, jsonLines } from "@fanfold/job";
import { expect, test } from "vitest";
import { createRecordSource } from "../../tables/src/index.js";
import { fileOf, rangeOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const fields = { id: "number", name: "string" } as const;
const ids = Array.from({ length: 150_000 }, (_, id) => id);

test.each([
  ["CSV", csv({ fields }), `id,name\n${ids.map((id) => `${id},"name, ${id % 97}"\n`).join("")}`],
  ["JSON lines", jsonLines({ fields }), ids.map((id) => `{"id":${id},"name":"name, ${id % 97}"}\n`).join("")],
])("%s", async (_, { reader }, content) => {
  const ranges = [rangeOf(fileOf(folder, "rows", content))];
  let inColumns = 0;
  const found = [];
  for await (const batch of createRecordSource(reader).batches({ ranges })) {
    for (const part of batch.inColumns?.() ?? [batch]) {
      if (part.columns !== undefined) inColumns += part.records.length;
      for (const record of part.records) found.push(record);
    }
  }
  expect(found).toEqual(ids.map((id) => ({ id, name: `name, ${id % 97}` })));
  expect(inColumns / ids.length).toBeGreaterThan(0.95);
});
