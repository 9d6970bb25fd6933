/** A table of plain files, possibly in partition folders. It consists of all files that the inputs name. */

import { fileRecords, lookIntoFile } from "@fanfold/formats";
import type { ReaderSpec } from "@fanfold/job";
import { sizeOfFiles } from "../input/input-files.js";
import { planSplits } from "../input/plan-splits.js";
import type { Table, TableInput } from "./table.js";

export function fileTable({ inputs, reader, where, columns, selection }: TableInput<ReaderSpec>): Table {
  return {
    statistics: (asksStores) => sizeOfFiles(inputs, asksStores),
    splits: (options) =>
      planSplits({ splitBytes: undefined, ...options, inputs, reader, where, columns, selection }),
    read: (request) => fileRecords(reader, request),
    describe: async ({ ranges: [first] }, request) =>
      first && (await lookIntoFile(reader, first, request)).written,
  };
}
