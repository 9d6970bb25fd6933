import type { CoordinatorToWorker } from "@fanfold/protocol";
import type { PhiAccrual, WorkerInfo } from "@fanfold/scheduler";
import type { Cancel, Lateness, Link } from "@fanfold/transport";
import type { ClockSkew } from "../peers/clock-skew.js";

/** The leader's record of one worker. It outlasts a broken link for a grace period. */
export interface Session {
  /** When the worker got its latest token. */
  credentialsMs: number;
  readonly info: WorkerInfo;
  version?: string | undefined;
  readonly grant: string | undefined;
  link: Link<CoordinatorToWorker> | undefined;
  /** Updated by heartbeats only, because other messages are not regular. */
  detector: PhiAccrual;
  readonly lateness: Lateness;
  readonly skew: ClockSkew;
  heardMs: number;
  /** Bytes received over the link until the last heartbeat, including those of incomplete messages. */
  heardBytes: number;
  /** Attempts in the worker's last heartbeat. */
  running: number;
  /** Cancels the end of the grace period. */
  endGrace: Cancel | undefined;
}
