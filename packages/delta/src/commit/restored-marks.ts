/**
 * Finds the mark that matches the rows of a table. A mark is a `txn` action, which `RESTORE` leaves as it is, although it may undo the
 * commit of that action.
 */
import { FanfoldError } from "@fanfold/job";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import type { Action } from "../log/actions.js";
import { actionsOf } from "../log/own-table.js";
import { keyOf, Snapshot } from "../log/snapshot.js";

/** Returns 0 for no mark, and undefined if the table was restored to a version that its log no longer tells. */
export async function markIn(snapshot: Snapshot, appId: string): Promise<number | undefined> {
  const stored = snapshot.transactionVersion(appId);
  if (stored === undefined) return 0;
  const commits = commitsBack(snapshot);
  for await (const [, actions] of commits) {
    if (actions.some(({ txn }) => txn?.appId === appId)) break;
    if (!actions.some(({ commitInfo }) => commitInfo?.["operation"] === "RESTORE")) continue;
    const version = await restoredVersion(actions, commits);
    const restored =
      version === undefined ? undefined : await unlessCleaned(Snapshot.of(snapshot.root, version));
    return restored && (await markIn(restored, appId));
  }
  return Number(stored);
}

/** Returns the latest earlier version with the same files. The commit itself may name only a time, in an unknown zone. */
async function restoredVersion(
  restore: readonly Action[],
  earlier: AsyncIterable<readonly [number, readonly Action[]]>,
): Promise<number | undefined> {
  const differing = new Set<string>();
  const toggle = (actions: readonly Action[]): void => {
    for (const key of actions.flatMap(({ add, remove }) => add ?? remove ?? []).map(keyOf))
      if (!differing.delete(key)) differing.add(key);
  };
  toggle(restore);
  for await (const [version, actions] of earlier) {
    if (differing.size === 0) return version;
    toggle(actions);
  }
  return undefined;
}

/** Yields the commits from the snapshot's own back to the first that the log still has. Usually only the latest are needed. */
async function* commitsBack({
  root,
  version,
}: Snapshot): AsyncGenerator<readonly [number, readonly Action[]]> {
  for (
    let [next, count] = [version, 1];
    next >= 0;
    [next, count] = [next - count, Math.min(2 * count, requestsAtATime)]
  ) {
    const versions = Array.from({ length: Math.min(count, next + 1) }, (_, back) => next - back);
    const commits = await inParallel(versions, count, (each) => unlessCleaned(actionsOf(root, each)));
    for (const [at, actions] of commits.entries()) {
      if (actions === undefined) return;
      yield [versions[at]!, actions];
    }
  }
}

function unlessCleaned<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) =>
    error instanceof FanfoldError && error.code === "INPUT_NOT_FOUND" ? undefined : Promise.reject(error),
  );
}
