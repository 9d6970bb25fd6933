/** Up to 0.10.0, `failOnWarnings` was off by default, and a spec had it only if it was given. */
import { formerDoubts, isDoubt, isIgnored, textsOf, warningsIn } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";

/**
 * Gives the runs of a stored schedule the default for the warnings of their tasks. Those of its submission become advice, because
 * they would stop every run.
 */
export function withStops(spec: JobSpec): JobSpec {
  if (spec.options.failOnWarnings !== undefined) return spec;
  const warnings = warningsIn(spec)
    .filter(({ code }) => !isIgnored(code, spec.options))
    .map(({ code, text }) => ({
      code: isDoubt(code) || formerDoubts.includes(code) ? ("SETUP_PROBLEM" as const) : code,
      text,
    }));
  return { ...spec, ...textsOf(warnings), options: { ...spec.options, failOnWarnings: true } };
}
