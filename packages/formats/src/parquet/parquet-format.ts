/** The reader and writer of `parquet()`. */

import type { ParquetSpec } from "@fanfold/job";
import { tableBigintAdvice } from "../columns/table-rows.js";
import { TableSink } from "../columns/table-sink.js";
import type { FormatReader, FormatWriter } from "../format.js";
import { ParquetEncoder } from "./parquet-encoder.js";
import { loadThriftWriters } from "./parquet-library.js";
import { describeParquet, parquetBatches } from "./parquet-records.js";

export const parquetReader: FormatReader<ParquetSpec> = {
  read: (spec, input, { session, where, warn }) =>
    parquetBatches(spec, {
      ...input,
      skipsMalformed: session.skipsMalformed,
      reads: session.reads,
      where,
      warn,
    }),
  look: (spec, input, { where }) => describeParquet(spec, { ...input, where }),
  bigintAdvice: tableBigintAdvice,
};

export const parquetWriter: FormatWriter<ParquetSpec> = {
  load: loadThriftWriters,
  open: (spec, fileStem) =>
    new TableSink(`${fileStem}.parquet`, spec, (columns, append) => new ParquetEncoder(columns, append)),
};
