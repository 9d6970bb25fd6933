/**
 * Collects warnings from code that has no task context: aggregators, readers and writers. The state is global, because a
 * job's bundle has its own copy of this module.
 */
import { type Warn, type Warning, WarningList, warningLine } from "./warning-list.js";

/** Describes the columns of one file, or the fields of one struct in it. */
export interface FileColumns {
  /** The name of the format. */
  readonly kind: string;
  readonly names: readonly string[];
  /** The names that are not declared. Set if all rows of the file have the same columns. */
  readonly others?: readonly string[] | undefined;
  /** The declared optional fields that the file has. */
  readonly present: readonly string[];
  /** Those that it lacks. */
  readonly absent: readonly string[];
  /** Set if a function has just read an undeclared field that the file lacks. The warning is due unless it allows for that. */
  readonly read?: { readonly field: string; readonly warning: Warning };
  /** Set for a file that is written. `names` are then its declared columns, and `absent` those that no row has. */
  readonly unusedText?: ((column: string) => string) | undefined;
}

type Collector = Warn & { onColumns?: ((file: FileColumns) => void) | undefined };

export interface Pending {
  /** The last one gets the warnings. */
  collectors?: Collector[];
  /** Returns the state of the current run, if runs overlap in this process. */
  ofRun?: () => Pending | undefined;
}

const holder = globalThis as { [name: symbol]: Pending | undefined; console?: { warn(text: string): void } };
const name = Symbol.for("fanfold.warnings");

export function ofProcess(): Pending {
  holder[name] ??= {};
  return holder[name];
}

function pending(): Pending {
  return ofProcess().ofRun?.() ?? ofProcess();
}

const ofRuns = new WeakMap<object, Pending>();

/** Gives each run a list of its own. `runOf` returns the run on whose behalf the code is running, if any. */
export function separateWarnings(runOf: () => object | undefined): void {
  ofProcess().ofRun = () => {
    const run = runOf();
    return run && ofRuns.getOrInsert(run, {});
  };
}

/** Whether this code runs for a chain in the user's own process. */
export function isInScript(): boolean {
  return ofProcess().ofRun?.() !== undefined;
}

/** Adds a warning to the running attempt, or prints it if there is none. */
export function warnJob(warning: Warning): void {
  const collect = pending().collectors?.at(-1);
  if (collect !== undefined) collect(warning);
  else holder["console"]?.warn(warningLine(warning));
}

/** Leaves it to the running attempt to judge a file's columns with those of all other files. Returns false if there is none. */
export function reportColumns(file: FileColumns): boolean {
  const onColumns = pending().collectors?.at(-1)?.onColumns;
  onColumns?.(file);
  return onColumns !== undefined;
}

/**
 * Collects warnings until the returned function is called, which returns them.
 * @param onWarning gets each new one at once
 */
export function collectWarnings(
  onWarning?: Warn,
  onColumns?: Collector["onColumns"],
): () => readonly Warning[] {
  const [own, list] = [pending(), new WarningList()];
  let last: string | undefined;
  const collect: Collector = (warning) => {
    // Some code warns for each row, and the list would hash the text each time.
    if (warning.text !== last && list.add(warning)) onWarning?.(warning);
    last = warning.text;
  };
  collect.onColumns = onColumns;
  own.collectors = [...(own.collectors ?? []), collect];
  return () => {
    if (!own.collectors!.includes(collect)) return [];
    own.collectors = own.collectors!.filter((each) => each !== collect);
    return list.stored;
  };
}
