/** Builds the error for a full disk. It names the disk, its size, and the kind of files being written. */
import { type Stats, statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { FanfoldError } from "@fanfold/job";

/** The kinds of files that a job writes. The user can choose the location of each kind with an option. */
export type DiskUse = "temporary files" | "output";

/** Whether a write failed for lack of space. An exceeded quota counts too. */
export function isDiskFull(thrown: unknown): boolean {
  const code = (thrown as { code?: unknown } | null)?.code;
  return code === "ENOSPC" || code === "EDQUOT";
}

/** Returns the `DISK_FULL` error for `path`. `thrown` is the system's error from the failed write. */
export function diskFullError(path: string, thrown: unknown, use: DiskUse): FanfoldError {
  const { mount, bytes, isMemory, hasRoomForFiles } = diskOf(path);
  const isQuota = (thrown as { code?: unknown } | null)?.code === "EDQUOT";
  const message = isQuota
    ? `the quota on the disk of the ${use} is exceeded: ${mount}`
    : `the disk of the ${use} is full: ${mount} has no room for more ${hasRoomForFiles ? "data" : "files"}`;
  const kind = isMemory ? ". It is a tmpfs, which keeps its files in memory" : "";
  return new FanfoldError("DISK_FULL", message + kind, {
    details: {
      path,
      folder: dirname(path),
      disk: mount,
      diskBytes: bytes,
      isMemory,
      fileBytes: statIfAny(path)?.size,
      use,
    },
    cause: thrown,
  });
}

export interface Disk {
  /** The mount point, as `df` lists it. */
  readonly mount: string;
  /** The sizes are undefined if the file system does not report them. */
  readonly bytes: number | undefined;
  readonly freeBytes: number | undefined;
  /** Whether it is a tmpfs, whose files take memory. */
  readonly isMemory: boolean;
  /** Whether the file system has free inodes. Many allow only a fixed number of files. */
  readonly hasRoomForFiles: boolean;
}

/** The type that Linux reports for a tmpfs. */
const tmpfsMagic = 0x01021994;

/** Describes the disk of a path, which need not exist. */
export function diskOf(path: string): Disk {
  const device = deviceOf(path);
  const parent = dirname(path);
  if (parent !== path && (device === undefined || deviceOf(parent) === device)) return diskOf(parent);
  try {
    const { type, bsize, blocks, bavail, files, ffree } = statfsSync(path);
    return {
      mount: path,
      bytes: blocks === 0 ? undefined : bsize * blocks,
      freeBytes: blocks === 0 ? undefined : bsize * bavail,
      isMemory: type === tmpfsMagic,
      hasRoomForFiles: files === 0 || ffree > 0,
    };
  } catch {
    return { mount: path, bytes: undefined, freeBytes: undefined, isMemory: false, hasRoomForFiles: true };
  }
}

/**
 * Returns the device of a path; `undefined` if the path no longer exists, since a failed attempt's folder is
 * removed at once.
 */
function deviceOf(path: string): number | undefined {
  return statIfAny(path)?.dev;
}

function statIfAny(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
