export {
  type Aggregator,
  type AggregatorDefinition,
  type AggregatorKind,
  type AggregatorRoom,
  type Combiner,
  defineAggregator,
  isAsyncFunction,
  type NumberSummary,
  type WithField,
} from "./aggregators/aggregator.js";
export { aggregatorFacts, mergesExactly } from "./aggregators/aggregator-facts.js";
export {
  collect,
  count,
  countDistinct,
  countOfCondition,
  distinct,
  first,
  last,
  mean,
  sum,
} from "./aggregators/aggregators.js";
export { approxDistinct } from "./aggregators/approx-distinct.js";
export {
  type AggregatorPart,
  aggregatesNumbers,
  aggregatorName,
  aggregatorSignature,
  aggregatorText,
  all,
  composed,
  fieldsTakenBy,
  isComposition,
  mergesStates,
  partsOf,
  partsWithin,
  savedOf,
  summaryOf,
  type TakenByAll,
  takenOf,
  thrownInField,
} from "./aggregators/composition.js";
export { describing, type FieldSummary, summaryFields } from "./aggregators/describing.js";
export { distinctIdentityOf, warnOfHiddenState } from "./aggregators/distinct-identity.js";
export { ExactSum } from "./aggregators/exact-sum.js";
export { median, percentile } from "./aggregators/median.js";
export { mode } from "./aggregators/mode.js";
export { corr, stddev, variance } from "./aggregators/moments.js";
export { pivot } from "./aggregators/pivot.js";
export { quantiles } from "./aggregators/quantiles.js";
export { max, maxBy, min, minBy, type Ordered, topK } from "./aggregators/ranking.js";
export { type Backoff, backoffMs } from "./backoff.js";
export {
  type Basis,
  isIdle,
  isMergeOutput,
  type Load,
  loadSummary,
  mergeOutputOf,
  type NewRowCounts,
  needsAnotherRun,
  type Origin,
  type OutputMark,
  rowsBehind,
  type TableBasis,
} from "./basis.js";
export { bundleFormat, checkEngine } from "./bundle-format.js";
export {
  type CallCounts,
  type CallLease,
  CallLedger,
  type CallLimits,
  type CallRequest,
  callLeaseMs,
  callRenewalMs,
  callStartsMax,
} from "./call-ledger.js";
export {
  type AnyJob,
  type BuiltInJob,
  type CombineFunction,
  checkJob,
  defineJob,
  isOutputName,
  isPortableName,
  isSink,
  type JobDefinition,
  type JobLog,
  type JobSignal,
  type MapContext,
  type MapFunction,
  type OutputPair,
  type ParamsOf,
  type PlainParams,
  type ReduceFunction,
  reducersMax,
  type TaskContext,
} from "./definition.js";
export { atSite, CallSite, withoutSite } from "./errors/call-site.js";
export { chainOf, describeThrown, missingModuleAdvice } from "./errors/describe-thrown.js";
export { clearlyLacks, type DiskNeed, diskAdvice, sizeText } from "./errors/disk-advice.js";
export {
  type ErrorCode,
  type ErrorDetails,
  type ErrorReport,
  errorCodes,
  FanfoldError,
} from "./errors/fanfold-error.js";
export {
  errorOfStage,
  fieldAdvice,
  fieldsShownMax,
  noSuchField,
  type Observation,
  type Observed,
  type ObservedStage,
  warningsOfStage,
} from "./errors/findings.js";
export {
  checkOptions,
  nearestField,
  nearestName,
  type OptionNames,
  shownOption,
} from "./errors/option-names.js";
export { responseHeaderOf } from "./errors/response-header.js";
export { isTransientError } from "./errors/transient-error.js";
export { userStack } from "./errors/user-stack.js";
export { recoverWith, withFlags } from "./errors/with-flags.js";
export { hideQueriesIn, shownJson, withoutQuery } from "./errors/without-query.js";
export { type ArrowOptions, arrow } from "./formats/arrow.js";
export { avro } from "./formats/avro.js";
export type { CompressionOption } from "./formats/compression.js";
export { type CsvOptions, type CsvRow, csv } from "./formats/csv.js";
export { type CsvReaderSpec, type CsvWriterSpec, marksOf } from "./formats/csv-spec.js";
export { dateField } from "./formats/date-field.js";
export {
  type DateColumn,
  type DateColumns,
  type DateOptions,
  type DateToken,
  dateParts,
  epochUnits,
} from "./formats/date-format.js";
export type { TextOptions } from "./formats/decoding.js";
export { defineFormat, type FormatDefinition } from "./formats/define-format.js";
export {
  defineSource,
  type PositionedSourceDefinition,
  type SourceDefinition,
} from "./formats/define-source.js";
export { type SplitFieldsOptions, splitFields, tsv } from "./formats/delimited.js";
export { type DeltaOptions, delta } from "./formats/delta.js";
export {
  type DecimalType,
  decimalDigitsMax,
  decimalOf,
  digitsOf,
  type ExactTimeType,
  type ExactType,
  exactTimeOf,
  exactTypeOf,
  isDecimalType,
  isExactTime,
  isExactType,
  roundingAdvice,
  unitsPerMs,
} from "./formats/exact-types.js";
export { files, type ListedFile } from "./formats/files.js";
export { type FixedRecord, type FixedRecordsOptions, fixedRecords } from "./formats/fixed-records.js";
export type { ArchiveSpec, GuessedSpec, TableKind, UpsertSpec } from "./formats/format.js";
export {
  type ArrowSpec,
  type AvroSpec,
  declaredColumnsOf,
  type FileBytes,
  type FolderSpec,
  type FolderValue,
  fileReaderOf,
  formatName,
  hasLateFields,
  type InputSpec,
  loggedReader,
  type OwnReaderSpec,
  type OwnWriterSpec,
  type ParquetSpec,
  type Reader,
  type ReaderSpec,
  type Source,
  type SourceContext,
  type SourceFileContext,
  type SourceSpec,
  type SplitsContext,
  sourceColumns,
  sourceScans,
  type TextDecoding,
  type TextEncoding,
  takesScan,
  type Writer,
  type WriterSpec,
  type XlsxSpec,
  type XlsxWriterSpec,
} from "./formats/format.js";
export { isJoinable, readerFacts, writerFacts } from "./formats/format-facts.js";
export { type Guess, type GuessOptions, guess, optionsFor } from "./formats/guess.js";
export { fieldCall, guessCall, withGuessCalls } from "./formats/guess-advice.js";
export { type IcebergOptions, iceberg } from "./formats/iceberg.js";
export { type InArchivesOptions, inArchives } from "./formats/in-archives.js";
export { areFolderNames, type InFoldersOptions, inFolders } from "./formats/in-folders.js";
export { type IsoSyntax, parseIso } from "./formats/iso-date.js";
export { type JsonLinesOptions, jsonLines } from "./formats/json-lines.js";
export {
  type CombineRule,
  type CombineRules,
  deletionProblem,
  type MergeCounts,
  type MergeMode,
  maxDeletedDefault,
  mergeCounters,
  mergeModeOf,
  mergeOptionsProblem,
  syncOfNewFilesProblem,
  tiedChangesProblem,
} from "./formats/merge-options.js";
export {
  type MessageBatch,
  type MessageFormat,
  type MessageProblem,
  recordPlace,
} from "./formats/messages.js";
export { dateOfMoment, isFinerThanNanos, type Moment, secondsOfZone, timeOf } from "./formats/moment.js";
export {
  leavesOf,
  nestedValue,
  ownField,
  type PartRules,
  partAt,
  setField,
  withLeaves,
  withNumbersAsText,
  withStoredIntegers,
} from "./formats/nested-values.js";
export { type NewFilesOptions, newFiles } from "./formats/new-files.js";
export { isLoadedOnce, loaderOf, type NewRowsOptions, newRows } from "./formats/new-rows.js";
export { type ParquetOptions, parquet } from "./formats/parquet.js";
export {
  type ColumnDeclaration,
  type ColumnRecord,
  type ColumnSpec,
  type ColumnValueType,
  columnSpecs,
  columnTypeText,
  type DeclaredRecord,
  decimal,
  decimalField,
  declaredFieldsMax,
  type FieldDeclaration,
  type FieldOptions,
  type FieldSpec,
  type FieldType,
  type FlatColumns,
  isDateType,
  isInferred,
  list,
  mapOf,
  type NestedColumns,
  type NestedFields,
  type NestedSpec,
  nestingOf,
  optional,
  scalarTypeText,
  struct,
  vector,
} from "./formats/schema.js";
export { type SkippedInput, skippedSyncWarning, syncMayDelete } from "./formats/skipped-input.js";
export * from "./formats/table-facts.js";
export type { TableWriteOptions } from "./formats/table-options.js";
export {
  textLines,
  type WholeFile,
  type WholeFileBytes,
  type WordsOptions,
  wholeFiles,
  words,
} from "./formats/text.js";
export { unreadOptionOf } from "./formats/unread-options.js";
export { isInProgram, range, values } from "./formats/values.js";
export { type XlsxOptions, xlsx } from "./formats/xlsx.js";
export { ZoneOffsets } from "./formats/zone-offsets.js";
export { fieldCode, generated, literalCode } from "./generated.js";
export { aggregatorOfField, hoistedField, withOwnFields, withoutHoistedFields } from "./hoisted-fields.js";
export {
  checkedJobOptions,
  type JobOption,
  type JobOptions,
  type JobSettings,
  jobOptions,
  memoryBytesMin,
  settingName,
} from "./job-options.js";
export {
  collectWarnings,
  type FileColumns,
  isInScript,
  reportColumns,
  separateWarnings,
  warnJob,
} from "./job-warnings.js";
export { type JsonDialect, writeJson } from "./json-writer.js";
export { isTwinDigest, keyDigestOf } from "./key-digest.js";
export {
  type AnyBuiltInMapper,
  type BuiltIn,
  type BuiltInMapper,
  countEach,
  type FieldName,
  fieldOf,
  type Identity,
  identity,
  isIdentity,
  type KeyEmitted,
  keyBy,
  type MapperSpec,
  mapperSpecOf,
  type Picked,
  pick,
  type ReducerSpec,
  type ValueEmitted,
} from "./mappers.js";
export { forCommit, type MarkStep, markAfter, markConflict, markOutcome, markStepOf } from "./marks.js";
export {
  idleLoadWarnings,
  isUpdate,
  type OutputMode,
  type OutputOptions,
  type OutputTable,
  outputModes,
  outputOptionsOf,
  takenWarnings,
} from "./output-options.js";
export {
  type Partitioner,
  type PartitionFunction,
  type RangePartitioner,
  rangePartitioner,
} from "./partitioners.js";
export type { AsyncOptions, BatchOptions, CallContext, Duration } from "./pipeline/async-steps.js";
export type { CheckRules } from "./pipeline/checks.js";
export type { FileSizes } from "./pipeline/file-sizes.js";
export type { Input } from "./pipeline/input.js";
export type { Joined, JoinKind } from "./pipeline/joined-pairs.js";
export type { JoinOnKind } from "./pipeline/joined-rows.js";
export type { Written } from "./pipeline/output-steps.js";
export { checkPipeline, definePipeline, isPipeline } from "./pipeline/pipeline.js";
export type * from "./pipeline/pipeline-definition.js";
export type { Given, Planned, Sides, StepContext, Value } from "./pipeline/planned.js";
export type { Keyed, Rows } from "./pipeline/rows.js";
export type * from "./pipeline/runnable.js";
export {
  fillDown,
  lag,
  lead,
  overGroup,
  rank,
  rolling,
  rowNumber,
  running,
  type WindowCall,
  type WindowFunction,
} from "./pipeline/window-functions.js";
export { plainRow, withLostFields } from "./plain-row.js";
export {
  compilePlan,
  type Exchange,
  type ExchangePlace,
  exchangeStart,
  isPipelinePlan,
  type PartitionPiece,
  type Plan,
  type PlannedInput,
  partitionsOf,
  readsOf,
  type SourceBytes,
  type Stage,
  type StageInput,
  type StageOutput,
  type StageRead,
  type StageSteps,
  type StepExchange,
  sampleRecordsPerTask,
  sampleTasksMax,
  scanOf,
  segmentPartitions,
  skippedSourceError,
  splitIndexOf,
  splitsPerSource,
  stagesMax,
  taskCount,
} from "./plan.js";
export {
  labelAmount,
  mergedResources,
  type ResourceNeeds,
  type Resources,
  resourcesOf,
  resourceText,
} from "./resources.js";
export { savedForm } from "./saved-form.js";
export type { FieldPath } from "./scan-request.js";
export {
  type Comparison,
  comparisons,
  conditionsText,
  conditionTypes,
  type FieldCondition,
  type ScanContext,
  type ScanRequest,
  unparsedField,
} from "./scan-request.js";
export { type SkipDigest, skipDigestsIn, withoutSkipDigests, withSkipDigests } from "./skip-digests.js";
export { type InputRange, inputBytesOf, type Split } from "./split.js";
export type { SchemaIssue, SchemaResult, StandardSchema } from "./standard-schema.js";
export { type StepProgress, setStepProgress, stepProgress } from "./step-progress.js";
export { type StoreUsage, storeMetrics, storeUsageIn, totalStoreUsage } from "./store-usage.js";
export { isSwitchedOff, notePath, type Switch, switchedOff, switches, watchPaths } from "./switches.js";
export {
  cutOf,
  partCount,
  type StageDivision,
  type TaskParts,
  type TaskPlace,
  taskPlace,
} from "./task-place.js";
export type { SinkTransaction, TransactionalSink } from "./transactional-sink.js";
export {
  extensionOf,
  type LoadingTransaction,
  type PipelinedContext,
  type PipelinedTransaction,
  type SinkExtension,
  type SinkFlow,
  type SinkState,
  sinkExtension,
  sinkWarner,
  withHiddenFields,
} from "./transactional-sink.js";
export { serveStoredBundles } from "./upgrade-bundles.js";
export { formerDoubts } from "./upgrade-codes.js";
export { hasPlainDays, needsPlainDays, setPlainDays } from "./upgrade-days.js";
export { skippedFor } from "./upgrade-sinks.js";
export { type StoredWarning, warningOf } from "./upgrade-warnings.js";
export * from "./values/exports.js";
export { adviceCodes, doubtCodes, type WarningCode } from "./warning-codes.js";
export {
  textsOf,
  type Warn,
  type Warning,
  WarningList,
  warningLine,
  warningsIn,
  withCode,
  withPrefix,
} from "./warning-list.js";
export {
  checkedCodes,
  checkWarnings,
  isDoubt,
  isIgnored,
  refusalOf,
  type WarningOptions,
} from "./warning-policy.js";
