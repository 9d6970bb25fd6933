/**
 * Writes the fields of a struct that are declared without `?` as REQUIRED, for Delta tables. Their log says NOT NULL. Where
 * the struct is missing, pyarrow reads an OPTIONAL field as null, and then refuses to cast it to the log's type.
 */
import { type ColumnSpec, nestingOf } from "@fanfold/job";
import type { Leaf } from "./column-leaves.js";

/** Returns the leaves of a column without the definition levels of its required fields. */
export function withoutRequiredLevels(
  leaves: readonly Leaf[],
  column: ColumnSpec | undefined,
): readonly Leaf[] {
  if (column?.nested === undefined) return leaves;
  const required = requiredLevels(column, 1, []);
  return leaves.map((leaf, n) => {
    const dropped = required[n]!;
    if (dropped.length === 0) return leaf;
    const levels = Array.from(
      { length: leaf.definitionMax + 1 },
      (_, level) => level - dropped.filter((each) => each <= level).length,
    );
    return {
      ...leaf,
      definitions: leaf.definitions!.map((level) => levels[level]!),
      definitionMax: levels.at(-1)!,
    };
  });
}

/** Returns, for each leaf of a part that is present at `level`, the levels of the required fields on its path. */
function requiredLevels(part: ColumnSpec, level: number, above: readonly number[]): (readonly number[])[] {
  const nested = nestingOf(part);
  if (nested?.kind === "list")
    return [...(nested.isMap ? [above] : []), ...requiredLevels(nested.item, level + 2, above)];
  if (nested?.kind !== "struct") return [above];
  return nested.fields.flatMap(([, field]) =>
    requiredLevels(field, level + 1, field.isOptional ? above : [...above, level + 1]),
  );
}
