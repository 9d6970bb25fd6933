export {
  type Aggregator,
  type AggregatorKind,
  type Combiner,
  collect,
  count,
  distinct,
  first,
  max,
  mean,
  min,
  type NumberSummary,
  type Ordered,
  sum,
  topK,
  type WithField,
} from "./aggregators.js";
export {
  type AggregatorPart,
  aggregatorText,
  all,
  type Composition,
  isComposition,
  summaryOf,
  type TakenByAll,
  takenOf,
} from "./composition.js";
export {
  type AnyJob,
  type BuiltInJob,
  type CombineFunction,
  checkJob,
  defineJob,
  isOutputName,
  isPortableName,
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
export { describeThrown, missingModuleAdvice } from "./describe-thrown.js";
export { ExactSum } from "./exact-sum.js";
export {
  type ErrorCode,
  type ErrorDetails,
  type ErrorReport,
  errorCodes,
  FanfoldError,
} from "./fanfold-error.js";
export {
  type ColumnDeclaration,
  type ColumnRecord,
  type ColumnSpec,
  type ColumnValueType,
  columnSpecs,
  columnTypeText,
} from "./formats/columns.js";
export { type CsvOptions, type CsvRow, csv } from "./formats/csv.js";
export type { CsvReaderSpec, CsvWriterSpec } from "./formats/csv-spec.js";
export type { TextOptions } from "./formats/decoding.js";
export { defineFormat, type FormatDefinition } from "./formats/define-format.js";
export { defineSource, type SourceContext, type SourceDefinition } from "./formats/define-source.js";
export { type SplitFieldsOptions, splitFields, tsv } from "./formats/delimited.js";
export type {
  DeclaredRecord,
  FieldDeclaration,
  FieldOptions,
  FieldSpec,
  FieldType,
} from "./formats/fields.js";
export { type FixedRecord, type FixedRecordsOptions, fixedRecords } from "./formats/fixed-records.js";
export {
  type FileBytes,
  fileReaderOf,
  formatName,
  type InputSpec,
  loggedReader,
  type OwnReaderSpec,
  type OwnWriterSpec,
  type Reader,
  type ReaderSpec,
  type Source,
  type SourceSpec,
  type TextDecoding,
  type TextEncoding,
  type TextReaderSpec,
  type Writer,
  type WriterSpec,
} from "./formats/format.js";
export { type FolderSpec, type FolderValue, type InFoldersOptions, inFolders } from "./formats/in-folders.js";
export { jsonLines } from "./formats/json-lines.js";
export {
  type ParquetOptions,
  type ParquetSpec,
  parquet,
} from "./formats/parquet.js";
export {
  textLines,
  type WholeFile,
  type WordsOptions,
  wholeFiles,
  words,
} from "./formats/text.js";
export {
  checkedJobOptions,
  type JobOption,
  type JobOptions,
  type JobSettings,
  jobOptions,
  memoryBytesMin,
  settingName,
} from "./job-options.js";
export type { Emit, Key } from "./key.js";
export {
  type AnyBuiltInMapper,
  type BuiltIn,
  type BuiltInMapper,
  countEach,
  type FieldName,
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
export {
  type AnyOptionNames,
  checkOptions,
  nearestName,
  type OptionNames,
  type Warned,
  warned,
} from "./option-names.js";
export {
  type Partitioner,
  type PartitionFunction,
  type RangePartitioner,
  rangePartitioner,
} from "./partitioners.js";
export { mayPass } from "./passing-fault.js";
export { stepsOfPipeline } from "./pipeline/builder.js";
export { checkPipeline, definePipeline, isPipeline, shapeOf } from "./pipeline/pipeline.js";
export type {
  AnyPipeline,
  Given,
  Input,
  Joined,
  JoinKind,
  Keyed,
  OutputOf,
  Outputs,
  PipelineDefinition,
  Planned,
  PlanTools,
  Readers,
  RecordIn,
  Rows,
  Sides,
  StepContext,
  Value,
  Written,
} from "./pipeline/rows.js";
export { plainText, sameStages } from "./pipeline/same-stages.js";
export { programOfStage } from "./pipeline/stage-program.js";
export { planOf } from "./pipeline/stages.js";
export { isRowStep, type PipelineSteps, type Step, sinksOfSteps } from "./pipeline/steps.js";
export {
  compilePlan,
  type Exchange,
  type ExchangePlace,
  exchangeStart,
  type PartitionPiece,
  type Plan,
  type PlannedInput,
  partitionsOf,
  readsOf,
  type Stage,
  type StageInput,
  type StageOutput,
  type StageRead,
  type StageSteps,
  sampleRecordsPerTask,
  segmentPartitions,
  splitIndexOf,
  splitsPerSource,
  stagesMax,
  type TaskPlace,
  taskCount,
  taskPlace,
} from "./plan.js";
export {
  type FusedSteps,
  type JobProgram,
  type JoinFold,
  type JoinSpec,
  type MapProgram,
  type Program,
  type ProgramOutputs,
  programOfJob,
  type ReduceProgram,
  type Shuffle,
  type StageWriter,
} from "./program.js";
export { type InputRange, inputBytesOf, type Split } from "./split.js";
export type { SchemaIssue, SchemaResult, StandardSchema } from "./standard-schema.js";
export type { SinkTransaction, TransactionalSink } from "./transactional-sink.js";
export { userStack } from "./user-stack.js";
