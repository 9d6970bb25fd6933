/** Decides whether Fanfold can read or write a Delta table, by its protocol ("Table Features"). */
import type { Snapshot } from "./snapshot.js";

/** These concern only variant columns, which are refused where they are read or written. */
const variantFeatures = ["variantType", "variantShredding"].flatMap((name) => [name, `${name}-preview`]);
const readerFeatures: readonly string[] = [
  ...variantFeatures,
  "columnMapping",
  "deletionVectors",
  "timestampNtz",
  "v2Checkpoint",
  "vacuumProtocolCheck",
];
/**
 * Writer features that do not affect a writer that only adds and removes whole files, or that are checked
 * elsewhere.
 */
const writerFeatures: readonly string[] = [
  ...variantFeatures,
  "appendOnly",
  "changeDataFeed",
  "columnMapping",
  "deletionVectors",
  "domainMetadata",
  "timestampNtz",
  "v2Checkpoint",
  "vacuumProtocolCheck",
];

/** Writer features that matter only if the table uses them, each with a test for that use. */
const usedFeatures: Readonly<Record<string, (snapshot: Snapshot) => boolean>> = {
  invariants: inSchema('"delta.invariants"'),
  generatedColumns: inSchema('"delta.generationExpression"'),
  identityColumns: inSchema('"delta.identity.'),
  checkConstraints: ({ metadata }) =>
    Object.keys(metadata?.configuration ?? {}).some((key) => key.startsWith("delta.constraints.")),
};

function inSchema(key: string): (snapshot: Snapshot) => boolean {
  return ({ metadata }) => metadata!.schemaString.includes(key);
}

export function mappingOf({ protocol, metadata }: Snapshot): string {
  const isOn =
    protocol!.minReaderVersion === 2 || protocol!.readerFeatures?.includes("columnMapping") === true;
  return (isOn && metadata!.configuration?.["delta.columnMapping.mode"]?.toLowerCase()) || "none";
}

/** Names the version or features that Fanfold would need to read the table; undefined if it can read it. */
export function lacksToRead({ protocol }: Snapshot): string | undefined {
  if (!(protocol!.minReaderVersion <= 3)) return `reader version ${protocol!.minReaderVersion}`;
  return named(protocol!.readerFeatures?.filter((name) => !readerFeatures.includes(name)) ?? []);
}

export function lacksToWrite(snapshot: Snapshot): string | undefined {
  const { minWriterVersion, writerFeatures: listed } = snapshot.protocol!;
  if (!(minWriterVersion <= 7)) return `writer version ${minWriterVersion}`;
  const unknown =
    listed?.filter((name) => !writerFeatures.includes(name) && !Object.hasOwn(usedFeatures, name)) ?? [];
  return (
    lacksToRead(snapshot) ??
    named([...unknown, ...Object.keys(usedFeatures).filter((name) => usedFeatures[name]!(snapshot))])
  );
}

function named(features: readonly string[]): string | undefined {
  return features.length === 0
    ? undefined
    : `the feature${features.length === 1 ? "" : "s"} ${features.join(", ")}`;
}
