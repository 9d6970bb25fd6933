export { type AttemptRows, type AttemptsView, attemptsView } from "./attempts-view.js";
export { bottlenecksOf } from "./bottlenecks.js";
export { bytesText } from "./bytes-text.js";
export { ClusterHistory } from "./cluster-history.js";
export {
  type CalendarDay,
  type CalendarMonth,
  calendarMonths,
  type DueState,
  dueState,
} from "./due-calendar.js";
export type { GoneWorker, LostTasks } from "./gone-workers.js";
export { compareEventIds, type HistoryEvent, isEventId } from "./history-event.js";
export { type AttemptEnd, JobHistory, type RunningTask } from "./job-history.js";
export { jobReasons, quarantineText, type Reason, type ReasonSources } from "./job-reasons.js";
export { counted, type JobResult, jobDoubts, jobResult, type RunResults, runResults } from "./job-results.js";
export {
  clippedName,
  currentRound,
  groupRounds,
  inputTotals,
  type NamedStage,
  replayCommand,
  stepName,
  taskName,
} from "./job-steps.js";
export { attemptsPerJobMax, goneWorkersMax } from "./limits.js";
export {
  type CallNode,
  callTree,
  cpuProfileFile,
  type FunctionSamples,
  hotFunctions,
  sampledMs,
  sourcePlace,
} from "./profile-views.js";
export { type Histogram, histogramOf, quantilesOf } from "./quantiles.js";
export { type QuorumView, quorumState, quorumText } from "./quorum-text.js";
export { reuseBySteps, reuseLines, reuseOfRounds, reuseText } from "./reuse-text.js";
export { runNotes } from "./run-notes.js";
export type { ShuffleMatrixView } from "./shuffle-matrix.js";
export { type FinishedTask, skewRatio, skewVerdict } from "./skew-verdict.js";
export { type Distribution, type StageView, stageView } from "./stage-view.js";
export { type StoredHistory, storedHistoryFormat } from "./stored-history.js";
