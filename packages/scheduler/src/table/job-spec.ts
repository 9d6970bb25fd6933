/**
 * The spec of a submitted job, as plain data. It is stored in the log, so it has only the digest of the
 * bundle.
 */

import type { FieldCondition, InputSpec, JobOptions, OutputOptions, Plan } from "@fanfold/job";
import { isPipelinePlan } from "@fanfold/job";
import { keepMsDefault } from "../limits.js";

/** The states a job goes through; `states.md` has the table of transitions. */
export type JobState =
  "pending" | "running" | "paused" | "preparing" | "committing" | "succeeded" | "failed" | "cancelled";

/** One input: its files and their reader. */
export interface JobSource {
  /** Absolute paths and globs, before they are expanded to files. */
  readonly inputs: readonly string[];
  readonly reader: InputSpec;
  /** Files in which no row meets these conditions are left out of the splits. */
  readonly where?: readonly FieldCondition[];
  /** The fields that the job uses. Absent: all. */
  readonly columns?: readonly string[];
}

/** Refers to a job's secrets. They are stored like its code, but encrypted, and are never given to clients. */
export interface SecretsRef {
  readonly digest: string;
  /** The key with which they are encrypted, in base64url. */
  readonly key: string;
}

export interface ScheduledRun {
  /** The schedule's name. */
  readonly name: string;
  /** For a period, this is its name read as a time in UTC. */
  readonly dueMs: number;
  /** The name of the run's period, such as `2027-03-01`. */
  readonly period?: string;
  /** The cause of the run, if that was not its due time or the schedule that it follows. */
  readonly trigger?: "backfill" | "retry" | "user";
}

export type PeriodUnit = "hour" | "day" | "month";

export interface JobSpec {
  /** The name in the job's definition, for display. */
  readonly name: string;
  /** The user who submitted the job, if the cluster knows users. The leader sets this, whatever the client says. */
  readonly owner?: string;
  /** SHA-256 of the bundled code, in hex. */
  readonly bundle: string;
  /** The digests of the parts of the packages and files that are sent with the job. The bundle says what they hold. */
  readonly parts?: readonly string[];
  readonly secrets?: SecretsRef;
  /** Set for a run of a schedule. */
  readonly schedule?: ScheduledRun;
  readonly plan: Plan;
  /** Absolute paths and globs, before they are expanded to files. */
  readonly inputs: readonly string[];
  readonly reader: InputSpec;
  /**
   * Set for a pipeline: its inputs, in the order of their indexes. `inputs` and `reader` then repeat the
   * first one.
   */
  readonly sources?: readonly JobSource[];
  /**
   * Set for a schedule whose `sources` depend on the run: their paths and `only`, and with `all` also their conditions. The
   * worker that lists a run's inputs gets them from the job's code. They then replace `sources`, and this field is removed.
   */
  readonly bindsInputs?: "paths" | "all";
  /** Absolute path of the output folder; `null` when nothing is to be published. */
  readonly out: string | null;
  /** The named outputs that are written to separate folders, with absolute paths. It requires `out`. */
  readonly folders?: readonly { readonly output: string; readonly out: string }[];
  /** The named outputs that are written to the job's sinks of the same name. It requires `out`. */
  readonly sinks?: readonly string[];
  /** Set if one of the job's sinks has a check to run before the first task. */
  readonly checksSinks?: true;
  /** The protocol version of the client that planned the job, which the leader adds. Older workers cannot run it. */
  readonly release?: number;
  /** Warnings about the definition, which the client found. */
  readonly warnings?: readonly string[];
  /** The code of each, for `warningsIn`. */
  readonly warningCodes?: readonly string[];
  readonly options: SpecOptions;
  /** Validated parameters: an opaque plain value, handed to the executors as it is. */
  readonly params: unknown;
}

/** `replacesAll`: an output keeps only the run's rows. `adds`: a second run adds them again. `writesEarly`: it writes before its commit. */
export type OutputEffect = "replacesAll" | "adds" | "writesEarly";

/** The caller's options, and facts that the client derives from the job's definition. */
export interface SpecOptions extends JobOptions, OutputOptions {
  readonly memoryBytes: number;
  /**
   * Set if map tasks keep only one or two numbers per key, so their output does not grow with their splits.
   */
  readonly keepsNumbers?: boolean;
  /** Set for a schedule's job. */
  readonly outputEffects?: readonly OutputEffect[];
  /** Set for a schedule's job if the run of an old due time can undo the changes of a later one, as an upsert without `newer` does. */
  readonly dependsOnOrder?: true;
  /** Set if each run of the schedule is for a period. In the schedule's own spec, an empty key or partition value stands for it. */
  readonly period?: PeriodUnit;
  /** Set if an input is `files()`, whose files any task may read. It lists the schemes for which all tasks need credentials. */
  readonly listedFiles?: readonly string[];
  /** The environment variables that the job reads, and that its client had but did not send. */
  readonly unsentVariables?: readonly string[];
  /** In an incremental job: the indexes of the inputs whose splits may be combined, because they are only aggregated. */
  readonly combinedInputs?: readonly number[];
  /**
   * Whether the pairs of the main output are also kept as typed records, so that a program that runs the job
   * can read them.
   */
  readonly collectRecords: boolean;
  /**
   * Set if workers keep the result until the client downloads it. The result is the typed records with
   * `collectRecords`, and otherwise all output files.
   */
  readonly holdsOutput?: true;
  /** Set by `fanfold dev`: for each input, how many bytes are read of each split. Sinks are not checked then. */
  readonly sampleBytes?: readonly number[];
}

/** Returns the digests of a job's bundle, packages and files. */
export function codeOf({ bundle, parts = [] }: Pick<JobSpec, "bundle" | "parts">): string[] {
  return [bundle, ...parts];
}

/** Whether the job updates its output in place. Such commits exclude each other, so the jobs may run at once. */
export function updatesOutput({ options }: JobSpec): boolean {
  return options.mode !== undefined;
}

/** Returns what the run of a schedule does to its outputs. */
export function outputEffectsOf({ options }: JobSpec): readonly OutputEffect[] {
  return options.outputEffects ?? [];
}

/** How long the job keeps the results of its finished tasks if it fails. */
export function keepMsOf({ options, plan }: JobSpec): number {
  return options.keepMs ?? (isPipelinePlan(plan) ? keepMsDefault : 0);
}

/** Returns the cache in which an incremental job keeps the results of its tasks; `undefined` for other jobs. */
export function taskCacheOf({ incremental, cacheDir }: JobOptions): string | undefined {
  return incremental === true ? cacheDir : undefined;
}

/** Whether a job in this state is over. */
export function isFinalState(state: JobState): boolean {
  return state === "succeeded" || state === "failed" || state === "cancelled";
}

/** The first release whose workers know the digests of runs. A release is identified by its protocol version. */
export const digestsRelease = 15;

/** Returns the spec of a run whose inputs are known. A retry of it reads the same ones. */
export function withBoundSources(
  { bindsInputs: _, ...spec }: JobSpec,
  sources: readonly JobSource[],
): JobSpec {
  const { inputs, reader } = sources[0] ?? spec;
  return { ...spec, inputs, reader, sources };
}
