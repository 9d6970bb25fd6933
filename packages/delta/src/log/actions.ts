/**
 * The entries of a Delta log that Fanfold uses ("Delta Transaction Log Protocol", "Actions"). In a
 * checkpoint, absent fields are null.
 */

export const logFolder = "_delta_log";

export interface DeletionVector {
  /** `u`: a file in the table, named by a UUID. `p`: a file with an absolute path. `i`: inline. */
  readonly storageType: string;
  readonly pathOrInlineDv: string;
  readonly offset?: number | null;
  readonly sizeInBytes: number;
  readonly cardinality: number;
}

export interface FileAction {
  /** A URI, usually relative to the table. */
  readonly path: string;
  readonly deletionVector?: DeletionVector | null | undefined;
  /** The file's partition values, keyed by the physical name of each column. */
  readonly partitionValues: Readonly<Record<string, string | null>>;
  readonly size: number;
  readonly dataChange: boolean;
}

export interface AddAction extends FileAction {
  readonly modificationTime: number;
  /** `FileStatistics` as JSON. */
  readonly stats?: string | null | undefined;
  /** The statistics as a struct, in some checkpoints. Fanfold does not use them. */
  readonly stats_parsed?: object | null;
  readonly tags?: Readonly<Record<string, string | null>> | null | undefined;
}

export interface RemoveAction extends FileAction {
  readonly deletionTimestamp?: number | null;
  readonly extendedFileMetadata?: boolean;
}

export interface FileStatistics {
  readonly numRecords?: number;
  readonly minValues?: Readonly<Record<string, unknown>>;
  readonly maxValues?: Readonly<Record<string, unknown>>;
  readonly nullCount?: Readonly<Record<string, unknown>>;
}

export interface Protocol {
  readonly minReaderVersion: number;
  readonly minWriterVersion: number;
  readonly readerFeatures?: readonly string[] | null;
  readonly writerFeatures?: readonly string[] | null;
}

export interface Metadata {
  readonly id: string;
  readonly format: { readonly provider: string; readonly options: object };
  readonly schemaString: string;
  readonly partitionColumns: readonly string[];
  readonly configuration?: Readonly<Record<string, string | undefined>> | null;
  readonly createdTime?: number;
}

export interface Action {
  readonly add?: AddAction | null;
  readonly remove?: RemoveAction | null;
  readonly protocol?: Protocol | null;
  readonly metaData?: Metadata | null;
  readonly txn?: {
    readonly appId: string;
    readonly version: number | bigint;
    readonly lastUpdated?: number;
  } | null;
  readonly domainMetadata?: { readonly domain: string; readonly removed: boolean } | null;
  readonly sidecar?: { readonly path: string } | null;
  readonly commitInfo?: Readonly<Record<string, unknown>> | null;
}

/** Parses a line of a commit. The version of a transaction keeps all 64 bits, because its writer compares it to skip a repeated batch. */
export function parseAction(line: string): Action {
  const action: Action = JSON.parse(line);
  const { txn } = action;
  if (!txn || Number.isSafeInteger(txn.version)) return action;
  const digits = /[{,]\s*"version"\s*:\s*(-?\d+)\s*[,}]/.exec(line)?.[1];
  return digits === undefined ? action : { ...action, txn: { ...txn, version: BigInt(digits) } };
}

export function entryOf(actions: readonly Action[]): Buffer {
  return Buffer.concat(actions.map((action) => Buffer.from(`${JSON.stringify(action)}\n`)));
}

export function removalOf(file: AddAction, deletionTimestamp: number, dataChange: boolean): Action {
  const { path, partitionValues, size } = file;
  const deletionVector = file.deletionVector ?? undefined;
  return {
    remove: {
      path,
      partitionValues,
      size,
      deletionVector,
      dataChange,
      deletionTimestamp,
      extendedFileMetadata: true,
    },
  };
}

/** Returns the prefix of the names of a version's files in the log. */
export function versionName(version: number): string {
  return String(version).padStart(20, "0");
}

/** Decodes a path from the log. Invalid escapes are tolerated, because some writers do not escape `%`. */
export function decodedPath(uri: string): string {
  try {
    return decodeURIComponent(uri);
  } catch {
    return uri;
  }
}

/**
 * Encodes a path exactly as delta-rs does. It compares paths as text when it removes a file, so with any
 * other encoding, deleted rows would reappear.
 */
export function encodedPath(name: string): string {
  return name.replaceAll(/[^\w.~/!$&'()+,;=@-]/gu, (text) =>
    [...Buffer.from(text)].map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`).join(""),
  );
}

export function statisticsOf({ stats }: AddAction): FileStatistics {
  try {
    return JSON.parse(stats ?? "{}") ?? {};
  } catch {
    // Ignore unparsable statistics. Some writers emit a bare NaN, which is not valid JSON.
    return {};
  }
}
