/** Writes a classic checkpoint: one Parquet file with all actions of a version, so that readers need not replay the commits before it. */

import { type Files, paced } from "@fanfold/stores";
import { weekMs } from "@fanfold/tables";
import type { SchemaElement } from "hyparquet";
import { type Action, versionName } from "../log/actions.js";
import { smallCheckpointBytes } from "../log/checkpoint-actions.js";
import { Snapshot } from "../log/snapshot.js";
import { expiredTransactions } from "../log/table-jobs.js";
import { retentionMsOf } from "./retention.js";

const commitsPerCheckpoint = 100;
/**
 * Tables with `compact` or `vacuum` get many small loads, for which replaying commits is much of the work. That holds only while their
 * checkpoints are small: each must repeat the tombstones of the whole retention.
 */
const commitsPerUpkeep = 20;
/**
 * The number of rows in a checkpoint's row group. It is small, because encoding one blocks the event loop,
 * and a worker must send heartbeats.
 */
const groupRows = 2_000;
/** A tombstone is much shorter, and each row group adds to the footer, which every run reads. */
const groupTombstones = 10_000;

type Shape = "string" | "int" | "long" | "boolean" | "list" | "map" | { readonly [name: string]: Shape };

const deletionVector: Shape = {
  storageType: "string",
  pathOrInlineDv: "string",
  offset: "int",
  sizeInBytes: "int",
  cardinality: "long",
};
const file = {
  path: "string",
  partitionValues: "map",
  size: "long",
  dataChange: "boolean",
  deletionVector,
} as const;
const shapes: Readonly<Record<string, Shape>> = {
  txn: { appId: "string", version: "long", lastUpdated: "long" },
  add: { ...file, modificationTime: "long", stats: "string", tags: "map" },
  remove: { ...file, deletionTimestamp: "long", extendedFileMetadata: "boolean" },
  metaData: {
    id: "string",
    name: "string",
    description: "string",
    format: { provider: "string", options: "map" },
    schemaString: "string",
    partitionColumns: "list",
    createdTime: "long",
    configuration: "map",
  },
  protocol: {
    minReaderVersion: "int",
    minWriterVersion: "int",
    readerFeatures: "list",
    writerFeatures: "list",
  },
  domainMetadata: { domain: "string", configuration: "string", removed: "boolean" },
};

export function isCheckpointDue(snapshot: Snapshot): boolean {
  return snapshot.version > 0 && snapshot.version % intervalOf(snapshot, commitsPerCheckpoint) === 0;
}

/** Returns whether a table with `compact` or `vacuum` needs a checkpoint, whichever writer has made the versions since its last. */
export function isCheckpointLate(snapshot: Snapshot): boolean {
  const usual = snapshot.checkpointBytes > smallCheckpointBytes ? commitsPerCheckpoint : commitsPerUpkeep;
  return snapshot.version - Math.max(0, snapshot.checkpoint) >= intervalOf(snapshot, usual);
}

/**
 * Returns the number of commits per checkpoint, or infinity. Checkpoints are optional, so one is left to other programs if the
 * table wants another form, or if it would lose statistics that are stored only as a struct.
 */
function intervalOf({ metadata, protocol, hasLostStatistics }: Snapshot, usual: number): number {
  const setting = (name: string): string | undefined =>
    metadata?.configuration?.[`delta.${name}`]?.toLowerCase();
  const wantsOtherForm =
    protocol?.writerFeatures?.includes("v2Checkpoint") === true ||
    setting("checkpoint.writeStatsAsJson") === "false" ||
    setting("checkpoint.writeStatsAsStruct") === "true";
  if (wantsOtherForm || hasLostStatistics) return Number.POSITIVE_INFINITY;
  return Number(setting("checkpointInterval")) || usual;
}

export async function writeCheckpoint(known: Snapshot, log: Files, vacuumMs: number = weekMs): Promise<void> {
  const snapshot = await Snapshot.of(known.root, known.version, { hasRemoved: true });
  if (snapshot.hasLostStatistics) return;
  const { ParquetWriter } = await import("hyparquet-writer/src/parquet-writer.js");
  const { ByteWriter } = await import("hyparquet-writer/src/bytewriter.js");
  const bytes = new ByteWriter();
  const [, ...elements] = elementsOf("", shapes);
  const writer = new ParquetWriter({
    writer: bytes,
    schema: [{ name: "root", num_children: Object.keys(shapes).length }, ...elements],
  });
  const actions = await keptActions(snapshot, vacuumMs);
  // Tombstones come last, in row groups of their own, which readers skip.
  const [live, removed] = [actions.filter(({ remove }) => !remove), actions.filter(({ remove }) => remove)];
  for await (const rows of paced([...groupsOf(live, groupRows), ...groupsOf(removed, groupTombstones)])) {
    const columnData = Object.entries(shapes).map(([name, shape]) => ({
      name,
      data: rows.map((row) => storedValue(Reflect.get(row, name), shape)),
    }));
    await writer.write({ columnData, rowGroupSize: rows.length });
  }
  await writer.finish();
  const file = await log.stage(Buffer.from(bytes.getBuffer()));
  await file.create(`${versionName(snapshot.version)}.checkpoint.parquet`).finally(file.discard);
  const note = await log.stage(
    Buffer.from(JSON.stringify({ version: snapshot.version, size: actions.length })),
  );
  await note.replace("_last_checkpoint").finally(note.discard);
  known.checkpoint = snapshot.version;
}

function groupsOf(actions: readonly Action[], rows: number): Action[][] {
  return Array.from({ length: Math.ceil(actions.length / rows) }, (_, index) =>
    actions.slice(index * rows, (index + 1) * rows),
  );
}

/** Returns the actions that belong in a checkpoint. A removed file stays for as long as a vacuum must keep it. */
async function keptActions(snapshot: Snapshot, vacuumMs: number): Promise<readonly Action[]> {
  const expired = await expiredTransactions(snapshot);
  const cutoffMs = Date.now() - Math.max(vacuumMs, retentionMsOf(snapshot, "deletedFile") ?? 0);
  return [...snapshot.actions()].filter(({ remove, txn, domainMetadata }) => {
    if (remove) return (remove.deletionTimestamp ?? 0) > cutoffMs;
    return txn ? !expired.has(txn.appId) : !domainMetadata?.removed;
  });
}

function elementsOf(
  name: string,
  shape: Shape,
  repetition_type: "OPTIONAL" | "REQUIRED" = "OPTIONAL",
): SchemaElement[] {
  const own = { name, repetition_type };
  const repeated = (name: string, num_children: number): SchemaElement => ({
    name,
    repetition_type: "REPEATED",
    num_children,
  });
  switch (shape) {
    case "string":
      return [{ ...own, type: "BYTE_ARRAY", converted_type: "UTF8" }];
    case "int":
      return [{ ...own, type: "INT32" }];
    case "long":
      return [{ ...own, type: "INT64" }];
    case "boolean":
      return [{ ...own, type: "BOOLEAN" }];
    case "list":
      return [
        { ...own, num_children: 1, converted_type: "LIST" },
        repeated("list", 1),
        ...elementsOf("element", "string"),
      ];
    case "map": {
      const entry = [
        repeated("key_value", 2),
        ...elementsOf("key", "string", "REQUIRED"),
        ...elementsOf("value", "string"),
      ];
      return [{ ...own, num_children: 1, converted_type: "MAP" }, ...entry];
    }
    default:
      return [
        { ...own, num_children: Object.keys(shape).length },
        ...Object.entries(shape).flatMap(([field, inner]) => elementsOf(field, inner)),
      ];
  }
}

function storedValue(value: unknown, shape: Shape): unknown {
  if (value === null || value === undefined) return null;
  if (shape === "long") return BigInt(value as number);
  if (shape === "map") return new Map(Object.entries(value));
  if (typeof shape === "string") return value;
  return Object.fromEntries(
    Object.entries(shape).map(([name, inner]) => [name, storedValue(Reflect.get(value, name), inner)]),
  );
}
