/**
 * An output on a disk. Every file enters it by a rename from the job's staging folder, so removing that
 * folder stops all workers of the job.
 */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  entriesIn,
  filesOnDisk,
  inTurns,
  isValueFolder,
  osCodeOf,
  paced,
  syncFolderIfAny,
} from "@fanfold/stores";
import type { OutputSite, SiteLock } from "../output-site.js";
import { confined } from "./confined-path.js";
import { lockName } from "./earlier-output.js";
import { removeGates, removeThrough, throughGate } from "./gates.js";
import { checkCalls } from "./needed-calls.js";
import { checkTarget } from "./output-target.js";
import { writeDurably } from "./prepared-folder.js";
import { makeIfParent, removeIfEmpty } from "./raced-files.js";
import { removeLock, restoreMovedOutput, stagedJobsOf, stagingDirOf, stagingRemoval } from "./staging.js";

export function folderSite(out: string): OutputSite {
  return {
    out,
    files: filesOnDisk(out),
    staging: {
      jobs: () => inTurns(stagedJobsOf(out)),
      exists: async (jobId) => existsSync(stagingDirOf(out, jobId)),
      owner: async (jobId) => filesOnDisk(stagingDirOf(out, jobId)).note("owner"),
      setOwner: async (jobId, text) => writeFileSync(join(stagingDirOf(out, jobId), "owner"), text),
      note: async (jobId, name) => filesOnDisk(stagingDirOf(out, jobId)).note(name),
      async setNote(jobId, name, text) {
        const staging = stagingDirOf(out, jobId);
        if (text === undefined) rmSync(join(staging, name), { force: true });
        else await filesOnDisk(staging).write(name, Buffer.from(text));
      },
      remove: (jobId) => inTurns(stagingRemoval(out, jobId)),
    },
    lock: lockIn(out),
    findManifest: async (name) => ({ head: await filesOnDisk(out).head(name) }),
    checkTarget: (options) => inTurns(checkTarget(out, options)),
    checkCalls: (calls) => checkCalls(out, calls),
    async writeManifest(jobId, name, text, holds) {
      const partial = join(stagingDirOf(out, jobId), `partial-${randomUUID()}.json`);
      await writeDurably(partial, text);
      if (await holds()) renameSync(partial, join(out, name));
      await syncFolderIfAny(out);
    },
    async removeFiles(names, holds) {
      if (names.length > 0) await throughGate(out, holds, (gate) => removeFiles(out, names, gate));
    },
    fenceManifest: async () => undefined,
    fenceRemovals: async () => removeGates(out),
  };
}

async function removeFiles(out: string, names: readonly string[], gate: string | undefined): Promise<void> {
  const changed = new Set<string>();
  for await (const name of paced(names)) {
    let folder = dirname(name);
    if (!existsSync(join(out, folder))) continue;
    if (folder !== ".") confined(out, join(out, folder));
    // A manifest may have been edited to name a folder, which a rename would take with all that it holds.
    if (lstatSync(join(out, name), { throwIfNoEntry: false })?.isDirectory() === false)
      removeThrough(gate, join(out, name));
    while (isValueFolder(folder) && removeIfEmpty(join(out, folder))) folder = dirname(folder);
    changed.add(folder);
  }
  for (const folder of changed) await syncFolderIfAny(join(out, folder));
}

/**
 * The lock is a folder with one file, named after the holder. A rename cannot replace a folder that is not
 * empty, so only one job can acquire it.
 */
function lockIn(out: string): SiteLock {
  const lock = join(out, lockName);
  const holder = (): string | undefined => [...entriesIn(lock)][0]?.name;
  return {
    async read() {
      const name = holder();
      const note = name === undefined ? undefined : await filesOnDisk(lock).note(name);
      return note && { ...note, version: `${name}/${note.version}` };
    },
    async swap(jobId, text, present) {
      const own = join(stagingDirOf(out, jobId), `lock-${randomUUID()}`);
      mkdirSync(own);
      writeFileSync(join(own, jobId), text);
      if (!existsSync(out)) await inTurns(restoreMovedOutput(out, jobId));
      makeIfParent(out);
      const [before] = present?.version.split("/") ?? [];
      if (before === jobId && holder() === jobId) renameSync(join(own, jobId), join(lock, jobId));
      else {
        if (before === undefined) removeIfEmpty(lock);
        else removeLock(out, before);
        renameUnlessTaken(own, lock);
      }
      rmSync(own, { recursive: true, force: true });
    },
    remove: async (jobId) => removeLock(out, jobId),
  };
}

function renameUnlessTaken(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (error) {
    // Ignore the failure if another job has moved the output, or holds the lock. Windows reports that as EPERM, so check whether the
    // lock exists too.
    if (!["ENOTEMPTY", "EEXIST", "ENOENT"].includes(osCodeOf(error) ?? "") && !existsSync(to)) throw error;
  }
}
