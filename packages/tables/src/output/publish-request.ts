import type { OutputMode, OutputOptions, OutputTable, Warn } from "@fanfold/job";
import type { Manifest } from "@fanfold/stores";
import { isInStore } from "@fanfold/stores";

/** An output file of a winning attempt, in the staging folder. It matches `OutputFile` of `dataflow`. */
export interface WinningFile {
  /** `part`, `_skipped`, the name of a twin (a typed copy for `collect`), or the name of a named output. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  readonly records: number;
  readonly sha256: string;
  /** For a file of `wholeFiles()`: its path in the output. */
  readonly ownName?: string | undefined;
  /** For a file of `inFolders()` with a size: its number within its folder, which replaces that of the task. */
  readonly number?: string | undefined;
}

/** Ends the path of an output whose task has put its files into a table's own storage. No file has this path. */
export const placedExtension = ".fanfold-placed";

export interface WinningTask {
  readonly stage: "map" | "reduce";
  /** Set only for a pipeline, which may have several stages of the same kind. */
  readonly stageId?: number;
  readonly index: number;
  /**
   * The number in the task's file names, if that is not `index`. Tasks with the same partition share one
   * file, in the order of their indexes.
   */
  readonly partition?: number;
  readonly attempt: number;
  readonly outputs: readonly WinningFile[];
}

export interface PublishRequest {
  /** The absolute path or location of the output folder. */
  readonly out: string;
  readonly jobId: string;
  readonly jobName: string;
  readonly force: boolean;
  /** Limits `force` to an output whose rows are all from one run of the job with this name. */
  readonly owner?: string | undefined;
  /** Set if the job changes the existing output, instead of making a new one. */
  readonly mode?: OutputMode | undefined;
  readonly tables?: readonly OutputTable[] | undefined;
  readonly loading?: OutputOptions["loading"] | undefined;
  readonly once?: OutputOptions["once"] | undefined;
  readonly partition?: OutputOptions["partition"] | undefined;
  readonly maxDeleted?: OutputOptions["maxDeleted"] | undefined;
  readonly recover?: OutputOptions["recover"] | undefined;
  readonly basis?: OutputOptions["basis"] | undefined;
  /** Set if an update stands for a whole output, as in a store or beside tables: there must be no earlier one, unless `force` replaces it. */
  readonly isWhole?: boolean;
  /** The folders of those tables, which the update leaves alone. Each ends in a slash. */
  readonly tableFolders?: readonly string[];
  /** Whether the job also commits to a sink. */
  readonly hasSinks?: boolean | undefined;
  /** Whether the commit is tried again if this try fails. */
  readonly isRetried?: boolean | undefined;
  /** Set in the decision of a job that has given up its commit. */
  readonly hasFailed?: true;
  /** The cluster's appends that have failed in their commit. The same fault may have kept them from noting that. */
  readonly failedJobs?: readonly string[] | undefined;
  /** Runs the commit of another job, which holds the lock. Returns false if that commit can never succeed. */
  readonly commitOther?: (decision: PublishRequest, isDead: boolean) => Promise<boolean>;
  readonly checkUnderLock?: (request: PublishRequest) => Promise<void>;
  /** Every task that wrote output, in the order of stages and indexes. */
  readonly tasks: readonly WinningTask[];
  readonly counters: Readonly<Record<string, number>>;
  readonly totals: Readonly<Record<string, number>>;
  /** Set for a pipeline: each output gets its own subfolder, and there is no main output. */
  readonly inFolders?: boolean;
  /** The outputs of a pipeline, which get a folder even if they have no file. */
  readonly outputNames?: readonly string[] | undefined;
  /** Receives warnings about the files that are replaced. */
  readonly warn?: Warn | undefined;
  /** Called, perhaps repeatedly, for each output that takes no rows because another run has loaded the same files or key. */
  readonly onAlreadyLoaded?: ((output: string) => void) | undefined;
  /** Called, perhaps repeatedly, with the number of earlier rows that `replace-partitions` removes from a table or folder. */
  readonly onReplaced?: ((place: string, rows: number) => void) | undefined;
  readonly fanfoldVersion: string;
  /**
   * The creation time of the output, in ISO 8601. It must be the same in every retry, so that the manifest is
   * too.
   */
  readonly createdAt: string;
  /**
   * Set only for an additional folder: the job's main folder. The files are staged there, and both folders
   * appear together.
   */
  readonly main?: string;
  /** Set only for the main folder: the job's additional folders, which appear together with it. */
  readonly others?: readonly string[];
  /** Set only for an additional folder: those that the job is known to have committed before it. */
  readonly foldersBefore?: readonly string[];
  /**
   * The folder in which the typed copies for `collect` are kept, named by `recordsFileOf`. Without it, they
   * are removed with the staging folder.
   */
  readonly recordsDir?: string;
}

/** Called after every step. A test throws from it to simulate a crash at that step. An update of a table also awaits it. */
export type AfterStep = (step: string) => unknown;

/** Returns the manifest without its files. */
export function manifestOf(request: PublishRequest): Manifest {
  const {
    fanfoldVersion,
    jobId,
    jobName,
    createdAt,
    counters,
    totals,
    main,
    others,
    mode,
    out,
    outputNames = [],
  } = request;
  return {
    fanfold: fanfoldVersion,
    jobId,
    jobName,
    createdAt,
    ...(main === undefined ? {} : { main }),
    ...(mode === undefined ? {} : { mode }),
    ...(isInStore(out) && outputNames.length > 0 ? { outputs: outputNames } : {}),
    files: [],
    counters,
    totals,
    ...(others === undefined || others.length === 0 ? {} : { folders: others }),
  };
}
