/**
 * Decides what one output does with the rows of a load or a key. Each output holds a *mark* for them, which changes in the commit of the
 * rows; 0 stands for none.
 *
 * The mark of a load is the id of a list (`Load`). That of a key is a digest of the run's inputs and parameters. An odd digest matches
 * any other, because it stands for a period of a schedule, or for a key that was stored without a digest.
 */
import { type Basis, isMergeOutput, type Load } from "./basis.js";
import { FanfoldError } from "./errors/fanfold-error.js";
import { recoverWith } from "./errors/with-flags.js";
import { partsOfDigest } from "./key-digest.js";

export interface MarkStep extends Pick<Load, "from" | "to" | "ahead"> {
  readonly key?: string;
  /** Set if the key is not stored, because the run has no rows. */
  readonly isEmpty?: true;
  /** The mark that the output counts as having while it has none. */
  readonly adopted?: number;
}

interface Run {
  readonly basis?: Basis | undefined;
  readonly once?: { readonly key: string } | undefined;
}

/** Returns undefined for a run without a key or a load. */
export function markStepOf({ basis, once }: Run, output = "part"): MarkStep | undefined {
  const adopted = basis?.adopted?.find((each) => each.output === output)?.mark;
  const step = once
    ? {
        from: 0,
        to: basis?.digest ?? 1,
        ahead: [],
        key: once.key,
        ...(basis?.isEmpty && { isEmpty: true as const }),
      }
    : basis?.load;
  return step && { ...step, ...(adopted && { adopted }) };
}

export function markOutcome(step: MarkStep, stored: number): "commit" | "skip" | "conflict" {
  const { from, to, ahead, key, adopted = 0 } = step;
  const mark = stored || adopted;
  if (mark === to || ahead.includes(mark)) return "skip";
  if (mark === from) return "commit";
  if (key === undefined) return "conflict";
  return mark % 2 === 1 || to % 2 === 1 || partsOfDigest(mark).named === partsOfDigest(to).named
    ? "skip"
    : "conflict";
}

/** Returns the mark that an output stores with its rows, if any. */
export function markAfter(step: MarkStep | undefined): number | undefined {
  return step?.isEmpty ? undefined : step?.to;
}

export function markConflict({ key }: MarkStep, place: string): FanfoldError {
  const message =
    key === undefined
      ? `Another run of this job has loaded into ${place} since this one began, so this one adds nothing. Run it again to load what is still new.`
      : `${place} has the key ${JSON.stringify(key)} from a run of this job with other inputs or parameters, so this run adds nothing. If it has other rows, give it a key of its own. If it repeats that run, add ${recoverWith("repeat")}.`;
  return new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: place } });
}

/** Returns a run's options for its commit, which stores no key if the tasks have written no rows. */
export function forCommit<R extends Run>(
  options: R,
  files: () => readonly { readonly name: string; readonly records: number }[],
): R {
  if (options.basis?.digest === undefined) return options;
  const hasRows = files().some(
    ({ name, records }) => records > 0 && (name[0] !== "_" || isMergeOutput(name)),
  );
  return hasRows ? options : { ...options, basis: { ...options.basis, isEmpty: true } };
}
