/** The reader and the writers of a task that works on real files. */
import type { AttemptOptions, AttemptPorts } from "@fanfold/dataflow";
import { textLines } from "@fanfold/job";
import { infersHeader, infersTypes } from "./columns/table-schema.js";
import { beginWarnings } from "./reader-warning.js";
import { createRecordSource } from "./record-source.js";
import { createSinkFactory } from "./sink-factory.js";

export function taskPorts({ program, params, skipBadRecords = 0 }: AttemptOptions): AttemptPorts {
  beginWarnings();
  const { reader, reads } = program.kind === "map" ? program : { ...textLines(), reads: undefined };
  const sinks = createSinkFactory();
  return {
    source: createRecordSource(reader, { keepsGoing: skipBadRecords > 0, params, reads }),
    sinks: {
      ...sinks,
      open: (writer, fileStem) =>
        sinks.open(
          infersHeader(writer) || infersTypes(writer) ? Object.assign({ notesSchema: true }, writer) : writer,
          fileStem,
        ),
    },
  };
}
