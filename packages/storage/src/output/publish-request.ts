import type { OutputMode, OutputTable } from "@fanfold/job";
import type { Manifest } from "../manifest.js";
import { isInStore } from "../stores/object-place.js";

/** An output file of a winning attempt, in the staging folder; dataflow's `OutputFile`. */
export interface WinningFile {
  /** `part`, `_skipped`, the name of a typed twin, or that of a named output. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  readonly records: number;
  readonly sha256: string;
  /** For a file of `wholeFiles()`: its path in the output. */
  readonly ownName?: string | undefined;
}

export interface WinningTask {
  readonly stage: "map" | "reduce";
  /** Of a pipeline, which may have several stages of a kind. */
  readonly stageId?: number;
  readonly index: number;
  /** What its files are numbered by, where it is not the index: several tasks have then made one file, in the order of their indexes. */
  readonly partition?: number;
  readonly attempt: number;
  readonly outputs: readonly WinningFile[];
}

export interface PublishRequest {
  /** Absolute path of the folder to be. */
  readonly out: string;
  readonly jobId: string;
  readonly jobName: string;
  readonly force: boolean;
  /** The job changes the existing output, instead of making a new one. */
  readonly mode?: OutputMode | undefined;
  readonly tables?: readonly OutputTable[] | undefined;
  /** Every task that wrote output, in the order of stages and indexes. */
  readonly tasks: readonly WinningTask[];
  readonly counters: Readonly<Record<string, number>>;
  readonly totals: Readonly<Record<string, number>>;
  /** Each output gets a folder of its own, and there is no main one: of a pipeline. */
  readonly inFolders?: boolean;
  /** The outputs of a pipeline, which get a folder even if they have no file. */
  readonly outputNames?: readonly string[] | undefined;
  /** Takes warnings about what is replaced. */
  readonly warn?: ((message: string) => void) | undefined;
  readonly fanfoldVersion: string;
  /** ISO 8601; the same in every repetition, since the manifest must be. */
  readonly createdAt: string;
  /** Of a further folder of a job: the job's own output folder, beside which the files lie, and with which it appears. */
  readonly main?: string;
  /** Of a job's own folder: its further folders, which appear with it. */
  readonly others?: readonly string[];
  /** Where typed twins are kept, under the names of `recordsFileOf`; without it they go with the staging folder. */
  readonly recordsDir?: string;
}

/** Told after every step; a test that throws from it has crashed the publication there. */
export type AfterStep = (step: string) => void;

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
