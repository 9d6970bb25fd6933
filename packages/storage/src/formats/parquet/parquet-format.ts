/** `parquet()`. */

import type { ParquetSpec } from "@fanfold/job";
import { FanfoldError } from "@fanfold/job";
import { tableBigintAdvice } from "../columns/table-rows.js";
import type { TableEncoder, TypedColumn } from "../columns/table-sink.js";
import { TableSink } from "../columns/table-sink.js";
import type { FormatReader, FormatWriter } from "../format.js";
import { describeParquet, parquetBatches } from "./parquet-records.js";
import { schemaOf } from "./parquet-schema.js";
export const parquetReader: FormatReader<ParquetSpec> = {
  read: (spec, input, { session, warn }) =>
    parquetBatches(spec, { ...input, keepsGoing: session.keepsGoing, reads: session.reads, warn }),
  look: (spec, { file, head }) => describeParquet(spec, file, head),
  bigintAdvice: tableBigintAdvice,
};

let library: typeof import("hyparquet-writer") | undefined;

export const parquetWriter: FormatWriter<ParquetSpec> = {
  async load() {
    library ??= await import("hyparquet-writer");
  },
  open: (spec, fileStem) => new TableSink(`${fileStem}.parquet`, spec, beginParquet),
};

function beginParquet(columns: readonly TypedColumn[], append: (bytes: Uint8Array) => void): TableEncoder {
  if (library === undefined) throw new FanfoldError("INTERNAL", "the Parquet library was not loaded");
  const bytes = new library.ByteWriter();
  const flush = (): void => {
    append(new Uint8Array(bytes.buffer, 0, bytes.index));
    bytes.index = 0;
  };
  const schema = [
    { name: "root", num_children: columns.length },
    ...columns.flatMap(({ name, type }) => schemaOf(name, type)),
  ];
  const [hasBooleans, hasDoubles] = [["BOOLEAN"], ["DOUBLE", "FLOAT"]].map((wanted) =>
    columns.map(({ name, type }) => schemaOf(name, type).some((part) => wanted.includes(part.type ?? ""))),
  ) as [boolean[], boolean[]];
  const output = Object.assign(bytes, { flush, finish: flush });
  const writer = new library.ParquetWriter({ writer: output, schema, createdBy: "fanfold" });
  return {
    write(values, rowGroupSize) {
      writer.write({
        columnData: columns.map(({ name }, index) => ({
          name,
          data: values[index]!,
          // Spark before 3.3 and StarRocks refuse booleans in RLE.
          ...(hasBooleans[index] ? { encoding: "PLAIN" as const } : {}),
          // Bounds leave NaN out, so Spark and DuckDB would skip the group in a search for it.
          statistics: !(hasDoubles[index] && hasNaN(values[index])),
        })),
        rowGroupSize,
      });
    },
    finish: () => void writer.finish(),
  };
}

function hasNaN(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return Number.isNaN(value);
  return (Array.isArray(value) ? value : Object.values(value)).some(hasNaN);
}
