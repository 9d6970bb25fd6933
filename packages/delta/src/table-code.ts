/** Implements `delta()`. A task that only reads does not load the code for commits and merges. */
import { areFolderNames } from "@fanfold/job";
import { type TableCode, tableRoot } from "@fanfold/tables";
import type { DeltaInput } from "./read/delta-listing.js";

export const tableCode: TableCode = {
  table(given) {
    const input = given as DeltaInput;
    const { reader, cursor } = input;
    return {
      async splits(options) {
        if (cursor)
          return await (await import("./read/appended-files.js")).appendedSplits(input, cursor, options);
        const { deltaSplits, readableSnapshot } = await import("./read/delta-listing.js");
        return deltaSplits(await readableSnapshot(input), input, options);
      },
      read: (request) => ({
        async *batches(split, memory) {
          yield* (await import("./read/delta-records.js")).deltaBatches(reader, split, {
            ...request,
            memory,
          });
        },
      }),
      describe: async (split, request) =>
        (await import("./read/delta-records.js")).describeSplit(reader, split, request),
    };
  },

  async schema(given) {
    const input = given as DeltaInput;
    const { deltaSplits, readableSnapshot } = await import("./read/delta-listing.js");
    const { columnsOf, declarationOf } = await import("./schema/delta-schema.js");
    const snapshot = await readableSnapshot(input);
    const splits = await deltaSplits(snapshot, input, { splitBytes: Number.MAX_SAFE_INTEGER });
    const columns = columnsOf(snapshot);
    const partitionBy = snapshot.metadata!.partitionColumns.flatMap(
      (partition) => columns.find(({ name }) => name.toLowerCase() === partition.toLowerCase())?.name ?? [],
    );
    return {
      columns: columns.map(({ name, type, nullable }) => ({
        name,
        isOptional: nullable,
        declaration: declarationOf(type),
        withMaps: declarationOf(type, true),
      })),
      ...(areFolderNames(partitionBy) && { partitionBy }),
      splits,
    };
  },

  misfits: async (...given) => (await import("./commit/table-misfits.js")).tableMisfits(...given),

  async hasCommit(out, { name }, jobId) {
    const [{ Snapshot }, { transactionOf }] = await Promise.all([
      import("./log/snapshot.js"),
      import("./log/table-jobs.js"),
    ]);
    return (await Snapshot.of(tableRoot(out, name))).hasTransaction(transactionOf(jobId));
  },

  output: async (...given) => new (await import("./commit/delta-output.js")).DeltaOutput(...given),

  merged: async (...given) => (await import("./merge/merged-table.js")).tableOfTask(...given),
};
