import { decodePlain, encodePlain } from "@fanfold/protocol";
import { JobTable } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { splits } from "../../scheduler/test/driver.js";
import { spec } from "../../scheduler/test/specs.js";
import { encodeTable } from "../src/log/table-encoder.js";

it("encodes the same table as msgpack does, while a plan grows, begins again and ends", () => {
  const table = new JobTable();
  for (const jobId of ["small", "large"])
    table.apply({ type: "jobSubmitted", jobId, atMs: 1, spec: { ...spec(1, 0), out: `/${jobId}` } });
  const unused = splits(4_200);
  for (const [from, count] of [
    [0, 999],
    [999, 1],
    [1_000, 100],
    [0, 1_500],
    [1_500, 1_600],
  ] as const) {
    const batch = { from, splits: unused.splice(0, count), isLast: unused.length === 0 };
    table.apply({ type: "jobPlanned", jobId: "large", atMs: 2, partitions: 0, ...batch });
    expect(table.job("large")?.splits).toHaveLength(from + count);
    expect(decodePlain(encodeTable(table))).toEqual(decodePlain(encodePlain(table.toSnapshot())));
  }
});
