import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { msOfDuration } from "../values/duration.js";
import type { Reader } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

export interface NewFilesOptions {
  /** Leaves files for a later run until they are unchanged for this long, such as `"30s"`, `"1m"` or `"2h"`. Default: none. */
  readonly minAge?: string | undefined;
  /** The maximum number of files that one run loads, in the order of their paths. Default: no limit. */
  readonly maxFiles?: number | undefined;
  /** For a loaded file whose content has changed: `"load"` reads it whole as a new file, and `"ignore"` leaves it out. Default: the run fails. */
  readonly ifChanged?: "load" | "ignore" | undefined;
}

const optionNames: OptionNames<NewFilesOptions> = {
  minAge: ["age", "olderThan"],
  maxFiles: ["limit", "maxFilesPerTrigger"],
  ifChanged: ["allowOverwrites"],
};

/**
 * Reads only the files that no earlier run of this job has loaded into its outputs. The record of the files commits with
 * their rows, so each file counts exactly once, even if a run is killed. Run the job with `--mode append`.
 *
 * @throws `JOB_INVALID` for invalid options, or a reader that does not read plain files.
 * @example
 * newFiles(jsonLines(), { minAge: "1m" })
 */
export function newFiles<T>(format: Reader<T>, options: NewFilesOptions = {}): Reader<T> {
  const { reader } = format ?? {};
  if (typeof reader !== "object" || (reader.kind as string) === "source" || reader.table !== undefined)
    throw formatInvalid("newFiles: it takes a reader of plain files, such as jsonLines() or parquet()");
  checkOptions("newFiles", options, optionNames);
  const { minAge = "0s", maxFiles, ifChanged } = options;
  const minAgeMs = msOfDuration(String(minAge));
  if (Number.isNaN(minAgeMs))
    throw formatInvalid('newFiles: minAge must be a time with a unit, such as "30s" or "1m"');
  if (maxFiles !== undefined && !(Number.isSafeInteger(maxFiles) && maxFiles >= 1))
    throw formatInvalid("newFiles: maxFiles must be a whole number of at least 1");
  if (ifChanged !== undefined && ifChanged !== "load" && ifChanged !== "ignore")
    throw formatInvalid('newFiles: ifChanged must be "load" or "ignore"');
  const rules = { minAgeMs, ...(maxFiles && { maxFiles }), ...(ifChanged && { ifChanged }) };
  return { reader: { ...reader, newFiles: rules } };
}
