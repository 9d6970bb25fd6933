/** Explains what a job is waiting for, using the command's number formats. */
import { jobReasons, type Reason } from "@fanfold/history";
import type { ClusterEvent, ClusterSummary, JobSummary } from "fanfold";
import { countText, durationText } from "./figures.js";

export interface WhySources {
  /** The job's summary; undefined when there is no leader to ask. */
  readonly job: JobSummary | undefined;
  readonly cluster: ClusterSummary;
  /** The job's events, oldest first. */
  readonly events: readonly ClusterEvent[];
  readonly nowMs: number;
}

export function reasonsFor({ events, ...sources }: WhySources): Reason[] {
  const last = events.findLast(({ type }) => type === "attemptFailed" || type === "attemptExited");
  const figures = { count: countText, duration: durationText };
  return jobReasons({ ...sources, lastFailure: last?.text, figures });
}
