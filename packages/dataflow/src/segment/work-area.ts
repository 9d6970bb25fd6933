/**
 * The working files of a run in the calling process. No other process reads them, so its segments stay in memory up to a budget, and
 * its folders are made only when something spills. Tasks still name both by their paths, as on a worker.
 */
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, sep } from "node:path";
import { isSwitchedOff } from "@fanfold/job";
import { writeError } from "./disk-error.js";

const areas = new Map<string, WorkArea>();
let opened = 0;

export class WorkArea {
  /** Tells its segments from those of an earlier area at the same path. */
  readonly id: number = opened++;
  readonly segments: Map<string, Buffer> = new Map();
  /** The room for further segments. Their writers take from it as they go. */
  freeBytes: number;
  readonly #root: string;
  readonly #makeRoot: () => void;
  #isOnDisk = false;

  /** @param makeRoot creates the root with the right permissions. Its owner removes it. */
  constructor(root: string, bytesMax: number, makeRoot: () => void) {
    this.#root = root;
    this.#makeRoot = makeRoot;
    this.freeBytes = isSwitchedOff("memory-segments") ? 0 : bytesMax;
    areas.set(root, this);
  }

  makeFolder(dir: string): void {
    if (!this.#isOnDisk) this.#makeRoot();
    this.#isOnDisk = true;
    try {
      mkdirSync(dir, { recursive: true });
    } catch (thrown) {
      throw writeError(thrown, dir);
    }
  }

  dropSegments(dir: string): void {
    for (const path of this.segments.keys()) if (path.startsWith(dir + sep)) removeSegment(path);
  }

  removeFolder(dir: string): Promise<void> | undefined {
    this.dropSegments(dir);
    return this.#isOnDisk ? rm(dir, { recursive: true, force: true }) : undefined;
  }

  close(): void {
    areas.delete(this.#root);
  }
}

export function areaOf(path: string): WorkArea | undefined {
  if (areas.size === 0) return undefined;
  const parent = dirname(path);
  return areas.get(path) ?? (parent === path ? undefined : areaOf(parent));
}

/** Returns a task's folder once it exists. Call it before creating a file there. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export function onDisk(dir: string): string {
  areaOf(dir)?.makeFolder(dir);
  return dir;
}

/** Creates a folder for working files, unless `onDisk` will. */
export function addWorkFolder(dir: string, recursive = false): void {
  if (areaOf(dir) === undefined) mkdirSync(dir, { recursive });
}

export function removeWorkFolder(dir: string): void {
  areaOf(dir)?.dropSegments(dir);
  if (existsSync(dir)) rmSync(dir, { recursive: true, force: true });
}

export function heldSegment(path: string): Buffer | undefined {
  return areaOf(path)?.segments.get(path);
}

export function removeSegment(path: string): void {
  const [area, held] = [areaOf(path), heldSegment(path)];
  if (area?.segments.delete(path)) area.freeBytes += held!.length;
  else if (existsSync(path)) rmSync(path, { force: true });
}
