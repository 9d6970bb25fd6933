/**
 * Lets one job at a time change an output in place. The lock belongs to the job, so any of its workers may continue under it.
 *
 * The publishing worker renews the lock regularly. If another job finds it unchanged for a minute, or its
 * owner dead, it discards the holder and takes over. A wrong takeover makes the holder fail but harms no
 * data, because a discarded job cannot publish anything.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { isPortableName } from "@fanfold/job";
import type { Note } from "@fanfold/stores";
import type { OutputSite } from "../output-site.js";
import { isOwnerGone } from "./job-owner.js";
import { discardAt } from "./pending-update.js";

const renewalMs = 10_000;
const silenceMaxMs = 60_000;
/**
 * The maximum age of a lock. Its time comes from the storage's clock, which may differ from this machine's;
 * S3 allows 15 minutes.
 */
const ageMaxMs = 20 * 60_000;
const pollMs = 250;

export interface Holder {
  readonly jobId: string;
  readonly owner?: string | undefined;
  /** The most recent jobs that died in succession while they held the lock before this holder. */
  readonly after: readonly string[];
}

type Held = Holder & { readonly note: Note };

interface Wait {
  readonly jobId: string;
  readonly out: string;
  readonly heldBy: string;
}

const waits = new Map<OutputLock, Wait>();

/** Returns the jobs of this process that wait for another job's lock. */
export function currentLockWaits(): Wait[] {
  return [...waits.values()];
}

export async function lockHolder({ lock }: OutputSite): Promise<Held | undefined> {
  const note = await lock.read();
  if (note === undefined) return undefined;
  try {
    const holder = JSON.parse(note.text) as Holder;
    if (isPortableName(holder.jobId)) return { ...holder, note };
  } catch {
    // A crash of the machine may leave the lock file empty, so treat its holder as unknown.
  }
  return { jobId: "unknown", after: [], note };
}

export function hasDeadOwner({ owner, note }: Held): boolean {
  return owner !== undefined && isOwnerGone({ text: owner, modifiedMs: note.modifiedMs });
}

export class OutputLock {
  readonly #site: OutputSite;
  readonly #jobId: string;
  readonly #warn: ((message: string) => void) | undefined;

  constructor(site: OutputSite, jobId: string, warn?: (message: string) => void) {
    this.#site = site;
    this.#jobId = jobId;
    this.#warn = warn;
  }

  /**
   * Runs `act` once the job has the lock, or not at all if the job ends first. The job keeps the lock until
   * `release`.
   */
  async during(act: (holder: Holder) => Promise<void>): Promise<void> {
    const holder = await this.#take();
    if (holder === undefined) return;
    let renewal = Promise.resolve();
    const timer = setInterval(() => {
      renewal = renewal.then(() => this.#renew()).catch(() => undefined);
    }, renewalMs).unref();
    try {
      await act(holder);
    } finally {
      clearInterval(timer);
      await renewal;
      // Release the lock if the job has already ended, since a delayed worker may have acquired it
      // afterwards.
      if (!(await this.#site.staging.exists(this.#jobId))) await this.release();
    }
  }

  async isHeld(): Promise<boolean> {
    return (await lockHolder(this.#site))?.jobId === this.#jobId;
  }

  async release(): Promise<void> {
    await this.#site.lock.remove(this.#jobId, () => this.isHeld());
  }

  /**
   * Waits until no other live job holds the lock. Returns the remaining holder, if any: this job, or a job
   * that has been discarded.
   */
  waitForTurn(): Promise<Held | undefined> {
    return this.#poll().finally(() => waits.delete(this));
  }

  async #poll(): Promise<Held | undefined> {
    let seen: { readonly version: string; readonly polls: number } | undefined;
    for (;;) {
      const held = await lockHolder(this.#site);
      if (held === undefined || held.jobId === this.#jobId) return held;
      if (!(await this.#site.staging.exists(this.#jobId))) return undefined;
      const { version, modifiedMs } = held.note;
      // Count polls instead of time, so that a freeze of this process is not mistaken for the holder's
      // silence.
      seen = { version, polls: seen?.version === version ? seen.polls + 1 : 0 };
      const isOld = modifiedMs > 0 && Date.now() - modifiedMs > ageMaxMs;
      if (hasDeadOwner(held) || isOld || seen.polls * pollMs >= silenceMaxMs) {
        await discardAt(this.#site, held.jobId);
        this.#warn?.(
          `job ${held.jobId} stopped while it published to ${this.#site.out}; this job has cleaned up after it`,
        );
        return held;
      }
      if (seen.polls * pollMs === 2 * renewalMs)
        this.#warn?.(
          `job ${held.jobId} holds the lock on ${this.#site.out}, but is not responding; this job takes over if that lasts for a minute`,
        );
      waits.set(this, { jobId: this.#jobId, out: this.#site.out, heldBy: held.jobId });
      await sleep(pollMs);
    }
  }

  async #take(): Promise<Holder | undefined> {
    const { staging } = this.#site;
    for (let tries = 0; ; tries += 1) {
      const held = await this.waitForTurn();
      if (held?.jobId === this.#jobId) return held;
      if (!(await staging.exists(this.#jobId))) return undefined;
      if (tries > 0) await sleep(pollMs);
      const after = held === undefined ? [] : [...held.after, held.jobId].slice(-8);
      const owner = (await staging.owner(this.#jobId))?.text;
      await this.#write({ jobId: this.#jobId, owner, after }, held?.note).catch(async (error: unknown) => {
        if (await staging.exists(this.#jobId)) throw error;
      });
    }
  }

  async #renew(): Promise<void> {
    const held = await lockHolder(this.#site);
    if (held?.jobId === this.#jobId) await this.#write(held, held.note);
  }

  #write({ jobId, owner, after }: Holder, present: Note | undefined): Promise<void> {
    // The nonce gives each write a new version, because equal objects have equal versions.
    return this.#site.lock.swap(jobId, JSON.stringify({ jobId, owner, after, nonce: randomUUID() }), present);
  }
}
