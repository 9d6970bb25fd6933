/**
 * Looks up the results of an async step that earlier attempts or jobs stored in journals. The results are
 * sorted on disk like a shuffle, so memory use does not grow with the cache.
 */

import { join } from "node:path";
import { decodeValueAt } from "@fanfold/records";
import type { Entry, Note } from "../calls/journal-format.js";
import type { Origin, TaskJournal } from "../calls/task-journal.js";
import { GroupStream } from "../group/group-stream.js";
import { sliceOf } from "../segment/segment-index.js";
import { addWorkFolder } from "../segment/work-area.js";
import { Collector } from "../shuffle/collector.js";
import { ShuffledSide, type ShuffledSideOptions } from "./shuffled-side.js";

type Sorted = readonly [isOwnJob: boolean, result: Uint8Array, note: Note | undefined];

export class StoredResults {
  readonly #side: ShuffledSide;
  readonly #groups: GroupStream;
  /** The key of the current group; `undefined` after the last one. */
  #key: string | undefined = "";

  private constructor(side: ShuffledSide) {
    this.#side = side;
    this.#groups = new GroupStream(side.stream);
  }

  /** Reads and sorts the stored results of a task; `undefined` if there are none. */
  static async open(
    journal: TaskJournal,
    options: Pick<ShuffledSideOptions, "memoryBytes" | "workDir" | "pace">,
  ): Promise<StoredResults | undefined> {
    const own = { ...options, shuffle: {}, workDir: join(options.workDir, "stored") };
    let collector: Collector | undefined;
    try {
      for await (const { entries, isOwnJob } of journal.stored()) {
        if (collector === undefined) addWorkFolder(own.workDir);
        collector ??= new Collector({ ...own, partitions: 1, boundaries: undefined, compression: "none" });
        for (const { key, result, note } of entries) collector.emit(key, [isOwnJob, result, note]);
        await options.pace.restWhenDue();
      }
      if (collector === undefined) return undefined;
      const { path } = await collector.finish(options.pace);
      const slice = sliceOf(path, 0, 0);
      return new StoredResults(await ShuffledSide.open([slice], { ...own, partition: 0 }));
    } catch (thrown) {
      collector?.abort();
      throw thrown;
    }
  }

  /** Returns the first stored entry of a key. Keys must be asked for in ascending order. */
  find(key: string): (Entry & Origin) | undefined {
    const groups = this.#groups;
    while (this.#key !== undefined && this.#key < key)
      this.#key = groups.nextGroup() ? (groups.keyOfGroup() as string) : undefined;
    if (this.#key !== key) return undefined;
    const { bytes, valueStart, valueEnd } = groups.view;
    const [isOwnJob, result, note] = decodeValueAt(bytes, valueStart, valueEnd) as Sorted;
    return { key, result, note, isOwnJob };
  }

  close(): void {
    this.#side.close();
  }
}
