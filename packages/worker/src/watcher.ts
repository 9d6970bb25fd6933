/**
 * Observes a worker: learns how attempts end and what its shuffle transfers, and may ask for its state. It decides
 * nothing. Metrics and probes are built on it. The worker of an embedded cluster has none.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AttemptReport } from "@fanfold/scheduler";
import type { Authenticator, LinkCut } from "@fanfold/transport";

export type WorkerEvent =
  /** An attempt has ended here. Whether its result counts is decided elsewhere. */
  | { readonly type: "ended"; readonly report: AttemptReport }
  /** A part of a segment was sent to another worker. */
  | { readonly type: "served"; readonly bytes: number }
  /** A part of another worker's segment has arrived, to be stored here as a copy. */
  | { readonly type: "stored"; readonly bytes: number }
  /** A link was closed because its peer broke the rules. */
  | { readonly type: "linkCut"; readonly cut: LinkCut };

/** The current state of a worker. */
export interface WorkerStatus {
  /** The worker's address for other workers: `ws://…` or `wss://…`. */
  readonly url: string;
  /** Whether a leader has accepted the worker and is still responding. */
  readonly isConnected: boolean;
  readonly isDraining: boolean;
  /** Attempts that are assigned and have not ended, including those that wait for an executor. */
  readonly running: number;
  /** Attempts that have ended and whose report the leader has not acknowledged yet. */
  readonly unsettled: number;
  /** Jobs with files on this worker. */
  readonly heldJobs: number;
  readonly executorPids: readonly number[];
  /** Why the worker hangs or can run nothing. It names no path. */
  readonly unfitness?: string | undefined;
  /** Why the coordinators refuse the worker, if they do. */
  readonly problem?: string | undefined;
}

/** The information about a worker that is available to its watcher. */
export interface WorkerInside {
  readonly slots: number;
  readonly dataDir: string;
  /** Identifies callers. */
  readonly authenticator: Authenticator;
  /** The host names that the worker accepts in requests, besides loopback and IP addresses. */
  readonly hostNames: ReadonlySet<string>;
  status(): WorkerStatus;
}

export interface WorkerWatcher {
  /** Called once, before everything else. */
  start(inside: WorkerInside): void;
  notice(event: WorkerEvent): void;
  /** Answers a request on the worker's port that is not an upgrade. */
  serve(request: IncomingMessage, response: ServerResponse): void;
}
