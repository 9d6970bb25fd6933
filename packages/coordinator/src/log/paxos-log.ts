/**
 * The replicated log: Paxos with the job table as its state machine.
 *
 * A leader's first command is `reignBegan`. When it is decided, all proposals of earlier leaders are decided too. Its
 * index in the log is the epoch of the term, so no other term has the same one.
 */

import { FanfoldError } from "@fanfold/job";
import {
  type Answer,
  type DurableState,
  formatBallot,
  type HaltReason,
  type MembershipChange,
  type Message,
  PaxosNode,
  type PaxosStorage,
  type StateMachine,
} from "@fanfold/paxos";
import { decodeCommand, decodePlain, encodeCommand } from "@fanfold/protocol";
import { type Command, JobTable, type TableEvent, type TableSnapshot } from "@fanfold/scheduler";
import type { Cancel, Clock } from "@fanfold/transport";
import type { CommandLog, CommandLogEvents, LogSummary, NodeLog } from "../ports.js";
import { encodeSplitBlocks, encodeTable } from "./table-encoder.js";

/**
 * A tick of the replica's clock. An election round has ten ticks, and a lease has twenty. No option changes them,
 * because leases are safe only if all members agree on their length.
 */
const tickMs = 20;
/** Long enough for a garbage collection, and short enough that workers find the next leader within their lease. */
const defaultElectionTimeoutMs = 1_000;
/**
 * The approximate number of splits for which a new leader can rebuild its scheduling state in one tick. A
 * checksum or a snapshot of the table takes a similar time.
 */
const splitsPerTick = 5_000;
/**
 * The maximum extra time, in ticks (two seconds), that a leader gets for being busy with large jobs. It is
 * limited because a dead leader must still be replaced before clients give up.
 */
const busyTicksMax = 100;
/**
 * The fraction of the extra overload timeout that each election round gets, because a leader is replaced
 * after two silent rounds.
 */
const slackShare = 0.5;
/** How long a replica that has resigned stays out of elections: several times the length of one. */
const abstentionMs = 3_000;

export interface PaxosLogOptions {
  readonly id: string;
  readonly members: readonly string[];
  /** The seed of the replica's random numbers. */
  readonly seed: number;
  readonly isNewcomer?: boolean;
  readonly electionTimeoutMs?: number | undefined;
}

export interface PaxosLogDependencies {
  readonly storage: PaxosStorage;
  readonly stored: DurableState | undefined;
  readonly log: NodeLog;
  readonly clock: Clock;
  /** Called when the log has named the cluster. */
  nameCluster(clusterId: string): void;
  /** Called when the voters, the roster or the name of the cluster have changed, but not while the log is replayed at the start. */
  onMembersChanged?(): void;
  /** Returns a random name for the cluster. */
  newClusterId(): string;
  /** Resolves when everything is written. */
  closeStorage(): Promise<void>;
  send(to: string, message: Message): void;
}

type Node = PaxosNode<Uint8Array, null, Uint8Array>;

export class PaxosLog implements CommandLog {
  readonly #options: PaxosLogOptions;
  readonly #log: NodeLog;
  readonly #clock: Clock;
  readonly #node: Node;
  readonly #closeStorage: () => Promise<void>;
  readonly #nameCluster: (clusterId: string) => void;
  readonly #newClusterId: () => string;
  readonly #onMembersChanged: () => void;
  readonly #overloaded: Command[] = [];
  #table = new JobTable();
  #events: CommandLogEvents | undefined;
  #isLeading = false;
  #stopTimer: Cancel = () => undefined;
  #clusterId: string | null = null;
  #tickedMs = 0;
  #ballot = "";
  /** The time that the coordinators add to timeouts because they are overloaded. */
  slackMs = 0;
  /** Set when this replica cannot apply a decided command. It then stops all work. */
  #stuck: FanfoldError | undefined;

  constructor(options: PaxosLogOptions, dependencies: PaxosLogDependencies) {
    this.#options = options;
    this.#log = dependencies.log;
    this.#clock = dependencies.clock;
    this.#closeStorage = () => dependencies.closeStorage();
    this.#nameCluster = (clusterId) => dependencies.nameCluster(clusterId);
    this.#newClusterId = () => dependencies.newClusterId();
    this.#onMembersChanged = () => {
      if (this.#events !== undefined) dependencies.onMembersChanged?.();
    };
    const { storage, stored, send } = dependencies;
    const { electionTimeoutMs = defaultElectionTimeoutMs, ...replica } = options;
    this.#node = new PaxosNode(
      // An empty disk is trusted only if no peer remembers this replica; see `rejoin` in package `paxos`.
      { ...replica, bootstrap: true, silenceTicks: Math.ceil(electionTimeoutMs / tickMs) },
      {
        machine: this.#machine(),
        transport: { send: (to, message) => send(to, message) },
        storage,
        ...(stored === undefined ? {} : { stored }),
        events: {
          leaderChanged: ({ ballot, isLeader, believedLeader }) => {
            // After a change of the members, the leader waits for promises of the new ones. Its term goes on meanwhile.
            const isSameTerm =
              this.#isLeading && believedLeader === options.id && formatBallot(ballot) === this.#ballot;
            if (!isSameTerm) this.#leaderChanged(formatBallot(ballot), isLeader);
          },
          membershipChanged: () => this.#onMembersChanged(),
          halted: (reason) => this.#halted(reason),
        },
      },
    );
  }

  get table(): JobTable {
    return this.#table;
  }

  get clusterId(): string | null {
    return this.#clusterId;
  }

  get isLeading(): boolean {
    return this.#isLeading;
  }

  start(events: CommandLogEvents): void {
    this.#events = events;
    this.#tickedMs = this.#clock.elapsedMs();
    this.#stopTimer = this.#clock.every(tickMs, () => this.#tick());
  }

  /** Processes a message from a peer. */
  receive(from: string, message: Message): void {
    this.#unlessStuck(() => {
      this.#advance();
      this.#node.receive(from, message);
    });
  }

  /** Lets an election start without waiting for the timeout, if this peer was the leader. */
  disconnected(peer: string): void {
    this.#unlessStuck(() => this.#node.disconnected(peer));
  }

  propose(command: Command): void {
    if (!this.#isLeading) return;
    this.#unlessStuck(() => {
      this.#node.propose(encodeCommand(command), (answer) => {
        // A refusal because of lost leadership ends the term. Commands that exceed the queue only wait.
        if (isOverload(answer)) this.#overloaded.push(command);
      });
    });
  }

  /** Proposes a command and resolves when it is applied. @throws `NOT_LEADER` */
  decide(command: Command): Promise<void> {
    return this.#asked((done) => this.#node.propose(encodeCommand(command), done));
  }

  /** Resolves when the change is decided. @throws `NOT_LEADER` */
  changeVoters(change: MembershipChange): Promise<void> {
    return this.#asked((done) => this.#node.changeMembership(change, done));
  }

  /** Ends the term, and lets the others elect one of themselves. If they do not, this replica may lead again. */
  resign(): void {
    this.#unlessStuck(() => this.#node.resign(abstentionMs / tickMs));
  }

  /** Stops voting and leading at once. */
  stop(): void {
    this.#stuck ??= new FanfoldError("NOT_LEADER", "This coordinator has stopped.");
    this.#leaderChanged("", false);
  }

  #asked(ask: (done: (answer: Answer<unknown>) => void) => void): Promise<void> {
    return new Promise((resolve, reject) => {
      const refuse = (): void =>
        reject(new FanfoldError("NOT_LEADER", "This coordinator is not the leader."));
      if (this.#isLeading) ask((answer) => (answer.type === "decided" ? resolve() : refuse()));
      else refuse();
    });
  }

  confirm(): Promise<void> {
    this.#tick();
    return this.#asked((done) => this.#node.read(done));
  }

  describe(): LogSummary {
    const { role, ballot, believedLeader, decidedIndex, members } = this.#node.status;
    return {
      id: this.#options.id,
      role,
      ballot: formatBallot(ballot),
      believedLeader,
      decidedIndex,
      members,
    };
  }

  async close(): Promise<void> {
    this.#stopTimer();
    await this.#closeStorage();
  }

  #machine(): StateMachine<Uint8Array, null, Uint8Array> {
    return {
      apply: (bytes, index) => {
        const { command, events } = this.#applied(bytes, index);
        this.#learnName();
        if (command.type === "membersChanged") this.#onMembersChanged();
        if (command.type === "jobPlanned") encodeSplitBlocks(this.#table.job(command.jobId)?.splits ?? []);
        // Runs at once, because the scheduler must see the table exactly as it is after this command.
        this.#events?.decided(index, command, events);
        return null;
      },
      snapshot: () => encodeTable(this.#table),
      restore: (state) => {
        this.#table = JobTable.fromSnapshot(decodePlain(state) as TableSnapshot);
        this.#learnName();
      },
      checksum: () => Number.parseInt(this.#table.checksum().slice(0, 8), 16),
      busyTicks: () => busyTicksOf(this.#table) + Math.ceil((slackShare * this.slackMs) / tickMs),
    };
  }

  /** Throws for a command of a newer build, so that nothing after it is applied or stored. */
  #applied(bytes: Uint8Array, index: number): { readonly command: Command; readonly events: TableEvent[] } {
    if (this.#stuck !== undefined) throw this.#stuck;
    const command = decodeCommand(bytes);
    try {
      return { command, events: this.#table.apply(command) };
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "FORMAT_UNSUPPORTED") throw error;
      const message = `Entry ${index} of the replicated log was proposed by another build of Fanfold: ${error.message}. This replica stopped before applying it, and its storage is intact. Restart it with the build that the others run.`;
      this.#stuck = new FanfoldError("FORMAT_UNSUPPORTED", message, { details: { index }, cause: error });
      this.#events?.failed(this.#stuck);
      throw this.#stuck;
    }
  }

  #unlessStuck(step: () => void): void {
    if (this.#stuck !== undefined) return;
    try {
      step();
    } catch (error) {
      // This error was already reported to the replica's owner, which stops it.
      if (error !== this.#stuck) throw error;
    }
  }

  #learnName(): void {
    const { clusterId } = this.#table;
    if (clusterId === null || clusterId === this.#clusterId) return;
    this.#clusterId = clusterId;
    this.#nameCluster(clusterId);
    this.#onMembersChanged();
  }

  #tick(): void {
    this.#unlessStuck(() => this.#advance());
  }

  #advance(): void {
    const count = Math.floor((this.#clock.elapsedMs() - this.#tickedMs) / tickMs);
    if (count === 0) return;
    this.#tickedMs += count * tickMs;
    this.#node.tick(count);
    if (this.#overloaded.length > 0) for (const command of this.#overloaded.splice(0)) this.propose(command);
  }

  #leaderChanged(ballot: string, isLeader: boolean): void {
    this.#ballot = ballot;
    this.#overloaded.length = 0;
    if (this.#isLeading) {
      this.#isLeading = false;
      this.#events?.termEnded();
    }
    if (!isLeader) return;
    const clusterId = this.#clusterId ?? this.#newClusterId();
    const atMs = this.#clock.nowMs();
    const command: Command = { type: "reignBegan", atMs, leader: this.#options.id, clusterId };
    this.#node.propose(encodeCommand(command), (answer) => {
      if (answer.type === "decided" && this.#ballot === ballot) this.#beginTerm(ballot, answer.index);
    });
  }

  #beginTerm(ballot: string, epoch: number): void {
    this.#isLeading = true;
    this.#log.info({ ballot, epoch }, "leading");
    this.#events?.termBegan(epoch);
  }

  #halted(reason: HaltReason): void {
    const message = `This replica cannot continue (${reason.type} at index ${reason.index}); its storage is intact.`;
    this.#events?.failed(new FanfoldError("LOG_CORRUPT", message));
  }
}

export function busyTicksOf(table: JobTable): number {
  let splits = 0;
  for (const job of table.jobs()) splits += job.splits.length;
  return Math.min(Math.floor(splits / splitsPerTick), busyTicksMax);
}

function isOverload(answer: Answer<null>): boolean {
  return answer.type === "refused" && answer.refusal.type === "overloaded";
}
