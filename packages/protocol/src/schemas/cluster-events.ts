/** The cluster events that `fanfold events` shows. */
import * as s from "./schemas.js";

export const clusterEventTypes = [
  "jobSubmitted",
  "jobPlanned",
  "stageDone",
  "jobPaused",
  "jobResumed",
  "jobCommitDecided",
  "jobSucceeded",
  "jobFailed",
  "jobCancelled",
  "attemptFailed",
  "attemptExited",
  "attemptFetchFailed",
  "attemptLost",
  "outputsLost",
  "outputsFound",
  "jobRolledBack",
  "jobMoved",
  "leaderChanged",
  "membersChanged",
  "accessChanged",
  "scheduleChanged",
  "workerJoined",
  "workerLost",
  "workerLeft",
  "workerDraining",
  "workerQuarantined",
  "quarantineEnded",
] as const;

export type ClusterEventType = (typeof clusterEventTypes)[number];

export interface ClusterEvent {
  /**
   * The index of the log entry that caused the event. Worker events are not logged, and have the index of the
   * preceding entry.
   */
  readonly index: number;
  readonly atMs: number;
  readonly type: ClusterEventType;
  /** The job that it belongs to; null if it concerns the whole cluster. */
  readonly jobId: string | null;
  /** A description, as one sentence. */
  readonly text: string;
}

export const clusterEvent: s.SchemaOf<ClusterEvent> = s.record<ClusterEvent>({
  index: s.whole,
  atMs: s.amount,
  type: s.oneOf(clusterEventTypes),
  jobId: s.orNull(s.name),
  text: s.text,
});
