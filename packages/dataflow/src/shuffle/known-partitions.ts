/**
 * Remembers the partitions that a partitioner function chose for repeated keys.
 *
 * A partitioner may have state, as that of a loop's last rows does. How often it is called then decides which rows a
 * part file has, so the limits here are those of release 0.3.0. They do not depend on the task's memory.
 */
import type { KeyEncoder } from "@fanfold/records";
import { KeyTable } from "@fanfold/records";
import type { PartitionChooser } from "../group/partition-chooser.js";

/** Keys stay remembered only if the first records are this small, and have this many values per key. */
const trial = { records: 16_384, bytesMax: 2 ** 20, repeatsMin: 1.5 } as const;
const tableBytesMax = 2 ** 22;

export class KnownPartitions {
  readonly #chooser: PartitionChooser;
  readonly #table = new KeyTable();
  readonly #partitions: number[] = [];
  readonly #found = new Int32Array(1);
  #records = 0;
  #bytes = 0;

  constructor(chooser: PartitionChooser) {
    this.#chooser = chooser;
  }

  /** Returns the partition of the key that was just encoded. @throws the same errors as `PartitionChooser.choose` */
  choose(key: unknown, { bytes, length }: KeyEncoder): number {
    const [table, found] = [this.#table, this.#found];
    table.stageEncoded(0, bytes, 0, length);
    if (table.usedBytes < tableBytesMax) table.intern(found);
    else table.lookUp(found);
    const number = found[0]!;
    const known = number < 0 ? undefined : this.#partitions[number];
    if (known !== undefined) return known;
    const partition = this.#chooser.choose(key, bytes, length);
    if (number >= 0) this.#partitions[number] = partition;
    this.#bytes += length;
    return partition;
  }

  /** Counts a record. Returns false if the partitioner should be called for every further one. */
  count(valueBytes: number): boolean {
    if (this.#records === trial.records) return true;
    this.#records += 1;
    this.#bytes += valueBytes;
    if (this.#bytes >= trial.bytesMax) return false;
    return this.#records < trial.records || this.#table.size * trial.repeatsMin <= trial.records;
  }
}
