/**
 * `fanfold inspect`: prints a cluster snapshot and checks its consistency, or lists the changes between two
 * snapshots.
 */
import { checkClusterSnapshot } from "@fanfold/protocol";
import { snapshotChanges } from "../display/snapshot-changes.js";
import { snapshotText } from "../display/snapshot-text.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { ExitError } from "../exit-codes.js";
import { readSnapshotFile } from "../files/snapshot-file.js";

export function inspectSnapshot(
  path: string,
  other: string | undefined,
  options: { readonly json: boolean },
): void {
  const file = readSnapshotFile(path);
  if (other !== undefined) {
    const changes = snapshotChanges(file.picture, readSnapshotFile(other).picture);
    const text = changes.length === 0 ? "nothing has changed" : changes.join("\n");
    print(options.json ? JSON.stringify({ changes }, null, 2) : text);
    return;
  }
  const violations = checkClusterSnapshot(file.picture);
  if (options.json)
    print(JSON.stringify({ takenAt: file.takenAt, violations, picture: file.picture }, null, 2));
  else print(snapshotText(file, violations));
  if (violations.length > 0)
    throw new ExitError(1, `${violations.length} invariant(s) do not hold`, { isTold: true });
}

function print(text: string): void {
  process.stdout.write(`${terminalSafe(text)}\n`);
}
