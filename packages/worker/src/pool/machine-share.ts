/**
 * Determines how much memory this process may use. Control groups limit containers and services, but `totalmem()` and
 * `freemem()` ignore them.
 *
 * A group's limits are in files, and the limits of its ancestors apply too: see cgroups(7), and the kernel's
 * admin-guide/cgroup-v2 for `memory.max` and `memory.high`. In cgroups version 1, each controller
 * has its own tree.
 */
import { readFileSync } from "node:fs";
import { freemem, totalmem } from "node:os";
import { dirname, join } from "node:path";

/** The paths of the cgroup files. Tests substitute their own. */
export interface ControlGroups {
  /** The file that lists the cgroups of this process, normally `/proc/self/cgroup`. */
  readonly membership: string;
  readonly root: string;
}

export interface MemoryShare {
  readonly bytes: number;
  readonly availableBytes: number;
}

const ownGroups: ControlGroups = { membership: "/proc/self/cgroup", root: "/sys/fs/cgroup" };

/** The memory of the machine, or the part of it that this process and those in its group may use together. */
export function memoryShare(
  groups: ControlGroups = ownGroups,
  machine: MemoryShare = { bytes: totalmem(), availableBytes: freemem() },
): MemoryShare {
  let { bytes, availableBytes } = machine;
  for (const { path, isUnified } of groupFolders(groups)) {
    const limit = memoryLimitOf(path, isUnified);
    const [used] = numbersIn(join(path, isUnified ? "memory.current" : "memory.usage_in_bytes"));
    // Version 1 represents "no limit" as a number larger than any machine's memory.
    if (used === undefined || limit >= machine.bytes) continue;
    bytes = Math.min(bytes, limit);
    availableBytes = Math.min(availableBytes, Math.max(0, limit - used + cachedBytes(path, isUnified)));
  }
  return { bytes, availableBytes };
}

interface GroupFolder {
  readonly path: string;
  readonly isUnified: boolean;
}

/** Returns the folders of this process's group and its ancestors. Inside a container, some may be missing. */
function groupFolders({ membership, root }: ControlGroups): GroupFolder[] {
  const memberships = textOf(membership)
    .split("\n")
    .map((line) => /^\d+:([^:]*):(\/.*)$/.exec(line));
  return memberships.flatMap((found) => {
    const [, controllers = "", group = "/"] = found ?? [];
    const isUnified = controllers === "";
    if (found === null || (!isUnified && !controllers.split(",").includes("memory"))) return [];
    const top = isUnified ? root : join(root, "memory");
    return [...selfAndParents(group)].map((each) => ({ path: join(top, each), isUnified }));
  });
}

function* selfAndParents(path: string): Generator<string> {
  yield path;
  if (path !== "/") yield* selfAndParents(dirname(path));
}

/**
 * Above `memory.high`, the system slows a group almost to a halt. `hierarchical_memory_limit` includes the ancestors that a
 * container cannot see, such as its task on ECS.
 */
function memoryLimitOf(group: string, isUnified: boolean): number {
  const files = isUnified ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"];
  const inherited = isUnified ? undefined : memoryStat(group, "hierarchical_memory_limit");
  return Math.min(inherited ?? Infinity, ...files.flatMap((name) => numbersIn(join(group, name))));
}

/** Returns the size of the group's inactive page cache, which the system frees on demand. */
function cachedBytes(group: string, isUnified: boolean): number {
  return memoryStat(group, isUnified ? "inactive_file" : "total_inactive_file") ?? 0;
}

function memoryStat(group: string, name: string): number | undefined {
  const found = new RegExp(`^${name} (\\d+)$`, "m").exec(textOf(join(group, "memory.stat")));
  return found === null ? undefined : Number(found[1]);
}

/** Returns the numbers in a file; none if the file is missing or says "max" (no limit). */
function numbersIn(path: string): number[] {
  const words = textOf(path).trim().split(/\s+/);
  return words.every((word) => /^-?\d+$/.test(word)) ? words.map(Number) : [];
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
