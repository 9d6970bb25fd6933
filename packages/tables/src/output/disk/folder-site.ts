/**
 * An output on a disk. Every file enters it by a rename from the job's staging folder, so removing that
 * folder stops all workers of the job.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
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
import { checkTarget } from "./output-target.js";
import { writeDurably } from "./prepared-folder.js";
import { makeIfParent, removeIfEmpty } from "./raced-files.js";
import { stagedJobsOf, stagingDirOf, stagingRemoval } from "./staging.js";

export function folderSite(out: string): OutputSite {
  return {
    out,
    files: filesOnDisk(out),
    staging: {
      jobs: () => inTurns(stagedJobsOf(out)),
      exists: async (jobId) => existsSync(stagingDirOf(out, jobId)),
      owner: async (jobId) => filesOnDisk(stagingDirOf(out, jobId)).note("owner"),
      setOwner: async (jobId, text) => writeFileSync(join(stagingDirOf(out, jobId), "owner"), text),
      remove: (jobId) => inTurns(stagingRemoval(out, jobId)),
    },
    lock: lockIn(out),
    checkTarget: (options) => inTurns(checkTarget(out, options)),
    async writeManifest(jobId, name, text, holds) {
      const partial = join(stagingDirOf(out, jobId), `partial-${randomUUID()}.json`);
      await writeDurably(partial, text);
      if (await holds()) renameSync(partial, join(out, name));
      await syncFolderIfAny(out);
    },
    async removeFiles(names, holds) {
      const changed = new Set<string>();
      for await (const name of paced((await holds()) ? names : [])) {
        let folder = dirname(name);
        if (!existsSync(join(out, folder))) continue;
        if (folder !== ".") confined(out, join(out, folder));
        rmSync(join(out, name), { force: true });
        while (isValueFolder(folder) && removeIfEmpty(join(out, folder))) folder = dirname(folder);
        changed.add(folder);
      }
      for (const folder of changed) await syncFolderIfAny(join(out, folder));
    },
  };
}

/**
 * The lock is a folder with one file, named after the holder. A rename cannot replace a folder that is not
 * empty, so only one job can acquire it.
 */
function lockIn(out: string): SiteLock {
  const lock = join(out, lockName);
  const holder = (): string | undefined => [...entriesIn(lock)][0]?.name;
  const remove = (jobId: string): void => {
    rmSync(join(lock, jobId), { force: true });
    removeIfEmpty(lock);
  };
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
      makeIfParent(out);
      const [before] = present?.version.split("/") ?? [];
      if (before === jobId && holder() === jobId) renameSync(join(own, jobId), join(lock, jobId));
      else {
        if (before === undefined) removeIfEmpty(lock);
        else remove(before);
        renameUnlessTaken(own, lock);
      }
      rmSync(own, { recursive: true, force: true });
    },
    remove: async (jobId) => remove(jobId),
  };
}

function renameUnlessTaken(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (error) {
    // Ignore the failure if another job holds the lock. Windows reports that as EPERM, so check whether the
    // lock exists too.
    if (!["ENOTEMPTY", "EEXIST"].includes(osCodeOf(error) ?? "") && !existsSync(to)) throw error;
  }
}
