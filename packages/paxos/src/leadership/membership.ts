/** Computes the members after a change. The barrier in `leader.ts` makes the change safe. */
import type { ReplicaId } from "../protocol/ballot.js";
import type { MembershipChange } from "../protocol/effects.js";

/** The members after the change, or undefined if it would change nothing or leave nobody. */
export function membersAfter(
  members: readonly ReplicaId[],
  change: MembershipChange,
): readonly ReplicaId[] | undefined {
  const has = (id: ReplicaId): boolean => members.includes(id);
  const without = members.filter((id) => id !== change.replica);
  switch (change.type) {
    case "add":
      return has(change.replica) ? undefined : [...members, change.replica];
    case "remove":
      return has(change.replica) && without.length > 0 ? without : undefined;
    case "replace":
      return has(change.replica) && !has(change.by) ? [...without, change.by] : undefined;
  }
}
