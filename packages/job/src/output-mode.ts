/** How a job changes an existing output: it adds its files, or replaces the partitions that it writes and keeps the others. */
export type OutputMode = "append" | "replace-partitions";

export const outputModes: readonly OutputMode[] = ["append", "replace-partitions"];
