/**
 * The state of a job's outputs when its inputs were listed. It is logged with the splits, so that all tasks and every
 * worker that publishes start from the same state, and can tell whether another writer has changed it.
 */
export interface Basis {
  readonly tables: readonly TableBasis[];
  /** Set if the job has an input of `newFiles()` or `newRows()`. */
  readonly load?: Load;
  /** Set if all outputs have the run's key, so that it has nothing to do. */
  readonly isRepeat?: true;
  /** Set for a run with a key: the mark under which outputs store it. See `marks.ts`. */
  readonly digest?: number;
  /** Set for the commit of a run with a key, if it has no rows. */
  readonly isEmpty?: true;
  /** For each output that has no mark, and that the user has said to have the rows of one: that mark. */
  readonly adopted?: readonly { readonly output: string; readonly mark: number }[];
  /** Set if loaded files have changed. The run loads the others, and then fails with this message. */
  readonly changed?: string;
  /** Set for an append without a key or a load. */
  readonly origin?: Origin;
  /** For each sink or table that has one, the description by which tasks check and store its rows. */
  readonly sinks: readonly { readonly output: string; readonly description: string }[];
}

/** An output's mark (`marks.ts`) before the first task. */
export interface OutputMark {
  /** Names the output in messages. */
  readonly place: string;
  readonly mark: number;
  /** The marks of jobs with other names, for their loads or for the same key. */
  readonly others?: readonly (readonly [name: string, mark: number])[];
  /** Set if the output has rows and no mark. It is the table's id, or else empty. */
  readonly unmarked?: string;
  /** Set if the output was rolled back to a state whose mark is unknown. */
  readonly isUnknown?: true;
}

/** Digests that tell whether two runs write the same rows. */
export interface Origin {
  /** The job's name and parameters. */
  readonly asked: string;
  /** The paths of each input, as they were named. */
  readonly names?: readonly (readonly string[])[];
  /** The listed files, if all inputs are files. */
  readonly found?: string;
}

/** Whether a run ends without tasks, because its outputs already have all its rows. */
export function isIdle(basis: Basis | undefined): boolean {
  return basis?.isRepeat === true || (basis?.load !== undefined && basis.load.from === basis.load.to);
}

/** The state of a table that the job merges into, or reads and writes. */
export interface TableBasis {
  readonly root: string;
  /** The number of its latest commit; -1 if it has none. */
  readonly version: number;
  readonly isRead: boolean;
  /** For a table in a catalog: the id of its snapshot. `root` is then the folder of its data files. */
  readonly snapshot?: string;
}

/**
 * One run's step in a load. Each output holds a *mark*: the id of the list of all files and positions that it has loaded, or 0
 * for none. An output takes the run's rows only if its mark is `from`, and changes it to `to` in the same commit.
 */
export interface Load {
  readonly from: number;
  /** Equal to `from` if there is nothing to load. */
  readonly to: number;
  /** The marks of the outputs that already have these files. If there are any, the run only lets the others catch up. */
  readonly ahead: readonly number[];
  readonly files: number;
  /** The number of new files that are left for a later run. */
  readonly waiting: number;
  /** Set if the job has an input of `newRows()`. A count is absent if an input cannot tell it. */
  readonly rows?: {
    /** The number of new rows when the run began. */
    readonly found?: number;
    /** The number of those that are left for a later run. */
    readonly waiting?: number;
    /** Whether the job also has an input of `newFiles()`. */
    readonly hasFiles: boolean;
  };
}

/** How far behind its inputs a run of `newRows()` is. A count is `null` if an input cannot tell it. */
export interface NewRowCounts {
  /** The number of new rows when the run began. */
  readonly found: number | null;
  /** The number of rows that are left for a later run. */
  readonly waiting: number | null;
}

/** Returns the fields that describe a load in a run's result. */
export function loadSummary(load: Load | undefined): {
  readonly newFiles?: { readonly loaded: number; readonly waiting: number };
  readonly newRows?: NewRowCounts;
} {
  if (load === undefined) return {};
  const { files: loaded, waiting, rows } = load;
  return {
    ...(rows?.hasFiles !== false && { newFiles: { loaded, waiting } }),
    ...(rows && { newRows: { found: rows.found ?? null, waiting: rows.waiting ?? null } }),
  };
}

/** Returns how many rows the outputs lack after a run of `newRows()`, if that is known. */
export function rowsBehind(load: Load | undefined, hasCommitted: boolean): number | undefined {
  return load?.rows?.[hasCommitted ? "waiting" : "found"];
}

/**
 * Whether a run only lets some outputs catch up with the others, so that the new files or rows need another one. With `reload`,
 * that one would read the chosen files a second time.
 */
export function needsAnotherRun(load: Load | undefined, reload: unknown): boolean {
  if (load === undefined || load.ahead.length === 0 || reload !== undefined) return false;
  return load.waiting > 0 || load.rows !== undefined;
}

/** Returns the name of the internal output in which the tasks of a merge report their files. */
export function mergeOutputOf(output: string): string {
  return `_merge.${output}`;
}

export function isMergeOutput(name: string): boolean {
  return name.startsWith(mergeOutputOf(""));
}
