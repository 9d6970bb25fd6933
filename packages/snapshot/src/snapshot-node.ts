/**
 * Decides when a node records its state, and which messages it records as in flight. The result is
 * consistent: a message that one node shows as received, another shows as sent.
 *
 * The intuition: a marker on a channel separates the messages sent before the sender recorded its state from
 * those sent after. A node records its state as soon as it hears of a snapshot, before it processes any later
 * message. Messages that then arrive on a channel before its marker were in flight at the cut. (Chandy,
 * Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems", TOCS 1985, section 3:
 * the marker-sending and the marker-receiving rule.)
 *
 * The paper assumes fixed channels that never fail. This implementation extends it:
 * - Channels may open at any time. The acceptor first sends a greeting with the snapshots that it has
 *   recorded (`names`). The dialler records its state for those, and then sends its own markers before
 *   anything else. The acceptor sends nothing more until it has heard from the dialler. So no message from
 *   before a cut is received on a channel that opened after it.
 * - A new node may join through such a channel, as its only one. It counts as created after the snapshots in
 *   the greeting.
 * - An orderly close of a channel counts as a marker. A broken channel aborts every snapshot that it is part
 *   of, on all nodes.
 * - Several snapshots may run at once, independently.
 */
import { defaultLimits, type SnapshotLimits } from "./limits.js";
import { type OpenChannel, Recording } from "./recording.js";
import type { SnapshotName, SnapshotSignal } from "./signal.js";
import type { SnapshotPart } from "./snapshot-part.js";

export type SnapshotInput<Message> =
  /**
   * Starts a snapshot at this node. `snapshot` must be globally unique, such as the node's name and a
   * counter.
   */
  | { readonly type: "start"; readonly snapshot: string }
  /**
   * A channel has opened, and nothing else has been sent or received on it. The dialler passes this in when
   * it receives the greeting, with the acceptor's `names` as `greeting`. The acceptor passes it in when it
   * sends the greeting; `awaitsDialler` means that it sends nothing more until it has heard from the dialler.
   */
  | {
      readonly type: "channelOpened";
      readonly channel: string;
      readonly peer?: string;
      readonly sends: boolean;
      readonly receives: boolean;
      readonly greeting?: readonly SnapshotName[];
      readonly awaitsDialler?: boolean;
    }
  /** The dialler of an accepted channel has identified itself. */
  | { readonly type: "peerNamed"; readonly channel: string; readonly peer: string }
  /**
   * A channel has closed. `inOrder` means that its sender had finished, and all its messages were received.
   */
  | {
      readonly type: "channelClosed";
      readonly channel: string;
      readonly inOrder: boolean;
      readonly reason: string;
    }
  /** The application has received a message. Pass it in **before** the application processes it. */
  | { readonly type: "message"; readonly channel: string; readonly message: Message }
  /** A signal has been received, in its place among the channel's messages. */
  | { readonly type: "signal"; readonly channel: string; readonly signal: SnapshotSignal }
  | { readonly type: "abort"; readonly snapshot: string; readonly reason: string }
  /** The initiator has all parts. */
  | { readonly type: "complete"; readonly snapshot: string }
  /**
   * This node is shutting down in an orderly way. It reports its outstanding parts, and closes its channels.
   */
  | { readonly type: "leave" }
  /** Time has passed. Snapshots that have not ended are aborted after `lifetimeTicks`. */
  | { readonly type: "tick" };

/** Effects must be carried out in order, before the application sends or receives anything else. */
export type SnapshotEffect<State, Message> =
  /** Send a signal on the channel, in order with its other messages. */
  | { readonly type: "send"; readonly channel: string; readonly signal: SnapshotSignal }
  /**
   * This node's part is complete. Deliver it to the initiator by any route, unless the snapshot is aborted
   * first.
   */
  | { readonly type: "report"; readonly initiator: string; readonly part: SnapshotPart<State, Message> }
  /** Discard all data of this snapshot. Also emitted for a snapshot that this node has only heard of. */
  | { readonly type: "aborted"; readonly snapshot: string; readonly reason: string };

export interface SnapshotNodeOptions {
  readonly id: string;
  readonly limits?: Partial<SnapshotLimits>;
  /**
   * The snapshots that were already in progress when this node was created, so that it is not part of them.
   * The message that creates the node lists them.
   */
  readonly bornAfter?: readonly SnapshotName[];
}

export interface SnapshotNodeDependencies<State> {
  /** Returns a copy of the node's current state. Called during `step`. */
  recordState(): State;
}

export class SnapshotNode<State, Message> {
  readonly #id: string;
  readonly #limits: SnapshotLimits;
  readonly #recordState: () => State;
  readonly #channels = new Map<string, OpenChannel>();
  readonly #active = new Map<string, Recording<State, Message>>();
  /** Snapshots in progress whose cut is before this node's creation. */
  readonly #bornAfter = new Map<string, SnapshotName>();
  /** The ended snapshots, oldest first. */
  readonly #ended = new Set<string>();
  #effects: SnapshotEffect<State, Message>[] = [];

  constructor(options: SnapshotNodeOptions, dependencies: SnapshotNodeDependencies<State>) {
    this.#id = options.id;
    this.#limits = { ...defaultLimits, ...options.limits };
    this.#recordState = () => dependencies.recordState();
    for (const name of options.bornAfter ?? []) this.#bornAfter.set(name.snapshot, name);
  }

  /**
   * The snapshots in progress that this node has recorded. Send them as the greeting on every accepted
   * channel.
   */
  get names(): readonly SnapshotName[] {
    const recorded = [...this.#active.values()].map(({ snapshot, initiator }) => ({ snapshot, initiator }));
    return [...recorded, ...this.#bornAfter.values()];
  }

  /** Whether a snapshot is in progress, so that received messages may have to be recorded. */
  get isRecording(): boolean {
    return this.#active.size > 0;
  }

  /** Returns the peers whose markers are missing, for the error message of a timeout. */
  awaited(snapshot: string): readonly string[] {
    return this.#active.get(snapshot)?.awaited ?? [];
  }

  step(input: SnapshotInput<Message>): readonly SnapshotEffect<State, Message>[] {
    this.#take(input);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #take(input: SnapshotInput<Message>): void {
    switch (input.type) {
      case "start":
        this.#hear({ snapshot: input.snapshot, initiator: this.#id });
        return;
      case "channelOpened":
        this.#open(input);
        return;
      case "peerNamed":
        this.#name(input.channel, input.peer);
        return;
      case "channelClosed":
        this.#close(input.channel, input.inOrder, input.reason);
        return;
      case "message":
        this.#record(input.channel, input.message);
        return;
      case "signal":
        this.#signal(input.channel, input.signal);
        return;
      case "abort":
        this.#end(input.snapshot, input.reason);
        return;
      case "complete":
        this.#end(input.snapshot, undefined);
        return;
      case "leave":
        this.#leave();
        return;
      case "tick":
        this.#tick();
        return;
    }
  }

  /** The marker-sending rule: the state first, then a marker on every channel before anything else. */
  #hear(name: SnapshotName): void {
    const { snapshot, initiator } = name;
    if (this.#knows(snapshot)) return;
    if (this.#active.size >= this.#limits.activeMax) {
      this.#end(snapshot, `${this.#id} has ${this.#limits.activeMax} snapshots in progress`);
      return;
    }
    this.#active.set(snapshot, new Recording(name, this.#recordState(), this.#channels.values()));
    for (const { channel, sends } of this.#channels.values()) {
      if (sends) this.#send(channel, { type: "marker", snapshot, initiator, from: this.#id });
    }
    this.#report(snapshot);
  }

  #knows(snapshot: string): boolean {
    return this.#active.has(snapshot) || this.#bornAfter.has(snapshot) || this.#ended.has(snapshot);
  }

  #open(input: Extract<SnapshotInput<Message>, { type: "channelOpened" }>): void {
    // Record first, so that the channel opens after the cut here, as it did at the other end.
    for (const name of input.greeting ?? []) this.#hear(name);
    const { channel, peer = null, sends, receives, awaitsDialler = false } = input;
    this.#channels.set(channel, { channel, peer, sends, receives, isSilent: awaitsDialler });
    if (!sends) return;
    for (const { snapshot, initiator } of this.names)
      this.#send(channel, { type: "marker", snapshot, initiator, from: this.#id });
  }

  #name(channel: string, peer: string): void {
    const known = this.#channels.get(channel);
    if (known === undefined) return;
    known.peer = peer;
    known.isSilent = false;
  }

  #close(channel: string, inOrder: boolean, reason: string): void {
    this.#channels.delete(channel);
    for (const recording of [...this.#active.values()]) {
      if (!recording.has(channel)) continue;
      if (inOrder) {
        recording.end(channel, "left");
        this.#report(recording.snapshot);
      } else this.#end(recording.snapshot, reason);
    }
  }

  #record(channel: string, message: Message): void {
    const known = this.#channels.get(channel);
    if (known === undefined) return;
    known.isSilent = false;
    for (const recording of [...this.#active.values()]) {
      if (!recording.isAwaited(channel)) continue;
      recording.add(channel, message);
      if (recording.messages <= this.#limits.messagesMax) continue;
      const what = `more than ${this.#limits.messagesMax} messages in flight to ${this.#id}`;
      this.#end(recording.snapshot, what);
    }
  }

  #signal(channel: string, signal: SnapshotSignal): void {
    if (signal.type === "marker") this.#marker(channel, signal);
    else this.#end(signal.snapshot, signal.type === "aborted" ? signal.reason : undefined);
  }

  /** The marker-receiving rule. */
  #marker(channel: string, marker: Extract<SnapshotSignal, { type: "marker" }>): void {
    const { snapshot } = marker;
    const known = this.#channels.get(channel);
    if (known === undefined) return;
    // A marker does not count as traffic on the channel, so `isSilent` stays set. The node that opened the
    // channel first sends markers for snapshots that it recorded before the channel existed.
    known.peer = marker.from;
    this.#hear(marker);
    const recording = this.#active.get(snapshot);
    // A channel that opened after the recording is not awaited, so its markers are ignored.
    if (recording === undefined || !recording.has(channel)) return;
    if (!recording.isAwaited(channel)) {
      this.#end(snapshot, `a second marker from ${marker.from} to ${this.#id}`);
      return;
    }
    recording.end(channel, "marker");
    this.#report(snapshot);
  }

  #report(snapshot: string): void {
    const recording = this.#active.get(snapshot);
    const part = recording?.takePart(this.#id);
    if (recording === undefined || part === undefined) return;
    this.#effects.push({ type: "report", initiator: recording.initiator, part });
  }

  #leave(): void {
    for (const recording of this.#active.values()) {
      recording.endAll();
      this.#report(recording.snapshot);
    }
    this.#active.clear();
    this.#bornAfter.clear();
    this.#channels.clear();
  }

  #tick(): void {
    for (const recording of [...this.#active.values()]) {
      recording.ageTicks += 1;
      if (recording.ageTicks > this.#limits.lifetimeTicks)
        this.#end(recording.snapshot, `${this.#id} never received the end of the snapshot`);
    }
  }

  /**
   * Ends a snapshot once. Every node forwards the signal once, so it reaches all nodes that a marker could
   * reach.
   */
  #end(snapshot: string, abortReason: string | undefined): void {
    if (this.#ended.has(snapshot)) return;
    this.#ended.add(snapshot);
    const [oldest] = this.#ended;
    if (this.#ended.size > this.#limits.endedMax && oldest !== undefined) this.#ended.delete(oldest);
    this.#active.delete(snapshot);
    this.#bornAfter.delete(snapshot);
    const signal: SnapshotSignal =
      abortReason === undefined
        ? { type: "completed", snapshot }
        : { type: "aborted", snapshot, reason: abortReason };
    for (const { channel, sends } of this.#channels.values()) if (sends) this.#send(channel, signal);
    if (abortReason !== undefined) this.#effects.push({ type: "aborted", snapshot, reason: abortReason });
  }

  #send(channel: string, signal: SnapshotSignal): void {
    this.#effects.push({ type: "send", channel, signal });
  }
}
