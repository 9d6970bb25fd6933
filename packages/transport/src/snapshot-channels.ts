/**
 * Connects `SnapshotNode` to real links. Each node has one instance. Every link must be opened here before it
 * is used, and every incoming message must be passed here first.
 */
import {
  type ClusterSnapshotPart,
  type MessageSummary,
  type NodeMessage,
  type NodeState,
  summarize,
} from "@fanfold/protocol";
import {
  type SnapshotEffect,
  type SnapshotInput,
  type SnapshotName,
  SnapshotNode,
  type SnapshotSignal,
} from "@fanfold/snapshot";

export interface SnapshotChannelsOptions {
  /** The node's id, unique in the cluster. */
  readonly id: string;
  readonly bornAfter?: readonly SnapshotName[];
}

export interface SnapshotChannelsHandlers {
  /** Returns the node's current state. */
  recordState(): NodeState;
  /** Must deliver this node's part to the initiator. */
  onPart(initiator: string, part: ClusterSnapshotPart): void;
  onAborted(snapshot: string, reason: string): void;
}

/** A placeholder that saves summarizing each message while no snapshot is in progress. */
const unseen: MessageSummary = { type: "unseen" };

export interface OpenedChannel {
  readonly peer?: string;
  /** Sends a signal on the channel, after its earlier messages. Omit it for a channel that only receives. */
  readonly send?: (signal: SnapshotSignal) => void;
  /** Default true. */
  readonly receives?: boolean;
  readonly greeting?: readonly SnapshotName[];
  readonly awaitsDialler?: boolean;
}

export class SnapshotChannels {
  readonly #node: SnapshotNode<NodeState, MessageSummary>;
  readonly #handlers: SnapshotChannelsHandlers;
  readonly #senders = new Map<string, (signal: SnapshotSignal) => void>();

  constructor(options: SnapshotChannelsOptions, handlers: SnapshotChannelsHandlers) {
    this.#handlers = handlers;
    this.#node = new SnapshotNode(options, { recordState: () => handlers.recordState() });
  }

  /** The snapshots in progress, for a greeting. */
  get names(): readonly SnapshotName[] {
    return this.#node.names;
  }

  awaited(snapshot: string): readonly string[] {
    return this.#node.awaited(snapshot);
  }

  start(snapshot: string): void {
    this.#step({ type: "start", snapshot });
  }

  open(channel: string, { peer, send, receives = true, greeting, awaitsDialler }: OpenedChannel): void {
    if (send !== undefined) this.#senders.set(channel, send);
    this.#step({
      ...{ type: "channelOpened", channel, sends: send !== undefined, receives },
      ...(peer === undefined ? {} : { peer }),
      ...(greeting === undefined ? {} : { greeting }),
      ...(awaitsDialler === undefined ? {} : { awaitsDialler }),
    });
  }

  name(channel: string, peer: string): void {
    this.#step({ type: "peerNamed", channel, peer });
  }

  /** Call it before the message is processed. */
  received(channel: string, message: NodeMessage): void {
    this.#step({ type: "message", channel, message: this.#node.isRecording ? summarize(message) : unseen });
  }

  signal(channel: string, signal: SnapshotSignal): void {
    this.#step({ type: "signal", channel, signal });
  }

  close(channel: string, inOrder: boolean, reason: string): void {
    this.#step({ type: "channelClosed", channel, inOrder, reason });
    this.#senders.delete(channel);
  }

  complete(snapshot: string): void {
    this.#step({ type: "complete", snapshot });
  }

  abort(snapshot: string, reason: string): void {
    this.#step({ type: "abort", snapshot, reason });
  }

  abortAll(reason: string): void {
    for (const { snapshot } of this.#node.names) this.abort(snapshot, reason);
  }

  leave(): void {
    this.#step({ type: "leave" });
    this.#senders.clear();
  }

  tick(): void {
    this.#step({ type: "tick" });
  }

  #step(input: SnapshotInput<MessageSummary>): void {
    for (const effect of this.#node.step(input)) this.#perform(effect);
  }

  #perform(effect: SnapshotEffect<NodeState, MessageSummary>): void {
    switch (effect.type) {
      case "send":
        this.#senders.get(effect.channel)?.(effect.signal);
        return;
      case "report":
        this.#handlers.onPart(effect.initiator, effect.part);
        return;
      case "aborted":
        this.#handlers.onAborted(effect.snapshot, effect.reason);
        return;
    }
  }
}
