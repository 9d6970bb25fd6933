/**
 * The manifest of a published output: `_SUCCESS`, a JSON file that lists the output's files and names the job
 * that wrote them.
 */
import type { Origin, OutputMode } from "@fanfold/job";

export const manifestName = "_SUCCESS";
/**
 * The name of a manifest while its publication is unfinished, such as in an additional folder before the
 * job's main folder is published.
 */
export const pendingName = "_PENDING";

export interface ManifestFile {
  /** The path relative to the output folder. */
  readonly name: string;
  readonly bytes: number;
  readonly records: number;
  /** SHA-256 of the file, in hex. */
  readonly sha256: string;
  readonly stage: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
  /** Set if a job added the file by updating a table: that job's id. */
  readonly jobId?: string;
}

export interface Manifest {
  /** The version of Fanfold that wrote the output. */
  readonly fanfold: string;
  readonly jobId: string;
  readonly jobName: string;
  /** The time when the output was created, in ISO 8601. */
  readonly createdAt: string;
  /** Set if the job has updated a table. `files` and `totals` then include the files that it kept. */
  readonly mode?: OutputMode;
  /** The most recent earlier jobs that wrote the table. */
  readonly earlierJobs?: readonly string[];
  /** Set if the output has replaced one in an object store: the last job that wrote that one. */
  readonly follows?: string;
  /** The marks of loads. That under a job's name holds for its outputs in `loaded`, or for all if that names none. Each other output has one under `JOB/OUTPUT`. */
  readonly loads?: Readonly<Record<string, number>>;
  /** For each of those jobs: the plain outputs of its last load. */
  readonly loaded?: Readonly<Record<string, readonly string[]>>;
  /** Set by an append without a key or a load. It has only the first path of each input. */
  readonly origin?: Origin;
  /** The outputs of a pipeline in an object store, where an empty output has no folder. */
  readonly outputs?: readonly string[];
  readonly files: readonly ManifestFile[];
  readonly counters: Readonly<Record<string, number>>;
  readonly totals: Readonly<Record<string, number>>;
  /**
   * The keys of `once`, by `JOB/OUTPUT`, or `JOB/` for the folder itself. A key may be followed by a tab and its digest. They follow
   * the files, because the head has a limited size.
   */
  readonly once?: Readonly<Record<string, readonly string[]>>;
  /**
   * Set only in an additional folder: the job's main folder. Both are committed together, and the main folder
   * is published last.
   */
  readonly main?: string;
  /** Set only in a job's main folder: its additional folders. */
  readonly folders?: readonly string[];
  /** In `_PENDING`: the earlier files that will be removed. In `_SUCCESS`: those of deleted partitions, which may be replaced if they return. */
  readonly replaces?: readonly string[];
}

/** One part of a manifest, with some of the entries of its lists. The last part has the remaining entries and all other fields. */
export type ManifestPart = Partial<Manifest>;

/** The fields that identify a manifest's job. They precede the list of files. */
export type ManifestHead = Pick<
  Manifest,
  | "fanfold"
  | "jobId"
  | "jobName"
  | "main"
  | "outputs"
  | "mode"
  | "earlierJobs"
  | "follows"
  | "loads"
  | "loaded"
  | "origin"
  | "folders"
>;

/** Whether the job has committed to the output with this manifest. */
export function includesJob(manifest: ManifestHead | undefined, jobId: string): boolean {
  return manifest?.jobId === jobId || manifest?.earlierJobs?.includes(jobId) === true;
}

/**
 * Returns the files in an update's pending manifest that are not part of the table: the replaced ones after
 * the commit, the new ones before it.
 */
export function uncountedNames(pending: ManifestPart, isCommitted: boolean): readonly string[] {
  return isCommitted ? (pending.replaces ?? []) : [...namesOf([pending])];
}

export function* namesOf(parts: Iterable<ManifestPart>): Generator<string> {
  for (const { files = [] } of parts) for (const { name } of files) yield name;
}
