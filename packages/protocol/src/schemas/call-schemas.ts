/** Schemas of the leases of async steps. They pass from an executor through its daemon to the leader, and back. */
import { type CallLease, type CallRequest, callStartsMax } from "@fanfold/job";
import type { AttemptId } from "@fanfold/scheduler";
import * as v from "valibot";
import * as s from "./schemas.js";

export interface CallsRequested {
  readonly type: "callsRequested";
  readonly attempt: AttemptId;
  readonly request: CallRequest;
}

export interface LeaseCalls {
  readonly type: "leaseCalls";
  readonly attempt: AttemptId;
  readonly lease: CallLease;
}

const size = v.pipe(v.number(), v.finite(), v.minValue(0)) as s.SchemaOf<number>;

export const callsRequested: s.SchemaOf<CallsRequested> = s.record<CallsRequested>({
  type: s.literal("callsRequested"),
  attempt: s.attemptId,
  request: s.record<CallRequest>({
    concurrency: s.maybe(s.whole),
    intervalMs: s.maybe(size),
    sequence: s.whole,
    using: s.whole,
    held: s.whole,
    wanted: s.whole,
    costs: s.list(size, callStartsMax),
    pauseMs: size,
    busyMs: size,
  }),
});

export const leaseCallsFields: { readonly [N in keyof LeaseCalls]: s.SchemaOf<LeaseCalls[N]> } = {
  type: s.literal("leaseCalls"),
  attempt: s.attemptId,
  lease: s.record<CallLease>({
    sequence: s.whole,
    concurrency: s.whole,
    startsMs: s.list(size, callStartsMax),
    pauseMs: size,
    renewMs: size,
  }),
};
