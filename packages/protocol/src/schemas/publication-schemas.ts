/** Schemas of the files that a job publishes. */
import type { ManifestSummary, PublicationWinner } from "@fanfold/scheduler";
import {
  attemptId,
  digest,
  flag,
  list,
  oneOf,
  optional,
  orNull,
  outputFile,
  outputFilesMax,
  path,
  record,
  type SchemaOf,
  whole,
} from "./schemas.js";

export const publicationWinner: SchemaOf<PublicationWinner> = record<PublicationWinner>({
  attempt: attemptId,
  kind: oneOf(["map", "reduce"]),
  isSink: flag,
  partition: optional(whole),
  outputs: list(outputFile, outputFilesMax),
});

export const manifestFiles: SchemaOf<ManifestSummary["files"]> = list(
  record<ManifestSummary["files"][number]>({
    name: path,
    bytes: whole,
    records: whole,
    sha256: digest,
    count: optional(whole),
  }),
);

export const manifestSummary: SchemaOf<ManifestSummary> = record<ManifestSummary>({
  out: orNull(path),
  files: manifestFiles,
});
