/** Writes a classic checkpoint: one Parquet file with all actions of a version, so that readers need not replay the commits before it. */

import { type Files, paced } from "@fanfold/stores";
import type { SchemaElement } from "hyparquet";
import { type Action, versionName } from "./actions.js";
import type { Snapshot } from "./snapshot.js";

const commitsPerCheckpoint = 100;
/**
 * The number of rows in a checkpoint's row group. It is small, because encoding one blocks the event loop,
 * and a worker must send heartbeats.
 */
const groupRows = 2_000;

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

/**
 * Returns whether this version should get a checkpoint. Checkpoints are optional, so one is left to other programs if the
 * table wants another form, or if it would lose statistics that are stored only as a struct.
 */
export function isCheckpointDue({ version, metadata, protocol, hasLostStatistics }: Snapshot): boolean {
  const setting = (name: string): string | undefined =>
    metadata?.configuration?.[`delta.${name}`]?.toLowerCase();
  const wantsOtherForm =
    protocol?.writerFeatures?.includes("v2Checkpoint") === true ||
    setting("checkpoint.writeStatsAsJson") === "false" ||
    setting("checkpoint.writeStatsAsStruct") === "true";
  const interval = Number(setting("checkpointInterval")) || commitsPerCheckpoint;
  return version > 0 && version % interval === 0 && !wantsOtherForm && !hasLostStatistics;
}

export async function writeCheckpoint(snapshot: Snapshot, log: Files): Promise<void> {
  const { ParquetWriter } = await import("hyparquet-writer/src/parquet-writer.js");
  const { ByteWriter } = await import("hyparquet-writer/src/bytewriter.js");
  const bytes = new ByteWriter();
  const [, ...elements] = elementsOf("", shapes);
  const writer = new ParquetWriter({
    writer: bytes,
    schema: [{ name: "root", num_children: Object.keys(shapes).length }, ...elements],
  });
  const actions = [...snapshot.actions()].filter((action) => isKept(action, snapshot));
  const starts = Array.from(
    { length: Math.ceil(actions.length / groupRows) },
    (_, index) => index * groupRows,
  );
  for await (const start of paced(starts)) {
    const rows = actions.slice(start, start + groupRows);
    const columnData = Object.entries(shapes).map(([name, shape]) => ({
      name,
      data: rows.map((row) => storedValue(Reflect.get(row, name), shape)),
    }));
    await writer.write({ columnData, rowGroupSize: groupRows });
  }
  await writer.finish();
  const file = await log.stage(Buffer.from(bytes.getBuffer()));
  await file.create(`${versionName(snapshot.version)}.checkpoint.parquet`).finally(file.discard);
  const note = await log.stage(
    Buffer.from(JSON.stringify({ version: snapshot.version, size: actions.length })),
  );
  await note.replace("_last_checkpoint").finally(note.discard);
}

/**
 * Returns whether an action belongs in a checkpoint. A removed file stays for as long as a vacuum must keep
 * it: a week by default. If the table sets its own duration, all are kept.
 */
function isKept({ remove, domainMetadata }: Action, { metadata }: Snapshot): boolean {
  if (domainMetadata) return !domainMetadata.removed;
  if (!remove || metadata?.configuration?.["delta.deletedFileRetentionDuration"] !== undefined) return true;
  return (remove.deletionTimestamp ?? 0) > Date.now() - 7 * 86_400_000;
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
