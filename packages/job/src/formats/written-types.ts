/** The option `types` of the Parquet and Arrow writers. */
import { formatInvalid } from "./format-invalid.js";
import { type ColumnSpec, columnSpecs, type NestedColumns } from "./schema.js";

/** @throws `JOB_INVALID` */
export function writtenTypes(
  format: string,
  { fields, types }: { readonly fields?: NestedColumns; readonly types?: NestedColumns },
): { readonly planned?: readonly ColumnSpec[] } {
  if (types === undefined) return {};
  if (fields !== undefined)
    throw formatInvalid(`${format}: types cannot be used with fields, which declares all columns`);
  return { planned: columnSpecs(format, types).map((column) => ({ ...column, isOptional: true })) };
}
