/**
 * Runs the two-phase commit of a job's output. It assigns each step of each participant (an output folder or
 * a sink) to a worker, repeats it if needed, and proposes its result. All decisions are in the job table.
 * This class only tracks the answers that the leader waits for, and a new leader repeats every step without
 * an answer in the log.
 *
 * Each step is assigned to one worker at a time. If that worker leaves, or the job hangs there, another one gets it. A failure before the
 * decision is a vote against the commit. After the decision, and for aborts, the step is repeated several times before
 * it is given up (`publication-failure.ts`).
 */
import type { ErrorReport } from "@fanfold/job";
import { publicationOf } from "../attempts/assignment.js";
import type { JobRun } from "../attempts/job-run.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { failedAppendsMax, publicationRetryMs, publicationTriesMax } from "../limits.js";
import type { Outbox } from "../messages/outbox.js";
import { pagesOf } from "../messages/pages.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { ParticipantPrepared } from "../table/command.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobTable } from "../table/job-table.js";
import { mainParticipant, type PublicationStep } from "../table/participants.js";
import { failedCommit, failedVote, isRefused, withEarlierTries } from "./publication-failure.js";
import type { StorageChecks } from "./storage-checks.js";

type OutputPublished = Extract<SchedulerInput, { type: "outputPublished" }>;

/** A publication step that is assigned to a worker, or waits to be. */
interface Asked {
  readonly job: JobRecord;
  /** The leader's in-memory state of the job. It is `undefined` for an abort step, because the job has then ended. */
  readonly run: JobRun | undefined;
  readonly step: PublicationStep;
  readonly participant: number;
  /** The workers that run the step. There are several if the first one hangs. */
  readonly publishers: Set<string>;
  /** Set once the step's result has been proposed to the log. */
  isAnswered: boolean;
  /** The parts of a vote with many files that are still to be proposed. */
  unproposed?: ParticipantPrepared[];
  tries: number;
  error?: ErrorReport;
  notBeforeMs: number;
}

export class Publications {
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #checks: StorageChecks;
  readonly #table: JobTable;
  readonly #asked: Map<string, Asked> = new Map();

  constructor(pool: WorkerPool, outbox: Outbox, checks: StorageChecks, table: JobTable) {
    this.#table = table;
    this.#checks = checks;
    this.#pool = pool;
    this.#outbox = outbox;
  }

  /**
   * Starts every step of the job's commit that is due. Call it when the state of the job or of a participant
   * has changed.
   */
  advance(run: JobRun, nowMs: number): void {
    const { job } = run;
    const { participants } = job;
    if (job.state === "preparing") {
      participants.forEach(({ state }, index) => {
        if (state === "open") this.#ask(job, "prepare", index, nowMs, run);
      });
      if (run.isDecisionProposed || participants.some(({ state }) => state !== "prepared")) return;
      run.isDecisionProposed = true;
      this.#outbox.propose({ type: "jobCommitDecided", jobId: job.id, atMs: nowMs });
    } else if (job.state === "committing") {
      this.#advanceCommit(run, nowMs);
    }
  }

  #advanceCommit(run: JobRun, nowMs: number): void {
    const { job } = run;
    const open = [...job.participants.keys()].filter(
      (index) => job.participants[index]!.state === "prepared",
    );
    if (open.length === 0) {
      if (run.isOutcomeProposed) return;
      run.isOutcomeProposed = true;
      this.#outbox.propose({ type: "jobPublished", jobId: job.id, atMs: nowMs });
      return;
    }
    // The output folder is published last, so that users who see it can rely on all the rest.
    const others = open.filter((index) => index !== mainParticipant);
    // The outputs of a load commit in turn, so that the first one decides between two runs for all of them.
    if (job.spec.options.basis?.load !== undefined) others.splice(1);
    for (const index of others.length > 0 ? others : open) this.#ask(job, "commit", index, nowMs, run);
  }

  answered(answer: OutputPublished, run: JobRun | undefined, nowMs: number): void {
    const { jobId, workerId, step, participant, round = 0, outcome } = answer;
    const asked = this.#asked.get(nameOf(jobId, step, participant));
    if (asked === undefined || asked.isAnswered || round !== asked.job.publicationRound) return;
    if (!asked.publishers.delete(workerId)) return;
    if (!("error" in outcome)) {
      if (run?.hungOn.has(workerId) === false) this.#pool.blame(jobId, asked.publishers);
      this.#done(asked, outcome, nowMs);
    } else if (this.#pool.allHang(jobId, asked.publishers)) this.#failed(asked, run, outcome.error, nowMs);
  }

  /** Proposes the next part of a vote. Call it when the one before is decided, so that the log has them in order. */
  proposeVote(jobId: string, participant: number): void {
    const part = this.#asked.get(nameOf(jobId, "prepare", participant))?.unproposed?.shift();
    if (part !== undefined) this.#outbox.propose(part);
  }

  /**
   * Reassigns the publication steps of a lost worker, because it is unknown whether that worker completed
   * them.
   */
  workerLost(workerId: string, nowMs: number): void {
    for (const asked of this.#asked.values()) asked.publishers.delete(workerId);
    this.resume(nowMs);
  }

  /** Assigns steps that waited for a worker or for their retry. */
  resume(nowMs: number): void {
    for (const asked of this.#asked.values()) this.#order(asked, nowMs);
  }

  /** Aborts every participant that may have prepared something for a job that failed or was cancelled. */
  abort(job: JobRecord, nowMs: number): void {
    for (const index of job.owedAborts) this.#ask(job, "abort", index, nowMs);
  }

  /** Forgets a job that is over. */
  forget(jobId: string): void {
    for (const [name, { job }] of this.#asked) if (job.id === jobId) this.#asked.delete(name);
  }

  #ask(job: JobRecord, step: PublicationStep, participant: number, nowMs: number, run?: JobRun): void {
    const name = nameOf(job.id, step, participant);
    if (this.#asked.has(name)) return;
    const asked: Asked = {
      job,
      run,
      step,
      participant,
      publishers: new Set(),
      isAnswered: false,
      tries: 0,
      notBeforeMs: nowMs,
    };
    this.#asked.set(name, asked);
    this.#order(asked, nowMs);
  }

  #order(asked: Asked, nowMs: number): void {
    if (asked.isAnswered || nowMs < asked.notBeforeMs) return;
    const worker = this.#workerFor(asked);
    if (worker === undefined) return;
    asked.publishers.add(worker.workerId);
    asked.tries += 1;
    const order = publicationOf(asked.job, worker.workerId, asked.step, asked.participant);
    const isCommit = order.step === "commit";
    const failedJobs = isCommit && order.kind === "folder" ? failedAppendsIn(this.#table) : [];
    this.#outbox.add({
      ...order,
      ...(isCommit && asked.tries < publicationTriesMax && { isRetried: true }),
      ...(failedJobs.length > 0 && { failedJobs }),
    });
  }

  #workerFor({ job, run, step, publishers }: Asked): PoolWorker | undefined {
    const isNext = this.#pool.successorsOf(job.id, publishers);
    if (isNext === undefined) return undefined;
    const choose = (fits: (workerId: string) => boolean): PoolWorker | undefined =>
      this.#pool.forBackgroundWork((worker) => isNext(worker) && worker.serves(job) && fits(worker.workerId));
    if (run === undefined)
      return (
        choose(() => true) ??
        this.#pool.forBackgroundWork((worker) => isNext(worker) && worker.knows(job.spec))
      );
    if (step === "prepare") return choose((workerId) => this.#checks.admits(run, workerId));
    // Prefer a worker that has passed the storage check, but take others too: a commit removes the marker
    // file that the check needs. A worker with other storage finds nothing prepared, and fails.
    return (
      choose((workerId) => run.access.admits(workerId)) ??
      choose((workerId) => !run.access.refused.has(workerId))
    );
  }

  #done(
    asked: Asked,
    { manifest, counters, warnings }: Extract<OutputPublished["outcome"], { manifest: unknown }>,
    atMs: number,
  ): void {
    asked.isAnswered = true;
    const { job, step, participant } = asked;
    const jobId = job.id;
    if (step === "prepare") {
      let from = 0;
      asked.unproposed = pagesOf(manifest.files, this.#outbox.pageBytes).map((files) => {
        const part = {
          type: "participantPrepared",
          jobId,
          participant,
          files,
          atMs,
          ...(from > 0 && { from }),
        } as const;
        from += files.length;
        return from < manifest.files.length
          ? { ...part, hasMore: true }
          : { ...part, ...(warnings && { warnings }) };
      });
      this.proposeVote(jobId, participant);
    } else if (step === "commit") {
      this.#outbox.propose({
        type: "participantCommitted",
        jobId,
        participant,
        atMs,
        ...(counters && { counters }),
        ...(warnings && { warnings }),
      });
    } else {
      this.#asked.delete(nameOf(jobId, step, participant));
      this.#outbox.propose({ type: "participantAborted", jobId, participant, atMs });
    }
  }

  #failed(asked: Asked, run: JobRun | undefined, latest: ErrorReport, nowMs: number): void {
    const { job, step, participant } = asked;
    const error = withEarlierTries(latest, asked.error);
    asked.error = error;
    const isFinal = step === "prepare" || (step === "commit" && isRefused(job.spec, error));
    if (!isFinal && asked.tries < publicationTriesMax) {
      asked.notBeforeMs = nowMs + publicationRetryMs;
      return;
    }
    if (step === "abort") {
      // Give up the abort. Nothing waits for it, and the prepared data was never visible.
      this.#done(asked, { manifest: { out: null, files: [] } }, nowMs);
      return;
    }
    asked.isAnswered = true;
    if (run !== undefined) run.isOutcomeProposed = true;
    const failure = step === "prepare" ? failedVote(job, error) : failedCommit(job, participant, error);
    this.#outbox.propose({ type: "jobFailed", jobId: job.id, atMs: nowMs, ...failure });
  }
}

/** Returns the ids of the latest appending jobs that ended without success after their commit was decided. */
function failedAppendsIn(table: JobTable): string[] {
  return [...table.jobs()]
    .filter(({ state }) => state === "failed" || state === "cancelled")
    .filter(({ spec, committedMs }) => spec.options.mode === "append" && committedMs !== null)
    .sort((a, b) => a.finishedMs! - b.finishedMs!)
    .slice(-failedAppendsMax)
    .map(({ id }) => id);
}

function nameOf(jobId: string, step: PublicationStep, participant: number): string {
  return `${jobId}/${step}/${participant}`;
}
