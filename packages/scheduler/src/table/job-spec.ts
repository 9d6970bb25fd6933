/** What a submitted job is, as plain data: the log carries it, so it names the bundle and never holds it. */

import type { InputSpec, JobOptions, OutputMode, Plan } from "@fanfold/job";
import { isPipelinePlan } from "@fanfold/job";
import { keepMsDefault } from "../limits.js";

/** The states a job goes through; `states.md` has the table of transitions. */
export type JobState =
  | "pending"
  | "running"
  | "paused"
  | "preparing"
  | "committing"
  | "succeeded"
  | "failed"
  | "cancelled";

/** Files, and what reads them. */
export interface JobSource {
  /** Absolute paths and globs, not yet listed. */
  readonly inputs: readonly string[];
  readonly reader: InputSpec;
}

export interface JobSpec {
  /** Name of the job's definition, for people. */
  readonly name: string;
  /** Who has submitted it. The leader sets this, whatever the client says. Absent in jobs of earlier builds. */
  readonly owner?: string;
  /** SHA-256 of the bundled code, in hex. */
  readonly bundle: string;
  readonly plan: Plan;
  /** Absolute paths and globs, not yet listed. */
  readonly inputs: readonly string[];
  readonly reader: InputSpec;
  /** Of a pipeline: its inputs, in the order that its stages count them in; then `inputs` and `reader` are those of the first one. */
  readonly sources?: readonly JobSource[];
  /** Absolute path of the output folder; `null` when nothing is to be published. */
  readonly out: string | null;
  /** Named outputs that go to folders of their own, as absolute paths; only with an `out`. */
  readonly folders?: readonly { readonly output: string; readonly out: string }[];
  /** Named outputs that go to the job's own sinks of the same name; only with an `out`. */
  readonly sinks?: readonly string[];
  /** Whether a sink has something to check before the first task. */
  readonly checksSinks?: true;
  /** Doubts about the definition, which the client found. */
  readonly warnings?: readonly string[];
  readonly options: SpecOptions;
  /** Validated parameters: an opaque plain value, handed to the executors as it is. */
  readonly params: unknown;
}

/** What the caller wishes, and what is known of the job when it is submitted. */
export interface SpecOptions extends JobOptions {
  readonly memoryBytes: number;
  /** Replace an existing output folder, at publication only. */
  readonly force: boolean;
  /** Update an existing output. */
  readonly mode?: OutputMode;
  /** Maps keep a number or two of each key, whatever the size of their splits. */
  readonly keepsNumbers?: boolean;
  /** Also keep the main pairs as typed records, for the programmatic interface. */
  readonly collectRecords: boolean;
  /** Workers keep those records for the client to fetch; without them, all output files. */
  readonly holdsOutput?: true;
}

/** How long the job keeps the results of its finished tasks if it fails. */
export function keepMsOf({ options, plan }: JobSpec): number {
  return options.keepMs ?? (isPipelinePlan(plan) ? keepMsDefault : 0);
}

/** Whether a job in this state is over. */
export function isFinalState(state: JobState): boolean {
  return state === "succeeded" || state === "failed" || state === "cancelled";
}
