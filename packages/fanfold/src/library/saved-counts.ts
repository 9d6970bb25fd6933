/** Counts the rows that a chain has saved. An output that already had the files of `newFiles()` takes none. */
import type { TaskOutcome } from "@fanfold/dataflow";
import { isMergeOutput, type SaveResult, type Stage } from "@fanfold/job";
import type { PipelineSteps } from "@fanfold/planner";

const mergeCounter = /^(?:(.+)\.)?(?:inserted|updated|deleted|unchanged|unmatched)$/;

export class SavedCounts {
  #rows = 0;
  /** Parts of `#rows`, with the outputs that they went to. */
  readonly #parts: { readonly outputs: readonly string[]; readonly rows: number }[] = [];
  readonly #merged = new Set<string>();
  readonly #leftOut = new Set<string>();

  add(pipeline: PipelineSteps, { steps }: Stage, outcome: TaskOutcome): void {
    const { outputs, metrics, segment, handedRecords = 0, skipped } = outcome;
    const head = pipeline.steps[steps!.head]!;
    if (head.type === "mapAsync" && head.policy.isWrite)
      this.#rows += metrics.recordsIn! - (skipped?.count ?? 0);
    const names = steps!.outputs;
    if (names.some(isMergeOutput)) return;
    let rows = metrics.recordsOut! - (segment?.records ?? handedRecords);
    this.#rows += rows;
    for (const { name, records } of outputs.filter(({ name }) => names.includes(name))) {
      this.#parts.push({ outputs: [name], rows: records });
      rows -= records;
    }
    // The rows of a merge have no files of their own.
    const merged = pipeline.outputs.flatMap(({ name, writer }) =>
      names.includes(name) && writer.table?.upsert ? name : [],
    );
    for (const name of merged) this.#merged.add(name);
    this.#parts.push({ outputs: merged.length > 0 ? merged : names, rows });
  }

  leaveOut(output: string): void {
    this.#leftOut.add(output);
  }

  result(counters: SaveResult["counters"]): Pick<SaveResult, "rows" | "counters"> {
    const unused = this.#parts.filter(({ outputs }) => outputs.every((name) => this.#leftOut.has(name)));
    return {
      rows: unused.reduce((rest, { rows }) => rest - rows, this.#rows),
      counters: Object.fromEntries(
        Object.entries(counters).map(([name, n]) => [name, this.#isUnused(name) ? 0 : n]),
      ),
    };
  }

  /** The tasks of a merge count its changes before the commit. */
  #isUnused(counter: string): boolean {
    const [found, output = "part"] = mergeCounter.exec(counter) ?? [];
    return found !== undefined && this.#merged.has(output) && this.#leftOut.has(output);
  }
}
