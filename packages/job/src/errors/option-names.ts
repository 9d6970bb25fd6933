/** Detects misspelled options, which would otherwise change a result silently. */
import { type ErrorCode, FanfoldError } from "./fanfold-error.js";

/**
 * The names of the options in `T`, each with the synonyms that users may try. The compiler rejects a table
 * with missing or extra options.
 */
export type OptionNames<T> = { readonly [N in keyof T]-?: readonly string[] };

/** `OptionNames` for any options. */
export type AnyOptionNames = Readonly<Record<string, readonly string[]>>;

interface UnknownOption {
  readonly name: string;
  /** The option that was probably intended. */
  readonly meant: string | undefined;
}

/**
 * Throws for a misspelled option of `owner`. Returns a warning for each other unknown property, which may
 * belong to the caller if the object serves several purposes.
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

/** A part of a job, such as a reader, that may have been given options without effect. */
export interface Warned {
  /** The warnings, which are shown once when the job is submitted. */
  readonly warnings?: readonly string[];
}

/**
 * Returns the warnings of a part. It checks their type, because a custom sink may use the property for
 * something else.
 */
export function warningsOfPart(part: unknown): readonly string[] {
  const given: unknown = (part as Warned | undefined)?.warnings;
  return Array.isArray(given) ? given.filter((text) => typeof text === "string") : [];
}

/** Checks options, and returns their warnings together with `others`. @throws `JOB_INVALID` */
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
 * Returns the properties of `given` that are not options, ignoring those that are `undefined`. A property
 * counts as a misspelling only if it resembles an option that is not given too.
 */
function unknownOptions(given: object, names: AnyOptionNames): readonly UnknownOption[] {
  const isGiven = (name: string): boolean => (given as Readonly<Record<string, unknown>>)[name] !== undefined;
  const open = Object.fromEntries(Object.entries(names).filter(([name]) => !isGiven(name)));
  return Object.keys(given)
    .filter((name) => !Object.hasOwn(names, name) && isGiven(name))
    .map((name) => ({ name, meant: nearestName(name, open) }));
}

/**
 * Returns the name that `wanted` most likely means, or undefined if none is close. Synonyms must match
 * exactly.
 */
export function nearestName(wanted: string, names: AnyOptionNames): string | undefined {
  const text = plain(wanted);
  let nearest: string | undefined;
  // Allow one edit per four letters, and at most two: `opt` is not a misspelling of `out`, nor `workers` of
  // `folders`.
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

/** Removes case and separators, so that `max_attempts` and `maxattempts` match `maxAttempts`. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[^\p{L}\p{N}.]/gu, "");
}

/**
 * Returns the edit distance: the fewest letters to insert, delete, replace or swap with a neighbour (optimal string
 * alignment, after Damerau, "A technique for computer detection and correction of spelling errors", 1964).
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

/** Shows a refused value so that its type is visible: `5`, `5n` and `"5"` must not look the same. */
export function shownOption(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "object" && value !== null) return "an object";
  if (typeof value === "bigint") return `${value}n`;
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
