/**
 * The links between coordinators. Each coordinator dials all others and sends only on the links that it dialled. So
 * each direction has its own link, and a half-open one does no harm. Messages for a peer that is away are dropped,
 * because Paxos repeats them.
 *
 * A replica of the same cluster that is not in the list is dialled back as long as it stays connected. It is
 * new, was removed, or was added while this one was down. In each case, one of the two must learn that from
 * the other's log.
 */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import {
  defaultLane,
  frameBytesMax,
  type PeerMessage,
  paxosLane,
  type ReplicaMessage,
  type ReplicaRole,
  replicaCodec,
  replicaMessageBytesMax,
  smallPaxosBytesMax,
} from "@fanfold/protocol";
import { tableFormat } from "@fanfold/scheduler";
import {
  isSealed,
  isWildcardUrl,
  joiningPages,
  type Link,
  type LinkHandlers,
  type Route,
  type Surroundings,
  slackMaxMs,
} from "@fanfold/transport";
import type { NodeLog } from "../ports.js";
import { ClockSkew } from "./clock-skew.js";
import { PeerDialler } from "./peer-dialler.js";
import { isOtherCluster, type OwnPlace, type ReplicaHello, refusalOf } from "./replica-handshake.js";

export const replicaPath = "/v1/replica";
/**
 * A peer is shown as unreachable after this much silence, and this many of this replica's own heartbeats. The
 * heartbeats matter because a process that was paused has not yet read the messages that arrived meanwhile.
 */
const statusAgeMaxMs = 2_000;
const silentBeatsMax = 3;
/** How many bytes may wait for a slow peer. Further messages are dropped, as in a network. */
const unsentBytesMax: number = 64 * 1024 * 1024;
/**
 * The limit on queued bytes of large Paxos messages, although a single message may be larger. It keeps
 * repeats of the same message from piling up for a slow peer.
 */
const largePaxosBytesMax: number = 4 * 1024 * 1024;
/** The largest Paxos message. Its frame has a few bytes more. */
const paxosBytesMax: number = replicaMessageBytesMax - 1024;
/** A peer with invalid messages reconnects at once, so its errors are logged only at this interval. */
const malformedToldMs = 60_000;

export interface ReplicaNetworkOptions {
  readonly id: string;
  /** The address of each member, including this one, until `follow` says otherwise. */
  readonly peers: ReadonlyMap<string, string>;
  readonly token: string;
  readonly surroundings: Surroundings;
  /** The cluster's name; `null` until it is known. */
  readonly clusterId: () => string | null;
  readonly formerClusters?: () => readonly string[];
}

/** The peers as a replica knows them at present. */
export interface PeerPlan extends Pick<OwnPlace, "peers" | "version" | "url"> {
  /** The replicas to keep links to. */
  readonly dialled: ReadonlyMap<string, string>;
}

export interface ReplicaNetworkHandlers {
  /** Gets links and messages, for snapshots of the cluster. */
  readonly snapshot: PeerLinks;
  /** Processes a message. If it throws `MESSAGE_INVALID`, only that link is closed. */
  onMessage(from: string, message: PeerMessage): void;
  /** The last link on which this peer sends was closed. */
  onDisconnected?(peer: string): void;
  /** A peer says that its cluster has replaced this one. */
  onSuperseded?(successor: string): void;
  /** This process must end, because it does not belong to this cluster. */
  onFatal(error: Error): void;
}

/** The events that cluster snapshots need about links between replicas. Each direction has its own link. */
export interface PeerLinks {
  /** A link on which this replica sends. */
  peerReached(id: string, send: (message: ReplicaMessage) => void): void;
  peerGone(id: string, reason: string): void;
  /** A link on which the other replica sends. Returns its name here. */
  peerCame(id: string): string;
  peerLeft(link: string, reason: string): void;
  /** Must see every message after the greeting first. Returns true if the message belongs to a snapshot. */
  heardPeer(link: string, message: ReplicaMessage): boolean;
}

export interface PeerStatus {
  readonly role: ReplicaRole;
  readonly decidedIndex: number;
  /** Whether the peer hears this replica. */
  readonly hearsUs: boolean;
  readonly searchingWorkers: number;
  readonly slackMs: number;
  /** How far the peer's clock is ahead of this one; absent while the clocks agree. */
  readonly clockSkewMs?: number;
}

export type OwnStatus = Omit<PeerStatus, "hearsUs" | "clockSkewMs">;

interface HeardStatus extends PeerStatus {
  readonly heardMs: number;
  readonly heardBeat: number;
  readonly skew: ClockSkew;
}

export class ReplicaNetwork {
  readonly #options: ReplicaNetworkOptions;
  readonly #handlers: ReplicaNetworkHandlers;
  readonly #log: NodeLog;
  readonly #diallers = new Map<string, PeerDialler>();
  readonly #statuses = new Map<string, HeardStatus>();
  /** Heartbeats of this replica so far. */
  #beats = 0;
  #slackMs = 0;
  /** Accepted links that peers have dialled, with their greetings. */
  readonly #accepted = new Map<Link<ReplicaMessage>, ReplicaHello>();
  #plan: PeerPlan;
  #isRunning = false;
  /** Peers that belong to another cluster, with its name. */
  readonly #strangers = new Map<string, string>();
  /** The latest log line about each refused peer, so that it is logged once. */
  readonly #told = new Map<string, string>();
  /** When an invalid message of a peer was last logged, and how many have followed. */
  readonly #malformed = new Map<string, { toldMs: number; untold: number }>();

  constructor(options: ReplicaNetworkOptions, handlers: ReplicaNetworkHandlers, log: NodeLog) {
    this.#options = options;
    this.#handlers = handlers;
    this.#log = log;
    const { id, peers } = options;
    this.#plan = { version: 0, peers, dialled: peers, url: peers.get(id) ?? "" };
  }

  route(): Route {
    return {
      path: replicaPath,
      token: this.#options.token,
      access: "replicate",
      accept: (upgrade) =>
        upgrade<ReplicaMessage, ReplicaMessage>(replicaCodec, (link) =>
          joiningPages(replicaCodec, this.#accept(link), (reason) => link.close(reason)),
        ),
    };
  }

  start(): void {
    this.#isRunning = true;
    this.#redial();
  }

  /** Dials new members, and disconnects from former ones. */
  follow(plan: PeerPlan): void {
    this.#plan = plan;
    // Links that were accepted before the cluster had its name were not checked against it.
    for (const [link, hello] of this.#accepted)
      if (isOtherCluster(hello.clusterId, this.#options.clusterId())) link.close("another cluster");
    this.#redial();
  }

  #redial(): void {
    if (!this.#isRunning) return;
    const wanted = new Map(this.#plan.dialled);
    for (const { id, url, version } of this.#accepted.values())
      if ((!wanted.has(id) || version > this.#plan.version) && !isWildcardUrl(url)) wanted.set(id, url);
    wanted.delete(this.#options.id);
    for (const [id, dialler] of this.#diallers) {
      if (wanted.get(id) === dialler.url) continue;
      this.#diallers.delete(id);
      dialler.close();
    }
    for (const [id, url] of wanted) if (!this.#diallers.has(id)) this.#dial(id, url);
  }

  #dial(id: string, url: string): void {
    const { token, surroundings } = this.#options;
    const dialler = new PeerDialler(
      { id, url, path: replicaPath, token, frameBytesMax, surroundings },
      {
        own: () => this.#own(),
        onRefused: (error, clusterId) => this.#refusedBy(id, error, clusterId),
        onWelcome: () => {
          this.#strangers.delete(id);
          this.#handlers.snapshot.peerReached(id, (message) => dialler.link?.send(message));
        },
        onLost: (reason) => this.#handlers.snapshot.peerGone(id, reason),
      },
      this.#log,
    );
    this.#diallers.set(id, dialler);
    dialler.start();
  }

  send(to: string, message: ReplicaMessage): void {
    const link = this.#diallers.get(to)?.link;
    if (link !== undefined && this.#fits(to, message) && hasRoom(link, message)) link.send(message);
  }

  /** Returns whether a large Paxos message is on its way to this peer. */
  isSendingLargePaxos(to: string): boolean {
    return (this.#diallers.get(to)?.link?.pendingBytes(paxosLane) ?? 0) > 0;
  }

  /** Tells the replica at this address, if there is one, that its cluster was replaced by this one. */
  async fence(url: string, clusterId: string): Promise<void> {
    const { id: dialler, token, surroundings } = this.#options;
    const successor = this.#options.clusterId();
    if (successor === null) return;
    const ignore = (): undefined => undefined;
    const link = await surroundings.network
      .dial<ReplicaMessage, ReplicaMessage>(
        { url, path: replicaPath, token, dialler, frameBytesMax },
        replicaCodec,
        {
          onMessage: ignore,
          onClose: ignore,
        },
      )
      .catch(ignore);
    link?.send({ type: "replicaFence", clusterId, successor });
    link?.close("done");
  }

  /** Returns whether a message of this size can be sent at all. */
  #fits(peer: string, message: ReplicaMessage): boolean {
    if (message.type !== "paxos" || message.message.length <= paxosBytesMax) return true;
    const { length } = message.message;
    this.#log.error(
      { peer },
      `a message between coordinators has ${length} bytes, more than ${paxosBytesMax}`,
    );
    return false;
  }

  /** A byte count that changes while a large message is on its way from or to a peer. */
  get transferredBytes(): number {
    const dialled = [...this.#diallers.values()].map(({ link }) => link);
    return [...dialled, ...this.#accepted.keys()].reduce(
      (sum, link) => sum + (link?.transferredBytes ?? 0),
      0,
    );
  }

  /** Whether a link to another coordinator leaves this machine without TLS. */
  get isExposed(): boolean {
    return [...this.#diallers.values()].some(({ link }) => link?.isOpen && link.isExposed);
  }

  broadcast(message: ReplicaMessage): void {
    for (const id of this.#diallers.keys()) this.send(id, message);
  }

  /**
   * Sends this replica's state, and which peers it hears, at every heartbeat. Links to peers that do not hear it are
   * replaced.
   */
  tellStatus(own: OwnStatus): void {
    this.#beats += 1;
    const told = [...this.#diallers.keys()].map((id) => this.statusOf(id)?.slackMs ?? 0);
    this.#slackMs = Math.min(slackMaxMs, Math.max(own.slackMs, ...told));
    const hears = [...this.#diallers.keys()].filter((id) => this.statusOf(id) !== undefined);
    const clockMs = this.#options.surroundings.clock.nowMs();
    this.broadcast({ type: "replicaStatus", ...own, hears, clockMs });
    for (const [id, dialler] of this.#diallers)
      dialler.noteHearsUs(this.statusOf(id)?.hearsUs === true, this.#slackMs);
  }

  /** The largest extra timeout that this replica or a peer applies because of overload. */
  get slackMs(): number {
    return this.#slackMs;
  }

  /** Returns the latest state of a peer; `undefined` if it is too old. */
  statusOf(id: string): PeerStatus | undefined {
    const status = this.#statuses.get(id);
    if (status === undefined) return undefined;
    const silentMs = this.#options.surroundings.clock.elapsedMs() - status.heardMs;
    const isOld =
      silentMs >= statusAgeMaxMs + this.#slackMs && this.#beats - status.heardBeat >= silentBeatsMax;
    return isOld ? undefined : status;
  }

  /** Returns the latest state of a peer that says it leads. */
  get leaderStatus(): PeerStatus | undefined {
    return [...this.#statuses.keys()]
      .map((id) => this.statusOf(id))
      .find((status) => status?.role === "leader");
  }

  /** Whether a majority is known to run this version: it is connected to this replica, or has elected a leader. */
  get hasMajority(): boolean {
    const peers = new Set([...this.#accepted.values()].map(({ id }) => id));
    return 2 * (peers.size + 1) > this.#plan.peers.size || this.leaderStatus !== undefined;
  }

  /** Whether this replica can only get a leader after further peers have been upgraded. */
  get awaitsUpgrade(): boolean {
    return !this.hasMajority && [...this.#diallers.values()].some(({ isOlder }) => isOlder);
  }

  /** Returns a byte count that changes while a large message is on its way to this peer. */
  transferredTo(id: string): number {
    return this.#diallers.get(id)?.link?.transferredBytes ?? 0;
  }

  /** Describes why a peer cannot be reached. */
  problemOf(id: string): string | undefined {
    return this.#diallers.get(id)?.problem;
  }

  close(): void {
    this.#isRunning = false;
    for (const dialler of this.#diallers.values()) dialler.close();
  }

  #own(): OwnPlace {
    const { id, clusterId, formerClusters } = this.#options;
    return { ...this.#plan, id, clusterId: clusterId(), formerClusters: formerClusters?.() ?? [] };
  }

  #accept(link: Link<ReplicaMessage>): LinkHandlers<ReplicaMessage> {
    let from: string | undefined;
    let name = "";
    return {
      onMessage: (message) => {
        if (message.type === "replicaHello") {
          if (from !== undefined) this.#handlers.snapshot.peerLeft(name, "it repeated the handshake");
          from = this.#greet(message, link);
          if (from !== undefined) name = this.#handlers.snapshot.peerCame(from);
        } else if (message.type === "replicaFence") {
          if (message.clusterId === this.#options.clusterId())
            this.#handlers.onSuperseded?.(message.successor);
          link.close("done");
        } else if (from === undefined) link.close("the handshake must come first");
        else if (!this.#handlers.snapshot.heardPeer(name, message)) this.#take(from, message, link);
      },
      onClose: (reason) => {
        if (from !== undefined) this.#handlers.snapshot.peerLeft(name, reason);
        this.#accepted.delete(link);
        const isLast = ![...this.#accepted.values()].some((peer) => peer.id === from);
        if (from !== undefined && isLast) {
          this.#statuses.delete(from);
          if (this.#isRunning) this.#handlers.onDisconnected?.(from);
        }
        this.#redial();
      },
    };
  }

  #take(from: string, message: ReplicaMessage, link: Link<ReplicaMessage>): void {
    switch (message.type) {
      case "replicaStatus": {
        const { role, decidedIndex, searchingWorkers, slackMs, hears } = message;
        const hearsUs = hears.includes(this.#options.id);
        const skew =
          this.#statuses.get(from)?.skew ??
          new ClockSkew(`coordinator ${from}`, this.#options.surroundings.clock, this.#log);
        skew.heard(message.clockMs);
        this.#statuses.set(from, {
          skew,
          ...skew.field,
          role,
          decidedIndex,
          searchingWorkers,
          slackMs,
          hearsUs,
          heardMs: this.#options.surroundings.clock.elapsedMs(),
          heardBeat: this.#beats,
        });
        return;
      }
      case "replicaHello":
      case "replicaFence":
      case "replicaWelcome":
      case "replicaRefused":
      case "snapshotSignal":
      case "snapshotPart":
        return;
      default:
        this.#hand(from, message, link);
    }
  }

  #hand(from: string, message: PeerMessage, link: Link<ReplicaMessage>): void {
    try {
      this.#handlers.onMessage(from, message);
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "MESSAGE_INVALID") throw error;
      this.#tellMalformed(from, error.message);
      link.close("malformed message");
    }
  }

  #tellMalformed(peer: string, problem: string): void {
    const nowMs = this.#options.surroundings.clock.elapsedMs();
    const before = this.#malformed.get(peer);
    if (before !== undefined && nowMs - before.toldMs < malformedToldMs) {
      before.untold += 1;
      return;
    }
    this.#malformed.set(peer, { toldMs: nowMs, untold: 0 });
    const fields = { peer, code: "MESSAGE_INVALID", untold: before?.untold ?? 0 };
    this.#log.error(fields, `closed the connection to peer ${peer}: ${problem}`);
  }

  #greet(hello: ReplicaHello, link: Link<ReplicaMessage>): string | undefined {
    const own = this.#own();
    const { id, clusterId } = own;
    const error = refusalOf(hello, own);
    if (error === undefined) {
      this.#told.delete(hello.id);
      this.#accepted.set(link, hello);
      link.send({ type: "replicaWelcome", id, clusterId });
      this.#diallers.get(hello.id)?.hurry();
      this.#redial();
      return hello.id;
    }
    // Its own refusals name its format only in their text.
    const dialler = this.#diallers.get(hello.id);
    if (dialler !== undefined && hello.tableFormat < tableFormat) dialler.isOlder = true;
    if (this.#told.get(hello.id) !== error.message) {
      this.#told.set(hello.id, error.message);
      this.#log.error({ peer: hello.id, code: error.code }, `refused a peer: ${error.message}`);
    }
    link.send({ type: "replicaRefused", id, clusterId, error });
    link.close("not welcome");
    return undefined;
  }

  /**
   * If one peer belongs to another cluster, that peer has the wrong data folder. If a quorum does, this
   * replica has the wrong one.
   */
  #refusedBy(peer: string, error: ErrorReport, theirs: string | null): void {
    const { id, clusterId, peers } = this.#own();
    if (error.details?.["reason"] === "superseded" && theirs !== null) this.#handlers.onSuperseded?.(theirs);
    if (error.details?.["reason"] !== "otherCluster" || theirs === null || theirs === clusterId) return;
    this.#strangers.set(peer, theirs);
    const alike = [...this.#strangers.values()].filter((other) => other === theirs).length;
    if (alike < Math.floor(peers.size / 2) + 1) return;
    const message = `The data folder of replica ${id} belongs to cluster ${clusterId}, but its peers belong to cluster ${theirs}. Nothing was changed: check --data-dir and --peers.`;
    this.#handlers.onFatal(
      new FanfoldError("FOLDER_MISMATCH", message, { details: { cluster: clusterId ?? "", peers: theirs } }),
    );
  }
}

/** Returns whether a link has room for this message. If not, the sender repeats it later. */
function hasRoom(link: Link<ReplicaMessage>, message: ReplicaMessage): boolean {
  if (link.bufferedBytes > unsentBytesMax) return false;
  if (message.type === "storeBundle" && link.isExposed && isSealed(message.code)) return false;
  if (message.type === "storeBundle")
    return link.pendingBytes(message.digest) === 0 && link.pendingBytes() <= unsentBytesMax;
  if (message.type !== "paxos") return link.pendingBytes(defaultLane) <= unsentBytesMax;
  const { length } = message.message;
  const pendingBytes = link.pendingBytes(paxosLane);
  return length <= smallPaxosBytesMax || pendingBytes === 0 || pendingBytes + length <= largePaxosBytesMax;
}
