/**
 * Finds the column types of a table that a job updates. New files keep these types, because other programs
 * use the schema of one file for all. They differ from the job's own types if those were inferred from other
 * rows, as when a column of doubles gets only integers.
 */
import { isDeepStrictEqual } from "node:util";
import {
  type ColumnType,
  declaredType,
  hasOpenUnit,
  isTimeType,
  type SchemaNote,
  type StoredPart,
} from "@fanfold/formats";
import { FanfoldError, isInferred } from "@fanfold/job";
import type { PublishRequest } from "../publish-request.js";
import { storedTable } from "./stored-table.js";

/** The types within each list can hold the same values. */
const families: readonly (readonly ColumnType["kind"][])[] = [
  ["int32", "bigint", "float32", "number"],
  ["date", "timestamp", "timestamp_us", "timestamp_ns"],
];

/** Returns the schemas to try, from the one that is most like the table's to the job's own. Declared columns stay as they are, except for the unit of a `"timestamp"`. */
export async function schemasToTry(
  request: PublishRequest,
  output: string,
  own: SchemaNote,
): Promise<readonly SchemaNote[]> {
  const { writer } = own;
  const table = request.mode === undefined ? undefined : await storedTable(request, output, writer);
  if (table === undefined) return [own];
  const { types: stored, parts } = table;
  const schemaBy = (choose: typeof likeStored): SchemaNote => ({
    writer,
    columns: own.columns.map(({ name, type }) => {
      const field = writer.fields?.find((each) => each.name === name && !isInferred(each));
      const part = parts?.get(name) ?? { type: kindText(stored.get(name)) };
      if (field === undefined) return { name, type: withStoredTimes(choose(type, stored.get(name)), part) };
      return { name, type: hasOpenUnit(field) ? withStoredTimes(type, part, declaredType(field)) : type };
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
  return areAlike(type.kind, stored.kind) && !isTimeType(type) ? stored : type;
}

function kindText(type: ColumnType | undefined): string {
  return type?.kind === "list" ? `${kindText(type.item)}[]` : (type?.kind ?? "any");
}

/** Gives days and times the stored kind and unit, at any depth. Of a declared type, only a `timestamp` changes, and stays one. */
function withStoredTimes(
  type: ColumnType,
  stored: Omit<StoredPart, "name"> | undefined,
  declared?: ColumnType,
): ColumnType {
  if (stored === undefined) return type;
  const text = stored.type.replaceAll("?", "");
  if (type.kind === "list") {
    const item = text.endsWith("[]")
      ? { type: text.slice(0, -2) }
      : text === "list"
        ? stored.parts?.[0]
        : undefined;
    return { ...type, item: withStoredTimes(type.item, item, (declared as typeof type | undefined)?.item) };
  }
  if (type.kind === "object") {
    const fields = [...type.fields].map(([name, own]) => {
      const part = stored.parts?.find((each) => each.name === name);
      return [
        name,
        withStoredTimes(own, part, (declared as typeof type | undefined)?.fields.get(name)),
      ] as const;
    });
    return { ...type, fields: new Map(fields) };
  }
  const other = { kind: text } as ColumnType;
  if (!isTimeType(type) || !isTimeType(other) || text === type.kind) return type;
  if (declared !== undefined && (declared.kind !== "timestamp" || text === "date")) return type;
  return type.isLocal && text !== "date" ? { ...other, isLocal: true } : other;
}

function areAlike(one: ColumnType["kind"], other: ColumnType["kind"]): boolean {
  return families.some((kinds) => kinds.includes(one) && kinds.includes(other));
}

/** Other programs refuse a table in which a column has two unlike types, so such an append would take its stored rows from them. */
function checkSameTypes(
  { out, warn }: PublishRequest,
  output: string,
  { writer, columns }: SchemaNote,
  stored: ReadonlyMap<string, ColumnType>,
): void {
  for (const { name, type } of columns) {
    const earlier = stored.get(name)?.kind ?? "nothing";
    if (earlier === type.kind || earlier === "nothing" || type.kind === "nothing") continue;
    const text = `the output "${output}" has the column "${name}" as ${earlier} in earlier files, but as ${type.kind} in those of this job; convert its values, declare its type, or write the whole table again`;
    if (!areAlike(earlier, type.kind) && (writer.fields?.some(isInferred) ?? true))
      throw new FanfoldError("OUTPUT_EXISTS", `${text}. Nothing was changed.`, {
        details: { path: out, published: "" },
      });
    warn?.({ code: areAlike(earlier, type.kind) ? "OUTPUT_FORM" : "SCHEMAS_DIFFER", text });
  }
}
