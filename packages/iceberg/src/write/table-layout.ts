/** Describes how a job's tasks must write a table. The description is logged with the job's splits, and checked again at the commit. */
import type { StoredForm } from "@fanfold/formats";
import { type ColumnSpec, isMissing, type UpsertSpec } from "@fanfold/job";
import { parseJson, schemaOf } from "../format/metadata.js";
import { allFields, type Field, pathTo, scalarTypeOf, typeText } from "../format/schema.js";
import type { Table } from "../format/table.js";
import type { MappedField } from "../read/file-columns.js";
import { type Fitted, fieldOfColumn, fitted, hasDefault, Misfit, unwrittenIn } from "./column-fit.js";

export interface TableLayout {
  /** Differs if the table was dropped and made anew. */
  readonly uuid: string | undefined;
  readonly fields: readonly ColumnSpec[];
  readonly forms: readonly StoredForm[];
  readonly specId: number;
  readonly partitions: readonly PartitionLayout[];
  /** The columns that get statistics, by id. With `counts`, their values stay out of the manifests. */
  readonly measured: Readonly<Record<number, { readonly type: string; readonly mode: "counts" | "bounds" }>>;
  /** Undefined for Snappy, which also stands in for the codecs that Fanfold cannot write. */
  readonly compression?: "zstd" | undefined;
  readonly dataFolder: string;
  readonly metadataFolder: string;
  /** The columns that the job leaves to their defaults. They are the last of `fields`. */
  readonly defaults?: readonly Field[];
  /** Set for a merge, which also copies stored rows. */
  readonly whole?: WholeLayout;
}

/** The layout of all columns, with what it takes to read them. */
export interface WholeLayout extends TableLayout {
  readonly columns: readonly Field[];
  readonly mapping: readonly MappedField[] | undefined;
}

export interface PartitionLayout {
  readonly id: number;
  readonly name: string;
  readonly transform: string;
  readonly sourceType: string;
  /** The names that lead to the column in a row; undefined if the job does not write it. */
  readonly path: readonly string[] | undefined;
}

/** Parses a job's description of its table. A default may be a 64-bit number. */
export function layoutIn(description: string): TableLayout & { readonly isVended: boolean } {
  return parseJson(Buffer.from(description));
}

/** @throws `Misfit`; `INPUT_UNSUPPORTED` for a table that Fanfold cannot write */
export function layoutOf(table: Table, declared: readonly ColumnSpec[], merge?: UpsertSpec): TableLayout {
  const columns = schemaOf(table.metadata).fields;
  const isDeclared = ({ name }: Field): boolean => declared.some((field) => field.name === name);
  if (merge === undefined) {
    // A column with only an initial default is written as null, because a file without it would have that value.
    const defaults = columns.filter(
      (each) =>
        !isDeclared(each) &&
        typeof each.type === "string" &&
        hasDefault(each) &&
        !(each.required && isMissing(each["write-default"])),
    );
    const all = fittedTo(columns, [...declared, ...defaults.map((each) => fieldOfColumn(each))]);
    return { ...layoutWith(table, all), ...(defaults.length > 0 && { defaults }) };
  }
  const given = columns.filter((each) => merge.mode !== "update" || isDeclared(each));
  const others = columns.flatMap((each) =>
    given.includes(each) ? [] : { id: each.id, name: each.name, type: each.type, required: false },
  );
  const all = fittedTo([...given, ...others], declared);
  const unwritten = unwrittenIn(given, all);
  if (unwritten !== undefined)
    throw new Misfit(
      `has the field "${unwritten.name}", which the job does not write, so ${merge.mode ?? "upsert"} would erase it`,
    );
  // A value that picks rows must be stored exactly.
  const rounded = all.find(
    ({ field, form }) =>
      form.type === "float" &&
      field.type === "number" &&
      [...merge.key, ...(merge.within ?? [])].includes(field.name),
  );
  if (rounded !== undefined)
    throw new Misfit(`has "${rounded.field.name}" as float, but the job writes "number"`);
  return { ...layoutWith(table, all), whole: wholeLayoutOf(table) };
}

/** @throws `INPUT_UNSUPPORTED` */
export function wholeLayoutOf(table: Table): WholeLayout {
  const columns = schemaOf(table.metadata).fields;
  const all = columns.flatMap((column) => {
    try {
      return fittedTo([column], [fieldOfColumn(column)]);
    } catch (error) {
      if (!(error instanceof Misfit)) throw error;
      throw table.unsupported(`"${column.name}" as ${typeText(column.type)}, in files to rewrite`);
    }
  });
  const mapping = table.metadata.properties["schema.name-mapping.default"];
  return { ...layoutWith(table, all), columns, mapping: mapping ? JSON.parse(mapping) : undefined };
}

function fittedTo(columns: readonly Field[], declared: readonly ColumnSpec[]): Fitted[] {
  return fitted(
    declared.map((field) => [field.name, field]),
    columns,
  );
}

function layoutWith(table: Table, all: readonly Fitted[]): TableLayout {
  const { metadata } = table;
  const { properties } = metadata;
  const columns = schemaOf(metadata).fields;
  const forms = all.map(({ form }) => form);
  const written = new Set(forms.flatMap(idsIn));
  const { spec, fields } = table.partitioning();
  const partitions = fields.map(({ id, name, source, transform, type }, at) => {
    const text = spec.fields[at]!.transform;
    if (transform === undefined || scalarTypeOf(type) === "any")
      throw table.unsupported(`the partition transform ${text} for "${name}"`);
    const isWritten = written.has(source.at(-1)?.id ?? -1);
    const sourceType = (source.at(-1)?.type as string | undefined) ?? type;
    return {
      id,
      name,
      transform: text,
      sourceType,
      path: isWritten ? source.map((each) => each.name) : undefined,
    };
  });
  const measured = allFields(columns).flatMap(({ id, type }) => {
    const mode =
      written.has(id) && typeof type === "string" ? modeOf(pathTo(columns, id), properties) : "none";
    return mode === "none" ? [] : [[id, { type, mode: mode === "counts" ? mode : "bounds" }]];
  });
  return {
    uuid: metadata["table-uuid"],
    fields: all.map(({ field }) => field),
    forms,
    specId: spec["spec-id"],
    partitions,
    measured: Object.fromEntries(measured),
    compression: properties["write.parquet.compression-codec"]?.toLowerCase() === "zstd" ? "zstd" : undefined,
    dataFolder: folderIn(table, "data"),
    metadataFolder: folderIn(table, "metadata"),
  };
}

/** @throws `INPUT_UNSUPPORTED` if the folder is in another kind of store than the table */
export function folderIn(table: Table, name: "data" | "metadata"): string {
  const { properties, location } = table.metadata;
  const trimmed = (path: string): string => path.replace(/\/+$/, "");
  const folder = trimmed(properties[`write.${name}.path`] ?? `${trimmed(location)}/${name}`);
  table.pathOf(folder);
  return folder;
}

/** Returns the ids of a column and of the fields of its structs, outside lists and maps. */
function idsIn({ fieldId, type }: StoredForm): number[] {
  return [
    fieldId!,
    ...(typeof type !== "string" && type.type === "struct" ? type.fields.flatMap(idsIn) : []),
  ];
}

function modeOf(path: readonly Field[] | undefined, properties: Readonly<Record<string, string>>): string {
  const name = path?.map((each) => each.name).join(".");
  const mode =
    properties[`write.metadata.metrics.column.${name}`] ?? properties["write.metadata.metrics.default"];
  return mode?.toLowerCase() ?? "bounds";
}
