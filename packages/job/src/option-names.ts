/** Finds misspelled options: ignored, they would change an answer without a word. */
import { type ErrorCode, FanfoldError } from "./fanfold-error.js";

/**
 * The names of the options `T`, each with other names that people look for it by. The compiler refuses a list that
 * lacks an option, or has one too many.
 */
export type OptionNames<T> = { readonly [N in keyof T]-?: readonly string[] };

/** Any list of names. */
export type AnyOptionNames = Readonly<Record<string, readonly string[]>>;

interface UnknownOption {
  readonly name: string;
  /** The option that it is most likely meant to be. */
  readonly meant: string | undefined;
}

/**
 * Refuses misspelled options of `owner`. Returns a sentence on each other property that is not an option: that one may be
 * the caller's own, in an object that serves several purposes, and does no harm.
 *
 * @throws `code`, naming the option that was most likely meant.
 */
export function checkOptions(
  owner: string,
  given: unknown,
  names: AnyOptionNames,
  code: ErrorCode,
): readonly string[] {
  if (typeof given !== "object" || given === null) {
    return [`${owner}: ${JSON.stringify(given)} is not an object of options, and is ignored.`];
  }
  return unknownOptions(given, names).map(({ name, meant }) => {
    const text = `${owner}: ${JSON.stringify(name)} is not an option`;
    if (meant === undefined) return `${text}, and is ignored.`;
    throw new FanfoldError(code, `${text}; did you mean "${meant}"?`);
  });
}

/** Something that was made with options which have no effect. */
export interface Warned {
  /** A sentence on each, to be told once, when the job is submitted. */
  readonly warnings?: readonly string[];
}

/** Returns the warnings of a part. A sink of a user's own may have a property of that name for another purpose. */
export function warningsOfPart(part: unknown): readonly string[] {
  const given: unknown = (part as Warned | undefined)?.warnings;
  return Array.isArray(given) ? given.filter((text) => typeof text === "string") : [];
}

/** What a part of a job keeps of `checkOptions`, and of what else is odd about it. @throws `JOB_INVALID` */
export function warned(
  owner: string,
  given: unknown,
  names: AnyOptionNames,
  others: readonly string[] = [],
): Warned {
  const warnings = [...checkOptions(owner, given, names, "JOB_INVALID"), ...others];
  return warnings.length === 0 ? {} : { warnings };
}

/**
 * Returns the properties of `given` that are not options. One that resembles an option that is given as well is the
 * caller's own, and not a misspelling of it; so is one that resembles none. `undefined` gives nothing.
 */
function unknownOptions(given: object, names: AnyOptionNames): readonly UnknownOption[] {
  const isGiven = (name: string): boolean => (given as Readonly<Record<string, unknown>>)[name] !== undefined;
  const open = Object.fromEntries(Object.entries(names).filter(([name]) => !isGiven(name)));
  return Object.keys(given)
    .filter((name) => !Object.hasOwn(names, name) && isGiven(name))
    .map((name) => ({ name, meant: nearestName(name, open) }));
}

/** Returns the name that `wanted` most likely stands for; undefined where none is close. Other names must fit exactly. */
export function nearestName(wanted: string, names: AnyOptionNames): string | undefined {
  const text = plain(wanted);
  let nearest: string | undefined;
  // One letter in four, and two at most: `opt` is not a misspelling of `out`, nor `workers` of `folders`.
  let least = Math.min(2, Math.floor(text.length / 4)) + 1;
  for (const [name, others] of Object.entries(names)) {
    const isOther = others.some((other) => plain(other) === text);
    const distance = isOther ? 0 : editDistance(text, plain(name));
    if (distance >= least) continue;
    nearest = name;
    least = distance;
  }
  return nearest;
}

/** Without what differs between styles: `max_attempts` and `maxattempts` are `maxAttempts`. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[^\p{L}\p{N}.]/gu, "");
}

/**
 * The fewest letters to insert, delete, replace or swap with the next one (optimal string alignment, after Damerau,
 * "A technique for computer detection and correction of spelling errors", 1964).
 */
function editDistance(a: string, b: string): number {
  let before: readonly number[] = [];
  let last: readonly number[] = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row += 1) {
    const now = [row];
    for (let column = 1; column <= b.length; column += 1) {
      const isSame = a[row - 1] === b[column - 1];
      const isSwapped = row > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      now[column] = Math.min(
        last[column]! + 1,
        now[column - 1]! + 1,
        last[column - 1]! + (isSame ? 0 : 1),
        isSwapped ? before[column - 2]! + 1 : Number.POSITIVE_INFINITY,
      );
    }
    before = last;
    last = now;
  }
  return last[b.length]!;
}
