/**
 * Tells a vacuum which jobs may still need old snapshots. The jobs with its own output folder have their staging there. Other folders may
 * be on another machine, so a job also leaves an empty file among the table's metadata, from its start until its commit.
 */
import { createHash, randomUUID } from "node:crypto";
import type { Warn } from "@fanfold/job";
import { filesAt, isGone, listAll } from "@fanfold/stores";
import { clockSlackMs, cutoffBefore, siteOf, submittedMsOf, weekMs } from "@fanfold/tables";
import { pathOf } from "../format/table.js";
import type { Times } from "./expiry.js";

const prefix = "fanfold-job-";
/** Is written only to learn the time of the storage. */
const clockName = "fanfold-clock";

async function prefixOf(out: string): Promise<string> {
  const place = `${(await filesAt(out)).machine() ?? ""} ${out}`;
  return `${prefix}${createHash("sha256").update(place).digest("hex").slice(0, 20)}-`;
}

/** Returns the name of the job's file. */
export async function announceJob(metadataFolder: string, out: string): Promise<string> {
  const [files, name] = [await filesAt(pathOf(metadataFolder)), (await prefixOf(out)) + randomUUID()];
  files.makeFolder("", true);
  await files.write(name, new Uint8Array());
  return name;
}

export async function withdrawJob(metadataFolder: string, name: string): Promise<void> {
  await (await filesAt(pathOf(metadataFolder))).remove([name]);
}

/** Returns the end of the retention, or an earlier time if a job has run since then. It removes the files of failed jobs. */
export async function timesFor(
  { name, metadataFolder, out }: Readonly<Record<"name" | "metadataFolder" | "out", string>>,
  retentionMs: number,
  warn: Warn,
): Promise<Times> {
  const files = await filesAt(pathOf(metadataFolder));
  await files.write(clockName, Buffer.from(String(Date.now())));
  // A snapshot expires only if the clocks of this machine and of the storage agree on that.
  const storageMs = (await files.stat(clockName)).modifiedMs;
  const nowMs = Math.min(Date.now(), storageMs);
  const announced = await listAll(files, prefix);
  const staged = await (await siteOf(out)).staging.jobs();
  let cutoffMs = cutoffBefore(staged, nowMs - retentionMs, name, warn);
  const ownPrefix = await prefixOf(out);
  const ended: string[] = [];
  for (const file of announced) {
    const state = await file
      .stat()
      .catch((error: unknown) => (isGone(error) ? undefined : Promise.reject(error)));
    if (state === undefined) continue;
    const { modifiedMs } = state;
    // A job makes its staging just after its file.
    const hasNoStaging =
      file.name.startsWith(ownPrefix) && !staged.some((id) => submittedMsOf(id) < modifiedMs + clockSlackMs);
    if (storageMs - modifiedMs > (hasNoStaging ? clockSlackMs : Math.max(weekMs, retentionMs)))
      ended.push(file.name);
    else cutoffMs = Math.min(cutoffMs, modifiedMs - clockSlackMs);
  }
  await files.remove(ended);
  return { nowMs, cutoffMs };
}
