/** The limits on what `replace-partitions` may replace, for every kind of table. */
import { FanfoldError, maxDeletedDefault, type OutputOptions, withFlags } from "@fanfold/job";

/** @param folder the partition of the rows, such as `day=2026-02-28` */
export function outsideError(out: string, folder: string, partition: object): FanfoldError {
  const stated = Object.entries(partition).map((entry) => entry.join("="));
  const message = `This run replaces only ${stated.join("/")} in ${out}, but it has rows for ${folder}. Nothing was changed. Filter those rows out, or correct the partition.`;
  return new FanfoldError("VALUE_UNSUPPORTED", message, { details: { path: out, published: "" } });
}

type Limits = { readonly [K in "mode" | "partition" | "maxDeleted"]?: OutputOptions[K] | undefined };

/** Whether a run replaces partitions that only its rows have chosen, and may not delete all of theirs. */
export function limitsLosses({ mode, partition, maxDeleted }: Limits): boolean {
  return mode === "replace-partitions" && partition === undefined && maxDeleted !== 1;
}

interface Counts {
  readonly folder: string;
  readonly isWholeTable: boolean;
  before: number;
  after: number;
}

/** Counts the rows of the replaced partitions before and after a run. */
export class PartitionRows {
  readonly #rows = new Map<string, Counts>();

  /** @param folder the partition's folder below the output; it names no value if the table has no partitions */
  add(id: string, folder: string, when: "before" | "after", rows: number): void {
    const none = { folder, isWholeTable: !folder.includes("="), before: 0, after: 0 };
    this.#rows.getOrInsert(id, none)[when] += rows;
  }

  /** Returns the refusal if the run would lose too many rows, as when one late row takes the place of a day. */
  refusal(out: string, { maxDeleted = maxDeletedDefault }: Limits): FanfoldError | undefined {
    const [first, ...others] = [...this.#rows.values()].filter(
      ({ isWholeTable, before, after }) =>
        before > 0 && (isWholeTable || (before - after) / before > maxDeleted),
    );
    if (first === undefined) return undefined;
    const { folder, isWholeTable, before, after } = first;
    const more = others.length > 0 ? `, and ${others.length} more would lose rows too` : "";
    const message = isWholeTable
      ? withFlags`${folder === "" ? out : `${out}/${folder}`} has no partitions, so this run would replace all its ${before} rows. Nothing was changed. To keep earlier rows, write it with inFolders() or partitionBy, or use --mode append. To replace them, use --force, or --max-deleted 1 if other outputs have partitions.`
      : withFlags`The partition ${folder} of ${out} has ${before} rows, which this run would replace with ${after}${more}. Nothing was changed. If those are late rows, filter them out, or add them with --mode append. To replace the partition, state it with --partition, or allow the loss with --max-deleted 1.`;
    return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out, published: "" } });
  }
}
