/** Declares the columns of a table from its log, because an update copies columns that the job does not declare. */
import { type ColumnSpec, nestingOf, type ParquetSpec, type WriterSpec } from "@fanfold/job";
import type { Layout } from "@fanfold/tables";
import type { Snapshot } from "../log/snapshot.js";
import { withAddedFields } from "../schema/added-columns.js";
import { fitsType } from "../schema/column-fit.js";
import { columnsOf, type LoggedField, loggedFieldOf, scalarTypeOf } from "../schema/delta-schema.js";

/** Returns the table's columns after an update or a sync, with those that it adds; undefined for an upsert or a new table. */
export function layoutOf(writer: WriterSpec, snapshot: Snapshot | undefined): Layout | undefined {
  if (writer.table!.upsert!.mode === undefined || snapshot?.metadata === undefined) return undefined;
  const columns = columnsOf(snapshot);
  const own = (writer as ParquetSpec).fields!.map((field) => loggedFieldOf(field)!);
  return {
    fields: withAddedFields(columns, own).map(fieldOf),
    partitions: snapshot.metadata.partitionColumns,
  };
}

/** Returns whether a copy of the column would have the same type. */
export function canCopy(column: LoggedField): boolean {
  const copy = loggedFieldOf(fieldOf(column));
  return copy !== undefined && fitsType(copy.type, column.type);
}

export function fieldOf({ name, type, nullable }: LoggedField): ColumnSpec {
  if (typeof type === "string") return { name, type: scalarTypeOf(type), isOptional: nullable };
  const own = { name, type: "any", isOptional: nullable } as const;
  if (type.type === "struct") {
    const fields = type.fields.map(
      (part) => [part.name, fieldOf({ ...part, name: `${name}.${part.name}` })] as const,
    );
    return { ...own, nested: { kind: "struct", fields } };
  }
  if (type.type === "map") {
    const item = fieldOf({ name: `${name}.*`, type: type.valueType, nullable: type.valueContainsNull });
    return { ...own, nested: { kind: "list", item, isMap: true } };
  }
  const item = fieldOf({ name: `${name}[]`, type: type.elementType, nullable: type.containsNull });
  return nestingOf(item) === undefined
    ? { ...own, type: item.type, elements: { areOptional: item.isOptional } }
    : { ...own, nested: { kind: "list", item } };
}
