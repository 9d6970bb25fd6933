/** Splits: the inputs of map tasks. */

/** A byte range of one file. A record belongs to the range that holds its first byte. */
export interface InputRange {
  /** Absolute path, or a location such as `s3://bucket/key`. */
  readonly path: string;
  /** First byte. */
  readonly start: number;
  /** The exclusive end. A compressed file is a single range of its compressed size. */
  readonly end: number;
  /** Size of the whole file in bytes when the job was planned. What is appended later is not read. */
  readonly fileBytes: number;
  /** Modification time of the file when the job was planned, in milliseconds since 1970. */
  readonly modifiedMs: number;
  /** Inode number of the file when the job was planned; absent in jobs stored by older versions. */
  readonly inode?: number;
  /** CRC-32 of the file's first and last bytes when the job was planned; absent in jobs stored by older versions. */
  readonly edgesCrc?: number;
  /** The version of an object in a store when the job was planned, such as its ETag. */
  readonly version?: string;
  /**
   * Set for a file that is listed in a table's transaction log: other facts that determine its rows, such as which
   * are deleted. Only that table's reader interprets it.
   */
  readonly details?: string;
}

/** One map task's input: usually one range, several when many small files were put together. */
export interface Split {
  /** Empty for a split of a source. */
  readonly ranges: readonly InputRange[];
  /**
   * More ranges in compressed form, and the sum of their sizes. Only coordinators see this field, because a worker
   * expands it before it runs the task.
   */
  readonly compressed?: { readonly ranges: Uint8Array; readonly inputBytes: number };
  /**
   * Set if the split combines splits of an incremental run, its *parts*: the index of the first one in its input, and
   * the number of ranges of each.
   */
  readonly parts?: { readonly first: number; readonly ranges: readonly number[] };
  /** The encoded split value of a custom source, or the schema of a table with a log. */
  readonly data?: Uint8Array;
  /** The index of its source, if the pipeline has several. The splits of one source are consecutive. */
  readonly source?: number;
}

/** Returns the bytes of files that a split reads. */
export function inputBytesOf({ ranges, compressed }: Split): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, compressed?.inputBytes ?? 0);
}
