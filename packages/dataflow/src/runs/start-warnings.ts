/** The warnings that depend on the machine of a task. They are known before it reads a row. */
import type { Warning } from "@fanfold/job";
import { trapsOf, warningWithLine } from "@fanfold/planner";
import type { AttemptSettings } from "../attempt-settings.js";
import type { Compiled } from "../stage/compile.js";

export function startWarnings(
  { pipeline }: Compiled,
  { unsentVariables = [] }: AttemptSettings,
): readonly Warning[] {
  const unset = unsentVariables.filter((name) => process.env[name] === undefined);
  const isWest = [0, 6].some((month) => new Date(Date.UTC(2025, month)).getTimezoneOffset() > 0);
  const traps = isWest && pipeline !== undefined ? trapsOf(pipeline) : [];
  return [
    ...unset.map(
      (name): Warning => ({
        code: "VARIABLE_UNSET",
        text: `The job reads ${name}, which was set where it was submitted, but is not set for its tasks. Send it with --secret ${name}, or set it on the workers.`,
      }),
    ),
    ...traps.flatMap(({ warning, when, step }) =>
      when === "west" ? warningWithLine(pipeline!, warning, step) : [],
    ),
  ];
}
