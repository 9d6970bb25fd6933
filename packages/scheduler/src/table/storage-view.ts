/**
 * Describes how a worker sees a job's files. Views are compared, because workers that see different files under the
 * same path would give a wrong result.
 */

export interface StorageView {
  /**
   * A digest of the input files' names, sizes, times, and first and last bytes. Inputs in object stores are
   * left out.
   */
  readonly digest: string;
  readonly files: number;
  readonly bytes: number;
  /** The latest modification time among the files. */
  readonly newestMs: number;
  /** Why the input cannot be listed. */
  readonly error?: string;
  /**
   * An output folder in which the worker does not find the marker file of the worker that listed the input.
   */
  readonly unshared?: string;
}

/** The storage that a job was planned on. */
export interface JobStorage {
  /**
   * The name of the marker file that the worker which listed the input has put into the job's staging
   * folders.
   */
  readonly mark: string;
  readonly view: StorageView;
  /**
   * The ids of the workers that saw different files than the job was planned on. They do no work for this
   * job.
   */
  readonly leftOut: readonly string[];
}
