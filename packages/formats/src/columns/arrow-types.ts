/** Converts column types to those of Arrow, for Arrow files and for the footer of Parquet files. */
import { digitsOf, isExactTime } from "@fanfold/job";
import type { DataType, Field } from "@uwdata/flechette";
import type { ColumnType } from "./column-types.js";

export type ArrowLibrary = typeof import("@uwdata/flechette");

/** Marks text as JSON, with Arrow's canonical extension type. */
export function metadataOf({ kind }: ColumnType): Map<string, string> | undefined {
  return kind === "json"
    ? new Map([
        ["ARROW:extension:name", "arrow.json"],
        ["ARROW:extension:metadata", ""],
      ])
    : undefined;
}

/** Arrow's TimeUnit. */
const timeUnits = { timestamp: 1, timestamp_us: 2, timestamp_ns: 3 } as const;

/**
 * @param isStandIn Requests a substitute type with the same buffers, for types that Flechette cannot build:
 *   the null type inside a list or struct, and times finer than milliseconds. A vector, which it cannot build
 *   with nulls, becomes an ordinary list.
 */
export function arrowType(type: ColumnType, library: ArrowLibrary, isStandIn: boolean): DataType {
  if (isStandIn && isExactTime(type.kind)) return library.int64();
  const fieldOf = (name: string, part: ColumnType): Field =>
    library.field(name, arrowType(part, library, isStandIn), true, metadataOf(part));
  switch (type.kind) {
    case "string":
    case "json":
      return library.utf8();
    case "int32":
      return library.int32();
    case "float32":
      return library.float32();
    case "number":
      return library.float64();
    case "bigint":
      return library.int64();
    case "boolean":
      return library.bool();
    case "date":
      return library.dateDay();
    case "timestamp":
    case "timestamp_us":
    case "timestamp_ns":
      return library.timestamp(timeUnits[type.kind], type.isLocal ? null : "UTC");
    case "bytes":
      return library.binary();
    case "nothing":
      return isStandIn ? library.bool() : library.nullType();
    case "list":
      if (type.isMap && type.item.kind === "object")
        return library.map(
          library.field("key", library.utf8(), false),
          fieldOf("value", type.item.fields.get("value")!),
        );
      if (type.length !== undefined && !isStandIn)
        return library.fixedSizeList(fieldOf("item", type.item), type.length);
      return library.list(fieldOf("item", type.item));
    case "object":
      return library.struct([...type.fields].map(([name, inner]) => fieldOf(name, inner)));
    default: {
      const { precision, scale } = digitsOf(type.kind);
      return library.decimal128(precision, scale);
    }
  }
}
