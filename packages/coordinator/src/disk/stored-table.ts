/**
 * Checks that this build can read a stored log: that every command is known and well formed, and that the
 * snapshot is a job table. It runs before the replica joins the others or changes its folder.
 */
import { join } from "node:path";
import type { FanfoldError } from "@fanfold/job";
import type { DurableState } from "@fanfold/paxos";
import { commandProblem, decodePlain } from "@fanfold/protocol";
import { JobTable, type TableSnapshot, tableFormatsRead } from "@fanfold/scheduler";
import { formatUnsupported } from "./log-format.js";
import { snapshotPrefix } from "./replica-snapshot-file.js";

/** @throws `FORMAT_UNSUPPORTED` with the `path` and `index` of the unreadable entry. */
export function checkStoredTable(directory: string, { slots, snapshot }: DurableState): void {
  const covered = snapshot?.index ?? 0;
  if (snapshot !== undefined) {
    const path = join(directory, snapshotPrefix(snapshot.index));
    const problem = tableProblem(snapshot.state);
    if (problem !== undefined) throw unreadable(path, problem);
  }
  for (const [index, { entry }] of slots) {
    // Slots that the snapshot covers are never applied again.
    if (entry.type !== "command" || index <= covered) continue;
    const problem = commandProblem(entry.command);
    if (problem !== undefined) throw unreadable(directory, `entry ${index}, ${problem}`);
  }
}

function tableProblem(state: unknown): string | undefined {
  try {
    JobTable.fromSnapshot(decodePlain(state as Uint8Array) as TableSnapshot);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function unreadable(path: string, has: string): FanfoldError {
  return formatUnsupported(path, "the job table", { has, reads: tableFormatsRead });
}
