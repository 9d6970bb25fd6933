import { expect, it } from "vitest";
import { msOfDuration, newFiles, textLines } from "../src/index.js";

it.each([
  ["250ms", 250],
  [".5s", 500],
  [" 2  m ", 120_000],
  ["2.3h", 8_280_000],
  ["1 d", 86_400_000],
])("%j has %d milliseconds, also as minAge", (minAge, minAgeMs) => {
  expect(msOfDuration(minAge)).toBe(minAgeMs);
  expect(newFiles(textLines(), { minAge }).reader.newFiles).toEqual({ minAgeMs });
});

it("takes a text without a unit only if the caller names one", () => {
  expect(msOfDuration("3", "s")).toBe(3_000);
  for (const text of ["3", "", "s", "1.2.3s", "-1s", "1w", 5]) expect(msOfDuration(text)).toBeNaN();
});
