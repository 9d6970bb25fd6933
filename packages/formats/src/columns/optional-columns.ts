/** A file may lack a column that is declared optional. That is worth a warning only if all files do, or if the column seems renamed. */

import {
  type GuessedSpec,
  nearestField,
  type ReaderSpec,
  reportColumns,
  type Warn,
  type Warning,
} from "@fanfold/job";
import { ColumnNames } from "./column-names.js";

export interface SeenColumns {
  readonly names: readonly string[];
  /** All declared fields, and the optional ones among them that the file has and lacks. */
  readonly declared: readonly string[];
  readonly present: readonly string[];
  readonly absent: readonly string[];
  /** Set for the fields of a struct. */
  readonly within?: string;
}

/** The `warn` of a reader that reads a job's input has `judge`, which returns the absent fields to warn of at once. */
export type ReaderWarn = Warn & { readonly judge?: (seen: SeenColumns, warn: Warn) => readonly string[] };

export function absentToWarnOf(warn: ReaderWarn, seen: SeenColumns): readonly string[] {
  return warn.judge?.(seen, warn) ?? seen.absent;
}

/** Sorts the optional fields by whether a file has them. */
export function seenColumns<F extends { readonly name: string; readonly isOptional: boolean }>(
  fields: readonly F[],
  names: readonly string[],
  absent: readonly F[],
): SeenColumns {
  const [declared, present, lacked] = [
    fields,
    fields.filter((field) => field.isOptional && !absent.includes(field)),
    absent,
  ].map((some) => some.map(({ name }) => name));
  return { names, declared: declared!, present: present!, absent: lacked! };
}

/** @param reads the fields that the run reads; undefined for all */
export function columnJudge(
  { kind, guessed }: ReaderSpec,
  reads?: readonly string[],
): NonNullable<ReaderWarn["judge"]> {
  // A guess makes every column optional, although the user expects the files to be alike.
  const isGuessed = (field: string): boolean =>
    guessed !== undefined && (guessed.sampled?.some(({ name }) => name === field) ?? true);
  return (seen, warn) => {
    const { names, declared, present, within } = seen;
    const isJudged = (field: string): boolean =>
      kind !== "jsonLines" && within === undefined && isGuessed(field);
    const absent = seen.absent.filter((field) => !isJudged(field));
    for (const field of seen.absent)
      if (isJudged(field) && reads?.includes(field) !== false) warn(absenceOf(field, seen, guessed!));
    const others = names.filter((name) => !declared.includes(name));
    const isDeferred = (field: string): boolean => within !== undefined || !isGuessed(field);
    const later = absent.filter((field) => isDeferred(field) && !resemblesOne(field, others));
    const whole = (some: readonly string[]): readonly string[] =>
      within === undefined ? some : some.map((name) => `${within}.${name}`);
    const file = {
      kind,
      names: whole(names),
      others: kind === "jsonLines" || within !== undefined ? undefined : others,
      present: whole(present.filter(isDeferred)),
      absent: whole(later),
    };
    return reportColumns(file) ? absent.filter((field) => !later.includes(field)) : absent;
  };
}

/** A guessed column may have been renamed if a file has another in its place, which no file with that column has. */
function absenceOf(
  field: string,
  { names, declared, present }: SeenColumns,
  { lacks = [[]], sampled }: GuessedSpec,
): Warning {
  const having = lacks.filter((lacked) => !lacked.includes(field));
  const known = new ColumnNames(declared);
  const rivals = [
    ...present.filter((other) => having.every((lacked) => lacked.includes(other))),
    ...names.filter((name) => known.indexOf(name) < 0),
  ];
  const [topic, found] = [`field ${field}`, `there is no column ${JSON.stringify(field)}`];
  // Only a file that has come after the guess can lack a column that every row had.
  if (rivals.length === 0 && sampled?.find(({ name }) => name === field)?.isOptional === false)
    return {
      code: "COLUMN_MISSING",
      topic,
      text: `${found}, which all earlier files have; if files may lack it, declare it as optional in the option fields of guess()`,
    };
  if (rivals.length === 0)
    return { code: "COLUMN_ADDED", topic, text: `${found}, so that field is missing in these rows` };
  const rival = rivals.find((other) => resemblesOne(field, [other])) ?? rivals[0]!;
  return {
    code: "COLUMN_MISSING",
    topic,
    text: `${found}, but ${JSON.stringify(rival)}, which the files with that column lack; if it was renamed, declare both as optional in the option fields of guess(), and combine them with withFields()`,
  };
}

/** A new name often extends the old one, as `amount_eur` does. */
export function resemblesOne(field: string, names: readonly string[]): boolean {
  const wordsOf = (name: string): string =>
    ` ${name.replace(/(?<=[a-z])(?=[A-Z])|[\W_]+/g, " ").toLowerCase()} `;
  const isPart = (a: string, b: string): boolean => a.length > 3 && wordsOf(b).includes(wordsOf(a));
  return (
    nearestField(field, names) !== undefined ||
    names.some((name) => isPart(field, name) || isPart(name, field))
  );
}
