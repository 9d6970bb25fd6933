import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { ParquetSpec, Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { type ColumnRecord, columnSpecs, type NestedColumns } from "./schema.js";
import { writtenTypes } from "./written-types.js";

export interface ParquetOptions<F extends NestedColumns> {
  /** Reading: the columns to read; other columns are skipped. Writing: the columns of the file. */
  readonly fields: F;
}

// `compression` has overloads of its own, so that code that chooses between `arrow` and `parquet` can call the result.
type AnyOptions = Partial<
  ParquetOptions<NestedColumns> & { readonly compression: "zstd"; readonly types: NestedColumns }
>;

const parquetOptions: OptionNames<AnyOptions> = {
  fields: ["columns", "schema"],
  types: [],
  compression: ["codec"],
};

/**
 * Reads Parquet rows as objects by column name, splitting large files by row group. With `fields`, it reads only those
 * columns and checks their types; otherwise the type `T` is not checked. Writes one row per pair or value, with the
 * columns of `fields`, or else those of the first rows, with the types that a pipeline's plan knows. `types`
 * declares the types of some written columns, and keeps the others. Pages are
 * compressed with Snappy, or with zstd if `compression` says so.
 *
 * @throws `RECORD_MALFORMED` for a value that is not of its declared type, `VALUE_UNSUPPORTED` for a row that
 *   does not fit the columns; `JOB_INVALID` for an invalid declaration.
 * @example
 * parquet({ fields: { customer: "bigint", day: "date", amount: "number?" } })
 */
export function parquet<const F extends NestedColumns>(
  options: ParquetOptions<F>,
): Reader<ColumnRecord<F>> & Writer;
export function parquet<const F extends NestedColumns>(
  options: ParquetOptions<F> & { readonly compression: "zstd" },
): Reader<ColumnRecord<F>> & Writer;
export function parquet<T = Readonly<Record<string, unknown>>>(options: {
  readonly compression: "zstd";
}): Reader<T> & Writer;
export function parquet(options: { readonly types: NestedColumns; readonly compression?: "zstd" }): Writer;
export function parquet<T = Readonly<Record<string, unknown>>>(): Reader<T> & Writer;
export function parquet(options: AnyOptions = {}): Reader<unknown> & Writer {
  const { fields, compression } = options;
  if (![undefined, "zstd", "snappy"].includes(compression))
    throw formatInvalid('parquet: compression must be "zstd", or left out for Snappy');
  checkOptions("parquet", options, parquetOptions);
  const spec: ParquetSpec =
    fields === undefined ? { kind: "parquet" } : { kind: "parquet", fields: columnSpecs("parquet", fields) };
  return {
    reader: spec,
    writer: { ...spec, ...writtenTypes("parquet", options), ...(compression === "zstd" && { compression }) },
  };
}
