/**
 * Finds the column types of a table that a job updates. New files keep these types, because other programs
 * use the schema of one file for all. They differ from the job's own types if those were inferred from other
 * rows, as when a column of doubles gets only integers.
 */
import { isDeepStrictEqual } from "node:util";
import type { ColumnType, SchemaNote } from "@fanfold/formats";
import { FanfoldError, isInferred } from "@fanfold/job";
import type { PublishRequest } from "../publish-request.js";
import { storedTable } from "./stored-table.js";

/** The types within each list can hold the same values. */
const families: readonly (readonly ColumnType["kind"][])[] = [
  ["int32", "bigint", "float32", "number"],
  ["date", "timestamp"],
];

/** Returns the schemas to try, from the one that is most like the table's to the job's own. Declared columns stay as they are. */
export async function schemasToTry(
  request: PublishRequest,
  output: string,
  own: SchemaNote,
): Promise<readonly SchemaNote[]> {
  const { writer } = own;
  const stored = request.mode === undefined ? undefined : (await storedTable(request, output, writer))?.types;
  if (stored === undefined) return [own];
  const schemaBy = (choose: typeof likeStored): SchemaNote => ({
    writer,
    columns: own.columns.map(({ name, type }) => {
      const isDeclared = writer.fields?.some((field) => field.name === name && !isInferred(field));
      return { name, type: isDeclared ? type : choose(type, stored.get(name)) };
    }),
  });
  if (request.mode === "append" && !request.isWhole)
    checkSameTypes(request, output, schemaBy(likeStored), stored);
  // Try first to keep the null type of a column that had no values in the table, because pyarrow cannot
  // convert any other type to it.
  const untyped = schemaBy((type, earlier) =>
    earlier?.kind === "nothing" && !("item" in type || "fields" in type)
      ? earlier
      : likeStored(type, earlier),
  );
  return [untyped, schemaBy(likeStored), own].filter(
    (schema, n, all) => !isDeepStrictEqual(schema, all[n + 1]),
  );
}

function likeStored(type: ColumnType, stored: ColumnType | undefined): ColumnType {
  if (type.kind === "list" && stored?.kind === "list")
    return type.length !== undefined
      ? type
      : {
          kind: "list",
          item: likeStored(type.item, stored.item),
          ...(type.minimum && { minimum: type.minimum }),
        };
  // Do not adopt a stored type of `float32`, because writing a double as that type would round it.
  if (stored === undefined || stored.kind === "float32" || stored.kind === type.kind) return type;
  return areAlike(type.kind, stored.kind) ? stored : type;
}

function areAlike(one: ColumnType["kind"], other: ColumnType["kind"]): boolean {
  return families.some((kinds) => kinds.includes(one) && kinds.includes(other));
}

/** Other programs refuse a table in which a column has two unlike types, so such an append would take its stored rows from them. */
function checkSameTypes(
  { out, warn }: PublishRequest,
  output: string,
  { columns }: SchemaNote,
  stored: ReadonlyMap<string, ColumnType>,
): void {
  for (const { name, type } of columns) {
    const earlier = stored.get(name)?.kind ?? "nothing";
    if (earlier === type.kind || earlier === "nothing" || type.kind === "nothing") continue;
    const text = `the output "${output}" has the column "${name}" as ${earlier} in earlier files, but as ${type.kind} in those of this job; convert its values, declare its type, or write the whole table again`;
    if (!areAlike(earlier, type.kind))
      throw new FanfoldError("OUTPUT_EXISTS", `${text}. Nothing was changed.`, {
        details: { path: out, published: "" },
      });
    warn?.({ code: "SCHEMAS_DIFFER", text });
  }
}
