import { expect, it } from "vitest";
import { releaseBreaches } from "../release-numbers.js";

const breaches = (text: string, file = "packages/job/src/plan.ts") =>
  releaseBreaches(file, `\n${text}`, "0.11.0");

it.each([
  "// Plans before 0.10.0 have 8.",
  'if (since === "0.6.0") return;',
  "// As in release 0.4.",
  "// New in 0.11.0.",
])("refuses %s outside a migration", (line) => {
  expect(breaches(line)).toEqual([expect.stringContaining("plan.ts:2: names")]);
  expect(breaches(line, "packages/job/src/upgrade-plan.ts")).toEqual([]);
});

it.each([
  'export const version = "0.11.0";',
  '"0.0.0.0"',
  '"10.1.0.0/16"',
  '"0.1.0.5"',
  "// hyparquet-writer 0.15.6, Kafka 0.10",
  "0.5 * x",
])("accepts %s", (line) => expect(breaches(line)).toEqual([]));
