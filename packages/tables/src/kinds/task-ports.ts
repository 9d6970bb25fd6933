/** Creates the reader and the writers of a task that works on real files. */

import {
  beginWarnings,
  createSinkFactory,
  infersHeader,
  infersTypes,
  readListedFile,
} from "@fanfold/formats";
import {
  type InputSpec,
  type ScanRequest,
  type Split,
  type TableKind,
  textLines,
  type WriterSpec,
} from "@fanfold/job";
import type { InternalWriterSpec, RecordSource, SinkFactory } from "@fanfold/records";
import { keepingRun } from "@fanfold/stores";
import { givenRecordsAt } from "./given-records.js";
import { createRecordSource } from "./known-tables.js";
import { sampledSource } from "./sampled-source.js";
import { codeOf, type TableCode } from "./table-code.js";

interface FileTask {
  readonly program:
    | { readonly kind: "map"; readonly reader: InputSpec; readonly scan?: ScanRequest }
    | { readonly kind: "reduce" };
  readonly params: unknown;
  readonly split?: Split | undefined;
  readonly skipBadRecords?: number | undefined;
  readonly skipBadFiles?: number | undefined;
}

/** A row may hold the promise, to be awaited after the run. */
const read: typeof readListedFile = (file) => keepingRun(readListedFile(file));

/** Lets `readInputFile`, of which a job's bundle has its own copy, use the stores of this process. */
export function provideInputFiles(): void {
  // Always the same function, because incremental runs take a changed global for the work of user code.
  Reflect.set(globalThis, Symbol.for("fanfold.readInputFile"), read);
}

/** @param sampleBytes set if only so much of the split is read */
export function taskPorts(
  { program, params, split, skipBadRecords = 0, skipBadFiles = 0 }: FileTask,
  sampleBytes?: number,
): { readonly source: RecordSource; readonly sinks: SinkFactory } {
  beginWarnings();
  provideInputFiles();
  const { reader, scan } = program.kind === "map" ? program : { ...textLines(), scan: {} };
  const sinks = createSinkFactory();
  let placing: TableCode | undefined;
  const skipsMalformed = skipBadRecords > 0;
  // With `--skip-bad-records`, do not pass the filter to the reader, because all bad records must be read,
  // counted and saved.
  const request = {
    ...scan,
    ...(skipsMalformed && { where: undefined }),
    skipsMalformed,
    skipsBadFiles: skipBadFiles > 0,
    params,
  };
  return {
    source:
      givenRecordsAt(split?.ranges[0]?.path) ??
      (sampleBytes === undefined
        ? createRecordSource(reader, request)
        : sampledSource(reader, request, sampleBytes)),
    sinks: {
      ...sinks,
      load(writers) {
        const kind = writers.map(placingKindOf).find(Boolean);
        if (kind === undefined) return sinks.load?.(writers);
        return Promise.all([codeOf(kind), sinks.load?.(writers)]).then(([code]) => {
          placing = code;
        });
      },
      writeEmpty: (writer, ...rest) =>
        placingKindOf(writer) ? undefined : sinks.writeEmpty?.(writer, ...rest),
      open: (writer, fileStem, memory) =>
        placingKindOf(writer)
          ? placing!.sink!(writer as WriterSpec, fileStem, memory)
          : sinks.open(
              infersHeader(writer) || infersTypes(writer)
                ? Object.assign({ notesSchema: true }, writer)
                : writer,
              fileStem,
              memory,
            ),
    },
  };
}

/** Returns the kind of a table that has a `sink`. Without a description, as in a trial, the rows go to a plain file. */
function placingKindOf(writer: InternalWriterSpec): TableKind | undefined {
  const table = "table" in writer ? writer.table : undefined;
  return table?.description !== undefined && table.upsert === undefined ? table : undefined;
}
