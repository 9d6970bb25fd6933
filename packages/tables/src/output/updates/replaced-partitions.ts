/** The messages about the partitions that a run replaces, for every kind of table. */
import { FanfoldError, type Warning, withFlags } from "@fanfold/job";

/** A late row or two in place of a whole day look like this, but a corrected day does not. */
const shrunk = { rowsLeast: 20, factor: 10 } as const;

/** @param folder the partition of the rows, such as `day=2026-02-28` */
export function outsideError(out: string, folder: string, partition: object): FanfoldError {
  const stated = Object.entries(partition).map((entry) => entry.join("="));
  const message = `This run replaces only ${stated.join("/")} in ${out}, but it has rows for ${folder}. Nothing was changed. Filter those rows out, or correct the partition.`;
  return new FanfoldError("VALUE_UNSUPPORTED", message, { details: { path: out, published: "" } });
}

/** Counts the rows of the replaced partitions before and after a run. */
export class PartitionRows {
  readonly #rows = new Map<string, { folder: string; before: number; after: number }>();

  add(id: string, folder: string, when: "before" | "after", rows: number): void {
    if (!this.#rows.has(id)) this.#rows.set(id, { folder, before: 0, after: 0 });
    this.#rows.get(id)![when] += rows;
  }

  advice(out: string): Warning[] {
    const all = [...this.#rows.values()].filter(
      ({ before, after }) => before >= shrunk.rowsLeast && after * shrunk.factor <= before,
    );
    return all.slice(0, 1).map(({ folder, before, after }) => ({
      code: "COMMIT_REPORT",
      text: withFlags`the partition ${folder} of ${out} had ${before} rows, which this run replaces with ${after}${all.length > 1 ? `; ${all.length - 1} more shrink as much` : ""}. If those are late rows, state what a run may replace with --partition`,
    }));
  }
}
