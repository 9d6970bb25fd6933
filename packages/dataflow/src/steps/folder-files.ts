/**
 * Divides each partition folder of an output into files of a given size, in memory that does not grow with the
 * number of folders.
 *
 * Only the heaviest folders are in the side value, so only their rows are numbered before the shuffle, and spread over
 * tasks by file. Any other folder goes whole to one task, which numbers its rows. The shuffle brings that task the
 * folder's weight before its rows.
 */
import { hashOf, type WriterSpec } from "@fanfold/job";
import { columnsOfStep } from "@fanfold/planner";
import type { RunningPlace } from "../codegen/operator.js";
import { timesAsWritten } from "../program/converted-times.js";
import { typedWriter } from "../program/typed-writer.js";
import type { Shuffle } from "../shuffle-spec.js";

/** A folder that is not among this many heaviest ones has less than 1 % of the output. */
const spreadFoldersMax = 128;
/** The most folders whose weights a task sums at a time. */
const summedFoldersMax = 4_096;

/** In a key, this takes the place of a file's number, and sorts before the rows. */
export const beforeFiles = -1;

export type FolderKey = readonly [folder: string, file: number];
export type FolderCount = readonly [folder: string, task: number, weight: number];

export interface SpreadFolder {
  readonly folder: string;
  readonly weight: number;
  /** For each task, the weight of the folder's rows in earlier tasks. */
  readonly starts: readonly number[];
}

/** The files of a folder go to consecutive partitions. */
export const byFolder: Shuffle = {
  partitioner: (key: unknown, partitions: number) => {
    const [folder, file] = key as FolderKey;
    return ((hashOf(folder, 0) >>> 0) + Math.max(0, file)) % partitions;
  },
};

/** Returns a function that gives the folder of a row of the step `of`, exactly as the output's writer names it. */
export function folderNamer(writer: WriterSpec, of: number, at: RunningPlace): (row: unknown) => string {
  const folderOf = at.task.outputs.folderNamer(typedWriter(writer, columnsOfStep(at.pipeline, of)));
  const asWritten = timesAsWritten(at.pipeline, of, writer);
  return (row) => folderOf(asWritten(row));
}

/** Sums weights by folder. It may report a folder several times, with parts of its weight. */
export class FolderWeights {
  readonly #weights = new Map<string, number>();
  readonly #report: (folder: string, weight: number) => void;

  constructor(report: (folder: string, weight: number) => void) {
    this.#report = report;
  }

  add(folder: string, weight: number): void {
    this.#weights.set(folder, (this.#weights.get(folder) ?? 0) + weight);
    if (this.#weights.size >= summedFoldersMax) this.flush();
  }

  flush(): void {
    for (const [folder, weight] of this.#weights) this.#report(folder, weight);
    this.#weights.clear();
  }
}

/** Keeps the heaviest folders. The counts of a folder must come together, in the order of their tasks. */
export class HeaviestFolders {
  #folders: { readonly folder: string; weight: number; readonly starts: number[] }[] = [];

  add([folder, task, weight]: FolderCount): void {
    if (this.#folders.at(-1)?.folder !== folder) {
      if (this.#folders.length >= 2 * spreadFoldersMax) this.#trim();
      this.#folders.push({ folder, weight: 0, starts: [] });
    }
    const own = this.#folders.at(-1)!;
    while (own.starts.length <= task) own.starts.push(own.weight);
    own.weight += weight;
  }

  end(): readonly SpreadFolder[] {
    this.#trim();
    return this.#folders;
  }

  #trim(): void {
    this.#folders = this.#folders.sort((a, b) => b.weight - a.weight).slice(0, spreadFoldersMax);
  }
}
