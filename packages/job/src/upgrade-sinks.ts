/** Adapts the built-in sinks in the bundles of 0.10.0 and earlier. */
import type { SkippedInput } from "./formats/skipped-input.js";

/** Such a sink shows only by `flow` that it commits in batches. */
export function upgradeExtension<E extends { readonly flow?: unknown; readonly commitsInBatches?: boolean }>(
  stored: E,
): E {
  return { commitsInBatches: stored.flow !== undefined, ...stored };
}

/** Reports skipped records as skipped files, because the sync of an old sink keeps its rows only after a skipped file. */
export function skippedFor(
  extension: { readonly keepsSkipped?: true } | undefined,
  skipped: SkippedInput | undefined,
): SkippedInput | undefined {
  if (extension === undefined || extension.keepsSkipped || skipped === undefined) return skipped;
  return { records: 0, files: skipped.files || skipped.records };
}
