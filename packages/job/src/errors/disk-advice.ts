/** Tells a run early that its temporary files will not fit. It judges by what the run has written, so filters and aggregations count. */
import type { Warning } from "../warning-list.js";

/** The rest of an input may give fewer rows than its start. */
const clearFactor = 1.5;
/** A filter may keep only the first day of a log. So a run that can drop rows must have used this share of its room before it is judged. */
const writtenShareLeast = 1 / 4;

/** The bytes that a run has yet to write, and the room for them. */
export interface DiskNeed {
  readonly neededBytes: number;
  readonly freeBytes: number;
}

/** The work from which a need was extrapolated. */
interface DiskUse {
  readonly writtenBytes: number;
  readonly keepsRows: boolean;
}

export function clearlyLacks(need: DiskNeed, { writtenBytes, keepsRows }: DiskUse): boolean {
  const isTelling = keepsRows || writtenBytes >= writtenShareLeast * (writtenBytes + need.freeBytes);
  return isTelling && need.neededBytes > clearFactor * need.freeBytes;
}

export function diskAdvice({ neededBytes, freeBytes }: DiskNeed, remedy: string): Warning {
  return {
    code: "SETUP_PROBLEM",
    topic: "temporary disk",
    text: `if the rest of the input is like its start, this run needs about ${sizeText(neededBytes)} more for temporary files, but only ${sizeText(freeBytes)} are free. ${remedy}`,
  };
}

export function sizeText(bytes: number): string {
  return bytes < 2 ** 30 ? `${Math.ceil(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}
