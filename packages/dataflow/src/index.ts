export { boundariesOf } from "@fanfold/placement";
export {
  bundleParts,
  type ChainInput,
  chainInputsOf,
  listingConditions,
  noteBundle,
  orderTestOf,
  type PlanHints,
  provideChains,
  timeUnitsOf,
  usedBy,
} from "@fanfold/planner";
export { aggregationOf, keepsNumbers } from "./aggregate/aggregation.js";
export type { AttemptProgress, AttemptSettings, ContextField } from "./attempt-settings.js";
export { targetOf } from "./calls/bound-function.js";
export { ownLedger } from "./calls/call-gate.js";
export { cacheFolderOf, prefixOf } from "./calls/call-keys.js";
export type {
  CallPorts,
  Fingerprint,
  JournalFolder,
  Journals,
  JournalWriter,
  StoredJournal,
} from "./calls/call-ports.js";
export {
  type Entry,
  entriesOf,
  formatJournalName,
  frameOf,
  type JournalName,
  labelName,
  parseJournalName,
} from "./calls/journal-format.js";
export { Resources } from "./calls/resources.js";
export { RowQueue } from "./calls/row-queue.js";
export { readJson } from "./calls/task-journal.js";
export { parseUsedName, usedListOf } from "./calls/used-keys.js";
export { collectGarbage } from "./collect-garbage.js";
export { heavyKeyOf } from "./group/heavy-keys.js";
export { isThenable } from "./pace.js";
export { type JobProgram, type Program, programOfJob } from "./program/program.js";
export type { Obstacle, TaskPath } from "./program/task-path.js";
export type { Death, RowNote, RowWatch } from "./row-watch.js";
export { runParts } from "./runs/combined-partitions.js";
export { canCombineParts, combineParts } from "./runs/combined-parts.js";
export { localAttempts } from "./runs/local-attempts.js";
export { type PlanHost, type PlannedJob, PlanRun, plannedTaskOf } from "./runs/plan-run.js";
export {
  runMapAttempt,
  runReduceAttempt,
  runSampleAttempt,
  runTask,
  type TaskOutcome,
} from "./runs/run-task.js";
export { type TaskInputs, taskOptionsOf } from "./runs/task-options.js";
export type { SegmentSlice } from "./segment/block-reader.js";
export { decodeOutline, encodeOutline, type OpenPart, spansOf } from "./segment/outline.js";
export { segmentFileName } from "./segment/segment-format.js";
export { readSegmentIndex, type SegmentIndex, sliceOf } from "./segment/segment-index.js";
export type { SegmentSummary } from "./segment/segment-writer.js";
export { WorkArea } from "./segment/work-area.js";
export { blocksOfPiece } from "./shuffle/partition-piece.js";
export type { Shuffle } from "./shuffle-spec.js";
export { chainBindingOf, definitionOf, withChainBinding } from "./stage/chain-binding.js";
export { type Compiled, compile, compileAccepted, compileOnce, type StageOfTask } from "./stage/compile.js";
export { hasJoin, planWithFallback } from "./stage/fallback-plan.js";
export { withComputed } from "./stage/stage-values.js";
export type {
  AttemptOptions,
  AttemptPorts,
  AttemptResult,
  MapAttemptOptions,
  MapAttemptResult,
} from "./task/attempt-options.js";
export type { OutputFile } from "./task/attempt-outputs.js";
export { LateCall, noteOwnResources } from "./task/late-calls.js";
export {
  type PathOptions,
  recordPathOf,
  taskPathOf,
} from "./task/record-path.js";
export type { SkipListener } from "./task/skips.js";
export { nameAttempt, printKey, printRow } from "./user-error.js";
