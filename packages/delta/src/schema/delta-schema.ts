/** The schema of a Delta table, and how its types correspond to declared fields. */
import { listOf, type StoredPart, storedPart } from "@fanfold/formats";
import { type ColumnSpec, exactTypeOf, isDecimalType, nestingOf } from "@fanfold/job";
import { logFolder } from "../log/actions.js";
import { mappingOf } from "../log/features.js";
import { damaged, type Snapshot } from "../log/snapshot.js";

export type DeltaType<Field = DeltaColumn> =
  | string
  | { readonly type: "array"; readonly elementType: DeltaType<Field>; readonly containsNull: boolean }
  | {
      readonly type: "map";
      readonly keyType: unknown;
      readonly valueType: DeltaType<Field>;
      readonly valueContainsNull: boolean;
    }
  | { readonly type: "struct"; readonly fields: readonly Field[] };

/** A field of `schemaString`. */
export interface LoggedField {
  readonly name: string;
  readonly type: DeltaType<LoggedField>;
  readonly nullable: boolean;
  readonly metadata?: Readonly<Record<string, unknown>>;
}

/** A column, or a field of a struct. */
export interface DeltaColumn {
  readonly name: string;
  /** The column's physical name, which is used in files, partition values and statistics. */
  readonly stored: string;
  /** Set if the column is found in files by this field id, rather than by name. */
  readonly id?: number;
  /** The field id that new files must have, with either kind of mapping. */
  readonly fieldId?: number;
  readonly type: DeltaType;
  readonly nullable: boolean;
  readonly isPartition?: true;
}

/** @throws `INPUT_CORRUPT` */
export function columnsOf(snapshot: Snapshot): readonly DeltaColumn[] {
  const [mapping, { schemaString, partitionColumns }] = [mappingOf(snapshot), snapshot.metadata!];
  try {
    const partitions = partitionColumns.map((name) => name.toLowerCase());
    const columns = (JSON.parse(schemaString).fields as LoggedField[]).map((field) =>
      columnOf(field, mapping),
    );
    return columns.map((column) =>
      partitions.includes(column.name.toLowerCase()) ? { ...column, isPartition: true } : column,
    );
  } catch (error) {
    throw damaged(`${snapshot.root}/${logFolder}`, `its schema cannot be read (${(error as Error).message})`);
  }
}

export function columnOf({ name, type, nullable, metadata }: LoggedField, mapping: string): DeltaColumn {
  const typeOf = (type: DeltaType<LoggedField>): DeltaType => {
    if (typeof type === "string") return type;
    if (type.type === "array") return { ...type, elementType: typeOf(type.elementType) };
    return type.type === "map"
      ? { ...type, valueType: typeOf(type.valueType) }
      : { ...type, fields: type.fields.map((field) => columnOf(field, mapping)) };
  };
  return {
    name,
    stored: (mapping !== "none" && (metadata?.["delta.columnMapping.physicalName"] as string)) || name,
    ...(mapping === "id" && { id: metadata?.["delta.columnMapping.id"] as number }),
    ...(mapping !== "none" && { fieldId: metadata?.["delta.columnMapping.id"] as number }),
    type: typeOf(type),
    nullable,
  };
}

/** Returns the column that a declared field is written to. */
export function columnOfField(field: ColumnSpec, isPartition: boolean): DeltaColumn {
  return { ...columnOf(loggedFieldOf(field)!, "none"), ...(isPartition && { isPartition }) };
}

/** For each Delta type, the declared field type that is written as that type. */
const writtenTypes: ReadonlyMap<string, ColumnSpec["type"]> = new Map([
  ["string", "string"],
  ["integer", "int32"],
  ["long", "bigint"],
  ["float", "float32"],
  ["double", "number"],
  ["boolean", "boolean"],
  ["binary", "bytes"],
  ["date", "date"],
  ["timestamp", "timestamp_us"],
]);
const readAlike: ReadonlyMap<string, string> = new Map([
  ["byte", "integer"],
  ["short", "integer"],
  ["timestamp_ntz", "timestamp"],
]);

/** Returns the declared type that reads all values of a scalar type, and `any` for others. */
export function scalarTypeOf(type: DeltaType): ColumnSpec["type"] {
  if (typeof type !== "string") return "any";
  return writtenTypes.get(readAlike.get(type) ?? type) ?? exactTypeOf(type) ?? "any";
}

/**
 * Returns the type that reads all values of a Delta type, without a `?`.
 * @param namesMaps whether a map with keys of text is a `mapOf`, which can also be written
 */
export function declarationOf(type: DeltaType, namesMaps = false): Omit<StoredPart, "name"> {
  if (typeof type === "string") return { type: scalarTypeOf(type) };
  const partOf = (name: string, part: DeltaType, isOptional: boolean): StoredPart =>
    storedPart(name, declarationOf(part, namesMaps), isOptional);
  if (type.type === "map")
    return namesMaps && type.keyType === "string"
      ? { type: "mapOf", parts: [partOf("", type.valueType, type.valueContainsNull)] }
      : { type: "any" };
  if (type.type === "array") return listOf(partOf("", type.elementType, type.containsNull));
  const parts = type.fields.map((field) => partOf(field.name, field.type, field.nullable));
  return parts.length === 0 ? { type: "any" } : { type: "struct", parts };
}

/** Converts a declared field to a field of a Delta schema; undefined for a type that Delta Lake lacks. */
export function loggedFieldOf(field: ColumnSpec, name: string = field.name): LoggedField | undefined {
  const type = loggedTypeOf(field);
  return type === undefined ? undefined : { name, type, nullable: field.isOptional, metadata: {} };
}

function loggedTypeOf(field: ColumnSpec): LoggedField["type"] | undefined {
  const [{ type }, nested] = [field, nestingOf(field)];
  if (nested?.kind === "list") {
    const elementType = loggedTypeOf(nested.item);
    if (elementType === undefined) return undefined;
    return nested.isMap
      ? { type: "map", keyType: "string", valueType: elementType, valueContainsNull: nested.item.isOptional }
      : { type: "array", elementType, containsNull: nested.item.isOptional };
  }
  if (nested?.kind === "struct") {
    const fields = nested.fields.map(([key, part]) => loggedFieldOf(part, key));
    return fields.every((part) => part !== undefined) ? { type: "struct", fields } : undefined;
  }
  return isDecimalType(type) ? type : [...writtenTypes].find(([, declared]) => declared === type)?.[0];
}

export function typeText(type: DeltaType<LoggedField>): string {
  if (typeof type === "string") return exactTypeOf(type) ?? type;
  if (type.type === "struct")
    return `struct<${type.fields.map((field) => `${field.name}: ${typeText(field.type)}`).join(", ")}>`;
  if (type.type === "array") return `array<${typeText(type.elementType)}>`;
  return `map<${typeText(type.keyType as DeltaType<LoggedField>)}, ${typeText(type.valueType)}>`;
}

export function hasVariant(type: DeltaType): boolean {
  if (typeof type === "string") return type === "variant";
  if (type.type === "struct") return type.fields.some((field) => hasVariant(field.type));
  return hasVariant(type.type === "array" ? type.elementType : type.valueType);
}

/** Returns whether each part of a field allows nulls, in an order that depends only on `typeText`. */
export function nullableParts({
  type,
  nullable,
}: Pick<LoggedField, "type" | "nullable">): readonly boolean[] {
  if (typeof type === "string") return [nullable];
  if (type.type === "map")
    return [nullable, ...nullableParts({ type: type.valueType, nullable: type.valueContainsNull })];
  const parts =
    type.type === "array" ? [{ type: type.elementType, nullable: type.containsNull }] : type.fields;
  return [nullable, ...parts.flatMap(nullableParts)];
}
