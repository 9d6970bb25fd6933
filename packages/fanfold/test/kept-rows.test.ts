import { expect, it } from "vitest";
import { definePipeline, textLines } from "../src/index.js";
import { testJob } from "../src/testing/index.js";

it("lets a step keep the row that it has modified, behind a generator", async () => {
  const pipeline = definePipeline({
    name: "running-total",
    inputs: { lines: textLines() },
    plan({ lines }) {
      let previous: { total: number } | undefined;
      const rows = lines.flatMap(function* (line) {
        for (const word of line.split(" ")) yield { n: Number(word), total: 0 };
      });
      const totals = rows.map((row) => {
        row.total = (previous?.total ?? 0) + row.n;
        previous = row;
        return row.total;
      });
      return { totals };
    },
  });
  const { outputs } = await testJob(pipeline, { records: { lines: ["1 2 3 4"] } });
  expect(outputs.totals).toEqual([1, 3, 6, 10]);
});
