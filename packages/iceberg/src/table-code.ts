/** Implements `iceberg()`. */
import { FanfoldError } from "@fanfold/job";
import type { TableCode } from "@fanfold/tables";
import { Catalog } from "./catalog/catalog.js";
import { appendedSplits } from "./read/appended-files.js";
import { icebergSplits, liveFilesOf } from "./read/iceberg-listing.js";
import { describeSplit, icebergBatches } from "./read/iceberg-records.js";
import { type IcebergInput, loggedColumnOf, openVersion } from "./read/table-version.js";
import { IcebergOutput } from "./write/iceberg-output.js";
import { tableOfTask } from "./write/merged-table.js";
import { TableSink } from "./write/table-sink.js";
import { hasCommit } from "./write/table-target.js";

export const tableCode: TableCode = {
  table(given) {
    const input = given as IcebergInput;
    const { reader, cursor } = input;
    return {
      async splits(options) {
        if (cursor) return await appendedSplits(input, cursor, options);
        const version = await openVersion(input);
        return await icebergSplits(version, input, options, await liveFilesOf(version));
      },
      read: (request) => ({
        batches: (split, memory) => icebergBatches(reader, split, { ...request, memory }),
      }),
      describe: (split, request) => describeSplit(reader, split, request),
    };
  },

  async schema(given, withSplits) {
    const input = given as IcebergInput;
    const version = await openVersion(input);
    const options = { splitBytes: Number.MAX_SAFE_INTEGER };
    const splits = withSplits ? await icebergSplits(version, input, options, await liveFilesOf(version)) : [];
    return { columns: version.columns.map(loggedColumnOf), splits };
  },

  async misfits(out, table, { force = false, ...options }) {
    try {
      await new IcebergOutput(table, { ...options, out, force }).check();
      return [];
    } catch (error) {
      if (!(error instanceof FanfoldError)) throw error;
      return ["OUTPUT_EXISTS", "JOB_INVALID"].includes(error.code) ? [error.message] : [];
    }
  },

  async hasCommit(_out, { writer }, jobId) {
    const table = await Catalog.current().load(writer.table!.name!);
    return table !== undefined && hasCommit(table, jobId);
  },

  output: async (table, destination) => new IcebergOutput(table, destination),

  merged: tableOfTask,

  sink: (writer, fileStem, memory) => new TableSink(writer, fileStem, memory),
};
