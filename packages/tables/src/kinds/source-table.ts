/** A user-defined source as a table. The source's own functions list and read it. */

import { MessageRecords, SourceRecords } from "@fanfold/formats";
import { type SourceSpec, takesScan, warnJob } from "@fanfold/job";
import { advanceSource } from "./source-positions.js";
import { splitsOfSource } from "./source-splits.js";
import type { Table, TableInput } from "./table.js";

export function sourceTable({ reader: source, cursor }: TableInput<SourceSpec>): Table {
  return {
    statistics: async () => ({}),
    async splits({ params, splitBytes, warn = warnJob }) {
      const context = { params, splitBytes, ...(source.messages && { warn }) };
      if (cursor === undefined) return await splitsOfSource(source, context);
      const { move, splits } = await advanceSource(source, cursor, context);
      cursor.move(move);
      return [...splits];
    },
    read(request) {
      if (source.messages) return new MessageRecords(source, request);
      const { params, columns, where } = request;
      return new SourceRecords(source, { params, ...(takesScan(source) && { columns, where }) });
    },
    describe: async () => undefined,
  };
}
