/** Schemas of the locations of map outputs, which the leader sends to workers, and workers to their executors. */
import type { MapOutputEntry, MapOutputHolder } from "@fanfold/scheduler";
import { flag, maybe, name, optional, path, record, type SchemaOf, whole } from "./schemas.js";

export const mapOutputHolder: SchemaOf<MapOutputHolder> = record<MapOutputHolder>({
  workerId: name,
  shuffleUrl: maybe(path),
  hostId: maybe(name),
  isEdge: optional(flag),
});

export const mapOutputEntry: SchemaOf<MapOutputEntry> = record<MapOutputEntry>({
  task: whole,
  attempt: whole,
  epoch: whole,
  holder: whole,
  path,
  bytes: whole,
  replica: optional(record<NonNullable<MapOutputEntry["replica"]>>({ holder: whole, path })),
});
