/** The reader and writer of `fixedRecords()`, and the writer of Fanfold's own record files. */

import type { FormatReader, FormatWriter, ReaderOf, WriterOf } from "../format.js";
import { FixedRecordsSink, fixedRecordBatches } from "./fixed-records.js";
import { RecordFileSink } from "./record-file.js";
export const fixedRecordsReader: FormatReader<ReaderOf<"fixedRecords">> = {
  read: (spec, input) => fixedRecordBatches(spec, input),
};

export const fixedRecordsWriter: FormatWriter<WriterOf<"fixedRecords">> = {
  open: ({ bytes }, fileStem) => new FixedRecordsSink(`${fileStem}.bin`, bytes),
};

export const recordsWriter: FormatWriter<{ readonly kind: "records" }> = {
  open: (_, fileStem) => new RecordFileSink(`${fileStem}.records`),
};
