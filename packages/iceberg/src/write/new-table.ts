/** Builds the request that creates a table from a writer's `fields` and `partitionBy`. */
import { type ColumnSpec, columnTypeText, FanfoldError, isDecimalType, nestingOf } from "@fanfold/job";
import {
  firstPartitionId,
  type PartitionField,
  type PartitionSpec,
  type Schema,
} from "../format/metadata.js";
import { allFields, declaredTypes, type Field, kindOf, partsOf, type Type } from "../format/schema.js";
import { transformOf } from "../format/transforms.js";

export interface NewTable {
  readonly schema: Schema & { readonly type: "struct" };
  readonly "partition-spec": PartitionSpec;
  readonly "stage-create": false;
  readonly properties: Readonly<Record<string, string>>;
}

/** The catalog assigns ids of its own, so tasks take theirs from the created table. @throws `JOB_INVALID` */
export function newTableOf(declared: readonly ColumnSpec[], partitionBy: readonly string[] = []): NewTable {
  const fields = columnsFor(declared, 0);
  return {
    schema: { type: "struct", "schema-id": 0, fields },
    "partition-spec": { "spec-id": 0, fields: partitionFieldsOf(partitionBy, fields) },
    "stage-create": false,
    properties: { "format-version": hasNanos(fields) ? "3" : "2" },
  };
}

export function hasNanos(columns: readonly Field[]): boolean {
  return allFields(columns).some(({ type }) => type === "timestamptz_ns");
}

/** Returns new columns for declared fields, with ids above `idBefore`. @throws `JOB_INVALID` */
export function columnsFor(declared: readonly ColumnSpec[], idBefore: number): Field[] {
  let lastId = idBefore;
  const typeOf = (field: ColumnSpec): Type => {
    const nested = nestingOf(field);
    if (nested?.kind === "struct") return { type: "struct", fields: fieldsOf(nested.fields) };
    if (nested?.kind !== "list") return scalarOf(field);
    const [id, item, isRequired] = [++lastId, typeOf(nested.item), !nested.item.isOptional];
    return nested.isMap
      ? {
          type: "map",
          "key-id": id,
          key: "string",
          "value-id": ++lastId,
          value: item,
          "value-required": isRequired,
        }
      : { type: "list", "element-id": id, element: item, "element-required": isRequired };
  };
  const fieldsOf = (parts: readonly (readonly [string, ColumnSpec])[]): Field[] => {
    const names = parts.map(([name]) => name.toLowerCase());
    const twin = parts.find((_, at) => names.indexOf(names[at]!) < at);
    if (twin !== undefined)
      throw invalid(`the column "${twin[1].name}" differs from another one only in case`);
    return parts.map(([name, part]) => ({
      id: ++lastId,
      name,
      required: !part.isOptional,
      type: typeOf(part),
    }));
  };
  return fieldsOf(declared.map((field) => [field.name, field]));
}

function scalarOf(field: ColumnSpec): string {
  if (field.type === "timestamp") return "timestamptz";
  const type = isDecimalType(field.type)
    ? field.type
    : [...declaredTypes].find(([, own]) => own === field.type)?.[0];
  if (type !== undefined) return type;
  throw invalid(
    field.nested === undefined
      ? `the column "${field.name}" cannot be written as "${columnTypeText(field)}"`
      : `the column "${field.name}" cannot be written as "json"; declare it as "string", and write the result of JSON.stringify`,
  );
}

/** Parses `partitionBy`, and names the fields as Spark does. @throws `JOB_INVALID` */
export function partitionFieldsOf(
  partitionBy: readonly string[],
  columns: readonly Field[],
): PartitionField[] {
  const fields = partitionBy.map((text, at) => {
    const call = columns.some(({ name }) => name === text)
      ? null
      : /^(\w+?)s?\(\s*(?:(\d+)\s*,\s*)?(.*?)\s*\)$/.exec(text);
    const [, name = "identity", size, source = text] = call ?? [];
    const column = columnNamed(source, columns);
    if (column === undefined) throw invalid(`partitionBy has "${text}", but there is no column "${source}"`);
    const transform = size === undefined ? name : `${name}[${size}]`;
    if (
      typeof column.type !== "string" ||
      name === "void" ||
      transformOf(transform, column.type) === undefined
    )
      throw invalid(
        `"${text}" cannot partition a column of the type ${kindOf(column.type)}. Use a column of single values, or year(c), month(c), day(c), hour(c), bucket(16, c) or truncate(4, c)`,
      );
    const own = name === "identity" ? source : `${source}_${name === "truncate" ? "trunc" : name}`;
    return { name: own, transform, "source-id": column.id, "field-id": firstPartitionId + at };
  });
  const repeated = fields.find(({ name }, at) => fields.findIndex((other) => other.name === name) < at);
  if (repeated !== undefined) throw invalid(`partitionBy has the field "${repeated.name}" twice`);
  return fields;
}

/** A field of a struct is named with dots. */
function columnNamed(name: string, columns: readonly Field[]): Field | undefined {
  const struct = columns.find((each) => kindOf(each.type) === "struct" && name.startsWith(`${each.name}.`));
  return (
    columns.find((each) => each.name === name) ??
    (struct && columnNamed(name.slice(struct.name.length + 1), partsOf(struct.type)))
  );
}

export function invalid(problem: string): FanfoldError {
  return new FanfoldError("JOB_INVALID", `iceberg(): ${problem}.`);
}
