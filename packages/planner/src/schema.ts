/**
 * Schemas list the fields of a step's rows, where the plan knows them. With a schema, a misspelled field name
 * is rejected before any task runs.
 */
import { aggregatorOfField, noSuchField, shownOption as shown } from "@fanfold/job";

export { shown };

/** Maps each field name to whether its value may be missing. */
export type Schema = ReadonlyMap<string, { readonly isOptional: boolean }>;

/** The fields of a sample. Only tasks can tell that no row has a certain other field. */
export class SampledSchema extends Map<string, { readonly isOptional: boolean }> {}

/** A mistake in the arguments of a step. The builder adds the names of the pipeline and the method. */
export class StepMistake extends Error {}

/** @throws {StepMistake} for a field that the rows are known to lack */
export function checkFields(schema: Schema | undefined, fields: readonly string[], side = ""): void {
  if (schema instanceof SampledSchema) return;
  const unknown = schema === undefined ? undefined : fields.find((field) => !schema.has(field));
  if (unknown !== undefined)
    throw new StepMistake(
      `${side}${noSuchField(
        unknown,
        [...schema!.keys()].filter((name) => !aggregatorOfField(name)),
      )}`,
    );
}

/** Returns one name or a list of names as a list. @throws {StepMistake} */
export function fieldList(given: unknown, least = 1): readonly string[] {
  const fields: readonly unknown[] = Array.isArray(given) ? [...given] : [given];
  if (fields.length < least || !fields.every((field) => typeof field === "string"))
    throw new StepMistake(
      `it takes field names, not ${shown(fields.find((field) => typeof field !== "string") ?? "none")}`,
    );
  const seen = new Set<string>();
  const repeated = fields.find((field) => seen.size === seen.add(field).size);
  if (repeated !== undefined) throw new StepMistake(`the field ${shown(repeated)} is listed twice`);
  return fields as readonly string[];
}

/** Returns a schema with these fields, described as in `from`. Fields not in `from` are marked optional. */
export function schemaOf(fields: readonly string[], from?: Schema): Schema {
  return new Map(fields.map((field) => [field, from?.get(field) ?? { isOptional: true }]));
}
