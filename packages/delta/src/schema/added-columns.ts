/** Adds a job's optional columns to the schema of a table, for `addColumns`. */
import type { DeltaType, LoggedField } from "./delta-schema.js";

/**
 * Returns the table's fields, with those of `own` that it lacks and that allow nulls. A new column goes last, as in other
 * programs. A new field of a struct goes where the job declares it, so that the job's type equals the table's from then on.
 */
export function withAddedFields(
  stored: readonly LoggedField[],
  own: readonly LoggedField[],
  isStruct = false,
): readonly LoggedField[] {
  const fields = stored.map((field) => {
    const declared = own.find(({ name }) => name === field.name);
    return declared === undefined ? field : { ...field, type: withAddedParts(field.type, declared.type) };
  });
  for (const [index, field] of own.entries()) {
    if (!field.nullable || fields.some(({ name }) => name.toLowerCase() === field.name.toLowerCase()))
      continue;
    fields.splice(isStruct ? index : fields.length, 0, field);
  }
  return fields;
}

function withAddedParts(stored: DeltaType<LoggedField>, own: DeltaType<LoggedField>): DeltaType<LoggedField> {
  if (typeof stored === "string" || typeof own === "string") return stored;
  if (stored.type === "struct" && own.type === "struct")
    return { ...stored, fields: withAddedFields(stored.fields, own.fields, true) };
  if (stored.type === "array" && own.type === "array")
    return { ...stored, elementType: withAddedParts(stored.elementType, own.elementType) };
  if (stored.type === "map" && own.type === "map")
    return { ...stored, valueType: withAddedParts(stored.valueType, own.valueType) };
  return stored;
}
