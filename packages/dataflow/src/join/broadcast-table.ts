/** Loads a broadcast side into a table: in memory or, if it does not fit there and the job cannot change its plan, in a file. */

import { join } from "node:path";
import { FanfoldError, warnJob, withFlags } from "@fanfold/job";
import { decodeKeyAt, tagBigint, tagTuple } from "@fanfold/records";
import type { KeyCheck } from "../checks/key-check.js";
import type { RunningPlace } from "../codegen/operator.js";
import { recordsIn } from "../segment/read-pairs.js";
import { onDisk } from "../segment/work-area.js";
import { FileTable } from "./file-table.js";
import { type JoinTable, MemoryTable } from "./join-table.js";
import { sharedTable } from "./shared-tables.js";

export function broadcastTableAt(at: RunningPlace, step: string, keys: KeyCheck): JoinTable {
  const { slices, bytesMax, canFallBack } = at.table()!;
  const fill = (table: JoinTable): boolean => {
    let lastTag = -1;
    for (const record of recordsIn(slices)) {
      const tag = record.bytes[record.keyStart]!;
      if (tag !== lastTag || tag === tagTuple || tag === tagBigint)
        keys.see(decodeKeyAt(record.bytes, record.keyStart, record.keyEnd));
      lastTag = tag;
      if (!table.add(record)) return false;
    }
    table.flush();
    return true;
  };
  // Store the key types with the shared table, so that every attempt can report them for the stage's type
  // check. The attempt that built the table is not enough, because its result may be discarded.
  const held = sharedTable(at.table()!, () => {
    const table = new MemoryTable(bytesMax);
    return fill(table) ? Object.assign(table, { keyTypes: keys.types() }) : undefined;
  });
  if (held !== undefined) {
    keys.seeTypes(held.keyTypes);
    return held;
  }
  const message = (outcome: string): string =>
    withFlags`The broadcast side of ${step} does not fit in an eighth of --memory, so ${outcome}. Increase --memory, or remove broadcast() if the side has it.`;
  if (canFallBack === true) {
    // Setting `function` keeps the error from being wrapped as a failure of the user's code.
    const details = { fallsBack: true, function: "setup" };
    throw new FanfoldError("VALUE_TOO_LARGE", message("the job shuffles both sides of its joins instead"), {
      details,
    });
  }
  warnJob({ code: "WORK_WASTED", text: message("each task keeps it on disk, which is slow") });
  const stored = new FileTable(join(onDisk(at.task.workDir), `table-${at.id}`), bytesMax);
  at.task.atClose(() => stored.close());
  fill(stored);
  return stored;
}
