/** Finds the values of a guessed JSON record that a JSON output cannot write as they were. */
import { isDateObject, ownField } from "@fanfold/job";

/** Days and times in UTC are written with the same meaning. */
const keptTime = /^\d{4}-\d\d-\d\d(?:T.*(?:Z|\+00:?(?:00)?))?$/;

/**
 * Describes the first difference, as the rest of a sentence that begins with a field's name.
 *
 * @param parsed the value in the input @param value the same value in the row
 */
export function rewriteOf(parsed: unknown, value: unknown): string | undefined {
  if (parsed === undefined) return " as null where the input lacks it";
  if (typeof value !== "object" || value === null || value === parsed) return undefined;
  if (isDateObject(value))
    return keptTime.test(parsed as string)
      ? undefined
      : ` in ISO 8601 and UTC where the input has ${JSON.stringify(parsed)}`;
  for (const [key, inner] of Object.entries(value)) {
    const found = rewriteOf(ownField(parsed as object, key), inner);
    if (found !== undefined) return `${Array.isArray(value) ? "[]" : `.${key}`}${found}`;
  }
  return undefined;
}
