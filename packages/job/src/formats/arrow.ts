import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { ArrowSpec, Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { type ColumnRecord, columnSpecs, type NestedColumns } from "./schema.js";
import { writtenTypes } from "./written-types.js";

/** The options for writing Arrow files. Reading needs none, because the format and compression are detected. */
export interface ArrowOptions {
  /** The compression of the file. The default is `"none"`, which every program can read. */
  readonly compression?: "none" | "lz4" | "zstd";
  /** Writes the IPC stream format (`.arrows`) instead of the file format (`.arrow`, the same as Feather). Default `false`. */
  readonly stream?: boolean;
}

type AnyArrowOptions = ArrowOptions & { readonly fields?: NestedColumns; readonly types?: NestedColumns };

const arrowOptions: OptionNames<AnyArrowOptions> = {
  fields: ["columns", "schema"],
  types: [],
  compression: ["codec"],
  stream: [],
};

/**
 * Reads Arrow IPC files, streams and Feather files as objects by column name, splitting large files by record batch. With
 * `fields`, it reads only those columns and checks their types, as `parquet()` does; otherwise the type `T` is not
 * checked. Writes one row per pair or value, with the columns of `fields`, or else as `parquet()` does, also with `types`.
 *
 * Durations are read as strings, such as `PT1.5S`. The extension types `arrow.uuid`, `arrow.json` and `arrow.bool8`
 * give strings, parsed values and booleans. To get their stored values, declare them as `"bytes"`, `"string"` and
 * `"int32"`. Other extension types give their stored values.
 *
 * A stream, or a file that is compressed as a whole, is read by one task. A task holds the dictionaries and one record
 * batch with all its columns, declared or not. A stored batch can be up to 2 GiB. Union columns, big-endian files and
 * Feather version 1 are not supported.
 *
 * A stream with a named pandas index that is stored only as a range is read twice, because its rows must be counted
 * first.
 *
 * @throws `RECORD_MALFORMED` for a value that is not of its declared type, `VALUE_UNSUPPORTED` for a row that does not fit the columns;
 * `JOB_INVALID` for an invalid declaration or option.
 * @example
 * arrow({ fields: { customer: "bigint", day: "date", amount: "number?" }, compression: "zstd" })
 */
export function arrow<const F extends NestedColumns>(
  options: ArrowOptions & { readonly fields: F },
): Reader<ColumnRecord<F>> & Writer;
export function arrow(options: ArrowOptions & { readonly types: NestedColumns }): Writer;
export function arrow<T = Readonly<Record<string, unknown>>>(options?: ArrowOptions): Reader<T> & Writer;
export function arrow(options: AnyArrowOptions = {}): Reader<unknown> & Writer {
  checkOptions("arrow", options, arrowOptions);
  const { fields, compression = "none", stream = false } = options;
  if (!["none", "lz4", "zstd"].includes(compression))
    throw formatInvalid('arrow: compression must be "none", "lz4" or "zstd"');
  if (typeof stream !== "boolean") throw formatInvalid("arrow: stream must be true or false");
  const reader: ArrowSpec = {
    kind: "arrow",
    ...(fields === undefined ? {} : { fields: columnSpecs("arrow", fields) }),
  };
  const writer: ArrowSpec = {
    ...reader,
    ...writtenTypes("arrow", options),
    ...(compression === "none" ? {} : { compression }),
    ...(stream ? { isStream: true } : {}),
  };
  return { reader, writer };
}
