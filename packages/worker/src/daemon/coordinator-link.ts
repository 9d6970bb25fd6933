/**
 * A worker's link to the leader. It dials the coordinators in turn, introduces the worker, exchanges heartbeats, and
 * dials again when the link is lost. When a heartbeat is late, it asks the other coordinators, and moves to one that leads a
 * later term. A worker that hears no leader for the length of a lease stops its
 * attempts, because the leader may have assigned them to others by then.
 */
import { type Backoff, backoffMs, FanfoldError } from "@fanfold/job";
import {
  type CoordinatorToWorker,
  frameBytesMax,
  type WorkerOrder,
  type WorkerToCoordinator,
  workerCodec,
} from "@fanfold/protocol";
import type { SnapshotSignal } from "@fanfold/snapshot";
import {
  AddressBook,
  type Cancel,
  joiningPages,
  Lateness,
  type Link,
  PagedLink,
  type Surroundings,
} from "@fanfold/transport";
import type { NodeLog } from "../ports.js";
import { LeaderSearch, type MembersNews, workerPath } from "./leader-search.js";
import { failureInPlaceOf } from "./unsent-message.js";

/** The shortest and the longest pause between rounds of dialling. */
const redial: Backoff = { firstMs: 50, maxMs: 1_000 };
/** The heartbeat interval until the first welcome sets another one. */
const defaultHeartbeatMs = 1_000;
const defaultLeaseMs = 10_000;
/** After this many heartbeat intervals of silence, the search for another leader starts. A false alarm costs only a few connections. */
const suspectIntervals = 1.2;
/**
 * Searching for a leader adds load. So when heartbeats are repeatedly late, the search is delayed by this
 * fraction of the extra timeout that they have caused.
 */
const suspectSlackShare = 0.1;

export interface CoordinatorLinkOptions {
  readonly coordinators: readonly string[];
  readonly token: string;
  readonly surroundings: Surroundings;
  /** Called the first time that a leader accepts this worker. */
  onJoined?(): void;
}

export type Welcome = Extract<CoordinatorToWorker, { type: "welcome" }>;

export interface CoordinatorLinkHandlers {
  hello(): WorkerToCoordinator;
  heartbeat(): WorkerToCoordinator;
  /**
   * Called when a leader accepts this worker. `isNewTerm`: this leader has not heard anything from this
   * worker yet.
   */
  onWelcome(isNewTerm: boolean, welcome: Welcome): void;
  /**
   * Called when the leader belongs to a different cluster than earlier ones, and so does not know this
   * worker's attempts and files. The worker sends `hello` again when the returned promise has resolved.
   * `isSuccessor` means that the new cluster was restored from an earlier state of the old one.
   */
  onOtherCluster(isSuccessor: boolean): Promise<unknown> | undefined;
  onOrder(order: WorkerOrder): void;
  onSignal(signal: SnapshotSignal): void;
  /** Called when the link to a coordinator that had accepted this worker is lost. */
  onLost(reason: string): void;
  /** Called after each round of dialling in which all coordinators that answer refuse this worker. */
  onRefused(): void;
  onLeaseLost(): void;
}

/** One connection to a coordinator, from the dial to its end. */
interface Visit {
  readonly url: string;
  /**
   * The epoch of the leader that the search found at this URL; 0 if the URL was dialled in round-robin order.
   */
  readonly epoch: number;
  readonly giveUp: AbortController;
  /** Resolves when the link is over, with `true` if the coordinator had welcomed this worker. */
  readonly ended: Promise<boolean>;
  readonly end: (wasWelcome: boolean) => void;
  news: MembersNews | undefined;
}

export class CoordinatorLink {
  readonly #options: CoordinatorLinkOptions;
  readonly #handlers: CoordinatorLinkHandlers;
  readonly #log: NodeLog;
  readonly #book: AddressBook;
  readonly #search: LeaderSearch;
  #visit: Visit | undefined;
  /** A second connection to the leader that is being opened, to replace the current one. */
  #successor: Visit | undefined;
  /** Whether a coordinator has accepted this worker's credentials in the current round of dialling. */
  #isAccepted = false;
  /** The coordinator to dial next, ahead of the round-robin order. */
  #next: Pick<Visit, "url" | "epoch"> | undefined;
  #forgetting: Promise<unknown> | undefined;
  #problem: string | undefined;
  #intervalMs = defaultHeartbeatMs;
  #link: Link<WorkerToCoordinator> | undefined;
  #isWelcome = false;
  #hasJoined = false;
  #isClosed = false;
  /** The epoch of the latest known leader. */
  #epoch = 0;
  #clusterId: string | undefined;
  /**
   * For each coordinator that does not lead, the last line that was logged about it, so that the line is not
   * repeated.
   */
  readonly #told = new Map<string, string>();
  #heardMs = 0;
  #heardBytes = 0;
  /**
   * When the last complete order arrived. Raw bytes do not count, since they may be the closing frame of a
   * leader that has stepped down.
   */
  #orderedMs = 0;
  #leaseMs = defaultLeaseMs;
  #hasLease = false;
  readonly #lateness = new Lateness();
  /** The time to add to timeouts because of overload, from the leader's latest heartbeat. */
  #leaderSlackMs = 0;
  #leaderLateness = new Lateness();
  #isUnheard = false;
  #wasStopped = false;
  #stopBeating: Cancel | undefined;
  #wake: (() => void) | undefined;

  constructor(options: CoordinatorLinkOptions, handlers: CoordinatorLinkHandlers, log: NodeLog) {
    this.#options = options;
    this.#handlers = handlers;
    this.#log = log;
    const { coordinators, token, surroundings } = options;
    this.#book = new AddressBook(coordinators, surroundings.members);
    this.#search = new LeaderSearch(token, surroundings, (url, news) => this.#found(url, news));
  }

  start(): void {
    this.#beatEvery(defaultHeartbeatMs);
    void this.#dialUntilClosed();
  }

  /** The epoch of the latest known leader; 0 before the first. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Why the coordinators refuse this worker, as long as they do. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** The time to add to timeouts, because the cluster or this process is overloaded. */
  get slackMs(): number {
    return Math.max(this.#leaderSlackMs, this.#lateness.slackMs);
  }

  get isUp(): boolean {
    return this.#isWelcome;
  }

  /**
   * Sends a message. Without a leader it is dropped, because everything important is repeated once a leader
   * has accepted this worker again.
   */
  send(message: WorkerToCoordinator): void {
    if (this.#isWelcome) this.#link?.send(message);
  }

  /**
   * Replaces the link to the leader by one with the current credentials, because the leader cuts it when the old ones expire. The old
   * link stays in use until the new one is open.
   */
  reconnect(): void {
    if (!this.#isWelcome || this.#visit === undefined) return;
    this.#successor?.giveUp.abort();
    this.#successor = this.#dial(this.#visit.url, this.#epoch);
  }

  close(): void {
    this.#successor?.giveUp.abort();
    this.#isClosed = true;
    this.#stopBeating?.();
    this.#search.stop();
    this.#wake?.();
    this.#visit?.giveUp.abort();
    this.#link?.close("the worker is shutting down");
  }

  async #dialUntilClosed(): Promise<void> {
    let failedRounds = 0;
    let round: string[] = [...this.#book.urls];
    while (!this.#isClosed) {
      const target = this.#next ?? { url: round.shift(), epoch: 0 };
      this.#next = undefined;
      const { url, epoch } = target;
      if (url === undefined) {
        if (this.#problem !== undefined && !this.#isAccepted) this.#handlers.onRefused();
        this.#isAccepted = false;
        await this.#pause(backoffMs(redial, failedRounds));
        failedRounds += 1;
        round = [...this.#book.urls];
        continue;
      }
      this.#visit = this.#dial(url, epoch);
      let wasWelcome = false;
      for (let visit: Visit | undefined = this.#visit; visit !== undefined; visit = this.#visit)
        wasWelcome = await visit.ended;
      if (this.#forgetting !== undefined) await this.#forgetting;
      this.#forgetting = undefined;
      if (!wasWelcome || this.#isClosed) continue;
      // Redial the same leader first. Only the link may have been lost, and the leader waits only a short
      // time for its workers.
      [round, failedRounds] = [[url], 0];
      if (this.#next === undefined) {
        this.#lookAround();
        await this.#pause(redial.firstMs);
      }
    }
  }

  #dial(url: string, epoch: number): Visit {
    const { token, surroundings } = this.#options;
    const { promise: ended, resolve: end } = Promise.withResolvers<boolean>();
    const visit: Visit = { url, epoch, ended, end, giveUp: new AbortController(), news: undefined };
    const isCurrent = (): boolean => this.#visit === visit;
    const leave = (reason: string): void => (isCurrent() ? this.#leave(reason) : undefined);
    const { signal } = visit.giveUp;
    surroundings.network
      .dial<CoordinatorToWorker, WorkerToCoordinator>(
        { url, path: workerPath, token, frameBytesMax, signal, slackMs: this.slackMs },
        workerCodec,
        joiningPages(
          workerCodec,
          { onMessage: (order) => (isCurrent() ? this.#receive(order, visit) : undefined), onClose: leave },
          leave,
        ),
      )
      .then(
        (link) => {
          if (this.#successor === visit && this.#isWelcome && this.#visit?.url === url) this.#changeTo(visit);
          if (isCurrent() && !this.#isClosed) this.#greet(link);
          else link.close("the worker is shutting down");
        },
        (error: unknown) => (isCurrent() ? this.#failed(visit, FanfoldError.from(error)) : undefined),
      );
    return visit;
  }

  /**
   * Switches to a newly opened connection to the same leader. The leader closes the old link when it receives
   * `hello` on the new one.
   */
  #changeTo(successor: Visit): void {
    const [visit, link] = [this.#visit, this.#link];
    [this.#visit, this.#successor, this.#isWelcome] = [successor, undefined, false];
    this.#handlers.onLost("the connection was replaced");
    this.#options.surroundings.clock.after(
      this.#leaseMs,
      () => link?.close("replaced by a newer connection"),
      true,
    );
    visit?.end(true);
  }

  #greet(opened: Link<WorkerToCoordinator>): void {
    const link: Link<WorkerToCoordinator> = new PagedLink(opened, {
      codec: workerCodec,
      clock: this.#options.surroundings.clock,
      onTooLarge: (message, error) => {
        this.#log.error({}, error.message);
        const failure = failureInPlaceOf(message, error.toReport());
        if (failure !== undefined) link.send(failure);
      },
    });
    this.#link = link;
    this.#heardMs = this.#options.surroundings.clock.elapsedMs();
    const hello = this.#handlers.hello();
    const clusterId = this.#clusterId;
    const isKnown = hello.type === "workerHello" && clusterId !== undefined;
    link.send(isKnown ? { ...hello, followed: { clusterId, epoch: this.#epoch } } : hello);
  }

  #failed({ url, end }: Visit, { code, message }: FanfoldError): void {
    const isRefused = code === "UNAUTHORIZED" || code === "PROTOCOL_MISMATCH";
    if (isRefused) this.#problem = message;
    if (!this.#isClosed) this.#tellOnce(isRefused ? "error" : "warn", url, `${code}: ${message}`);
    this.#visit = undefined;
    end(false);
  }

  /**
   * Gives up the current connection without waiting for it to close, which a silent coordinator would delay.
   */
  #leave(reason: string): void {
    const [visit, link, wasWelcome] = [this.#visit, this.#link, this.#isWelcome];
    if (visit === undefined) return;
    [this.#visit, this.#link, this.#isWelcome] = [undefined, undefined, false];
    visit.giveUp.abort();
    if (link?.isOpen === true) link.cut(reason);
    if (wasWelcome) this.#handlers.onLost(reason);
    if (link !== undefined && !this.#isClosed) this.#tellLost(visit.url, reason, wasWelcome);
    visit.end(wasWelcome);
  }

  #lookAround(): void {
    const { urls } = this.#book;
    // Ask the current leader too if it does not hear this worker. When the request arrives, that leader
    // learns that it is reachable.
    const own = this.#isWelcome && !this.#isUnheard ? this.#visit?.url : undefined;
    if (urls.length > 1) this.#search.ask(urls.filter((url) => url !== own));
  }

  /**
   * Moves to a leader that the search has found, unless the current or dialled leader has at least the same
   * epoch.
   */
  #found(url: string, { cluster, epoch }: MembersNews): void {
    if (!this.#book.trusts(url, cluster) || this.#book.isFormer(cluster)) return;
    const isSame = cluster.clusterId === this.#clusterId;
    if (isSame && epoch === 0) this.#book.learn(cluster, false);
    const isRelated = isSame || cluster.formerClusters.includes(this.#clusterId ?? "");
    const best = Math.max(this.#isWelcome ? this.#epoch : 0, this.#visit?.epoch ?? 0, this.#next?.epoch ?? 0);
    if (epoch <= best || (this.#isWelcome && !isRelated)) return;
    this.#next = { url, epoch };
    this.#leave(`the coordinator at ${url} is now the leader`);
    this.#wake?.();
  }

  #takeMembers(visit: Visit, news: MembersNews): void {
    const { cluster, epoch } = news;
    visit.news = news;
    this.#problem = undefined;
    this.#isAccepted = true;
    if (this.#book.isFormer(cluster))
      this.#leave(`its cluster ${cluster.clusterId} was replaced in a restore or a recovery`);
    else if (!this.#book.trusts(visit.url, cluster))
      this.#leave(`it belongs to another cluster, ${cluster.clusterId}`);
    else if (epoch === 0 || this.#isWelcome) this.#book.learn(cluster, this.#isWelcome);
    // Epoch 0 means that the leader has stepped down, so search for the next one.
    if (epoch === 0 && this.#isWelcome) this.#lookAround();
  }

  #receive(message: CoordinatorToWorker, visit: Visit): void {
    if (message.type === "members") {
      this.#takeMembers(visit, message);
      return;
    }
    if (message.type === "welcome") {
      this.#follow(message, visit);
      return;
    }
    if (message.type === "snapshotSignal") {
      if (this.#isWelcome) this.#handlers.onSignal(message.signal);
      return;
    }
    // Ignore orders from a coordinator that this worker has rejected; it may have sent them before it learned
    // of that.
    if (!this.#isWelcome || !this.#isOfPresentTerm(message.epoch)) return;
    if (message.type === "heartbeat") {
      [this.#leaderSlackMs, this.#isUnheard] = [message.slackMs ?? 0, message.isUnheard ?? false];
      this.#leaderLateness.note(this.#options.surroundings.clock.elapsedMs(), this.#intervalMs);
    }
    this.#heard();
    this.#handlers.onOrder(message);
  }

  #follow(welcome: Welcome, { url, news }: Visit): void {
    const { clusterId, epoch, leaseMs, heartbeatIntervalMs, isRolledBack = false } = welcome;
    const isRelated = news !== undefined && this.#book.isRelated(news.cluster);
    if (news !== undefined) this.#book.learn(news.cluster, true);
    const before = this.#clusterId;
    this.#clusterId = clusterId;
    if (before !== undefined && (before !== clusterId || isRolledBack)) {
      const isSuccessor = isRolledBack || isRelated;
      const what = isSuccessor
        ? "the cluster was restored to an earlier state"
        : "the coordinator now belongs to a different cluster";
      this.#log.warn({ before, clusterId }, `${what}: resetting this worker`);
      this.#epoch = 0;
      this.#forgetting = this.#handlers.onOtherCluster(isSuccessor);
      // Reconnect, because the reset has outdated the `hello` message that was sent.
      this.#next = { url, epoch };
      this.#leave("resetting this worker");
      return;
    }
    if (!this.#isOfPresentTerm(epoch)) return;
    const isNewTerm = epoch > this.#epoch;
    this.#epoch = epoch;
    this.#isWelcome = true;
    this.#told.clear();
    this.#leaderLateness = new Lateness();
    this.#isUnheard = false;
    this.#heard();
    this.#leaseMs = leaseMs;
    this.#beatEvery(heartbeatIntervalMs);
    this.#handlers.onWelcome(isNewTerm, welcome);
    if (!this.#hasJoined) this.#options.onJoined?.();
    this.#hasJoined = true;
  }

  /**
   * Returns whether a message's epoch is current. It is false for an earlier leader that does not know it was
   * replaced, whose orders must not undo those of the current one.
   */
  #isOfPresentTerm(epoch: number): boolean {
    if (epoch >= this.#epoch) return true;
    this.#log.warn({ epoch, present: this.#epoch }, "ignored a command from a leader that has been replaced");
    this.#link?.close(`a newer leader with epoch ${this.#epoch} has connected`);
    return false;
  }

  #heard(): void {
    this.#heardMs = this.#options.surroundings.clock.elapsedMs();
    this.#orderedMs = this.#heardMs;
    this.#hasLease = true;
    if (!this.#isUnheard) this.#search.stop();
  }

  #tellLost(url: string, reason: string, wasWelcome: boolean): void {
    if (wasWelcome) this.#log.warn({ url }, `lost the coordinator: ${reason}`);
    else this.#tellOnce("info", url, `this coordinator does not accept workers: ${reason}`);
  }

  /** Logs why a coordinator does not lead, once until the reason changes or there is a leader again. */
  #tellOnce(level: "info" | "warn" | "error", url: string, text: string): void {
    if (this.#told.get(url) === text) return;
    this.#told.set(url, text);
    this.#log[level]({ url }, text);
  }

  #beatEvery(intervalMs: number): void {
    this.#intervalMs = intervalMs;
    this.#stopBeating?.();
    this.#stopBeating = this.#options.surroundings.clock.every(intervalMs, () => this.#beat());
  }

  #beat(): void {
    if (this.#isWelcome) this.#link?.send(this.#handlers.heartbeat());
    // On a slow network, one message may take longer than the lease, so partial bytes also renew it.
    const heardBytes = this.#link?.receivedBytes ?? 0;
    const nowMs = this.#options.surroundings.clock.elapsedMs();
    const isQuiet = nowMs - this.#heardMs > this.#intervalMs;
    if (this.#isWelcome && isQuiet && heardBytes !== this.#heardBytes) {
      this.#heardMs = nowMs;
      this.#hasLease = true;
    }
    this.#heardBytes = heardBytes;
    // After a pause of this process, queued messages are read only after this check. Wait one more beat
    // before judging.
    if (this.#lateness.note(nowMs, this.#intervalMs) > this.#intervalMs && !this.#wasStopped) {
      this.#wasStopped = true;
      return;
    }
    this.#wasStopped = false;
    const isSuspect =
      nowMs - this.#orderedMs >
      suspectIntervals * this.#intervalMs + suspectSlackShare * this.#leaderLateness.slackMs;
    if (!this.#isWelcome || this.#isUnheard || isSuspect) this.#lookAround();
    if (nowMs - this.#heardMs < this.#leaseMs + this.slackMs) return;
    // Cut a silent link, because the network may be dropping its packets. Only a new connection can show
    // whether the leader is reachable.
    this.#link?.cut("silent for too long");
    if (!this.#hasLease) return;
    this.#hasLease = false;
    this.#handlers.onLeaseLost();
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#options.surroundings.clock.after(ms, resolve);
      this.#wake = () => {
        cancel();
        resolve();
      };
    });
  }
}
