/**
 * Records the process with which a job ends, as under `fanfold run`, so that a later job can tell whether the
 * job was killed. A cluster's job has no owner: it outlives its workers, and the cluster cleans up after it.
 */
import { createHash } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import type { Note } from "@fanfold/stores";
import { currentStoreRun, inStoreRunAt, osCodeOf } from "@fanfold/stores";
import type { OutputSite } from "../output-site.js";

const renewalMs = 5 * 60_000;
/**
 * A process on another machine cannot be inspected. It is presumed dead if it has not renewed its note for
 * this long.
 */
const silenceMaxMs = 60 * 60_000;

/** By job and output. */
const renewals = new Map<string, NodeJS.Timeout>();

/** Records this process as the job's owner, and renews that note until `disownJob`, or until the job's staging is gone. */
export async function ownJob({ staging }: OutputSite, out: string, jobId: string): Promise<void> {
  const owner = `${process.pid} ${machineId()}`;
  await staging.setOwner(jobId, owner);
  const renew = async (): Promise<void> => {
    if (await staging.exists(jobId)) await staging.setOwner(jobId, owner);
    else disownJob(out, jobId);
  };
  // The timer outlives the current run, and a script may change its variables meanwhile.
  const variables = currentStoreRun()?.variables;
  const renewThere = (): Promise<void> => inStoreRunAt([out], renew, { variables });
  disownJob(out, jobId);
  renewals.set(`${jobId} ${out}`, setInterval(() => renewThere().catch(() => undefined), renewalMs).unref());
}

export function disownJob(out: string, jobId: string): void {
  clearInterval(renewals.get(`${jobId} ${out}`));
  renewals.delete(`${jobId} ${out}`);
}

export function isOwnerGone({ text, modifiedMs }: Pick<Note, "text" | "modifiedMs">): boolean {
  const [, pid, machine] = /^(\d+) (.+)$/.exec(text) ?? [];
  if (machine !== machineId()) return Date.now() - modifiedMs > silenceMaxMs;
  return hasEnded(Number(pid));
}

export function hasEnded(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return osCodeOf(error) === "ESRCH";
  }
}

/** Identifies the namespace of process ids. The host name is not enough, because containers may share it. */
export function machineId(): string {
  try {
    const scope = readFileSync("/proc/sys/kernel/random/boot_id", "utf8") + readlinkSync("/proc/self/ns/pid");
    return `${hostname()} ${createHash("sha256").update(scope).digest("hex").slice(0, 12)}`;
  } catch {
    return hostname();
  }
}
