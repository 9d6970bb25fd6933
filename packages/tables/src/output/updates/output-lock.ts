/**
 * Lets one job at a time change an output in place. The lock belongs to the job, so any of its workers may continue under it.
 *
 * The publishing worker renews the lock regularly. If another job finds its holder dead, or the lock unchanged for a minute, it either
 * finishes that commit as one more worker of the holder, or discards it (`fateOf`). Either way the holder's staging is gone
 * afterwards, and its delayed calls fail (`output-site.ts`). So time decides only when a job stops waiting.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { isPortableName } from "@fanfold/job";
import { includesJob, manifestName, type Note, pendingName, together } from "@fanfold/stores";
import type { OutputSite } from "../output-site.js";
import type { PublishRequest } from "../publish-request.js";
import { fateOf, isOnlyOutput, isUpdating, lockStep, undecidedError } from "./commit-rules.js";
import { CommitObserver, type CommitState, type Held, type Holder, lockHolder } from "./commit-state.js";
import { decisionOf, forgetDecision, noteDecision } from "./decided-commit.js";
import { isOwnerGone } from "./job-owner.js";
import { discardAt } from "./pending-update.js";

const renewalMs = 10_000;
const silenceMaxMs = 60_000;
/**
 * The maximum age of a lock. Its time comes from the storage's clock, which may differ from this machine's;
 * S3 allows 15 minutes.
 */
const ageMaxMs = 20 * 60_000;
export const pollMs = 250;
/** A delayed call of an earlier holder can stop a change, which is then repeated. */
export const lockTriesMax = 5;

interface Wait {
  readonly jobId: string;
  readonly out: string;
  readonly heldBy: string;
}

type Act = (state: CommitState) => Promise<CommitState | undefined>;

const waits = new Map<OutputLock, Wait>();

/** Returns the jobs of this process that wait for another job's lock. */
export function currentLockWaits(): Wait[] {
  return [...waits.values()];
}

export function hasDeadOwner({ owner, note }: Held): boolean {
  return owner !== undefined && isOwnerGone({ text: owner, modifiedMs: note.modifiedMs });
}

/** Whether the holder of a lock, which has not changed for this long, counts as stopped. */
export function hasStopped(held: Held, silentMs: number): boolean {
  const { modifiedMs } = held.note;
  return (
    hasDeadOwner(held) || silentMs >= silenceMaxMs || (modifiedMs > 0 && Date.now() - modifiedMs > ageMaxMs)
  );
}

export async function releaseLock(site: OutputSite, jobId: string): Promise<void> {
  await site.lock.remove(jobId, async () => (await lockHolder(site))?.jobId === jobId);
}

export class OutputLock {
  readonly observer: CommitObserver;
  readonly #site: OutputSite;
  readonly #request: PublishRequest;
  readonly #jobId: string;

  constructor(site: OutputSite, request: PublishRequest) {
    this.#site = site;
    this.#request = request;
    this.#jobId = request.jobId;
    this.observer = new CommitObserver(site, request.jobId, request.once);
  }

  /** The loop of a conditional update: runs `act` under the lock while the change is due, a few times at most. Returns the last state. */
  async update(first: CommitState, isDue: (state: CommitState) => boolean, act: Act): Promise<CommitState> {
    let state = first;
    for (let tries = 0; tries < lockTriesMax && isDue(state); tries += 1)
      state = await this.during(act).catch(async (error: unknown) => {
        // If the staging is gone, another worker has committed, or the job was discarded.
        const now = await this.observer.look();
        return now.isStaged ? Promise.reject(error) : now;
      });
    return state;
  }

  /**
   * Runs `act` once the job has the lock, or not at all if the job ends first. The job keeps the lock until `releaseLock`, which
   * must follow the removal of its staging. Returns a state from after the last write, as `act` may do.
   */
  async during(act: Act): Promise<CommitState> {
    const [site, jobId] = [this.#site, this.#jobId];
    let renewal = Promise.resolve();
    const timer = setInterval(() => {
      renewal = renewal.then(() => this.#renew()).catch(() => undefined);
    }, renewalMs).unref();
    let last: CommitState | undefined;
    try {
      const [, owner, first] = await together([
        this.#unlessEnded(noteDecision(site, this.#request)),
        site.staging.owner(jobId),
        this.observer.look(),
      ]);
      const state = await this.#take(first, owner?.text).finally(() => waits.delete(this));
      if (state !== undefined) await this.#request.checkUnderLock?.(this.#request);
      last = (state && (await act(state))) ?? (await this.observer.look());
      return last;
    } catch (error) {
      // The job may now report a failure, so its rows must not appear later unless another output has them.
      if (isOnlyOutput(this.#request)) await forgetDecision(site, jobId).catch(() => undefined);
      throw error;
    } finally {
      clearInterval(timer);
      await renewal;
      // A delayed worker may have written its note, `_PENDING` or the lock after the job had ended.
      if (!(last?.isStaged ?? (await site.staging.exists(jobId)))) {
        await forgetDecision(site, jobId);
        if (this.#request.mode !== undefined) await discardAt(site, jobId);
        await releaseLock(site, jobId);
      }
    }
  }

  /** Returns the state in which the job has the lock, and earlier holders have left nothing in its way. */
  async #take(first: CommitState, owner: string | undefined): Promise<CommitState | undefined> {
    const [site, jobId, { observer }] = [this.#site, this.#jobId, this];
    let [swaps, polls, version] = [0, 0, ""];
    for (
      let [state, isWritten] = [first, false];
      ;
      state = await observer.look(isWritten ? "lock" : undefined)
    ) {
      isWritten = false;
      const [step, { lock, pending }] = [lockStep(state, jobId), state];
      if (step === "stop") return undefined;
      if (step === "giveBack") {
        const rival = pending!.jobId;
        await this.#write(
          { jobId: rival, owner: (await site.staging.owner(rival))?.text, after: [] },
          lock!.note,
        );
      } else if (step === "take" || step === "wait") {
        // Count polls instead of time, so that a freeze of this process is not mistaken for the holder's silence.
        [polls, version] = [lock?.note.version === version ? polls + 1 : 0, lock?.note.version ?? ""];
        const after = lock === undefined ? [] : await this.#outlast(lock, state, polls * pollMs);
        if (after === undefined) continue;
        if (swaps++ > 0) await sleep(pollMs);
        await this.#write({ jobId, owner, after }, lock?.note);
        isWritten = true;
      } else {
        if (step === "undoUpdate") await discardAt(site, pending!.jobId);
        const isSpare = (now: CommitState): boolean =>
          now.pending?.jobId === pending!.jobId && now.manifest !== undefined;
        if (step === "removeSpare") await site.removeFiles([pendingName], observer.condition(isSpare));
        await site.fenceRemovals();
        if (step === "act") return state;
        const cleared = await observer.look();
        if (cleared.lock?.jobId === jobId) return cleared;
      }
    }
  }

  /** Waits a moment for another holder, or ends its commit. Returns the next holder's `after` if the lock may be taken from it. */
  async #outlast(held: Held, state: CommitState, silentMs: number): Promise<readonly string[] | undefined> {
    const [site, { jobId, owner }] = [this.#site, held];
    const { basis, recover, commitOther, failedJobs, force, mode, warn } = this.#request;
    const isDead = hasDeadOwner(held);
    if (!hasStopped(held, silentMs)) {
      const text = `job ${jobId} holds the lock on ${site.out}, but is not responding; this job takes over if that lasts for a minute`;
      if (silentMs === 2 * renewalMs) warn?.({ code: "WAITING", text });
      waits.set(this, { jobId: this.#jobId, out: site.out, heldBy: jobId });
      return await sleep(pollMs, undefined);
    }
    const report = (how: string): void =>
      warn?.({
        code: "COMMIT_REPORT",
        text: `job ${jobId} stopped while it published to ${site.out}; ${how}`,
      });
    const decision = await decisionOf(site, jobId);
    const life = isDead ? "dead" : owner !== undefined || failedJobs?.includes(jobId) ? "lost" : "stalled";
    const fate = fateOf({ decision, life }, { origin: basis?.origin, recover });
    const isCommitted = includesJob(state.manifest, jobId);
    if (fate === "ask") throw undecidedError(site.out, jobId, isCommitted ? "committed" : "decided");
    if (fate === "finish" && (await commitOther?.(decision!, isDead)))
      report("this job has finished its commit");
    if ((await lockHolder(site))?.jobId !== jobId) return undefined;
    // A cluster reports the success of a job that has got as far as removing its staging, so nobody runs that job again.
    const mayBeRepeated = owner !== undefined || (await this.#isStaged(jobId));
    await discardAt(site, jobId, force && mode === undefined);
    const isUndone = isUpdating(state, jobId) && !includesJob(await site.files.head(manifestName), jobId);
    report(`this job has cleaned up after it${isUndone ? ", and its plain files were not added" : ""}`);
    return mayBeRepeated ? [...held.after, jobId].slice(-8) : [];
  }

  async #isStaged(jobId: string): Promise<boolean> {
    return isPortableName(jobId) && this.#site.staging.exists(jobId);
  }

  async #unlessEnded(write: Promise<void>, jobId = this.#jobId): Promise<void> {
    await write.catch(async (error: unknown) => {
      if (await this.#isStaged(jobId)) throw error;
    });
  }

  async #renew(): Promise<void> {
    const held = await lockHolder(this.#site);
    if (held?.jobId === this.#jobId) await this.#write(held, held.note);
  }

  #write({ jobId, owner, after }: Holder, present: Note | undefined): Promise<void> {
    // The nonce gives each write a new version, because equal objects have equal versions.
    const text = JSON.stringify({ jobId, owner, after, nonce: randomUUID() });
    return this.#unlessEnded(this.#site.lock.swap(jobId, text, present), jobId);
  }
}
