import type { OutputTable } from "@fanfold/job";
import type { Destination } from "@fanfold/tables";
import { expect, it } from "vitest";
import { TableTarget } from "../src/write/table-target.js";
import { LocalTable } from "./local-table.js";

const output = {
  writer: {
    kind: "parquet",
    fields: [{ name: "id", type: "bigint" }],
    table: { kind: "iceberg", name: "shop.local" },
  },
} as unknown as OutputTable;

it.each([
  ["no job has committed since it began", "a", "a", undefined, false],
  ["the list of jobs reaches back to its beginning", "a", "a,b,c", undefined, false],
  ["its commit may have left the list", "a", "b,c", undefined, true],
  ["its beginning is not recorded", undefined, "b,c", undefined, true],
  ["it has read the current snapshot", "a", "a", 1, false],
  ["it has read an earlier snapshot", "a", "a", 0, true],
])("a job knows whether it needs earlier snapshots if %s", async (_, lastJob, jobs, readAt, isNeeded) => {
  const local = new LocalTable(2, { "fanfold.jobs": jobs });
  for (const name of "ab") await local.commit({ added: [name] });
  const read = local.metadata.snapshots[readAt ?? -1];
  const basis = {
    sinks: [{ output: "part", description: JSON.stringify({ dataFolder: "data", lastJob }) }],
    tables: [
      { root: "data", version: -1, isRead: read !== undefined, snapshot: String(read?.["snapshot-id"]) },
    ],
  };
  const target = new TableTarget(output, { out: "out", force: false, basis } as Destination);
  expect(target.needsHistory(local.table)).toBe(isNeeded);
});
