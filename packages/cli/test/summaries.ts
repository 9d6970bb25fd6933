/** Summaries of a cluster and a job, as a coordinator sends them. */
import type { ClusterSummary, JobSummary, StageSummary } from "fanfold";

export function clusterWith(about: {
  leader?: string | null;
  toleratedFailures?: number;
  away?: readonly string[];
  slots?: number;
  busy?: number;
  workers?: boolean;
  state?: string;
  quarantine?: object;
}): ClusterSummary {
  const replicas = ["a", "b", "c"].map((id) => ({
    id,
    url: `ws://${id}`,
    role: about.away?.includes(id) ? ("unknown" as const) : ("follower" as const),
    reachable: !(about.away ?? []).includes(id),
    decidedIndex: 1,
  }));
  const worker = {
    workerId: "w-1",
    name: "w",
    slots: about.slots ?? 2,
    running: about.busy ?? 0,
    state: about.state ?? "active",
    quarantine: about.quarantine ?? null,
  };
  return {
    leader: about.leader === undefined ? "a" : about.leader,
    isLeader: true,
    epoch: 1,
    ballot: "1.a",
    replicas,
    toleratedFailures: about.toleratedFailures ?? 1,
    workers: about.workers === false ? [] : [worker],
  } as unknown as ClusterSummary;
}

export function jobWith(
  given: Partial<StageSummary> & Partial<Pick<JobSummary, "state" | "commit">>,
): JobSummary {
  const { state, commit, ...stage } = given;
  const map = {
    id: 0,
    kind: "map",
    tasks: 4,
    done: 0,
    running: 0,
    failed: 0,
    lost: 0,
    share: 0,
    slowWorkers: [],
    startedMs: 1,
    ...stage,
  };
  const times = { submittedMs: 0, plannedMs: 1, committedMs: null, finishedMs: null };
  const about = { state: state ?? "running", commit: commit ?? null };
  return { id: "j1", name: "job", ...about, stages: [map], times, error: null } as never;
}
