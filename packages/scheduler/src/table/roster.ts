/** The coordinators of a cluster and their addresses, as the log records them. Paxos itself knows only their ids. */

export interface Member {
  readonly id: string;
  readonly url: string;
}

export interface Roster {
  /** The version of the list of coordinators. It starts at 1, and increases with each change. */
  readonly version: number;
  readonly members: readonly Member[];
  /** A coordinator that is being added. Its address is logged first, so that every replica can reach it when it votes. */
  readonly joining?: Member;
}
