/** A job that has not seen all its input cannot know which rows are gone. Delta and PostgreSQL tables share this rule. */

/** The bad records and whole files that the stages before an output have skipped. */
export interface SkippedInput {
  readonly records: number;
  readonly files: number;
  /** Set if all of the files are of `newFiles()`. They are loaded once they are repaired, like files that arrive late. */
  readonly areLoadedLater?: true;
}

/** Whether a sync may delete the rows that the job lacks. */
export function syncMayDelete(
  skipped: SkippedInput | undefined,
  keepIfSkipped: boolean | undefined,
): boolean {
  const { records = 0, files = 0 } = skipped ?? {};
  if (keepIfSkipped !== false) return records + files === 0;
  return files === 0 || skipped?.areLoadedLater === true;
}

/** Returns the warning of a sync that has kept the rows which the job lacks. */
export function skippedSyncWarning(table: string, { records, files }: SkippedInput): string {
  const [count, unit] = files > 0 ? [files, "file"] : [records, "record"];
  const what = `${count} bad ${unit}${count === 1 ? " was" : "s were"} skipped`;
  const override = files > 0 ? "" : " To delete in spite of skipped records, set keepIfSkipped: false.";
  return `sync deletes nothing from ${table}, because ${what}, and the source may still have the rows that the job lacks. Repair the input, and run the job again; with newFiles(), name the files of this run in reload.${override}`;
}
