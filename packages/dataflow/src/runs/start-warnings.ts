/** The warnings that depend on the machine of a task. They are known before it reads a row. */
import type { Warning } from "@fanfold/job";
import type { AttemptSettings } from "../attempt-settings.js";

export function startWarnings({ unsentVariables = [] }: AttemptSettings): readonly Warning[] {
  return unsentVariables
    .filter((name) => process.env[name] === undefined)
    .map((name) => ({
      code: "VARIABLE_UNSET",
      text: `The job reads ${name}, which was set where it was submitted, but is not set for its tasks. Send it with --secret ${name}, or set it on the workers.`,
    }));
}
