import type { JobTable } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { busyTicksOf } from "../src/log/paxos-log.js";

it.each([
  [[16, 256], 0],
  [[100_000, 200_000], 60],
  [[1_000_000], 100],
])("jobs of %j splits add %i ticks to an election timeout", (counts, ticks) => {
  const table = { jobs: () => counts.map((length) => ({ splits: { length } })) };
  expect(busyTicksOf(table as unknown as JobTable)).toBe(ticks);
});
