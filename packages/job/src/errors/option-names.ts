/** Refuses unknown options, which would otherwise change a result silently. */
import { type ErrorCode, FanfoldError } from "./fanfold-error.js";

/**
 * The names of the options in `T`, each with the synonyms that users may try. The compiler rejects a table
 * with missing or extra options.
 */
export type OptionNames<T> = { readonly [N in keyof T]-?: readonly string[] };

/** `OptionNames` for any options. */
export type AnyOptionNames = Readonly<Record<string, readonly string[]>>;

/**
 * Refuses the properties of `given` that are not options of `owner`, unless they are `undefined`.
 *
 * @throws `code`, naming the option that was most likely meant.
 */
export function checkOptions(
  owner: string,
  given: unknown,
  names: AnyOptionNames,
  code: ErrorCode = "JOB_INVALID",
): void {
  if (typeof given !== "object" || given === null)
    throw new FanfoldError(code, `${owner}: ${shownOption(given)} is not an object of options.`);
  const isGiven = (name: string): boolean => Reflect.get(given, name) !== undefined;
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(names, name) && isGiven(name));
  if (unknown === undefined) return;
  const meant = nearestName(
    unknown,
    Object.fromEntries(Object.entries(names).filter(([name]) => !isGiven(name))),
  );
  const advice =
    meant === undefined
      ? `. The options are: ${Object.keys(names).join(", ")}.`
      : `; did you mean "${meant}"?`;
  throw new FanfoldError(code, `${owner}: ${JSON.stringify(unknown)} is not an option${advice}`);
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

/** Like `nearestName`, for names without synonyms, such as those of fields. */
export function nearestField(wanted: string, names: readonly string[]): string | undefined {
  return nearestName(wanted, Object.fromEntries(names.map((name) => [name, []])));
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
