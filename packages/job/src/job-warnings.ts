/**
 * Collects warnings from code that has no task context: aggregators, readers and writers. The attempt that is running takes them when it
 * ends. The list is global, because a job's bundle has its own copy of this module.
 */

/** A warning that a job's result may be wrong. A job keeps the first text of each topic. */
export interface JobWarning {
  readonly topic: string;
  readonly text: string;
}

/** The maximum number of warnings per job, which keeps the list readable. */
export const warningsMax = 50;
export const warningCharsMax = 2_000;

interface Pending {
  readonly texts: Map<string, string>;
  attempts: number;
  /** Returns the list of the current run, if runs overlap in this process. */
  ofRun?: () => Pending | undefined;
}

const holder = globalThis as { [name: symbol]: Pending | undefined; console?: { warn(text: string): void } };
const name = Symbol.for("fanfold.warnings");

function ofProcess(): Pending {
  holder[name] ??= { texts: new Map(), attempts: 0 };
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
    if (run !== undefined && !ofRuns.has(run)) ofRuns.set(run, { texts: new Map(), attempts: 0 });
    return run && ofRuns.get(run);
  };
}

/** Whether this code runs for a chain in the user's own process. */
export function isInScript(): boolean {
  return ofProcess().ofRun?.() !== undefined;
}

/** Adds a warning to the running attempt, or prints it if there is none. Give a `topic` if the text differs between tasks. */
export function warnJob(text: string, topic: string = text): void {
  const { texts, attempts } = pending();
  if (attempts === 0) holder["console"]?.warn(text);
  else if (texts.size < warningsMax && !texts.has(topic)) texts.set(topic, text);
}

/** Collects warnings until the returned function is called, which returns them. */
export function collectWarnings(): () => readonly JobWarning[] {
  const own = pending();
  let isOpen = true;
  own.attempts += 1;
  return () => {
    if (!isOpen) return [];
    isOpen = false;
    own.attempts -= 1;
    const texts = [...own.texts];
    own.texts.clear();
    return texts.map(([topic, text]) => ({
      topic: topic.slice(0, warningCharsMax),
      text: text.slice(0, warningCharsMax),
    }));
  };
}
