import { sum } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { range, run } from "./small-runs.js";

afterEach(() => void vi.unstubAllEnvs());

it.each([
  ["all splits", "", 2 ** 24, 3],
  ["the one split that fits", "", 120_000, 1 + 2 * 4],
  ["nothing if it is switched off", "loop-inputs", 2 ** 24, 3 * 4],
])("a loop keeps %s, and each round gets unmodified rows", async (_what, off, memoryBytes, expectedReads) => {
  vi.stubEnv("FANFOLD_OFF", off);
  let reads = 0;
  const { outputs } = await run(
    range(3_000).map((id) => ({ list: [0.5, id] })),
    (rows, { repeat, value }) => ({
      total: repeat("sum", value(0), 4, (last) =>
        rows.map(({ list }, { last }) => list.pop()! + last / 3_000, { last }).total("ids", sum()),
      ),
    }),
    {
      memoryBytes,
      async *batchesOf(rows) {
        reads += 1;
        yield {
          path: "/in/a",
          records: rows.map(([, row]) => structuredClone(row)),
          offsetOf: (n) => n,
          inputBytes: 1,
        };
      },
    },
  );
  expect([outputs["total"], reads]).toEqual([[4 * 1_500 * 2_999], expectedReads]);
});
