/**
 * Schemas of the data that several messages share. The compiler checks each against its type in `job` or
 * `scheduler`.
 */
import {
  comparisons,
  conditionTypes,
  type ErrorReport,
  type Exchange,
  type ExchangePlace,
  errorCodes,
  type FieldCondition,
  type InputSpec,
  type JobOptions,
  jobOptions,
  type OutputOptions,
  type OutputTable,
  outputModes,
  type Plan,
  type Split,
  type Stage,
  type StageRead,
  type StageSteps,
  type StoredWarning,
  stagesMax,
} from "@fanfold/job";
import type {
  AttemptId,
  JobChange,
  JobSource,
  JobSpec,
  MapOutputRef,
  OutputCopy,
  ScheduledRun,
  SecretsRef,
  SegmentReplica,
  SpecOptions,
  TaskResult,
  WorkerAddress,
} from "@fanfold/scheduler";
import * as v from "valibot";
import { basis, once, partition } from "./basis-schema.js";

/** A schema that accepts unknown input and outputs `T`. */
export type SchemaOf<T> = v.GenericSchema<unknown, T>;

/** The maximum length of names that are used in file names and URLs. */
const nameCharsMax = 100;
/** The maximum length of paths, URLs and globs. */
const pathCharsMax = 8_192;
const textCharsMax = 65_536;
/** The maximum length of any list. A stage has at most a million tasks. */
const listLengthMax = 1_000_000;

/** Like `v.strictObject`, with the output type `T`. The compiler requires a schema for every field of `T`. */
export function record<T>(
  entries: { readonly [K in keyof T]-?: v.GenericSchema<unknown, T[K]> },
): SchemaOf<T> {
  return v.strictObject(entries as never) as unknown as SchemaOf<T>;
}

export const whole: SchemaOf<number> = v.pipe(v.number(), v.safeInteger(), v.minValue(0)) as SchemaOf<number>;
export const amount: SchemaOf<number> = v.number() as SchemaOf<number>;
export const flag: SchemaOf<boolean> = v.boolean() as SchemaOf<boolean>;
export const bytes: SchemaOf<Uint8Array> = v.instance(Uint8Array) as SchemaOf<Uint8Array>;
export const text: SchemaOf<string> = v.pipe(v.string(), v.maxLength(textCharsMax)) as SchemaOf<string>;
export const path: SchemaOf<string> = v.pipe(v.string(), v.maxLength(pathCharsMax)) as SchemaOf<string>;
/** Safe as a file name: no separators, no leading dot. */
export const name: SchemaOf<string> = v.pipe(
  v.string(),
  v.maxLength(nameCharsMax),
  v.regex(/^[A-Za-z0-9_][A-Za-z0-9._-]*$/, "must be letters, digits, '.', '_' or '-'"),
) as SchemaOf<string>;
/** 32 bytes in base64url. It is not a `name`, because it may begin with a hyphen. */
export const key: SchemaOf<string> = v.pipe(v.string(), v.regex(/^[A-Za-z0-9_-]{43}$/)) as SchemaOf<string>;
export const digest: SchemaOf<string> = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)) as SchemaOf<string>;

export function list<T>(item: SchemaOf<T>, lengthMax: number = listLengthMax): SchemaOf<readonly T[]> {
  return v.pipe(v.array(item), v.maxLength(lengthMax)) as unknown as SchemaOf<readonly T[]>;
}

export function maybe<T>(schema: SchemaOf<T>): SchemaOf<T | undefined> {
  return v.optional(schema) as unknown as SchemaOf<T | undefined>;
}

/** An optional field that, in exact types, is absent rather than `undefined`. */
export function optional<T>(schema: SchemaOf<T>): SchemaOf<T> {
  return v.optional(schema) as unknown as SchemaOf<T>;
}

export function orNull<T>(schema: SchemaOf<T>): SchemaOf<T | null> {
  return v.nullable(schema) as unknown as SchemaOf<T | null>;
}

export function oneOf<const T extends readonly string[]>(values: T): SchemaOf<T[number]> {
  return v.picklist(values) as unknown as SchemaOf<T[number]>;
}

export function literal<const T extends string>(value: T): SchemaOf<T> {
  return v.literal(value) as unknown as SchemaOf<T>;
}

export const literalTrue: SchemaOf<true> = v.literal(true) as SchemaOf<true>;

/** A union told apart by its `type` (or another) field. */
export function variant<T>(field: string, options: readonly SchemaOf<T>[]): SchemaOf<T> {
  return v.variant(field, options as never) as unknown as SchemaOf<T>;
}

export function either<T>(options: readonly SchemaOf<T>[]): SchemaOf<T> {
  return v.union(options as never) as unknown as SchemaOf<T>;
}

/** Numbers by name. The key `__proto__` is not preserved. */
export const numbersByName: SchemaOf<Readonly<Record<string, number>>> = v.record(
  v.pipe(v.string(), v.maxLength(1_024)),
  v.number(),
) as unknown as SchemaOf<Readonly<Record<string, number>>>;

export const textsByName: SchemaOf<Readonly<Record<string, string>>> = v.record(v.string(), v.string());

export const errorReport: SchemaOf<ErrorReport> = record<ErrorReport>({
  code: oneOf(errorCodes),
  message: text,
  details: optional(
    v.record(v.string(), v.optional(v.union([v.string(), v.number(), v.boolean()]))) as never,
  ),
  stack: optional(text),
});

export const warnings: SchemaOf<readonly StoredWarning[]> = list(
  either<StoredWarning>([
    text,
    record<Exclude<StoredWarning, string>>({ code: optional(name), text, topic: optional(text) }),
  ]),
);

export const attemptId: SchemaOf<AttemptId> = record<AttemptId>({
  jobId: name,
  stage: whole,
  task: whole,
  attempt: whole,
  epoch: whole,
});

const inputRange: SchemaOf<Split["ranges"][number]> = record<Split["ranges"][number]>({
  path,
  start: whole,
  end: whole,
  fileBytes: whole,
  modifiedMs: amount,
  inode: optional(amount),
  edgesCrc: optional(whole),
  version: optional(path),
  details: optional(v.string() as SchemaOf<string>),
});

export const split: SchemaOf<Split> = record<Split>({
  ranges: list(inputRange),
  compressed: optional(record<NonNullable<Split["compressed"]>>({ ranges: bytes, inputBytes: whole })),
  parts: optional(record<NonNullable<Split["parts"]>>({ first: whole, ranges: list(whole) })),
  data: optional(bytes),
  source: optional(whole),
});

/**
 * Only `formats` knows them, so a reader's options pass through unchecked. New options then need no new
 * protocol version.
 */
export const reader: SchemaOf<InputSpec> = v.looseObject({ kind: name }) as unknown as SchemaOf<InputSpec>;

/** The maximum number of exchanges, outputs or values of one stage. */
export const readsMax = 1_000;

const stageRead: SchemaOf<StageRead> = record<StageRead>({
  from: list(record<ExchangePlace>({ stage: whole, exchange: whole }), stagesMax),
});

const fieldConditions = list(
  record<FieldCondition>({ field: text, is: oneOf(comparisons), type: oneOf(conditionTypes), value: text }),
  readsMax,
);

const stageSteps: SchemaOf<StageSteps> = record<StageSteps>({
  head: whole,
  isStored: optional(literalTrue),
  exchanges: list(
    record<StageSteps["exchanges"][number]>({
      of: whole,
      by: optional(whole),
      side: optional(whole),
      isKeys: optional(literalTrue),
      tasksMax: optional(whole),
      isStored: optional(literalTrue),
    }),
    readsMax,
  ),
  outputs: list(name, readsMax),
  values: list(whole, readsMax),
  folds: optional(list(whole, readsMax)),
  merges: optional(list(whole, readsMax)),
  broadcasts: optional(
    list(record<NonNullable<StageSteps["broadcasts"]>[number]>({ step: whole, side: whole }), readsMax),
  ),
  reads: optional(list(text, readsMax)),
  paths: optional(list(list(text, readsMax), readsMax)),
  early: optional(list(list(text, readsMax), readsMax)),
  parses: optional(
    list(
      record<NonNullable<StageSteps["parses"]>[number]>({ step: whole, keeps: list(text, readsMax) }),
      readsMax,
    ),
  ),
  where: optional(fieldConditions),
  joins: optional(
    list(
      record<NonNullable<StageSteps["joins"]>[number]>({
        step: whole,
        fields: list(list(text, readsMax), 2),
      }),
      readsMax,
    ),
  ),
  compares: optional(list(whole, readsMax)),
  shares: optional(
    list(
      record<NonNullable<StageSteps["shares"]>[number]>({ step: whole, fields: list(text, readsMax) }),
      readsMax,
    ),
  ),
  inPlace: optional(list(whole)),
  lends: optional(list(whole)),
  repeats: optional(list(whole)),
  sparesCalls: optional(literalTrue),
  keepsRows: optional(literalTrue),
  shows: optional(whole),
  shown: optional(whole),
});

export const stage: SchemaOf<Stage> = record<Stage>({
  id: whole,
  kind: oneOf(["sample", "map", "reduce"]),
  input: variant<Stage["input"]>("type", [
    record<Extract<Stage["input"], { type: "splits" }>>({ type: literal("splits"), source: optional(whole) }),
    record<Extract<Stage["input"], { type: "splitSample" }>>({
      type: literal("splitSample"),
      tasksMax: whole,
      source: optional(whole),
    }),
    record<Extract<Stage["input"], { type: "shuffle" }>>({ type: literal("shuffle"), from: whole }),
    record<Extract<Stage["input"], { type: "exchanges" }>>({
      type: literal("exchanges"),
      reads: list(stageRead, readsMax),
      tasks: oneOf(["partitions", "one"]),
      tasksMax: optional(whole),
    }),
  ]),
  output: variant<Stage["output"]>("type", [
    record<Extract<Stage["output"], { type: "shuffle" }>>({
      type: literal("shuffle"),
      exchanges: optional(list(record<Exchange>({ partitions: oneOf(["all", "one"]) }), readsMax)),
    }),
    record<Extract<Stage["output"], { type: "boundaries" }>>({
      type: literal("boundaries"),
      to: whole,
      sampleRecordsMax: whole,
    }),
    record<Extract<Stage["output"], { type: "sink" }>>({ type: literal("sink") }),
  ]),
  after: list(whole),
  name: optional(path),
  steps: optional(stageSteps),
  values: optional(list(stageRead, readsMax)),
  unless: optional(whole),
  round: optional(whole),
  within: optional(list(record<NonNullable<Stage["within"]>[number]>({ name: text, step: whole }), readsMax)),
  isKeptTwice: optional(literalTrue),
  needs: optional(numbersByName),
  makesCalls: optional(literalTrue),
  cut: optional(oneOf(["keys", "rows"])),
  cutIntoFiles: optional(oneOf(["keys", "rows"])),
  combines: optional(oneOf(["empty", "small"])),
  coalesces: optional(literalTrue),
});

/** The maximum number of paths in one submission. Folders and globs can match more files. */
const inputsMax = 100_000;

/** The fields of `OutputOptions`, for the messages that carry them. */
export const outputOptions: {
  readonly [K in keyof Required<OutputOptions>]: SchemaOf<Required<OutputOptions>[K]>;
} = {
  force: flag,
  mode: optional(oneOf(outputModes)),
  tables: optional(
    list(record<OutputTable>({ name: optional(name), writer: reader as SchemaOf<never> }), readsMax),
  ),
  loading: optional(
    record<NonNullable<OutputOptions["loading"]>>({
      name,
      reload: list(path, inputsMax),
      checks: optional(list(text)),
      folders: optional(list(text)),
    }),
  ),
  once: optional(once),
  partition: optional(partition),
  maxDeleted: optional(amount),
  recover: optional(list(text)),
  basis: optional(basis),
  skipped: optional(
    record<NonNullable<OutputOptions["skipped"]>>({
      records: whole,
      files: whole,
      areLoadedLater: optional(literalTrue),
    }),
  ),
};

export const jobSource: SchemaOf<JobSource> = record<JobSource>({
  inputs: list(path, inputsMax),
  reader,
  where: optional(fieldConditions),
  columns: optional(list(text, readsMax)),
});

/** The maximum number of further folders, and of sinks. */
const participantsMax = 100;
export const furtherFolders: SchemaOf<NonNullable<JobSpec["folders"]>> = list(
  record<{ readonly output: string; readonly out: string }>({ output: name, out: path }),
  participantsMax,
);

const optionKinds = {
  switch: flag,
  dir: path,
  resources: numbersByName,
  codes: list(name),
  n: whole,
  bytes: whole,
  time: whole,
};
const howToRun = Object.fromEntries(
  Object.entries(jobOptions).map(([name, { kind }]) => [name, optional<unknown>(optionKinds[kind])]),
) as { readonly [N in keyof JobOptions]-?: SchemaOf<Required<JobOptions>[N]> };

export const specOptions: SchemaOf<SpecOptions> = record<SpecOptions>({
  ...howToRun,
  memoryBytes: whole,
  keepsNumbers: optional(flag),
  outputEffects: optional(list(oneOf(["replacesAll", "adds", "writesEarly"]))),
  dependsOnOrder: optional(literalTrue),
  period: optional(oneOf(["hour", "day", "month"])),
  unsentVariables: optional(list(text)),
  listedFiles: optional(list(name, 16)),
  combinedInputs: optional(list(whole, readsMax)),
  ...outputOptions,
  collectRecords: flag,
  holdsOutput: optional(literalTrue),
  sampleBytes: optional(list(whole, readsMax)),
});

export const plan: SchemaOf<Plan> = record<Plan>({
  stages: list(stage, stagesMax),
  sourceBytes: optional(list(orNull(whole), readsMax)),
  fallback: optional(list(stage, stagesMax)),
  hasFallenBack: optional(literalTrue),
  digest: optional(digest),
  planner: optional(text),
});

const parts = optional(list(digest, 4_096));
export const secretsRef: SchemaOf<SecretsRef> = record<SecretsRef>({ digest, key });
export const scheduledRun: SchemaOf<ScheduledRun> = record<ScheduledRun>({
  name,
  dueMs: whole,
  period: optional(name),
  trigger: optional(oneOf(["backfill", "retry", "user"])),
});

export const jobChange: SchemaOf<JobChange> = record<JobChange>({
  bundle: digest,
  parts,
  secrets: optional(secretsRef),
  plan,
  options: specOptions,
  release: optional(whole),
  anew: list(whole, stagesMax),
});

export const jobSpec: SchemaOf<JobSpec> = record<JobSpec>({
  name,
  owner: optional(text),
  bundle: digest,
  parts,
  secrets: optional(secretsRef),
  schedule: optional(scheduledRun),
  plan,
  inputs: list(path, inputsMax),
  reader,
  sources: optional(list(jobSource, readsMax)),
  bindsInputs: optional(oneOf(["paths", "all"])),
  out: orNull(path),
  folders: optional(furtherFolders),
  sinks: optional(list(name, participantsMax)),
  release: optional(whole),
  checksSinks: optional(literalTrue),
  warnings: optional(list(text)),
  warningCodes: optional(list(name)),
  options: specOptions,
  params: bytes as SchemaOf<unknown>,
});

type OutputFile = TaskResult["outputs"][number];

export const outputFile: SchemaOf<OutputFile> = record<OutputFile>({
  name,
  path,
  bytes: whole,
  records: whole,
  sha256: digest,
  part: optional(whole),
});

/**
 * The maximum number of output files per task. A partitioned output counts once, because one list file stands
 * for its files.
 */
export const outputFilesMax = 12_000;
/** The maximum number of skipped records that a result describes. */
const skippedTextsMax = 10;
/** The maximum number of partition sizes in a result, at one byte each. */
const partitionGroupsMax = 256;
const partitionSizes: SchemaOf<Uint8Array> = v.pipe(
  v.instance(Uint8Array),
  v.maxLength(partitionGroupsMax),
) as SchemaOf<Uint8Array>;

const skippedCounts = { count: whole, files: optional(whole) };
const skippedTexts = list(text, skippedTextsMax);
export const taskResult: SchemaOf<TaskResult> = record<TaskResult>({
  segment: optional(
    record<NonNullable<TaskResult["segment"]>>({
      path,
      bytes: whole,
      digest: text,
      holder: optional(name),
      replica: optional(record<SegmentReplica>({ workerId: name, path })),
      partitions: optional(whole),
      partitionSizes: optional(partitionSizes),
    }),
  ),
  keySample: optional(bytes),
  endsLoop: optional(literalTrue),
  writingSteps: optional(list(whole)),
  shown: optional(bytes),
  outputs: list(outputFile, outputFilesMax),
  counters: numbersByName,
  skipped: optional(
    record<NonNullable<TaskResult["skipped"]>>({
      ...skippedCounts,
      first: skippedTexts,
      paths: optional(skippedTexts),
    }),
  ),
  metrics: numbersByName,
  observed: optional(numbersByName),
  warnings: optional(warnings),
});

const outputFields = { stage: whole, task: whole, attempt: whole, epoch: whole };
export const mapOutputRefs: SchemaOf<readonly MapOutputRef[]> = list(record<MapOutputRef>(outputFields));
export const outputCopies: SchemaOf<readonly OutputCopy[]> = list(
  record<OutputCopy>({ ...outputFields, path }),
);
export const workerAddress: SchemaOf<WorkerAddress> = record<WorkerAddress>({
  workerId: name,
  shuffleUrl: path,
});
