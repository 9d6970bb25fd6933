/** Converts the warnings of releases before 0.8.0, which have no code. */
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
