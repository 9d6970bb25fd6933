/** A job that has not seen all its input cannot know which rows are gone. Delta and PostgreSQL tables share this rule. */

/** The bad records and whole files that the stages before an output have skipped. */
export interface SkippedInput {
  readonly records: number;
  readonly files: number;
  /** Set if all of the files are of `newFiles()`. They are loaded once they are repaired, like files that arrive late. */
  readonly areLoadedLater?: true;
}

/** Whether a sync may delete the rows that the job lacks. The manual of 0.6.0 promised that for skipped records. */
export function syncMayDelete(
  skipped: SkippedInput | undefined,
  keepIfSkipped: boolean | undefined,
): boolean {
  const { records = 0, files = 0 } = skipped ?? {};
  if (keepIfSkipped === true) return records + files === 0;
  // No later run would make up for these deletions, because the other new files are read only once.
  return files === 0 || skipped?.areLoadedLater === true;
}

/** Returns the warning of a sync whose table had rows that the job lacks; `undefined` if nothing was skipped. */
export function skippedSyncWarning(
  table: string,
  skipped: SkippedInput | undefined,
  keepIfSkipped: boolean | undefined,
): string | undefined {
  const { records = 0, files = 0 } = skipped ?? {};
  if (records + files === 0) return undefined;
  const [count, unit] = files > 0 ? [files, "file"] : [records, "record"];
  const what = `${count} bad ${unit}${count === 1 ? " was" : "s were"} skipped`;
  return syncMayDelete(skipped, keepIfSkipped)
    ? `sync deletes rows of ${table} although ${what}, so it may delete rows that the source still has. With keepIfSkipped: true, such a run deletes nothing.`
    : `sync deletes nothing from ${table}, because ${what}, and the source may still have the rows that the job lacks. Repair the input, and run the job again; with newFiles(), name the files of this run in reload.`;
}
