/** One node's contribution to a snapshot. */
export interface SnapshotPart<State, Message> {
  readonly snapshot: string;
  readonly node: string;
  /** The node's state when it was recorded. */
  readonly state: State;
  /** The channels that were open at that moment. */
  readonly channels: readonly ChannelPart<Message>[];
}

export interface ChannelPart<Message> {
  /** This node's name for the channel. */
  readonly channel: string;
  /** The node at the other end; null if it never identified itself. */
  readonly peer: string | null;
  readonly sends: boolean;
  readonly receives: boolean;
  /**
   * This node had accepted the channel but heard nothing on it, so it may not have been open at the dialler.
   */
  readonly wasSilent: boolean;
  /**
   * The messages in flight at the cut: sent before the sender recorded its state, and received after this
   * node did.
   */
  readonly inFlight: readonly Message[];
  /**
   * `left` means that the sender closed the channel in an orderly way, so it need not be part of the
   * snapshot.
   */
  readonly end: "marker" | "left";
}

/** A complete snapshot. Incomplete ones are never returned. */
export interface Snapshot<State, Message> {
  readonly snapshot: string;
  readonly initiator: string;
  /** The parts, sorted by node. */
  readonly parts: readonly SnapshotPart<State, Message>[];
}
