/** The answers of the analysis of users' functions. `../../effects.md` explains its method and its assumptions. */

/**
 * `cannot` is proved from listed syntax and built-ins, and only it may allow an optimization. `does` means that the
 * source shows a way, and only it may cause a warning.
 */
export type Answer = "cannot" | "unknown" | "does";

export const effectNames = [
  /** Modifies an argument, or an object nested in one. */
  "modifies",
  /** The same, apart from setting or deleting the fields of the row itself. */
  "modifiesParts",
  /** Stores an object of this call where a later call can reach it. */
  "keeps",
  /** The same, for the row itself. */
  "keepsRow",
  /** Changes a variable or an object that outlives the call. */
  "hasState",
  /** Uses a value that may differ when the task runs again, such as a random number or the time. */
  "draws",
  /** Does something that must not be repeated or left out: it changes state, draws, counts, logs or performs I/O. Getters do not count. */
  "acts",
  /** Compares its row, or a field that its parameter names, with an outer object, as in `names.get(row)`. */
  "comparesRow",
  /** The same for any object in the row. */
  "comparesParts",
  /** Returns, or adds to its row, an outer object or anything else that is not plain data. */
  "leaks",
] as const;

export type Effect = (typeof effectNames)[number];

export interface Effects extends Readonly<Record<Effect, Answer>> {
  /** The outer variables that got a random value or the time, with the source of that value. */
  readonly drawn: readonly (readonly [name: string, source: string])[];
}

export function stronger(a: Answer, b: Answer): Answer {
  return a === "does" || b === "cannot" ? a : b;
}

export function allAnswers(answer: Answer): Record<Effect, Answer> {
  return Object.fromEntries(effectNames.map((name) => [name, answer])) as Record<Effect, Answer>;
}

export const noEffects: Effects = { ...allAnswers("cannot"), drawn: [] };

export function joinedEffects(all: readonly Effects[]): Effects {
  if (all.length < 2) return all[0] ?? noEffects;
  const answers = allAnswers("cannot");
  for (const each of all) for (const name of effectNames) answers[name] = stronger(answers[name], each[name]);
  return { ...answers, drawn: all.flatMap(({ drawn }) => drawn) };
}

export function cannot(effects: Effects, ...names: readonly Effect[]): boolean {
  return names.every((name) => effects[name] === "cannot");
}

/** Which arguments of a function are known to be plain data, whose methods are the built-in ones. */
export type PlainArguments = "none" | "row" | "all";
