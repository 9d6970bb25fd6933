/** The reader of `arrow()`: Arrow IPC files (also called Feather) and streams. */
import type { ArrowSpec } from "@fanfold/job";
import { tableBigintAdvice } from "../columns/table-rows.js";
import { TableSink } from "../columns/table-sink.js";
import type { FormatReader, FormatWriter } from "../format.js";
import { beginningOf } from "../open-input.js";
import { ArrowEncoder } from "./arrow-encoder.js";
import { arrowLibrary } from "./arrow-library.js";
import { arrowBatches, describeArrow } from "./arrow-records.js";
import { fileStart, isArrowFile } from "./ipc-messages.js";

export const arrowReader: FormatReader<ArrowSpec> = {
  read: arrowBatches,
  look: describeArrow,
  // A stream cannot be split, because it has no index of its batches.
  cuts: async (_, file, wanted) => (isArrowFile(await beginningOf(file, fileStart.length)) ? wanted : []),
  bigintAdvice: tableBigintAdvice,
};

export const arrowWriter: FormatWriter<ArrowSpec> = {
  load: async () => void (await arrowLibrary()),
  open: (spec, fileStem, memory) =>
    new TableSink(`${fileStem}.${spec.isStream ? "arrows" : "arrow"}`, spec, {
      begin: (columns, append) => new ArrowEncoder(spec, columns, append),
      memory,
    }),
};
