/** Finds file calls that would block a daemon's event loop, and so its heartbeats. */

/** The code that runs on the event loop of a daemon. */
const daemonCode =
  /^packages\/(worker\/src\/((daemon|pool|shuffle)\/|job-folders)|(coordinator|monitor)\/src\/)/;

/** The files there that may block. */
const mayBlock: ReadonlySet<string> = new Set([
  // Only at start-up.
  "packages/coordinator/src/admin/successor-folder.ts",
  "packages/coordinator/src/log/open-paxos-log.ts",
  "packages/monitor/src/history-file.ts",
  "packages/worker/src/pool/executor-guard.ts",
  // Only /proc and /sys, which are in memory.
  "packages/worker/src/daemon/host-id.ts",
  "packages/worker/src/pool/host-load.ts",
  "packages/worker/src/pool/machine-share.ts",
  // In an executor, or in a task of another engine.
  "packages/worker/src/daemon/inquired-process.ts",
  "packages/worker/src/shuffle/piece-fetch.ts",
  "packages/worker/src/shuffle/segment-receiver.ts",
  "packages/worker/src/shuffle/shuffle-fetch.ts",
]);

/** Modules whose functions may block, even those that return a promise. A worker calls them through `Storage` or `Disk`. */
const blockingModule =
  /^@fanfold\/(stores|formats|tables|dataflow|reuse)$|^\.\.?\/(disk\/|storage\/|record-trace)/;
/** Their names that a worker may use directly. They touch no data files after start-up. */
const harmless: ReadonlySet<string> = new Set([
  "builtInSchemes",
  "DiskCalls",
  "expandedSplit",
  "jobDirIn",
  "lentAccess",
  "mountedLocations",
  "noteOwnResources",
  "openCalls",
  "openDataFolder",
  "outputError",
  "recordText",
  "storageInThisThread",
  "viewOfError",
  "workDirIn",
]);

export function blockingBreaches(file: string, code: string): string[] {
  if (!daemonCode.test(file) || mayBlock.has(file)) return [];
  return [...code.matchAll(/^import (?!type )([^;]*?) from "([^"]+)"/gm)].flatMap(
    ([, clause = "", from = ""]) => {
      const names = clause
        .split(/[{},]/)
        .map((name) => name.trim().replace(/ as .*/, ""))
        .filter((name) => name !== "" && !name.startsWith("type "));
      const blocks = (name: string): boolean =>
        /^node:(fs|child_process)$/.test(from)
          ? name.endsWith("Sync") || !clause.startsWith("{")
          : file.startsWith("packages/worker/") && blockingModule.test(from) && !harmless.has(name);
      return names
        .filter(blocks)
        .map((name) => `${file}: \`${name}\` of ${from} may block the daemon's event loop`);
    },
  );
}
