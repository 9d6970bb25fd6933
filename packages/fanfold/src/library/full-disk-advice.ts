/** Says how much room a script needs on a full disk, and how to choose another. */
import { tmpdir } from "node:os";
import { type FanfoldError, sizeText } from "@fanfold/job";
import { isWithin } from "@fanfold/stores";

/** Returns the sentences that a script adds to `DISK_FULL`. `dir` is the run's temporary folder. */
export function fullDiskAdvice({ details }: FanfoldError, dir: string): string {
  const { use, path, diskBytes, taskBytes } = details;
  const need =
    typeof taskBytes === "number" ? `, and this run needs about ${sizeText(taskBytes)} there, or more` : "";
  const room = typeof diskBytes === "number" ? ` It has ${sizeText(diskBytes)}${need}.` : "";
  // A file for a store is written to the temporary folder too.
  const isTemporary = use === "temporary files" || (typeof path === "string" && isWithin(path, dir));
  return isTemporary
    ? `${room} The temporary files are in ${tmpdir()}. Free some space, or choose another folder with TMPDIR.`
    : room;
}
