import { ColumnNames } from "@fanfold/formats";
import { FanfoldError, nearestField, type Warn } from "@fanfold/job";

interface Named {
  readonly name: string;
}

/**
 * Pairs the declared fields with the columns of a table's log. An optional field may be ahead of the table, unless it
 * resembles a column that is not declared.
 *
 * @throws `RECORD_MALFORMED` if the table lacks a required field
 */
export function declaredAmong<F extends Named & { readonly isOptional: boolean }, C extends Named>(
  fields: readonly F[],
  columns: readonly C[],
  { kind, path, warn }: { readonly kind: string; readonly path: string; readonly warn: Warn },
): readonly { readonly field: F; readonly column: C }[] {
  const names = new ColumnNames(columns.map(({ name }) => name));
  const declared = new Set(fields.map(({ name }) => names.indexOf(name)));
  const others = names.names.filter((_, index) => !declared.has(index));
  return fields.flatMap((field) => {
    const column = columns[names.indexOf(field.name)];
    if (column !== undefined) return { field, column };
    const text = `the ${kind} table ${path} has no column "${field.name}", but ${names}`;
    if (!field.isOptional)
      throw new FanfoldError("RECORD_MALFORMED", text, { details: { path, retry: "never" } });
    const meant = nearestField(field.name, others);
    if (meant === undefined) warn({ code: "COLUMN_ADDED", text });
    else
      warn({
        code: "COLUMN_MISSING",
        text: `${text}; did you mean "${meant}"? If not, declare that column too`,
      });
    return [];
  });
}
