/** Converts the warnings of earlier releases. Before 0.8.0 they have no code. */
import type { WarningCode } from "./warning-codes.js";

/** A warning in a message, a log, a cache or a bundle. */
export type StoredWarning =
  string | { readonly code?: string | undefined; readonly text: string; readonly topic?: string | undefined };

export function warningOf(stored: StoredWarning): {
  readonly code: WarningCode;
  readonly text: string;
  readonly topic?: string | undefined;
} {
  if (typeof stored === "string") return { code: "UNCLASSIFIED", text: stored };
  return { ...stored, code: (stored.code ?? "UNCLASSIFIED") as WarningCode };
}

/** The codes of 0.10.0 that are no longer given. Stored jobs have them, and programs list them in `ignoreWarnings`. */
export const retiredDoubts: readonly string[] = [
  "ENCODING_AMBIGUOUS",
  "FILE_CHANGED",
  "STORED_ROWS_LOST",
  "OUTPUT_INCOMPLETE",
];
export const retiredAdvice: readonly string[] = [
  "ENCODING_GUESSED",
  "ORDER_UNDEFINED",
  "ESTIMATES_EQUAL",
  "INSTANCE_EDITED",
];

/** Up to 0.10.0, these codes of advice failed a run with `failOnWarnings`. */
export const formerDoubts: readonly string[] = [
  "INPUT_EMPTY",
  "ESTIMATE_COARSE",
  "OPTION_IGNORED",
  "UNCLASSIFIED",
];
