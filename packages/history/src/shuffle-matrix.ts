/**
 * The bytes of a map stage's output, with one row per worker and one column per partition or group of
 * partitions. A heavy column means a hot key, and a heavy row a worker that holds too much.
 */
import { partitionsPerGroup, reportedSizes } from "@fanfold/scheduler";
import { shuffleWorkersMax } from "./limits.js";

export interface ShuffleMatrixView {
  readonly stage: number;
  readonly partitions: number;
  /** The number of partitions per column. The last column may have fewer. */
  readonly partitionsPerColumn: number;
  /** The worker of each row. */
  readonly workers: readonly string[];
  /** Bytes, row by row; each column is a group of partitions. */
  readonly bytes: readonly (readonly number[])[];
}

export interface StoredShuffle {
  readonly stage: number;
  readonly partitions: number;
  readonly rows: ReadonlyMap<string, Float64Array>;
}

export class ShuffleMatrix {
  readonly #stage: number;
  readonly #partitions: number;
  readonly #rows = new Map<string, Float64Array>();

  constructor(stage: number, partitions: number) {
    this.#stage = stage;
    this.#partitions = partitions;
  }

  stored(): StoredShuffle {
    return { stage: this.#stage, partitions: this.#partitions, rows: this.#rows };
  }

  static restored({ stage, partitions, rows }: StoredShuffle): ShuffleMatrix {
    const matrix = new ShuffleMatrix(stage, partitions);
    for (const [workerId, row] of rows) matrix.#rows.set(workerId, row);
    return matrix;
  }

  add(workerId: string, codes: Uint8Array): void {
    const { sums, large } = reportedSizes(codes, this.#partitions);
    const perGroup = partitionsPerGroup(this.#partitions);
    const perColumn = perGroup / partitionsPerGroup(this.#partitions, sums.length);
    const row = this.#rowOf(workerId, Math.ceil(sums.length / perColumn));
    for (const [index, bytes] of sums.entries()) row[Math.floor(index / perColumn)]! += bytes;
    for (const [partition, bytes] of large) row[Math.floor(partition / perGroup)]! += bytes;
  }

  view(): ShuffleMatrixView {
    return {
      stage: this.#stage,
      partitions: this.#partitions,
      partitionsPerColumn: partitionsPerGroup(this.#partitions),
      workers: [...this.#rows.keys()],
      bytes: [...this.#rows.values()].map((row) => [...row]),
    };
  }

  #rowOf(workerId: string, columns: number): Float64Array {
    const known = this.#rows.get(workerId);
    if (known !== undefined) return known;
    const name = this.#rows.size < shuffleWorkersMax ? workerId : "others";
    const row = this.#rows.get(name) ?? new Float64Array(columns);
    this.#rows.set(name, row);
    return row;
  }
}
