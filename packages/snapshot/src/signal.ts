/**
 * The control messages of snapshots. They are sent in-band, on the same channels as the application's
 * messages.
 */

export type SnapshotSignal =
  /**
   * Sent on every outgoing channel as soon as a node has recorded its state, before any other message. It
   * separates the messages that were sent before the recording from those sent after it.
   */
  | {
      readonly type: "marker";
      readonly snapshot: string;
      /** The node that collects the parts. */
      readonly initiator: string;
      /** The node that sends this marker. */
      readonly from: string;
    }
  /** The snapshot has failed, and must be discarded. Every node forwards this once. */
  | { readonly type: "aborted"; readonly snapshot: string; readonly reason: string }
  /** The initiator has all parts, so nodes can forget the snapshot. Every node forwards this once. */
  | { readonly type: "completed"; readonly snapshot: string };

/**
 * Identifies a snapshot for which a node has recorded its state. A node sends a list of these as its first
 * message (the *greeting*) on each channel that it accepts.
 */
export interface SnapshotName {
  readonly snapshot: string;
  readonly initiator: string;
}
