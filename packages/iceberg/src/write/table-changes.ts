/** Changes the columns and the partitioning of a table, in the same commit as a job's rows. */
import type { ColumnSpec } from "@fanfold/job";
import type { Commit } from "../catalog/catalog.js";
import { firstPartitionId, jsonOf, type PartitionField, schemaOf, specOf } from "../format/metadata.js";
import { allFields, type Field, partsOf, type Type } from "../format/schema.js";
import { Table } from "../format/table.js";
import { Misfit } from "./column-fit.js";
import { columnsFor, hasNanos, partitionFieldsOf } from "./new-table.js";

/** A table as it is after these parts of a commit. */
export interface ChangedTable extends Commit {
  readonly table: Table;
}

export function unchanged(table: Table): ChangedTable {
  return { table, requirements: [], updates: [] };
}

/** Adds the optional columns, and optional fields of structs, that the table lacks. @throws `Misfit` */
export function withAddedColumns(table: Table, declared: readonly ColumnSpec[]): ChangedTable {
  return withColumns(
    table,
    withAdded(schemaOf(table.metadata).fields, columnsFor(declared, lastIdOf(table))),
  );
}

function withAdded(stored: readonly Field[], own: readonly Field[]): Field[] {
  const isNew = ({ name, required }: Field): boolean =>
    !required && !stored.some((each) => each.name.toLowerCase() === name.toLowerCase());
  const kept = stored.map((field) => ({
    ...field,
    type: withAddedParts(field.type, own.find(({ name }) => name === field.name)?.type),
  }));
  return [...kept, ...own.filter(isNew)];
}

function withAddedParts(stored: Type, own: Type | undefined): Type {
  if (typeof stored === "string" || typeof own !== "object") return stored;
  if (stored.type === "struct" && own.type === "struct")
    return { ...stored, fields: withAdded(stored.fields, own.fields) };
  if (stored.type === "list" && own.type === "list")
    return { ...stored, element: withAddedParts(stored.element, own.element) };
  return stored.type === "map" && own.type === "map"
    ? { ...stored, value: withAddedParts(stored.value, own.value) }
    : stored;
}

/** Gives the table exactly the job's columns, for a job that replaces all rows. A column of the same type keeps its id. @throws `Misfit` */
export function withOwnColumns(
  table: Table,
  declared: readonly ColumnSpec[],
  partitionBy: readonly string[] | undefined,
): ChangedTable {
  const stored = schemaOf(table.metadata).fields;
  const columns = columnsFor(declared, lastIdOf(table)).map((own) => {
    const column = stored.find(({ name, type }) => name === own.name && shapeOf(type) === shapeOf(own.type));
    return column === undefined ? own : { ...column, required: column.required && own.required };
  });
  const changed = withColumns(table, columns);
  const ids = new Set(allFields(columns).map(({ id }) => id));
  const { fields } = specOf(table.metadata);
  const lost = fields.find((field) => !ids.has(field["source-id"]!));
  if (lost !== undefined && partitionBy === undefined)
    throw new Misfit(
      `is partitioned by ${lost.name}, whose column would change, so the job needs partitionBy, if only as []`,
    );
  const own = partitionBy === undefined ? fields : partitionFieldsOf(partitionBy, columns);
  const isSame = own.length === fields.length && own.every((field, at) => isSameField(field, fields[at]!));
  // A catalog refuses a sort order whose columns are gone.
  const unsorted =
    table.metadata["default-sort-order-id"] && allFields(stored).some(({ id }) => !ids.has(id))
      ? [
          { action: "add-sort-order", "sort-order": { "order-id": 0, fields: [] } },
          { action: "set-default-sort-order", "sort-order-id": 0 },
        ]
      : [];
  const result = isSame ? changed : withPartitions(changed, own);
  return { ...result, updates: [...result.updates, ...unsorted] };
}

/** Returns a text that types share if they differ only in their ids. */
function shapeOf(type: Type): string {
  if (typeof type === "string") return type.replaceAll(" ", "");
  return JSON.stringify([
    type.type,
    partsOf(type).map((part) => [part.name, part.required, shapeOf(part.type)]),
  ]);
}

function lastIdOf({ metadata }: Table): number {
  return Math.max(
    metadata["last-column-id"] ?? 0,
    ...allFields(schemaOf(metadata).fields).map(({ id }) => id),
  );
}

function withColumns(table: Table, fields: readonly Field[]): ChangedTable {
  const [{ metadata }, old] = [table, schemaOf(table.metadata)];
  if (jsonOf(fields) === jsonOf(old.fields)) return unchanged(table);
  if (metadata["format-version"] < 3 && hasNanos(fields))
    throw new Misfit(`has format version ${metadata["format-version"]}, which has no times with nanoseconds`);
  const partitions = metadata["partition-specs"].flatMap((spec) => spec.fields);
  const taken = fields.find(
    ({ id, name }) => id > lastIdOf(table) && partitions.some((each) => each.name === name),
  );
  // A catalog checks the partitions of earlier snapshots against the new columns.
  if (taken !== undefined)
    throw new Misfit(
      `has had a partition "${taken.name}", so a column of another type, or a new one, needs another name`,
    );
  const all = allFields(fields);
  const keys = old["identifier-field-ids"] ?? [];
  const keepsKeys = keys.every((key) => all.some(({ id, required }) => id === key && required));
  const parts = { ...(keepsKeys && keys.length > 0 && { "identifier-field-ids": keys }), fields };
  // The catalog chooses the same id: that of an equal schema, or else the next.
  const equal = metadata.schemas.find(
    (each) =>
      jsonOf(each.fields) === jsonOf(fields) &&
      String(each["identifier-field-ids"] ?? []) === String(parts["identifier-field-ids"] ?? []),
  );
  const id = equal?.["schema-id"] ?? Math.max(...metadata.schemas.map((each) => each["schema-id"] ?? 0)) + 1;
  const [schema, lastId] = [
    { type: "struct", "schema-id": id, ...parts },
    Math.max(lastIdOf(table), ...all.map((each) => each.id)),
  ];
  return {
    table: new Table(table.name, {
      ...metadata,
      schemas: [...metadata.schemas, ...(equal ? [] : [schema])],
      "current-schema-id": id,
    }),
    requirements: [{ type: "assert-last-assigned-field-id", "last-assigned-field-id": lastIdOf(table) }],
    updates: [
      ...(equal ? [] : [{ action: "add-schema", schema, "last-column-id": lastId }]),
      { action: "set-current-schema", "schema-id": equal ? id : -1 },
    ],
  };
}

function isSameField(one: PartitionField, other: PartitionField): boolean {
  return one["source-id"] === other["source-id"] && one.transform === other.transform;
}

function withPartitions(
  { table, requirements, updates }: ChangedTable,
  own: readonly PartitionField[],
): ChangedTable {
  const { metadata } = table;
  if (metadata["format-version"] === 1)
    throw new Misfit("has format version 1, whose partitioning cannot be replaced");
  const specs = metadata["partition-specs"];
  const earlier = specs.flatMap(({ fields }) => fields);
  const lastId =
    metadata["last-partition-id"] ??
    Math.max(firstPartitionId - 1, ...earlier.map((each) => each["field-id"]));
  let nextId = lastId;
  const fields = own.map((field) => ({
    ...field,
    "field-id": earlier.find((each) => isSameField(each, field))?.["field-id"] ?? ++nextId,
  }));
  const equal = specs.find(
    (spec) =>
      spec.fields.length === fields.length &&
      spec.fields.every((each, at) => isSameField(each, fields[at]!) && each.name === fields[at]!.name),
  );
  const spec = equal ?? { "spec-id": Math.max(...specs.map((each) => each["spec-id"])) + 1, fields };
  return {
    table: new Table(table.name, {
      ...metadata,
      "partition-specs": [...specs, ...(equal ? [] : [spec])],
      "default-spec-id": spec["spec-id"],
    }),
    requirements: [
      ...requirements,
      { type: "assert-last-assigned-partition-id", "last-assigned-partition-id": lastId },
    ],
    updates: [
      ...updates,
      ...(equal ? [] : [{ action: "add-spec", spec }]),
      { action: "set-default-spec", "spec-id": equal ? spec["spec-id"] : -1 },
    ],
  };
}
