import assert from "node:assert/strict";
import { test } from "node:test";
import { checkLaws, testJob } from "fanfold/testing";
import job from "./word-count.ts";

const records = ["To be, or not to be", "that is the question"];

test("counts words in any case", async () => {
  const { output } = await testJob(job, { records });
  assert.deepEqual(output.slice(0, 3), [
    ["be", 2],
    ["is", 1],
    ["not", 1],
  ]);
});

// Splits, repeats, reorders and combines the records, as a cluster may.
test("gives the same answer however it is run", () => checkLaws(job, { records }));
