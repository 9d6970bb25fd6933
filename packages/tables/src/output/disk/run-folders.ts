/**
 * The temporary folders of runs that cannot clean up after a signal. The name of each says which process owns it, so a later
 * run can. They share a parent for each user, so that nobody has to list `TMPDIR`, which may be huge. The same holds
 * for the folder of a saved file.
 */
import { createHash, randomUUID } from "node:crypto";
import { lstatSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { osCodeOf, outputError } from "@fanfold/stores";
import { hasEnded, machineId } from "../updates/job-owner.js";
import { makeFolders } from "./made-folders.js";

const everything = { recursive: true, force: true, maxRetries: 3 } as const;
/** Another process may remove the empty parent just before it is used. */
const triesMax = 3;
/** A server may start hundreds of runs in a second. */
const sweepEveryMs = 10_000;
/** By parent. */
const nextSweepMs = new Map<string, number>();
let machinePrefix: string | undefined;

export class RunFolder {
  readonly path: string;
  readonly #parent: string | undefined;
  readonly #sweep: Promise<void> | undefined;
  #isMade = false;

  /**
   * Only chooses the path, because most runs need no file. Also begins to remove the folders of dead processes.
   * @param beside a folder of the user's, in which it is hidden. Default: `TMPDIR`.
   */
  constructor(beside?: string) {
    // Listings skip `.….fanfold` without a warning. `.fanfold-…` would be taken for the staging of a job.
    const named = (own: string): string =>
      beside === undefined
        ? resolve(tmpdir(), `fanfold-run-${own}`)
        : resolve(beside, `.saving-${own}.fanfold`);
    const parent = named(`of-${process.geteuid?.() ?? "user"}`);
    machinePrefix ??= ownPrefix();
    const state = machinePrefix === undefined ? "unusable" : stateOf(parent);
    this.#parent = state === "unusable" ? undefined : parent;
    this.path =
      state === "unusable"
        ? named(randomUUID())
        : join(parent, `${machinePrefix}${process.pid}-${randomUUID()}`);
    if (state !== "private" || performance.now() < (nextSweepMs.get(parent) ?? 0)) return;
    for (const [other, atMs] of nextSweepMs) if (atMs < performance.now()) nextSweepMs.delete(other);
    nextSweepMs.set(parent, performance.now() + sweepEveryMs);
    this.#sweep = sweep(parent, machinePrefix!);
  }

  /** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
  make(): void {
    const temporary = dirname(this.#parent ?? this.path);
    makeFolders(temporary, "temporary files");
    for (let tries = 1; !this.#isMade; tries++) {
      try {
        mkdirSync(this.path, { recursive: true, mode: 0o700 });
        this.#isMade = true;
      } catch (error) {
        if (osCodeOf(error) !== "ENOENT" || tries === triesMax)
          throw outputError(temporary, error, "temporary files");
      }
    }
    // Until it had a child, the parent could still be removed and replaced.
    if (this.#parent !== undefined && stateOf(this.#parent) !== "private")
      throw outputError(this.#parent, new Error("other users may write there"), "temporary files");
  }

  async remove(): Promise<void> {
    await this.#sweep;
    if (this.#isMade) await rm(this.path, everything);
    if (this.#isMade || this.#sweep !== undefined) this.#leaveParent();
  }

  removeNow(): void {
    if (!this.#isMade) return;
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

/** A parent is unusable if, for example, another user has taken its name. */
function stateOf(parent: string): "absent" | "private" | "unusable" {
  try {
    const [stats, user] = [lstatSync(parent, { throwIfNoEntry: false }), process.geteuid?.()];
    if (stats === undefined) return "absent";
    const isOwn = user === undefined || (stats.uid === user && (stats.mode & 0o022) === 0);
    return stats.isDirectory() && isOwn ? "private" : "unusable";
  } catch {
    return "unusable";
  }
}

/** The folders of other containers and machines stay, whatever their age, because their runs may be alive. */
async function sweep(parent: string, prefix: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => []))
    if (name.startsWith(prefix) && hasEnded(Number.parseInt(name.slice(prefix.length), 10)))
      await rm(join(parent, name), everything).catch(() => undefined);
}
