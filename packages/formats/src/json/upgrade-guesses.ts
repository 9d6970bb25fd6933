/** A guess that 0.6.0 stored has no `sampled`, and its plan has no room for fields that the guess has not seen. So those are refused. */
import type { ColumnSpec, FieldSpec, GuessedSpec } from "@fanfold/job";

type Part = Pick<ColumnSpec, "nested">;
type Finder = (value: unknown) => string | undefined;

/** Returns a function that finds the path of a value which the guess would drop, if the steps could miss one. */
export function unguessedFieldFinder(
  fields: readonly FieldSpec[],
  { names }: GuessedSpec,
  reads: readonly string[] | undefined,
): Finder | undefined {
  if (reads !== undefined && !fields.some(({ name, nested }) => nested && reads.includes(name)))
    return undefined;
  // The names include the partition columns.
  return finderAmong([
    ...names.map((name) => [name, {}] as const),
    ...fields.map((field) => [field.name, field] as const),
  ]);
}

function finderAmong(fields: readonly (readonly [name: string, part: Part])[]): Finder {
  const known = new Map(fields.map(([name, part]) => [name, finderOf(part)]));
  return (value) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
    for (const name in value) {
      const inner = (value as Record<string, unknown>)[name];
      if (inner === null) continue;
      if (!known.has(name)) return name;
      const found = known.get(name)?.(inner);
      if (found !== undefined) return `${name}.${found}`;
    }
    return undefined;
  };
}

function finderOf({ nested }: Part): Finder | undefined {
  if (nested?.kind === "struct") return finderAmong(nested.fields);
  const inItem = nested?.kind === "list" ? finderOf(nested.item) : undefined;
  return (
    inItem &&
    ((items) => (Array.isArray(items) ? items.map(inItem).find((found) => found !== undefined) : undefined))
  );
}
