/** Finds the files that `replace-partitions` removes if it states no partition, and refuses to lose too many of their rows. */
import type { Warn } from "@fanfold/job";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { type Destination, PartitionRows } from "@fanfold/tables";
import { type AddAction, decodedPath, type FileAction } from "../log/actions.js";
import type { Snapshot } from "../log/snapshot.js";
import { addedFile } from "../merge/added-file.js";
import { columnsOf } from "../schema/delta-schema.js";
import { partitionValue } from "../schema/partition-values.js";
import { inUtc } from "../schema/partition-zones.js";

type Partitioned = Pick<FileAction, "partitionValues">;

export interface WrittenFile extends Partitioned {
  readonly rows: number;
}

interface Reading {
  readonly timeZone: string | undefined;
  readonly warn: Warn | undefined;
}

/** Returns 0 for a file without statistics. */
export function rowsOf({ stats, deletionVector }: AddAction): number {
  const [, count] = /"numRecords":\s*(\d+)/.exec(stats ?? "") ?? [];
  return count === undefined ? 0 : Number(count) - Number(deletionVector?.cardinality ?? 0);
}

export class ReplacedPartitions {
  readonly #snapshot: Snapshot;
  readonly #columns: ReturnType<typeof columnsOf>;
  readonly #adjust: ReturnType<typeof inUtc>;

  constructor(snapshot: Snapshot, reading: Reading) {
    this.#snapshot = snapshot;
    this.#columns = columnsOf(snapshot).filter(({ isPartition }) => isPartition);
    this.#adjust = inUtc(snapshot, this.#columns, reading);
  }

  /** Returns the stored files in the partitions of the written ones. */
  filesFor(written: readonly Partitioned[]): readonly AddAction[] {
    const ids = new Set(written.map((file) => this.#idOf(file)));
    return [...this.#snapshot.files.values()].filter((file) => ids.has(this.#idOf(this.#adjust(file))));
  }

  /** @throws `OUTPUT_EXISTS` */
  async checkLosses(written: readonly WrittenFile[], destination: Destination): Promise<void> {
    const [{ root }, rows] = [this.#snapshot, new PartitionRows()];
    const add = (file: Partitioned, when: "before" | "after", count: number): void => {
      const folder = this.#columns
        .map(({ name, stored }) => `${name}=${file.partitionValues[stored]}`)
        .join("/");
      rows.add(this.#idOf(file), folder, when, count);
    };
    for (const file of written) add(file, "after", file.rows);
    await inParallel(this.filesFor(written), requestsAtATime, async (file) => {
      // Statistics are optional in the log, but every file's footer has its number of rows.
      const { stats } = file.stats?.includes('"numRecords"')
        ? file
        : await addedFile(root, decodedPath(file.path), []);
      add(this.#adjust(file), "before", rowsOf({ ...file, stats }));
    });
    const refusal = rows.refusal(root, destination);
    if (refusal !== undefined) throw refusal;
  }

  /** Compares values rather than text, because programs format times and numbers differently. */
  #idOf({ partitionValues }: Partitioned): string {
    return JSON.stringify(
      this.#columns.map((column) =>
        Array.from(partitionValue(column, partitionValues[column.stored]).values, String),
      ),
    );
  }
}
