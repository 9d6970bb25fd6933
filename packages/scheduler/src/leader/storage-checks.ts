/**
 * Ensures that a job runs only on workers that see the same files. One worker lists the input for all, so its view
 * is compared with those of the others before the plan is logged. Workers that join later are checked before their
 * first task.
 */
import type { ErrorReport } from "@fanfold/job";
import type { JobRun } from "../attempts/job-run.js";
import type { WorkerPool } from "../attempts/worker-pool.js";
import { backupCheckMs, noStorageWaitMs, storageViewWaitMs } from "../limits.js";
import type { ListInputs } from "../messages/effect.js";
import type { Outbox } from "../messages/outbox.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { JobRecord } from "../table/job-record.js";
import { foldersOf } from "../table/participants.js";
import type { StorageView } from "../table/storage-view.js";
import { lateRefusal, refusalsText, type StorageVerdict, storageVerdict } from "./storage-verdict.js";

export interface Listing {
  readonly listerId: string;
  readonly mark: string;
  readonly view: StorageView;
  readonly tookMs: number;
  /** The inputs that the lister has bound for this run, which the job's spec does not have yet. */
  readonly sources?: ListInputs["sources"] | undefined;
  onVerdict(verdict: StorageVerdict, nowMs: number): void;
}

/** The comparison of a listing with the views of the other workers. */
interface Poll extends Listing {
  readonly views: Map<string, StorageView[]>;
  isRepeated: boolean;
  askedMs: number;
}

export class StorageChecks {
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #polls: Map<JobRun, Poll> = new Map();
  #checks = 0;
  #surveyedMs = 0;

  constructor(pool: WorkerPool, outbox: Outbox) {
    this.#pool = pool;
    this.#outbox = outbox;
  }

  compare(run: JobRun, listing: Listing, nowMs: number): void {
    const { listerId, view, mark } = listing;
    this.#polls.set(run, {
      ...listing,
      views: new Map([[listerId, [view]]]),
      isRepeated: false,
      askedMs: nowMs,
    });
    const own = this.#pool.get(listerId)?.release;
    for (const { workerId, isDraining, isHanging, isDefective, release } of this.#pool.all())
      if (workerId !== listerId && !isDraining && !isHanging && !isDefective && release === own)
        this.#ask(run, workerId, mark);
    this.#conclude(run, nowMs);
  }

  /** Returns whether the worker may work on the job. If that is unknown, it is asked. */
  admits(run: JobRun, workerId: string): boolean {
    const { access, job } = run;
    if (this.#pool.get(workerId)?.serves(job) === false) return false;
    if (access.storage === undefined || access.admits(workerId)) return true;
    if (!access.refused.has(workerId) && !access.asked.has(workerId))
      this.#ask(run, workerId, access.storage.mark);
    return false;
  }

  answered(
    answer: Extract<SchedulerInput, { type: "storageChecked" }>,
    run: JobRun | undefined,
    nowMs: number,
  ): void {
    const { workerId, check, view } = answer;
    if (run?.access.asked.get(workerId) !== check) return;
    const { access, job } = run;
    access.asked.delete(workerId);
    const poll = this.#polls.get(run);
    if (poll !== undefined) {
      poll.views.getOrInsert(workerId, []).push(view);
      this.#conclude(run, nowMs);
    } else if (access.storage !== undefined) {
      const reason = lateRefusal(view, access.storage.view, !job.workers.includes(workerId));
      if (reason === undefined) access.admitted.add(workerId);
      else this.#refuse(run, workerId, reason);
    }
  }

  /** Forgets the unanswered storage checks of a worker whose connection was lost. */
  workerLost(workerId: string, runs: Iterable<JobRun>, nowMs: number): void {
    for (const run of runs) {
      run.access.asked.delete(workerId);
      if (this.#polls.get(run)?.listerId === workerId) this.forget(run);
      else this.#conclude(run, nowMs);
    }
  }

  forget(run: JobRun): void {
    this.#polls.delete(run);
    run.access.asked.clear();
  }

  tick(runs: Iterable<JobRun>, nowMs: number): void {
    for (const run of [...this.#polls.keys()]) this.#conclude(run, nowMs);
    if (nowMs - this.#surveyedMs < backupCheckMs) return;
    this.#surveyedMs = nowMs;
    for (const run of runs) {
      if (run.access.refused.size > 0) this.#failIfStarved(run, nowMs);
      // Check the storage of idle workers even if no task waits, because they may get backups or prefetch.
      if (run.running > 0 && run.access.storage !== undefined)
        for (const { workerId } of this.#pool.withRoom()) this.admits(run, workerId);
    }
  }

  #failIfStarved({ access, job }: JobRun, nowMs: number): void {
    const isWaiting = job.state === "running" || job.state === "preparing";
    const isStarved =
      isWaiting && this.#pool.size > 0 && this.#pool.ids().every((id) => access.refused.has(id));
    access.starvedSinceMs = isStarved ? (access.starvedSinceMs ?? nowMs) : undefined;
    if (nowMs - (access.starvedSinceMs ?? nowMs) < noStorageWaitMs) return;
    access.starvedSinceMs = undefined;
    const message = `no worker sees the files that the job was planned on: ${refusalsText(access.refused)}`;
    this.#outbox.propose({ type: "jobFailed", jobId: job.id, atMs: nowMs, error: storageMismatch(message) });
  }

  #conclude(run: JobRun, nowMs: number): void {
    const poll = this.#polls.get(run);
    if (poll === undefined) return;
    const isOverdue = nowMs - poll.askedMs > storageViewWaitMs + 3 * poll.tookMs;
    if (!isOverdue && !this.#pool.allHang(run.job.id, run.access.asked.keys())) return;
    const verdict = storageVerdict(poll.listerId, poll.views);
    if (!poll.isRepeated && (verdict.type === "disputed" || verdict.leftOut.size > 0)) {
      poll.isRepeated = true;
      poll.askedMs = nowMs;
      run.access.asked.clear();
      for (const workerId of poll.views.keys())
        if (this.#pool.get(workerId) !== undefined) this.#ask(run, workerId, poll.mark);
      return;
    }
    this.forget(run);
    if (verdict.type === "agreed") this.#accept(run, poll, verdict.leftOut);
    poll.onVerdict(verdict, nowMs);
  }

  #accept(run: JobRun, { mark, view, views }: Poll, leftOut: ReadonlyMap<string, string>): void {
    run.access.storage = { mark, view, leftOut: [...leftOut.keys()] };
    for (const workerId of views.keys()) if (!leftOut.has(workerId)) run.access.admitted.add(workerId);
    for (const [workerId, reason] of leftOut) this.#refuse(run, workerId, reason);
  }

  #refuse({ access, job }: JobRun, workerId: string, reason: string): void {
    access.refused.set(workerId, reason);
    if (this.#pool.get(workerId) !== undefined)
      this.#outbox.add({ type: "leaveOut", workerId, jobId: job.id, reason });
  }

  #ask(run: JobRun, workerId: string, mark: string): void {
    const { access, job } = run;
    this.#checks += 1;
    access.asked.set(workerId, this.#checks);
    // A worker that has results of the job has passed the check of its input before, under an earlier leader.
    const sources = job.workers.includes(workerId) ? [] : this.#polls.get(run)?.sources;
    this.#outbox.add({
      type: "checkStorage",
      workerId,
      ...placesOf(job),
      ...(sources && { sources }),
      check: this.#checks,
      mark,
    });
  }
}

/** Returns a job's input and output locations, as the fields of a message to a worker. */
export function placesOf({
  id: jobId,
  spec,
}: JobRecord): Pick<
  ListInputs,
  "jobId" | "sources" | "splitBytes" | "keepsNumbers" | "out" | "folders" | "tables"
> {
  const { inputs, reader, sources = [{ inputs, reader }], out, options } = spec;
  const { splitBytes, keepsNumbers = false, tables } = options;
  const folders = foldersOf(spec).filter((folder) => folder !== out);
  return { jobId, sources, splitBytes, keepsNumbers, out, folders, ...(tables && { tables }) };
}

export function storageMismatch(problem: string): ErrorReport {
  const message = `${problem}. All workers need the same storage at the same path; test it with: fanfold cluster check PATH`;
  return { code: "STORAGE_MISMATCH", message };
}
