/** Puts the fields that the user has declared in place of the guessed ones. */

import { ColumnNames } from "@fanfold/formats";
import { FanfoldError, type GuessOptions, nearestName, optionsFor } from "@fanfold/job";
import { type Note, warning } from "./notes.js";
import { type FieldGuess, type Findings, isTimeType } from "./survey.js";

/** @throws `JOB_INVALID` for a required field that the input lacks */
export function withGivenFields<F extends Findings>(found: F, given: GuessOptions): F {
  const notes = [...found.notes, ...unusedOptions(found, given)];
  if (found.fields.length === 0) return { ...found, notes };
  const fields = [...found.fields];
  const names = fields.map(({ name }) => name);
  const columns = found.format === "jsonLines" ? names : new ColumnNames(names);
  for (const [name, declared] of Object.entries(given.fields ?? {})) {
    const index = columns.indexOf(name);
    const field = declaredField(name, declared, fields[index], given);
    if (index < 0 && !field.type.endsWith("?") && !Object.hasOwn(Object(declared), "path"))
      throw absent(name, names);
    fields[index < 0 ? fields.length : index] = field;
  }
  return { ...found, fields, notes };
}

function declaredField(
  name: string,
  declared: unknown,
  guessed: FieldGuess | undefined,
  given: GuessOptions,
): FieldGuess {
  const { kind, type: ofPath } = Object(declared) as { readonly kind?: string; readonly type?: unknown };
  const named = [declared, ofPath].find((each) => typeof each === "string");
  const type = named ?? (kind === "optional" ? "any?" : "any");
  const told =
    typeof given.dateFormat === "string"
      ? given.dateFormat
      : new Map(Object.entries(given.dateFormat ?? {})).get(name);
  const dateFormat = isTimeType(guessed?.type) ? guessed!.dateFormat : told;
  return { name, type, declared, ...(isTimeType(type) && dateFormat !== undefined && { dateFormat }) };
}

function absent(name: string, names: readonly string[]): FanfoldError {
  const meant = nearestName(name, Object.fromEntries(names.map((each) => [each, []])));
  const advice =
    meant === undefined ? `it has ${new ColumnNames(names)}.` : `did you mean ${JSON.stringify(meant)}?`;
  return new FanfoldError(
    "JOB_INVALID",
    `guess: the input has no field ${JSON.stringify(name)}; ${advice} If only later rows have it, end its type with "?".`,
  );
}

function unusedOptions({ format, fields }: Findings, given: GuessOptions): readonly Note[] {
  const used = { format, ...optionsFor(format, given), ...optionsFor("inArchives", given) };
  return Object.keys(given)
    .filter((name) => (name === "fields" ? fields.length === 0 : !(name in used)))
    .map((name) =>
      warning(
        "OPTION_IGNORED",
        `the option ${name} has no effect, because the input is read with ${format}().`,
      ),
    );
}
