/** Plain files, also in partition folders: every file that the inputs name counts. */
import type { ReaderSpec } from "@fanfold/job";
import { fileRecords, lookIntoFile } from "../formats/record-source.js";
import { listInputFiles } from "../input/input-files.js";
import { planSplits } from "../input/plan-splits.js";
import { isInStore } from "../stores/object-place.js";
import type { Table, TableInput } from "./table.js";

/** A worker lists the inputs again, so an estimate must not take long. */
const entriesMax = 2_000;
/** Stands for an input with more files, or in a store that the client need not be able to reach. */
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
  const isChosen = (): boolean => ++entries <= entriesMax;
  const files = await listInputFiles(inputs, { isChosen, warn: () => undefined }).catch(() => []);
  if (entries > entriesMax) return { bytes: largeBytes };
  return files.length === 0 ? {} : { bytes: files.reduce((total, { bytes }) => total + bytes, 0) };
}
