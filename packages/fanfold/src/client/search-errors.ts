/** The errors of a client that has found no leader. */
import { FanfoldError } from "@fanfold/job";
import type { ClusterSummary } from "@fanfold/protocol";

export function noCoordinator(reasons: readonly string[]): FanfoldError {
  const message = `No coordinator can be reached. ${reasons.join(" ")} Is one running? Start one here: fanfold cluster up`;
  return new FanfoldError("NO_COORDINATOR", message);
}

export function noLeader(views: readonly ClusterSummary[]): FanfoldError {
  const replicas = views[0]?.replicas ?? [];
  const quorum = Math.floor(replicas.length / 2) + 1;
  const missing = replicas.filter(({ id }) => !views.some((view) => isReachable(view, id)));
  const roles = views.flatMap((view) => view.replicas);
  const blank = replicas.filter(({ id }) =>
    roles.some((each) => each.id === id && each.role === "rejoining"),
  );
  const causes = [
    ...(missing.length === 0
      ? []
      : [`${missing.map(({ id, url }) => `${id} (${url})`).join(", ")} cannot be reached`]),
    ...(blank.length === 0 ? [] : [`${blank.map(({ id }) => id).join(", ")} cannot vote without their data`]),
  ];
  const message =
    replicas.length - new Set([...missing, ...blank]).size >= quorum
      ? "There is no leader: enough coordinators can be reached, and an election is in progress. Running tasks continue and wait for a leader."
      : `There is no leader: ${causes.join(", ")}, and ${quorum} of ${replicas.length} coordinators are needed. Running tasks continue and wait for a leader. If the coordinators' data is permanently lost, see: fanfold cluster recover --help`;
  return new FanfoldError("NO_LEADER", message, {
    details: { missing: missing.map(({ id }) => id).join(", ") },
  });
}

function isReachable(view: ClusterSummary, id: string): boolean {
  return view.replicas.some((replica) => replica.id === id && replica.reachable);
}
