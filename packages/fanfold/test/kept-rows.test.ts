import { expect, it } from "vitest";
import { defineJob, definePipeline, textLines } from "../src/index.js";
import { testJob } from "../src/testing/index.js";

/** A running total that is kept in the previous row. A number in place of a row asks for the total so far. */
function runningTotal() {
  let previous: { total: number } | undefined;
  return (row: { n: number; total: number } | number) => {
    if (typeof row === "number") return previous?.total;
    row.total = (previous?.total ?? 0) + row.n;
    previous = row;
    return row.total;
  };
}

const rowsOf = (line: string) =>
  line.split(" ").map((word) => (word === "?" ? 0 : { n: Number(word), total: 0 }));

function* yielded(line: string) {
  yield* rowsOf(line);
}

const lines = ["1 2", "3 4", "5 ? 6", "? 7"];
const plainTotals = lines.flatMap(rowsOf).map(runningTotal());

it.each([
  ["a generator", yielded],
  ["generators and arrays in turns", (line: string) => (/^[15]/.test(line) ? yielded(line) : rowsOf(line))],
])("lets a step keep the row that it has modified, behind %s", async (_, split) => {
  const pipeline = definePipeline({
    name: "running-total",
    inputs: { lines: textLines() },
    plan: ({ lines }) => ({ totals: lines.flatMap(split).map(runningTotal()) }),
  });
  const { outputs } = await testJob(pipeline, { records: { lines } });
  expect(outputs.totals).toEqual(plainTotals);
});

it("keeps the changes to a shared object from the rows after a number and in the next array", async () => {
  const pipeline = definePipeline({
    name: "shared-order",
    inputs: { lines: textLines() },
    plan({ lines }) {
      const order = { seen: 0 };
      const around = () => [{ order }, 0, { order }];
      const rows = lines.flatMap((line) => (line === "array" ? around() : around().values()));
      return { seen: rows.map((row) => (typeof row === "number" ? row : ++row.order.seen)) };
    },
  });
  const { outputs } = await testJob(pipeline, { records: { lines: ["iterator", "array"] } });
  expect(outputs.seen).toEqual([1, 0, 1, 1, 0, 1]);
});

it("lets a step keep the row that it has modified, behind the reduce of a job", async () => {
  const job = defineJob({
    name: "rows",
    input: textLines(),
    map: (line, emit) => emit("all", line),
    reduce(_key, values, emit) {
      for (const row of [...values].flatMap((line) => rowsOf(String(line)))) emit("row", row);
    },
  });
  const pipeline = definePipeline({
    name: "running-total",
    inputs: { lines: textLines() },
    plan({ lines }) {
      const add = runningTotal();
      return { totals: lines.through("rows", job).map(([, row]) => add(row as never)) };
    },
  });
  const { outputs } = await testJob(pipeline, { records: { lines } });
  expect(outputs.totals).toEqual(plainTotals);
});
