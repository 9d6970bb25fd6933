/** Builds the schema of a Parquet output file. */

import { type ColumnSpec, type DecimalType, digitsOf, isDecimalType } from "@fanfold/job";
import type { SchemaElement } from "hyparquet";
import { int64DigitsMax } from "../columns/buffer-kinds.js";
import type { ColumnType } from "../columns/column-types.js";
import { unfit } from "../columns/column-types.js";

const schemaElements: Readonly<
  Record<Exclude<ColumnType["kind"], "list" | "object" | DecimalType>, Partial<SchemaElement>>
> = {
  string: { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } },
  json: { type: "BYTE_ARRAY", converted_type: "JSON", logical_type: { type: "JSON" } },
  int32: { type: "INT32" },
  float32: { type: "FLOAT" },
  number: { type: "DOUBLE" },
  bigint: { type: "INT64" },
  boolean: { type: "BOOLEAN" },
  date: { type: "INT32", converted_type: "DATE", logical_type: { type: "DATE" } },
  timestamp: {
    type: "INT64",
    converted_type: "TIMESTAMP_MILLIS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MILLIS" },
  },
  timestamp_us: {
    type: "INT64",
    converted_type: "TIMESTAMP_MICROS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MICROS" },
  },
  timestamp_ns: { type: "INT64", logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "NANOS" } },
  bytes: { type: "BYTE_ARRAY" },
  // The null type, for a column without values. With any other type, readers would convert the values of
  // other files to it.
  nothing: { type: "INT32", logical_type: { type: "NULL" } },
};

/** Returns the schema elements of a column and all its nested parts. The structs in `declared` may have required fields. */
export function schemaOf(name: string, type: ColumnType, declared?: ColumnSpec): SchemaElement[] {
  const nested = declared?.nested;
  const item = nested?.kind === "list" ? nested.item : undefined;
  const optional = { name, repetition_type: "OPTIONAL" } as const;
  if (type.kind === "list" && type.isMap && type.item.kind === "object") {
    return [
      { ...optional, num_children: 1, converted_type: "MAP", logical_type: { type: "MAP" } },
      { name: "key_value", repetition_type: "REPEATED", num_children: 2 },
      { name: "key", repetition_type: "REQUIRED", ...schemaElements.string },
      ...schemaOf("value", type.item.fields.get("value")!, item),
    ];
  }
  if (type.kind === "list") {
    return [
      { ...optional, num_children: 1, converted_type: "LIST", logical_type: { type: "LIST" } },
      { name: "list", repetition_type: "REPEATED", num_children: 1 },
      ...schemaOf("element", type.item, item),
    ];
  }
  if (type.kind === "object") {
    if (type.fields.size === 0)
      throw unfit(name, "has only objects without fields, which Parquet cannot store");
    const parts = new Map(nested?.kind === "struct" ? nested.fields : []);
    const fields = [...type.fields].flatMap(([field, inner]) => {
      const elements = schemaOf(field, inner, parts.get(field));
      if (parts.get(field)?.isOptional === false) elements[0]!.repetition_type = "REQUIRED";
      return elements;
    });
    return [{ ...optional, num_children: type.fields.size }, ...fields];
  }
  const element = isDecimalType(type.kind) ? decimalElement(type.kind) : schemaElements[type.kind];
  return [{ ...optional, ...(type.isLocal ? withoutZone(element) : element) }];
}

/** The converted type of a timestamp would say that it is in UTC. */
export function withoutZone<E extends Partial<SchemaElement>>({ converted_type: _, ...element }: E): E {
  return { ...element, logical_type: { ...element.logical_type, isAdjustedToUTC: false } } as E;
}

function decimalElement(kind: DecimalType): Partial<SchemaElement> {
  const digits = digitsOf(kind);
  const type = digits.precision > int64DigitsMax ? "BYTE_ARRAY" : "INT64";
  return { type, converted_type: "DECIMAL", ...digits, logical_type: { type: "DECIMAL", ...digits } };
}
