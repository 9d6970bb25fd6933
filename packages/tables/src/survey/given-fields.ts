/** Puts the fields that the user has declared in place of the guessed ones. */

import { ColumnNames } from "@fanfold/formats";
import { FanfoldError, type GuessOptions, nearestField, optionsFor } from "@fanfold/job";
import { type Note, warning } from "./notes.js";
import { type FieldGuess, type Findings, isTimeType, noValueNote } from "./survey.js";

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
    const others = names.filter((other) => !Object.hasOwn(given.fields!, other));
    const mayBeLate = field.type.endsWith("?") && nearestField(name, others) === undefined;
    if (index < 0 && !mayBeLate && !Object.hasOwn(Object(declared), "path"))
      throw absent(
        name,
        names,
        field.type.endsWith("?")
          ? "If both exist, declare both."
          : 'If only later rows have it, end its type with "?".',
      );
    fields[index < 0 ? fields.length : index] = field;
  }
  checkDateFormat(fields, given);
  return { ...found, fields, notes };
}

/** A pattern that reads no column would leave the dates as texts. A column without values may get dates later. */
function checkDateFormat(fields: readonly FieldGuess[], { dateFormat }: GuessOptions): void {
  if (dateFormat === undefined) return;
  const mayUse = ({ type, note, parts = [] }: FieldGuess): boolean =>
    isTimeType(type) || note?.includes(noValueNote) === true || parts.some(mayUse);
  const names = fields.map(({ name }) => name);
  const named = typeof dateFormat === "string" ? [] : Object.keys(dateFormat);
  const unknown = named.find((name) => new ColumnNames(names).indexOf(name) < 0);
  if (unknown !== undefined) throw absent(unknown, names, "It is named in dateFormat.");
  if (!fields.some(mayUse))
    throw new FanfoldError(
      "JOB_INVALID",
      `guess: no column has dates in the dateFormat ${JSON.stringify(dateFormat)}. To see the cell that does not fit, declare its column, as in fields: { day: "date" }.`,
    );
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

function absent(name: string, names: readonly string[], hint: string): FanfoldError {
  const meant = nearestField(name, names);
  const advice =
    meant === undefined ? `it has ${new ColumnNames(names)}.` : `did you mean ${JSON.stringify(meant)}?`;
  return new FanfoldError(
    "JOB_INVALID",
    `guess: the input has no field ${JSON.stringify(name)}; ${advice} ${hint}`,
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
