import type { JobLog } from "@fanfold/job";
import type { SinkFactory } from "@fanfold/records";
import type { BundleOptions } from "../submission/bundle-job.js";

export interface StepOptions extends BundleOptions {
  readonly params: Readonly<Record<string, unknown>>;
  /** An absolute path, or a function that returns one when it is needed. */
  readonly input: string | (() => Promise<string>);
  /** For a pipeline: the files of its inputs, by name. The input that has no files reads `input`. */
  readonly inputs?: Readonly<Record<string, readonly string[]>>;
  /** For a pipeline: the step whose rows to return. */
  readonly step?: string;
  /** An empty folder that only this step uses. */
  readonly dir: string;
  readonly log: JobLog;
  /** Receives the output. The file stem of the main output ends in `part`. */
  readonly sinks: SinkFactory;
}
