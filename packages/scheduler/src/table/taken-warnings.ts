/** The warnings of a job or a stage in a snapshot. */
import type { WarningList } from "@fanfold/job";

/** Formats before 10 have no code. */
export type TakenWarning = readonly [topic: string, text: string, code?: string];

export function takenWarnings({ stored }: WarningList): { readonly warnings?: readonly TakenWarning[] } {
  return stored.length === 0
    ? {}
    : { warnings: stored.map(({ code, text, topic = "" }) => [topic, text, code]) };
}

export function restoreWarnings(list: WarningList, taken: readonly TakenWarning[] = []): void {
  for (const [topic, text, code] of taken) list.add({ code, text, topic: topic || undefined });
}
