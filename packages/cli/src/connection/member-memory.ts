/**
 * Caches each cluster's current coordinators in a file, so that outdated addresses on a command line keep
 * working.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ClusterMembers } from "@fanfold/protocol";
import type { MemberMemory } from "@fanfold/transport";

/**
 * Returns a cache of clusters' current coordinators, with one file in `dir` per list of addresses that the
 * user has given. A file that cannot be read or written is ignored.
 */
export function memberMemoryIn(
  dir: string,
  save: (path: string, text: string) => void = saveNow,
): MemberMemory {
  const pathOf = (given: readonly string[]): string =>
    join(dir, `${createHash("sha256").update(given.join()).digest("hex").slice(0, 16)}.json`);
  return {
    read: (given) => {
      try {
        const stored = JSON.parse(readFileSync(pathOf(given), "utf8")) as ClusterMembers;
        return Array.isArray(stored.formerClusters) && stored.members.every(({ url }) => URL.canParse(url))
          ? stored
          : undefined;
      } catch {
        return undefined;
      }
    },
    write: (given, cluster) => save(pathOf(given), `${JSON.stringify(cluster)}\n`),
  };
}

function saveNow(path: string, text: string): void {
  const part = `${path}.${process.pid}`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(part, text);
    renameSync(part, path);
  } catch {
    // Ignore a failed write. The given addresses still work, as long as one of them is a member's.
  }
}
