import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { Reader } from "./format.js";
import { type ColumnRecord, columnSpecs, type NestedColumns } from "./schema.js";

const avroOptions: OptionNames<{ readonly fields?: NestedColumns }> = { fields: ["columns", "schema"] };

/**
 * Reads Avro container files as objects by field name, splitting large files by block. Each file is read with its own schema. With
 * `fields`, it reads only those columns and checks their types, as `parquet()` does; otherwise the type `T` is not checked.
 *
 * @throws `RECORD_MALFORMED` for a value that is not of its declared type; `JOB_INVALID` for an invalid declaration
 * @example
 * avro({ fields: { customer: "bigint", day: "date", amount: "number?" } })
 */
export function avro<const F extends NestedColumns>(options: { readonly fields: F }): Reader<ColumnRecord<F>>;
export function avro<T = Readonly<Record<string, unknown>>>(): Reader<T>;
export function avro(options: { readonly fields?: NestedColumns } = {}): Reader<unknown> {
  checkOptions("avro", options, avroOptions);
  const { fields } = options;
  return {
    reader: { kind: "avro", ...(fields === undefined ? {} : { fields: columnSpecs("avro", fields) }) },
  };
}
