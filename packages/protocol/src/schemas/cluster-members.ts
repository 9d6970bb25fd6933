/** The coordinators of a cluster, as one of them announces them to workers and clients. */
import type { Member } from "@fanfold/scheduler";
import * as s from "./schemas.js";

export interface ClusterMembers {
  /** `null` until the first term has named the cluster. */
  readonly clusterId: string | null;
  /** Clusters that this one was restored or recovered from. */
  readonly formerClusters: readonly string[];
  readonly members: readonly Member[];
}

/** A change of the coordinators. `replace` with the same id gives a coordinator a new address. */
export interface MembersChange {
  readonly remove?: string;
  readonly add?: Member;
}

/** The maximum length of a member list, far above the size of any cluster. */
export const membersMax = 100;

export const member: s.SchemaOf<Member> = s.record<Member>({ id: s.name, url: s.path });
export const memberList: s.SchemaOf<readonly Member[]> = s.list(member, membersMax);

export const clusterMembers: s.SchemaOf<ClusterMembers> = s.record<ClusterMembers>({
  clusterId: s.orNull(s.name),
  formerClusters: s.list(s.name),
  members: memberList,
});
