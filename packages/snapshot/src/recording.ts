/** One node's recording of one snapshot, from saving its state until the snapshot ends. */
import type { ChannelPart, SnapshotPart } from "./snapshot-part.js";

export interface OpenChannel {
  readonly channel: string;
  peer: string | null;
  readonly sends: boolean;
  readonly receives: boolean;
  /** Whether the channel has carried nothing but this node's greeting, its first message. */
  isSilent: boolean;
}

interface RecordedChannel<Message> {
  readonly open: OpenChannel;
  readonly wasSilent: boolean;
  readonly inFlight: Message[];
  end: "marker" | "left" | undefined;
}

export class Recording<State, Message> {
  readonly snapshot: string;
  readonly initiator: string;
  ageTicks = 0;
  messages = 0;
  readonly #state: State;
  readonly #channels = new Map<string, RecordedChannel<Message>>();
  #awaited = 0;
  #isReported = false;

  /**
   * Starts a recording. Every open channel is part of the cut, and a marker is awaited on every incoming one.
   */
  constructor(
    name: { readonly snapshot: string; readonly initiator: string },
    state: State,
    channels: Iterable<OpenChannel>,
  ) {
    this.snapshot = name.snapshot;
    this.initiator = name.initiator;
    this.#state = state;
    for (const open of channels) {
      const end = open.receives ? undefined : "marker";
      this.#channels.set(open.channel, { open, wasSilent: open.isSilent, inFlight: [], end });
      if (open.receives) this.#awaited += 1;
    }
  }

  /**
   * Whether the channel was open when the state was recorded. Later channels carry no messages from before
   * the cut.
   */
  has(channel: string): boolean {
    return this.#channels.has(channel);
  }

  isAwaited(channel: string): boolean {
    const known = this.#channels.get(channel);
    return known !== undefined && known.end === undefined;
  }

  /** The peers whose markers have not arrived. A channel with an unknown peer is listed by its own name. */
  get awaited(): readonly string[] {
    const open = [...this.#channels.values()].filter(({ end }) => end === undefined);
    return open.map(({ open: { channel, peer } }) => peer ?? channel);
  }

  add(channel: string, message: Message): void {
    this.#channels.get(channel)?.inFlight.push(message);
    this.messages += 1;
  }

  end(channel: string, end: "marker" | "left"): void {
    const known = this.#channels.get(channel);
    if (known === undefined || known.end !== undefined) return;
    known.end = end;
    this.#awaited -= 1;
  }

  /** Ends all channels, because this node is leaving and will receive nothing more. */
  endAll(): void {
    for (const channel of this.#channels.keys()) this.end(channel, "left");
  }

  /** Returns the node's part once, when the last awaited channel has ended. */
  takePart(node: string): SnapshotPart<State, Message> | undefined {
    if (this.#awaited > 0 || this.#isReported) return undefined;
    this.#isReported = true;
    const channels = [...this.#channels.values()].map(
      ({ open, wasSilent, inFlight, end }): ChannelPart<Message> => ({
        channel: open.channel,
        peer: open.peer,
        sends: open.sends,
        receives: open.receives,
        wasSilent,
        inFlight,
        end: end ?? "left",
      }),
    );
    return { snapshot: this.snapshot, node, state: this.#state, channels };
  }
}
