import assert from "node:assert/strict";
import { test } from "node:test";
import { testJob } from "fanfold/testing";
import pipeline from "./label-reviews.ts";

// The mock refuses its first request, so this also tests a retry.
test("labels every review, in the order of the input", async () => {
  const reviews = [
    { id: 1, text: "Great sound" },
    { id: 2, text: "It came broken" },
    { id: 3, text: "It is blue" },
  ];
  const { outputs } = await testJob(pipeline, { records: { reviews } });
  assert.deepEqual(
    outputs.reviews.map(({ id, label }) => [id, label]),
    [
      [1, "positive"],
      [2, "negative"],
      [3, "neutral"],
    ],
  );
});
