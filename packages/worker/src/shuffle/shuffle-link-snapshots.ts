/** Represents the daemon's ends of worker-to-worker links as channels in cluster snapshots. */
import type { ShuffleReply, ShuffleRequest } from "@fanfold/protocol";
import type { Link, SnapshotChannels } from "@fanfold/transport";
import type { ShuffleCounts } from "./shuffle-counts.js";

/** A link that another worker opened, either to fetch segments from this worker or to store a copy here. */
export class AcceptedLink {
  readonly #channel: string;
  readonly #channels: SnapshotChannels;
  readonly #sent: ShuffleCounts;
  readonly #received: ShuffleCounts;
  #fetch: string | undefined;
  #copy: string | undefined;
  #isDone = false;

  constructor(channel: string, channels: SnapshotChannels, sent: ShuffleCounts, received: ShuffleCounts) {
    this.#channel = channel;
    this.#channels = channels;
    this.#sent = sent;
    this.#received = received;
  }

  /** Records a request. Call it for every request, before handling it. */
  heard(request: ShuffleRequest): void {
    if (request.type === "snapshotSignal") {
      this.#channels.signal(this.#channel, request.signal);
      return;
    }
    this.#channels.received(this.#channel, request);
    switch (request.type) {
      case "fetch":
        this.#channels.name(this.#channel, request.node);
        this.#fetch = request.link;
        this.#sent.open(request.link);
        return;
      case "store":
        this.#channels.name(this.#channel, request.node);
        this.#copy = request.link;
        this.#received.open(request.link, this.#channel);
        return;
      case "part":
        if (this.#copy !== undefined) this.#received.count(this.#copy, request);
        return;
    }
  }

  /** Records a reply. Call it in the same synchronous step that sends the reply. */
  sent(reply: ShuffleReply): void {
    if (this.#fetch !== undefined) this.#sent.count(this.#fetch, reply);
    const isCopyOver = reply.type === "stored" || reply.type === "refused";
    if (isCopyOver && this.#copy !== undefined)
      this.#received.end(this.#copy, reply.type === "stored" ? "done" : "broken");
    this.#isDone ||= reply.type === "done" || isCopyOver;
  }

  closed(): void {
    if (this.#fetch !== undefined) this.#sent.end(this.#fetch, "broken");
    if (this.#copy !== undefined) this.#received.end(this.#copy, "broken");
    // A link that never made a request cannot have lost data, so it counts as closed cleanly.
    const name = this.#fetch ?? this.#copy;
    this.#channels.close(this.#channel, this.#isDone || name === undefined, `${name ?? "a link"} broke`);
  }
}

/** A link that this worker opened to send a copy of its segments. */
export class CopyLink {
  readonly name: string;
  readonly node: string;
  readonly #holder: string;
  readonly #channels: SnapshotChannels;
  readonly #sent: ShuffleCounts;

  constructor(
    link: { readonly name: string; readonly node: string; readonly holder: string },
    channels: SnapshotChannels,
    sent: ShuffleCounts,
  ) {
    this.name = link.name;
    this.node = link.node;
    this.#holder = link.holder;
    this.#channels = channels;
    this.#sent = sent;
  }

  /** Opens the channel once the receiver's greeting has arrived. Nothing may be sent before this. */
  opened({ snapshots }: Extract<ShuffleReply, { type: "holderHello" }>, link: Link<ShuffleRequest>): void {
    this.#sent.open(this.name);
    this.#channels.open(this.name, {
      peer: this.#holder,
      send: (signal) => link.send({ type: "snapshotSignal", signal }),
      greeting: snapshots,
    });
  }

  /** Records a request. Call it in the same synchronous step that sends the request. */
  sent(request: ShuffleRequest): void {
    if (request.type === "part") this.#sent.count(this.name, request);
  }

  /**
   * Records a reply. Call it for every reply, before handling it. Returns true for a snapshot signal, which
   * needs no further handling.
   */
  heard(reply: ShuffleReply): boolean {
    if (reply.type === "snapshotSignal") {
      this.#channels.signal(this.name, reply.signal);
      return true;
    }
    this.#channels.received(this.name, reply);
    return false;
  }

  /** Records the end of the link. Idempotent. */
  closed(isDone: boolean, reason: string): void {
    this.#sent.end(this.name, isDone ? "done" : "broken");
    this.#channels.close(this.name, isDone, `${this.name} broke: ${reason}`);
  }
}
