/** What a job waits for, with figures as the command writes them. */
import { jobReasons, type Reason } from "@fanfold/history";
import type { ClusterEvent, ClusterSummary, JobSummary } from "fanfold";
import { countText, durationText } from "./figures.js";

export interface WhySources {
  /** Undefined when nobody leads, and nobody can tell. */
  readonly job: JobSummary | undefined;
  readonly cluster: ClusterSummary;
  /** Of the job, oldest first. */
  readonly events: readonly ClusterEvent[];
  readonly nowMs: number;
}

export function reasonsFor({ events, ...sources }: WhySources): Reason[] {
  const last = events.findLast(({ type }) => type === "attemptFailed" || type === "attemptExited");
  const figures = { count: countText, duration: durationText };
  return jobReasons({ ...sources, lastFailure: last?.text, figures });
}
