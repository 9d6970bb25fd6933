/** Limits on the state that one node keeps for snapshots. */
export interface SnapshotLimits {
  /**
   * The maximum number of concurrent snapshots; further ones are aborted. Each records busy channels
   * separately.
   */
  readonly activeMax: number;
  /** Messages recorded for one snapshot, over all channels; one that needs more is aborted. */
  readonly messagesMax: number;
  /** Ended snapshots that are remembered, so that a late marker of one does not begin it again. */
  readonly endedMax: number;
  /** A snapshot that has not ended after this many ticks is aborted. */
  readonly lifetimeTicks: number;
}

export const defaultLimits: SnapshotLimits = {
  activeMax: 8,
  messagesMax: 100_000,
  endedMax: 256,
  lifetimeTicks: 120,
};
