import { testJob } from "fanfold/testing";
import { expect, it } from "vitest";
import labelReviews from "../label-reviews.js";

it("labels reviews through the mock, whose first answer is a refusal", async () => {
  const texts = ["It broke at once.", "A great lamp.", "It is blue.", "I love it."];
  const reviews = texts.map((text, id) => ({ id, text }));
  const { outputs, counters } = await testJob(labelReviews, { records: { reviews } });
  expect(outputs.labels.map(({ label }) => label)).toEqual(["negative", "positive", "neutral", "positive"]);
  expect(outputs.totals).toContainEqual({ label: "positive", reviews: 2 });
  expect(counters).toEqual({ tokens: 13 });
});
