/**
 * Turns one version of a Delta table into splits: ordinary ranges of Parquet files, with their partition
 * values and deletion vectors.
 */

import { unsupported } from "@fanfold/formats";
import { FanfoldError, type ParquetSpec, type ReaderSpec, type Split, warnJob } from "@fanfold/job";
import { inTurns, isWithin, type Steps } from "@fanfold/stores";
import {
  checkFileCount,
  declaredAmong,
  earlyLogs,
  type PlannedFile,
  type SplitOptions,
  sortByBytes,
  splitsOfFiles,
  type TableInput,
} from "@fanfold/tables";
import { type AddAction, logFolder } from "../log/actions.js";
import { lacksToRead } from "../log/features.js";
import { damaged, locationOf, Snapshot } from "../log/snapshot.js";
import { columnsOf, type DeltaColumn } from "../schema/delta-schema.js";
import { partitionValue } from "../schema/partition-values.js";
import { inUtc } from "../schema/partition-zones.js";
import { located } from "./deletion-vector.js";
import type { FileDetails } from "./delta-records.js";
import { fileMayMatch } from "./file-choice.js";

export type DeltaInput = TableInput<ParquetSpec & ReaderSpec>;

/** @throws `INPUT_NOT_FOUND`, `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `INPUT_UNREADABLE`; `USAGE` unless there is one input */
export async function readableSnapshot({ inputs, reader }: DeltaInput): Promise<Snapshot> {
  if (inputs.length !== 1)
    throw new FanfoldError(
      "USAGE",
      `delta() reads one table, given by its folder, but it got ${inputs.length} paths.`,
    );
  if (/^https?:/.test(inputs[0]!))
    throw unsupported(
      inputs[0]!,
      "is on a web server, which cannot list the log of a Delta table; use its path in an object store, or a copy",
    );
  const version = reader.table?.version;
  // A given version may be newer than the guess.
  const log =
    version === undefined ? earlyLogs.get(`${inputs[0]!.replace(/\/$/, "")}/${logFolder}`) : undefined;
  const snapshot = await Snapshot.of(inputs[0]!, version, { log });
  const { root } = snapshot;
  if (snapshot.version < 0) {
    const message = `${root} is not a Delta table: it has no commits in ${logFolder}/. Give the table's own folder, or read plain files with parquet().`;
    throw new FanfoldError("INPUT_NOT_FOUND", message, { details: { path: root } });
  }
  const lacking = lacksToRead(snapshot);
  if (lacking !== undefined)
    throw unsupported(root, `is a Delta table with ${lacking}, which Fanfold cannot read`);
  return snapshot;
}

/**
 * Returns the splits of a table version, or of some files. They do not name the version, so the splits of unchanged files stay
 * the same from one version to the next.
 */
export async function deltaSplits(
  snapshot: Snapshot,
  { reader, where = [] }: DeltaInput,
  options: SplitOptions,
  actions: Iterable<AddAction> = snapshot.files.values(),
): Promise<Split[]> {
  const around = options.excludes?.find((out) => isWithin(snapshot.root, out));
  if (around !== undefined)
    throw new FanfoldError(
      "USAGE",
      `the input ${snapshot.root} is in the output folder ${around}; a job cannot read what it writes`,
    );
  const all = columnsOf(snapshot);
  const { warn = warnJob } = options;
  const declared = declaredAmong(reader.fields ?? [], all, { kind: "Delta", path: snapshot.root, warn });
  const columns = reader.fields === undefined ? all : [...new Set(declared.map(({ column }) => column))];
  const adjust = inUtc(snapshot, columns, { timeZone: reader.table?.timeZone, warn });
  const isWanted = (file: AddAction): boolean => fileMayMatch(file, declared, where);
  const files = await inTurns(plannedFiles({ root: snapshot.root, actions }, columns, { adjust, isWanted }));
  const data = Buffer.from(JSON.stringify(columns));
  return (await splitsOfFiles(files, { splitBytes: undefined, ...options, reader })).map((split) => ({
    ...split,
    data,
  }));
}

function* plannedFiles(
  { root, actions }: { readonly root: string; readonly actions: Iterable<AddAction> },
  columns: readonly DeltaColumn[],
  { adjust, isWanted }: { adjust(file: AddAction): AddAction; isWanted(file: AddAction): boolean },
): Steps<PlannedFile[]> {
  const partitions = columns.filter(({ isPartition }) => isPartition);
  const planned = ({
    path,
    size,
    modificationTime,
    partitionValues,
    deletionVector,
  }: AddAction): PlannedFile => {
    // Report an invalid value now, rather than in a task.
    for (const column of partitions) partitionValue(column, partitionValues[column.stored]);
    const details: FileDetails = {
      ...(partitions.length > 0 && {
        partition: Object.fromEntries(
          partitions.map(({ stored }) => [stored, partitionValues[stored] ?? null]),
        ),
      }),
      ...(deletionVector && { deleted: located(root, deletionVector) }),
    };
    const modifiedMs = Number(modificationTime) || 0;
    return {
      path: locationOf(root, path),
      bytes: size,
      modifiedMs,
      compression: undefined,
      details: JSON.stringify(details),
    };
  };
  try {
    const all = sortByBytes([...actions], ({ path }) => path);
    const chosen: PlannedFile[] = [];
    for (const logged of all) {
      const file = adjust(logged);
      if (isWanted(file)) checkFileCount(chosen.push(planned(file)));
      yield;
    }
    // At least one file is read, because without a task the outputs would not get their empty files.
    return chosen.length === 0 ? all.slice(0, 1).map(adjust).map(planned) : chosen;
  } catch (error) {
    throw error instanceof FanfoldError ? error : damaged(`${root}/${logFolder}`, (error as Error).message);
  }
}
