import type { Warning } from "@fanfold/job";
import type { PipelineSteps } from "./pipeline-steps.js";
import { warningWithLine } from "./step-lines.js";
import { trapsOf } from "./traps.js";

/**
 * Returns the warnings about a pipeline's steps, functions and guesses. A guess about a field that no step reads cannot change
 * the result.
 *
 * @param columnsOf returns the fields that are read of an input; undefined for all
 */
export function planWarnings(
  pipeline: PipelineSteps,
  columnsOf?: (source: number) => readonly string[] | undefined,
): readonly Warning[] {
  const relevant = pipeline.warnings.filter(
    ({ source, field, text }) =>
      text !== "" && (field === undefined || columnsOf?.(source!)?.includes(field) !== false),
  );
  return [
    ...relevant.map(({ code, text }) => warningWithLine(pipeline, { code, text })),
    ...trapsOf(pipeline).warnings,
  ];
}
