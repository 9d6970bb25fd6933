/** Chooses the implementation of a table for reading. It recognizes and measures a table with a log without loading the code of its kind. */

import type { RecordSourceLimits } from "@fanfold/formats";
import type { InputSpec, OutputOptions, TableKind } from "@fanfold/job";
import type { RecordSource } from "@fanfold/records";
import { filesIn } from "@fanfold/stores";
import { earlyLogs } from "../input/early-listings.js";
import { sizeOfFiles } from "../input/input-files.js";
import { fileTable } from "./file-table.js";
import { sourceTable } from "./source-table.js";
import { stagedTable } from "./staged-source.js";
import type { Table, TableInput } from "./table.js";
import { codeOf } from "./table-code.js";

interface KnownKind {
  /** Whether a path names such a table. It is asked of every input whose reader is guessed. */
  isAt(path: string): Promise<boolean> | boolean;
  /** Estimates the size of an input on the client. */
  readonly statistics?: (
    input: TableInput,
    asksStores: boolean | undefined,
  ) => ReturnType<Table["statistics"]>;
}

const kinds: Readonly<Record<TableKind["kind"], KnownKind>> = {
  iceberg: {
    isAt: (path) => /(?:^|[/\\])v?\d+(?:-[\w-]+)?(?:\.gz)?\.metadata\.json(?:\.gz)?$/.test(path),
  },
  delta: {
    async isAt(path) {
      const folder = `${path.replace(/\/$/, "")}/_delta_log`;
      // Ignore errors, because an object store may refuse to list a path below the name of a file.
      const log = earlyLogs.get(folder) ?? (await filesIn(folder).catch(() => undefined));
      if (log !== undefined) earlyLogs.keep(folder, log);
      return [...(log?.keys() ?? [])].some((name) => /^\d{20}\./.test(name));
    },
    // All files in the folder include those of earlier versions, but that avoids replaying the log.
    statistics: ({ inputs }, asksStores) => sizeOfFiles(inputs, asksStores),
  },
};

/** Returns the kind of the table at a path; undefined for plain files. */
export async function kindAt(path: string): Promise<TableKind["kind"] | undefined> {
  for (const [kind, { isAt }] of Object.entries(kinds)) {
    const found = isAt(path);
    if (found !== false && (await found)) return kind as TableKind["kind"];
  }
  return undefined;
}

export function tableOf(input: TableInput): Table {
  const { reader } = input;
  if (reader.kind === "source")
    return reader.file === undefined ? sourceTable({ ...input, reader }) : stagedTable(reader);
  const { table } = reader;
  if (table === undefined) return fileTable({ ...input, reader });
  const loaded = async (): Promise<Omit<Table, "statistics">> => (await codeOf(table)).table(input);
  return {
    statistics: async (asksStores) => (await kinds[table.kind].statistics?.(input, asksStores)) ?? {},
    splits: async (options) => (await loaded()).splits(options),
    read: (request) => ({
      async *batches(split, memory) {
        yield* (await loaded()).read(request).batches(split, memory);
      },
    }),
    describe: async (split, request) => (await loaded()).describe(split, request),
  };
}

/** Returns why the existing tables of a job would refuse it, as far as this machine can read them. It changes nothing. */
export async function misfitsOf(out: string, options: OutputOptions): Promise<string[]> {
  const found = (options.tables ?? []).map(async (table) =>
    table.writer.table ? (await codeOf(table.writer.table)).misfits(out, table, options) : [],
  );
  return (await Promise.all(found)).flat();
}

/**
 * Reads the splits of a table.
 *
 * @example
 * for await (const batch of createRecordSource(textLines().reader).batches(split)) use(batch.records);
 */
export function createRecordSource(reader: InputSpec, request: RecordSourceLimits = {}): RecordSource {
  return tableOf({ inputs: [], reader }).read(request);
}
