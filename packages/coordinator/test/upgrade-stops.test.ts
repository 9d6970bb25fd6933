import { refusalOf, warningsIn } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { withStops } from "../src/schedules/upgrade-stops.js";

const stored = (options: object) =>
  ({
    options,
    warnings: ["a seen set", "an old text"],
    warningCodes: ["OUTER_STATE", "UNCLASSIFIED"],
  }) as unknown as JobSpec;

it("a run of a stored schedule stops at new warnings, but shows those of its submission as advice", () => {
  const spec = withStops(stored({}));
  expect([spec.options.failOnWarnings, spec.warnings]).toEqual([true, ["a seen set", "an old text"]]);
  expect(refusalOf(warningsIn(spec), spec.options)).toBeUndefined();
});

it("keeps what the user has chosen", () => {
  expect(withStops(stored({ failOnWarnings: false }))).toEqual(stored({ failOnWarnings: false }));
  expect(withStops(stored({ ignoreWarnings: ["OUTER_STATE"] })).warnings).toEqual(["an old text"]);
});
