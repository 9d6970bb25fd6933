/** A table of plain files, possibly in partition folders. It consists of all files that the inputs name. */

import { fileRecords, lookIntoFile } from "@fanfold/formats";
import type { ReaderSpec } from "@fanfold/job";
import { isInStore } from "@fanfold/stores";
import { listInputFiles } from "../input/input-files.js";
import { planSplits } from "../input/plan-splits.js";
import type { Table, TableInput } from "./table.js";

/**
 * The number of folder entries after which the estimate of an input's size stops. It must be quick, because a
 * worker lists the inputs again.
 */
const entriesMax = 2_000;
/**
 * The assumed size of an input that has more entries, or that is in a store, which the client may be unable
 * to reach.
 */
const largeBytes = 2 ** 32;

export function fileTable({ inputs, reader, where }: TableInput<ReaderSpec>): Table {
  return {
    statistics: () => sizeOfFiles(inputs),
    splits: (options) => planSplits({ splitBytes: undefined, ...options, inputs, reader, where }),
    read: (request) => fileRecords(reader, request),
    describe: async ({ ranges: [first] }, request) =>
      first && (await lookIntoFile(reader, first, request)).written,
  };
}

export async function sizeOfFiles(inputs: readonly string[]): ReturnType<Table["statistics"]> {
  if (inputs.some(isInStore)) return { bytes: largeBytes };
  let entries = 0;
  const isChosen = (): boolean => {
    if (++entries > entriesMax) throw new Error("too many entries");
    return true;
  };
  const files = await listInputFiles(inputs, { isChosen, warn: () => undefined }).catch(() => []);
  if (entries > entriesMax) return { bytes: largeBytes };
  return files.length === 0 ? {} : { bytes: files.reduce((total, { bytes }) => total + bytes, 0) };
}
