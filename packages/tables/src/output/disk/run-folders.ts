/**
 * The temporary folders of runs that cannot clean up after a signal. The name of each says which process owns it, so a later
 * run can. They share a parent for each user, so that nobody has to list `TMPDIR`, which may be huge.
 */
import { createHash } from "node:crypto";
import { lstatSync, mkdirSync, mkdtempSync, rmdirSync, rmSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { osCodeOf } from "@fanfold/stores";
import { hasEnded, machineId } from "../updates/job-owner.js";
import { makeFolders } from "./made-folders.js";
import { makeTemporaryFolder } from "./temporary-folder.js";

const everything = { recursive: true, force: true, maxRetries: 3 } as const;
/** Another process may remove the empty parent just before it is used. */
const triesMax = 3;
/** By parent. Overlapping runs share a sweep. */
const sweeps = new Map<string, Promise<void>>();

export class RunFolder {
  readonly path: string;
  readonly #parent: string | undefined;

  /** Also begins to remove the folders of dead processes. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
  constructor() {
    const [parent, prefix] = [
      resolve(tmpdir(), `fanfold-run-of-${process.geteuid?.() ?? "user"}`),
      ownPrefix(),
    ];
    const path = prefix && makeWithin(parent, `${prefix}${process.pid}-`);
    this.path = path ?? makeTemporaryFolder("fanfold-run-");
    this.#parent = path && parent;
    if (path !== undefined && !sweeps.has(parent))
      sweeps.set(
        parent,
        sweep(parent, prefix!).finally(() => sweeps.delete(parent)),
      );
  }

  async remove(): Promise<void> {
    if (this.#parent !== undefined) await sweeps.get(this.#parent);
    await rm(this.path, everything);
    this.#leaveParent();
  }

  removeNow(): void {
    rmSync(this.path, everything);
    this.#leaveParent();
  }

  #leaveParent(): void {
    try {
      if (this.#parent !== undefined) rmdirSync(this.#parent);
    } catch {
      // Other runs still use it.
    }
  }
}

/** Names the processes whose ids mean the same here. Without `/proc`, Linux does not tell containers apart. */
function ownPrefix(): string | undefined {
  const machine = machineId();
  if (process.platform === "linux" && machine === hostname()) return undefined;
  return `${createHash("sha256").update(machine).digest("hex").slice(0, 16)}-`;
}

/** Returns `undefined` if the parent is unusable, as when another user has taken its name. */
function makeWithin(parent: string, prefix: string): string | undefined {
  makeFolders(resolve(tmpdir()), "temporary files");
  for (let tries = 0; tries < triesMax; tries++) {
    try {
      mkdirSync(parent, { recursive: true, mode: 0o700 });
      const path = mkdtempSync(join(parent, prefix));
      // Until it had a child, the parent could still be removed and replaced.
      if (isPrivate(parent)) return path;
      rmdirSync(path);
      break;
    } catch (error) {
      if (osCodeOf(error) !== "ENOENT") break;
    }
  }
  return undefined;
}

function isPrivate(folder: string): boolean {
  const [stats, user] = [lstatSync(folder), process.geteuid?.()];
  return stats.isDirectory() && (user === undefined || (stats.uid === user && (stats.mode & 0o022) === 0));
}

/** The folders of other containers and machines stay, whatever their age, because their runs may be alive. */
async function sweep(parent: string, prefix: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => []))
    if (name.startsWith(prefix) && hasEnded(Number.parseInt(name.slice(prefix.length), 10)))
      await rm(join(parent, name), everything).catch(() => undefined);
}
