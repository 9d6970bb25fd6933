/**
 * Grants leases to the attempts of async steps. A lease is an attempt's share of the step's limits on calls.
 * Leases are not logged; see `CallLedger`.
 */
import { CallLedger, callLeaseMs, callRenewalMs } from "@fanfold/job";
import type { AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { LeaderState } from "./leader-state.js";

export class CallLeases {
  readonly #leader: LeaderState;
  readonly #ledgers = new WeakMap<StageRun, CallLedger<AttemptRun>>();
  /** Jobs for which an earlier leader may have given leases. */
  readonly #inherited: WeakSet<JobRun>;

  constructor(leader: LeaderState) {
    this.#leader = leader;
    this.#inherited = new WeakSet([...leader.runs.values()].filter(({ isRecovering }) => isRecovering));
  }

  /**
   * Answers an attempt's request for a lease. An attempt that is not current under this leader gets no
   * answer, so it stops calling when its lease ends.
   */
  answer({ workerId, attempt: id, request }: Extract<SchedulerInput, { type: "callsRequested" }>): void {
    const { registry, runs, outbox, nowMs } = this.#leader;
    const attempt = registry.current(id, runs.get(id.jobId));
    if (attempt === undefined || attempt.hasReported || attempt.workerId !== workerId) return;
    const { job, stage } = attempt;
    const known = this.#ledgers.get(stage);
    const ledger = known ?? new CallLedger<AttemptRun>(({ hasReported }) => !hasReported);
    this.#ledgers.set(stage, ledger);
    // Some workers may still use leases from the earlier leader, so grant none until those have expired.
    if (job.isRecovering || (known === undefined && this.#inherited.has(job)))
      ledger.closeUntil(nowMs + callLeaseMs + callRenewalMs.most);
    outbox.add({ type: "leaseCalls", workerId, attempt: id, lease: ledger.answer(attempt, request, nowMs) });
  }
}
