/** The plan of a job that 0.6.0 stored has no room for fields that its guess has not seen, so they are refused. */
import type { ColumnSpec } from "@fanfold/job";

type Part = Pick<ColumnSpec, "nested">;
type Finder = (value: unknown) => string | undefined;

/** Returns a function that finds the path of a value which these fields would drop. */
export function unguessedFieldFinder(fields: readonly (readonly [name: string, part: Part])[]): Finder {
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
  if (nested?.kind === "struct") return unguessedFieldFinder(nested.fields);
  const inItem = nested?.kind === "list" ? finderOf(nested.item) : undefined;
  return (
    inItem &&
    ((items) => (Array.isArray(items) ? items.map(inItem).find((found) => found !== undefined) : undefined))
  );
}
