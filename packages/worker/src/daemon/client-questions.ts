/**
 * Answers the requests that clients send through the leader, and removes the outputs that were kept for a
 * client but never downloaded.
 */
import { open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { QuestionAnswered, QuestionAsked, WorkerQuestion } from "@fanfold/protocol";
import type { JobFolders } from "../job-folders.js";
import { abiMark, ownPlatform } from "../sent/own-packages.js";
import type { Storage } from "../storage/storage-calls.js";
import { type ProfileMeans, profileTask } from "./task-profile.js";

const chunkBytes: number = 1024 * 1024;
const heldMs: number = 24 * 3_600_000;
export const heldCheckMs = 3_600_000;

interface Places {
  readonly cwd: string;
  readonly storage: Storage;
}

export async function answerQuestion(
  { id, question }: QuestionAsked,
  folders: JobFolders,
  means: ProfileMeans & Places,
): Promise<QuestionAnswered> {
  const answer =
    question.type === "profile" ? profileTask(question, means) : bytesFor(question, folders, means);
  return { type: "answered", id, bytes: await answer.catch(() => undefined) };
}

async function bytesFor(
  question: Exclude<WorkerQuestion, { type: "profile" }>,
  folders: JobFolders,
  { cwd, storage }: Places,
): Promise<Uint8Array | undefined> {
  switch (question.type) {
    case "findPackages": {
      const { packages, state, except } = question;
      if (state !== "any" && (await folders.disk.lacksPackages(packages, cwd)) !== (state === "lacking"))
        return undefined;
      const platform = ownPlatform() + abiMark + process.versions.modules;
      return except.includes(platform) ? undefined : Buffer.from(platform);
    }
    case "seesPath":
      await storage.of(question.path).access(question.path);
      return new Uint8Array(0);
    case "dropHeld":
      await rm(await folders.heldDir(question.jobId), { recursive: true, force: true });
      return undefined;
    case "readHeld": {
      await using file = await open(await folders.heldDir(question.jobId, question.sha256));
      const { buffer, bytesRead } = await file.read(
        Buffer.allocUnsafe(chunkBytes),
        0,
        chunkBytes,
        question.offset,
      );
      return buffer.subarray(0, bytesRead);
    }
  }
}

/** Removes the outputs of ended jobs a day after their last file was written. Never rejects; it is tried again later. */
export async function removeOldHeld(folders: JobFolders, nowMs: number): Promise<void> {
  try {
    const heldDir = await folders.heldDir("");
    for (const jobId of await readdir(heldDir)) {
      const dir = join(heldDir, jobId);
      if (nowMs - (await stat(dir)).mtimeMs > heldMs && !folders.heldJobs().includes(jobId))
        await rm(dir, { recursive: true, force: true });
    }
  } catch {
    // Ignore the error. Usually it only means that the folder does not exist.
  }
}
