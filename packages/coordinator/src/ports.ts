/** The interfaces between the coordinator and its log. */
import type { ReplicaRole } from "@fanfold/protocol";
import type { Command, JobTable, TableEvent } from "@fanfold/scheduler";

/** Callbacks of the log. They run synchronously within the log's own work: they may propose, but not wait. */
export interface CommandLogEvents {
  /**
   * This process leads now. The table has all commands of earlier leaders, and proposals are accepted. `epoch` is
   * larger than that of any earlier term.
   */
  termBegan(epoch: number): void;
  /** This process does not lead any more. Undecided proposals may still be decided, or not. */
  termEnded(): void;
  /** The table has applied a command. Called for every command in log order, also those of other coordinators. */
  decided(index: number, command: Command, events: readonly TableEvent[]): void;
  /** The log has failed. Decided commands are safe, but there will be no further ones. */
  failed(error: Error): void;
}

/** The log that feeds the job table: replicated by Paxos, or in memory for an embedded cluster. */
export interface CommandLog {
  /** The state after all decided commands. It is a new object after a snapshot was taken over from a peer. */
  readonly table: JobTable;
  /** The cluster's name, from the first term; `null` until this process knows it. */
  readonly clusterId: string | null;
  start(events: CommandLogEvents): void;
  /** Queues a command. It is dropped if this process does not lead. */
  propose(command: Command): void;
  /**
   * Resolves when the table is known to be current, that is, it has everything that anyone was told before the call.
   * It uses the leader's lease if there is one, else a round through the log. @throws `NOT_LEADER`
   */
  confirm(): Promise<void>;
  describe(): LogSummary;
  close(): Promise<void>;
}

export interface LogSummary {
  readonly id: string;
  readonly role: ReplicaRole;
  readonly ballot: string;
  readonly believedLeader: string | undefined;
  readonly decidedIndex: number;
  readonly members: readonly string[];
}

/** The log of a daemon, such as a pino logger. */
export interface NodeLog {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

export interface WorkerContacts {
  /** Workers whose heartbeats arrive in time. */
  readonly heard: number;
  /** Workers that ask this coordinator for a leader. */
  readonly searching: number;
}
