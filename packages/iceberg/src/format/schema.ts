/** The types of an Iceberg table, and the declared fields that correspond to them. */
import { listOf, type StoredPart, storedPart } from "@fanfold/formats";
import { type ColumnSpec, exactTypeOf } from "@fanfold/job";

export interface Field {
  readonly id: number;
  readonly name: string;
  readonly required: boolean;
  readonly type: Type;
  /** The value in rows that were written before the field was added. */
  readonly "initial-default"?: unknown;
  readonly "write-default"?: unknown;
}

export type Type =
  | string
  | { readonly type: "struct"; readonly fields: readonly Field[] }
  | {
      readonly type: "list";
      readonly "element-id": number;
      readonly element: Type;
      readonly "element-required": boolean;
    }
  | {
      readonly type: "map";
      readonly "key-id": number;
      readonly key: Type;
      readonly "value-id": number;
      readonly value: Type;
      readonly "value-required": boolean;
    };

/** The declared type that holds all values of each type. A new table gets the first type that a declared one has here. */
export const declaredTypes: ReadonlyMap<string, ColumnSpec["type"]> = new Map([
  ["boolean", "boolean"],
  ["int", "int32"],
  ["long", "bigint"],
  ["float", "float32"],
  ["double", "number"],
  ["date", "date"],
  ["timestamptz", "timestamp_us"],
  ["timestamp", "timestamp_us"],
  ["timestamptz_ns", "timestamp_ns"],
  ["timestamp_ns", "timestamp_ns"],
  ["string", "string"],
  ["uuid", "string"],
  ["time", "string"],
  ["binary", "bytes"],
  ["fixed", "bytes"],
]);

/** Returns a type without its parameters, such as `decimal`. */
export function kindOf(type: Type): string {
  return typeof type === "string" ? /^\w*/.exec(type)![0] : type.type;
}

/** Returns `any` for a nested type, and for one that Fanfold does not know. */
export function scalarTypeOf(type: Type): ColumnSpec["type"] {
  if (typeof type !== "string") return "any";
  return declaredTypes.get(kindOf(type)) ?? exactTypeOf(type.replaceAll(" ", "")) ?? "any";
}

/** Returns the fields of a struct, the element of a list, or the key and value of a map. */
export function partsOf(type: Type): readonly Field[] {
  if (typeof type === "string") return [];
  if (type.type === "struct") return type.fields;
  if (type.type === "list")
    return [
      { id: type["element-id"], name: "element", required: type["element-required"], type: type.element },
    ];
  return [
    { id: type["key-id"], name: "key", required: true, type: type.key },
    { id: type["value-id"], name: "value", required: type["value-required"], type: type.value },
  ];
}

export function allFields(fields: readonly Field[]): readonly Field[] {
  return fields.flatMap((field) => [field, ...allFields(partsOf(field.type))]);
}

/** Returns a field with the structs around it, outermost first; undefined if it is missing, or in a list or map. */
export function pathTo(fields: readonly Field[], id: number | undefined): readonly Field[] | undefined {
  for (const field of fields) {
    if (field.id === id) return [field];
    const inner = kindOf(field.type) === "struct" ? pathTo(partsOf(field.type), id) : undefined;
    if (inner !== undefined) return [field, ...inner];
  }
  return undefined;
}

/** Returns the value at a path of names in a row; null if it or a struct around it is missing. */
export function valueAtPath(row: unknown, names: readonly string[]): unknown {
  let value = row;
  for (const name of names) value = (value as Record<string, unknown> | null | undefined)?.[name];
  return value ?? null;
}

/** Returns the type that reads all values of a type, without a `?`. */
export function declarationOf(type: Type): Omit<StoredPart, "name"> {
  if (typeof type === "string") return { type: scalarTypeOf(type) };
  const partOf = (part: Field, name = ""): StoredPart =>
    storedPart(name, declarationOf(part.type), !part.required);
  const parts = partsOf(type);
  if (type.type === "list") return listOf(partOf(parts[0]!));
  if (type.type === "map") return { type: "mapOf", parts: [partOf(parts[1]!)] };
  return parts.length === 0
    ? { type: "any" }
    : { type: "struct", parts: parts.map((part) => partOf(part, part.name)) };
}

export function typeText(type: Type): string {
  if (typeof type === "string") return type;
  const parts = partsOf(type).map(
    (part) => (type.type === "struct" ? `${part.name}: ` : "") + typeText(part.type),
  );
  return `${type.type}<${parts.join(", ")}>`;
}
