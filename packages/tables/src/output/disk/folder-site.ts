/**
 * An output on a disk. Every file enters it by a rename from the job's staging folder, so removing that
 * folder stops all workers of the job.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isOutputName } from "@fanfold/job";
import {
  ExactFolders,
  entriesIn,
  inTurns,
  isValueFolder,
  type ManifestFile,
  manifestHead,
  manifestName,
  manifestParts,
  osCodeOf,
  paced,
  pendingName,
  syncFolderIfAny,
} from "@fanfold/stores";
import { filesOf } from "../objects/object-manifest.js";
import type { NewFiles, Note, OutputSite, SiteFiles, SiteLock } from "../output-site.js";
import type { AfterStep, PublishRequest } from "../publish-request.js";
import { confined } from "./confined-path.js";
import { lockName } from "./earlier-output.js";
import { moveFile } from "./moved-file.js";
import { checkTarget } from "./output-target.js";
import { PreparedFolder, writeDurably } from "./prepared-folder.js";
import { makeIfParent, removeIfEmpty, unlessGone } from "./raced-files.js";
import { stagedJobsOf, stagingDirOf, stagingRemoval } from "./staging.js";
import { newFolders, withFolders } from "./unlisted-entries.js";

export function folderSite(out: string): OutputSite {
  const ownerPath = (jobId: string): string => join(stagingDirOf(out, jobId), "owner");
  return {
    out,
    files: filesIn(out),
    staging: {
      jobs: () => inTurns(stagedJobsOf(out)),
      exists: async (jobId) => existsSync(stagingDirOf(out, jobId)),
      owner: async (jobId) => noteAt(ownerPath(jobId)),
      setOwner: async (jobId, text) => writeFileSync(ownerPath(jobId), text),
      remove: (jobId) => inTurns(stagingRemoval(out, jobId)),
    },
    lock: lockIn(out),
    checkTarget: (options) => inTurns(checkTarget(out, options)),
    newFiles,
  };
}

function noteAt(path: string): Note | undefined {
  return unlessGone(() => {
    const text = readFileSync(path, "utf8");
    return { text, version: text, modifiedMs: statSync(path).mtimeMs };
  });
}

function filesIn(out: string): SiteFiles {
  return {
    head: async (name) => manifestHead(out, name),
    parts: (name) => paced(manifestParts(join(out, name))),
    async write(jobId, name, text, holds) {
      const partial = join(stagingDirOf(out, jobId), `partial-${randomUUID()}.json`);
      await writeDurably(partial, text);
      if (await holds()) renameSync(partial, join(out, name));
      await syncFolderIfAny(out);
    },
    async remove(names, holds) {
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
      const note = name === undefined ? undefined : noteAt(join(lock, name));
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

function newFiles(request: PublishRequest, afterStep: AfterStep): NewFiles {
  const { out, jobId, outputNames = [] } = request;
  const prepared = join(stagingDirOf(out, jobId), "update");
  const list = (): AsyncIterable<ManifestFile> => {
    const name = existsSync(join(prepared, manifestName)) ? manifestName : pendingName;
    return filesOf(paced(manifestParts(join(prepared, name))));
  };
  return {
    prepare: () => new PreparedFolder(request, prepared, afterStep).fill(),
    list,
    async moveIn() {
      makeIfParent(out);
      const folders = new ExactFolders();
      for (const name of outputNames.filter(isOutputName)) folders.make(join(out, name));
      const entered = new Set<string>();
      let before = "";
      for await (const { name, bytes } of list()) {
        for (const folder of newFolders(name, before)) folders.make(join(out, folder));
        before = name;
        await moveFile({ from: join(prepared, name), to: join(out, name), bytes });
        for (const each of withFolders([name])) if (each.endsWith("/")) entered.add(each);
        afterStep(`move in ${name}`);
      }
      for (const folder of [...entered, "", ".."]) await syncFolderIfAny(join(out, folder));
    },
  };
}
