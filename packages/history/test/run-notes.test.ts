import type { RunSummary } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { runNotes } from "../src/index.js";

it.each([
  ["succeeded", 'check "c" of 9 rows passed; "ok" fails for 1 row'],
  ["failed", 'check "c" of 9 rows; "ok" fails for 1 row'],
])("says that a check has passed only after a success: %s", (state, text) => {
  const checks = [{ name: "c", rows: 9, brokenRules: 0, rules: [{ rule: "ok", failedRows: 1 }] }];
  expect(
    runNotes({ state, checks, skippedFiles: 0, skippedPaths: [], messages: [] } as unknown as RunSummary),
  ).toEqual([text]);
});
