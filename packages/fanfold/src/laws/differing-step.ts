/**
 * Finds the step at which a pipeline breaks a law, by running it with each step in turn as its only output.
 */
import { compile } from "@fanfold/dataflow";
import type { Difference } from "./answer.js";
import type { LawInput } from "./arranged-run.js";

/** The maximum number of steps that are compared. Each costs two runs, and a loop may have hundreds. */
const stepsMax = 30;

/** Returns a line that names the first step that differs, else the last that was compared; undefined if there is neither. */
export async function differingStep(
  input: LawInput,
  compare: (input: LawInput) => Promise<Difference | undefined>,
): Promise<string | undefined> {
  const code = compile(input.job, input.params);
  // Rounds that a loop may skip cannot be outputs.
  const named = (code.pipeline?.steps ?? []).flatMap((step, of) =>
    "name" in step && step.type !== "toMap" && step.unless === undefined ? [{ name: step.name, of }] : [],
  );
  let line: string | undefined;
  for (const { name, of } of named.slice(0, stepsMax)) {
    try {
      if (await compare({ ...input, code: code.upTo!(of, "step") }))
        return `the difference begins in step "${name}", or in a function just before it`;
      line = `the rows of step "${name}" are still identical`;
    } catch {
      // Ignore the error. A step that no output needs may throw, and that must not hide the violation that is being reported.
    }
  }
  return line;
}
