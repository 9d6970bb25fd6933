/** The options and dependencies of a coordinator. */
import type { Surroundings } from "@fanfold/transport";
import type { Issuer } from "./admin/enrolment.js";
import type { LogFiles } from "./disk/log-files.js";
import type { ReplicaPlace } from "./log/starting-members.js";
import type { NodeLog } from "./ports.js";
import type { NotifyOptions } from "./schedules/notifier.js";
import type { CoordinatorWatcher } from "./watcher.js";

export interface CoordinatorOptions extends NotifyOptions {
  /** Default: loopback and any free port. */
  readonly host?: string;
  readonly port?: number;
  /** The cluster's secret. Tokens for single roles are derived from it. */
  readonly token: string;
  /** Host names that clients may use, besides loopback, bare addresses, and the replica's own address. */
  readonly hostNames?: readonly string[];
  /** The other replicas. Without them, the job table exists only in this process' memory. */
  readonly replica?: ReplicaPlace;
  /** Clients may cancel, pause and resume only their own jobs. Default: true. */
  readonly protectsJobs?: boolean | undefined;
  /** The maximum number of finished jobs that are remembered. */
  readonly historyJobs?: number | undefined;
  /** How long a leader whose connections stay open may be silent before it is replaced. Default: 1000. */
  readonly electionTimeoutMs?: number | undefined;
  readonly heartbeatIntervalMs?: number;
  readonly leaseMs?: number;
  readonly reconnectGraceMs?: number;
}

export interface CoordinatorDependencies {
  readonly log: NodeLog;
  /** The clock, network and locks. Default: those of this machine. */
  readonly surroundings?: Surroundings;
  /** Opens the folder of the replica's log, or that of its bundles. Default: on this machine's disk. */
  openFiles?(dir: string): Promise<LogFiles>;
  /** Signs certificates. Without it, the cluster has no invitations. */
  readonly issuer?: Issuer | undefined;
  /** Serves the page, metrics and traces. */
  readonly watcher?: CoordinatorWatcher;
  /** Called when the log cannot be written any more. The process must end. */
  onFatal(error: Error): void;
  /** Called when the other members have removed this one. The process should end. */
  onRemoved?(): void;
}
