export { sortByBytes } from "./input/byte-order.js";
export { combinedAsBefore, partsOfSplit } from "./input/combined-splits.js";
export { declaredAmong } from "./input/declared-columns.js";
export { earlyLogs, handOverListings } from "./input/early-listings.js";
export { checkFileCount, type PlannedFile } from "./input/file-finder.js";
export { listInputFiles, sizeOfFiles } from "./input/input-files.js";
export type { Positions } from "./input/loaded-files.js";
export { planSplits, splitsOfFiles } from "./input/plan-splits.js";
export type { Cursor, Interval, Move } from "./input/position-load.js";
export type { NamedMark } from "./input/unmarked-outputs.js";
export { type Absence, absentInBoth } from "./kinds/absent-fields.js";
export { givenRecordsReader, writeGivenRecords } from "./kinds/given-records.js";
export { type JobBasis, openBasis } from "./kinds/job-basis.js";
export { excludesFor, listSplits, splitsByInput, wholeSplitOf } from "./kinds/job-splits.js";
export { endKilledJob } from "./kinds/killed-job.js";
export { createRecordSource, misfitsOf, tableOf } from "./kinds/known-tables.js";
export {
  describeLogged,
  type FileViews,
  type LoggedRange,
  locatedFile,
  loggedBatches,
} from "./kinds/logged-files.js";
export {
  type Change,
  counterOf,
  hasPadding,
  type Layout,
  MergeColumns,
  type Row,
  unpadded,
  withNulls,
} from "./kinds/merge-columns.js";
export type {
  FileWriter,
  ListedFile,
  MergeTable,
  MergeVersion,
  NewFile,
  StoredFile,
} from "./kinds/merge-table.js";
export {
  checkDestination,
  commitPublication,
  preparePublication,
  publish,
} from "./kinds/publish.js";
export { RowSet } from "./kinds/row-set.js";
export { type Advance, advanceSource } from "./kinds/source-positions.js";
export { splitsOfSource } from "./kinds/source-splits.js";
export { type SourceFiles, withStagedSources, writeSourceFile } from "./kinds/staged-source.js";
export type { KnownSplits, SplitOptions, Table, TableInput } from "./kinds/table.js";
export {
  type CommitMeans,
  type LoggedColumn,
  type MergeStep,
  type MergingJob,
  registerKinds,
  type TableCode,
  type TableCommit,
  type TableFile,
  type TableOutput,
} from "./kinds/table-code.js";
export { descriptionIn, formsIn, withTableForms, writerIn } from "./kinds/table-forms.js";
export { provideInputFiles, taskPorts } from "./kinds/task-ports.js";
export {
  clockSlackMs,
  cutoffBefore,
  isVacuumDue,
  submittedMsOf,
  warnIfShort,
  weekMs,
} from "./kinds/vacuum-rules.js";
export { type CompactedTable, compact } from "./merge/compaction.js";
export { changesNoRow, mergeOf, mergePortOf, tableRowChecks } from "./merge/merge-port.js";
export type { TableMerge } from "./merge/table-merge.js";
export {
  type Destination,
  tableRoot,
} from "./output/committer.js";
export { checkDeliverable, deliverOutputs, localValues } from "./output/delivered-outputs.js";
export {
  discardDestination,
  placeFile,
  prepareDestination,
  publicationError,
  siteOf,
} from "./output/destination.js";
export { confined, isConfined } from "./output/disk/confined-path.js";
export { heldFilesOf, heldPrefix, holdFiles, isHeld } from "./output/disk/held-files.js";
export { notOwnOutput } from "./output/disk/own-output.js";
export { RunFolder } from "./output/disk/run-folders.js";
export {
  discardStaging,
  prepareAttemptOutputDir,
  prepareStaging,
  sharedStagingOf,
  stagingDirOf,
} from "./output/disk/staging.js";
export { hasStagingMark, markStaging, probeMarksAt } from "./output/disk/staging-mark.js";
export { makeTemporaryFolder, temporaryFolder } from "./output/disk/temporary-folder.js";
export { valuesLocation } from "./output/objects/object-staging.js";
export { uploadOutputs } from "./output/objects/uploaded-attempt.js";
export type { AfterStep, PublishRequest, WinningFile, WinningTask } from "./output/publish-request.js";
export { placedExtension } from "./output/publish-request.js";
export { recordsFileOf } from "./output/published-names.js";
export type { ShortManifest } from "./output/short-manifest.js";
export { checkSingleFile, publishSingleFile, stageSingleFiles } from "./output/single-file.js";
export { currentLockWaits } from "./output/updates/output-lock.js";
export { limitsLosses, outsideError, PartitionRows } from "./output/updates/replaced-partitions.js";
export { checkStoppedJob } from "./output/updates/stopped-job.js";
export { withEarlierForms } from "./output/updates/upgrade-forms.js";
export { firstRows } from "./survey/first-rows.js";
export { guessReader, type SkipLimits } from "./survey/guess-reader.js";
export { guessStream } from "./survey/guess-stream.js";
export { commentOf, reworded } from "./survey/notes.js";
export { nestingCalls, readerLines } from "./survey/reader-code.js";
export { rowTable } from "./survey/row-table.js";
export { expanded, type FieldGuess, optionsOf, type Survey } from "./survey/survey.js";
export { surveyInput } from "./survey/survey-input.js";
export { withTableFields } from "./survey/survey-logged.js";
