/** Assigns the keys of a table to the partitions of a shuffle. */
export interface Partitioner {
  /** Whether the partition depends only on the encoded key, without calling a user's function. */
  readonly looksAtBytes: boolean;
  /** Whether the partition is chosen by the hash of the encoded key. */
  readonly isByHash: boolean;
  /** Returns the partition of the key in `bytes[start, end)`. It requires `looksAtBytes`. */
  place(bytes: Buffer, start: number, end: number): number;
  /** Returns the partition of `key`, which is also in `bytes[0, length)`, encoded. */
  choose(key: unknown, bytes: Buffer, length: number): number;
}

export const onePartition: Partitioner = {
  looksAtBytes: true,
  isByHash: true,
  place: () => 0,
  choose: () => 0,
};
