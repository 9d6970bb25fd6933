/** Chooses the number of slots where the user has not: one per core, as far as they fit in memory. */

import { availableParallelism } from "node:os";
import { bytesText } from "@fanfold/history";
import { memoryBytesDefault } from "@fanfold/records";
import { memoryShare } from "./machine-share.js";

/** The documented size of an executor beyond `--memory`. */
const executorOverheadBytes: number = 200 * 1024 * 1024;

export interface SlotChoice {
  readonly slots: number;
  /** Set if memory allows fewer slots than there are cores. Plans follow the cores, so that the limit changes no files. */
  readonly cores?: number;
  /** Set with `cores`: a sentence for the user. */
  readonly reason?: string;
}

/** Returns at least one slot. `memoryBytes` is the `--memory` of the tasks. */
export function defaultSlots(
  memoryBytes: number = memoryBytesDefault,
  cores: number = availableParallelism(),
  limitBytes: number = memoryShare().bytes,
): SlotChoice {
  const slotBytes = memoryBytes + executorOverheadBytes;
  const slots = Math.max(1, Math.floor(limitBytes / slotBytes));
  if (slots >= cores) return { slots: cores };
  const need = `each may need ${bytesText(slotBytes)} (--memory plus ${bytesText(executorOverheadBytes)})`;
  const used = `Using ${slots} ${slots === 1 ? "slot" : "slots"} on ${cores} cores`;
  return {
    slots,
    cores,
    reason: `${used}, because ${need} and memory is limited to ${bytesText(limitBytes)}.`,
  };
}
