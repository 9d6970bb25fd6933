/** The methods that run a chain from `from()` in the calling process. */

import type { NewRowCounts } from "../basis.js";
import type { JobLog, TaskContext } from "../definition.js";
import type { FanfoldError } from "../errors/fanfold-error.js";
import type { Writer } from "../formats/format.js";
import type { OutputMode } from "../output-options.js";
import type { StoreUsage } from "../store-usage.js";
import type { TransactionalSink } from "../transactional-sink.js";
import type { WarningCode } from "../warning-codes.js";
import type { WarningOptions } from "../warning-policy.js";
import type { FileSizes } from "./file-sizes.js";

/** A record or a file that a run has skipped. */
export interface Skipped {
  /** The file. It is absent for the rows of an iterable, and after a step that stores rows, such as a sort or an async step. */
  readonly path?: string;
  /** The line in a text file, or the number of the row in an iterable or in a file without lines, from 1. */
  readonly line?: number;
  /** If a function threw, its error is the `cause`. */
  readonly error: FanfoldError;
  /** The row as it was read or last stored. A malformed record, a group and a file have none. */
  readonly row?: unknown;
}

/** The options of one run in the calling process. */
export interface ChainOptions extends WarningOptions {
  /** Ends the run, which then rejects with the signal's reason. A commit that has begun is finished. */
  readonly signal?: TaskContext<unknown>["signal"] | undefined;
  /** The memory for sorts, groups and joins, beyond which they spill to disk. Default: 256 MiB. */
  readonly memoryBytes?: number;
  /** How many rows may be skipped because they are malformed or make a function throw. Default: 0. */
  readonly skipBadRecords?: number;
  /** How many unreadable files may be skipped. Default: 0. */
  readonly skipBadFiles?: number;
  /** Receives the `path`, `line`, `error` and `row` of each skipped record or file. If it throws or rejects, the run fails. */
  readonly onSkipped?: (skipped: Skipped) => unknown;
  /** The folder for the results of async steps with `cache`. Default: `.fanfold-cache`, beside an output folder or else in the working directory. */
  readonly cacheDir?: string;
  /** Shows the progress of each stage, with its rate and the time left, if standard error is a terminal. */
  readonly progress?: boolean;
  /** Receives each warning. Default: `process.emitWarning`. */
  readonly onWarning?: (text: string) => void;
  /** Receives what functions write to their context's `log`; `console` will do. Default: it is dropped. */
  readonly log?: JobLog;
  /** The parameters of sources and sinks, such as the `$day` of a DuckDB query. */
  readonly params?: Readonly<Record<string, unknown>>;
}

/** The options of `save` and `saveAll`. */
export interface SaveOptions extends ChainOptions {
  /** Replaces an existing file or output. */
  readonly force?: boolean;
  /** Updates a folder or table: `"append"` adds files, and `"replace-partitions"` replaces the partitions that the run writes. */
  readonly mode?: OutputMode;
  /** For `newFiles()`: files, folders or globs to read even if they are already loaded. */
  readonly reload?: string | readonly string[];
  /** Each output takes the rows of this job's name and this key, such as a day, only once. A repeated run does nothing. */
  readonly once?: string;
  /** With the mode `"replace-partitions"`: replaces exactly this partition, as in `{ day: "2026-03-01" }`. A row outside it fails the run. */
  readonly partition?: Readonly<Record<string, string | number>>;
  /** With the mode `"replace-partitions"`: the largest share of its rows that a partition may lose, from 0 to 1. Default: 0.5. */
  readonly maxDeleted?: number;
  /** Answers a refusal that names this option, for example after a table was replaced by its copy. */
  readonly recover?: string | readonly string[];
  /** The name under which an output records the keys of `once`, which needs it, or the files of `newFiles()`. Default: `load`. */
  readonly name?: string;
}

/** The result of `save` and `saveAll`. */
export interface SaveResult {
  /** The number of rows that were written to all outputs. */
  readonly rows: number;
  readonly counters: Readonly<Record<string, number>>;
  readonly skippedRecords: number;
  /** Set if all outputs already had the key of `once`, so that the run did nothing. */
  readonly isRepeat?: true;
  /** Set for a run with `newRows()`. */
  readonly newRows?: NewRowCounts;
  /** The `requests`, `retries`, `bytesRead`, `bytesWritten` and `waitMs` of stores. Absent if the run has used none. */
  readonly storeUsage?: StoreUsage;
  readonly warnings: readonly string[];
  /** The code of each warning. Fanfold's results always have it. */
  readonly warningCodes?: readonly WarningCode[];
}

/**
 * Each call is a new run, in which a function is called at most once for each row, in the order of the rows. Inside a
 * job, these methods throw `JOB_API_IN_JOB`.
 */
export interface Runnable<T> extends AsyncIterable<T> {
  /**
   * Runs the chain, and returns all rows. A value, such as a `total`, is one row.
   *
   * @example
   * const even = await from([1, 2, 3, 4]).filter((n) => n % 2 === 0).toArray();
   * if (String(even) !== "2,4") throw new Error(String(even));
   */
  toArray(options?: ChainOptions): Promise<T[]>;
  /**
   * Runs the chain while its rows are consumed, as `for await` on the chain itself does. The run waits for a slow
   * consumer, and `break` ends it.
   *
   * @example
   * for await (const n of from(range(1e12)).iterate({ signal: AbortSignal.timeout(60_000) })) if (n === 5) break;
   */
  iterate(options?: ChainOptions): AsyncIterableIterator<T>;
  /**
   * Prints the first rows as a table; 20 by default.
   *
   * @example
   * await from([{ town: "Ulm", orders: 2 }]).show();
   */
  show(rows?: number, options?: ChainOptions): Promise<void>;
  /**
   * Writes one file in the format and compression of its extension or, with a writer and a path without such an
   * extension, a folder or a table. The output appears whole or not at all.
   *
   * @throws `OUTPUT_EXISTS` without `force` or `mode`.
   * @example
   * await from([{ town: "Ulm", orders: 2 }]).save("towns.csv.gz", { force: true });
   */
  save(path: string, options?: SaveOptions): Promise<SaveResult>;
  save(path: string, writer: Writer, options?: SaveOptions & FileSizes): Promise<SaveResult>;
  /** Writes to a Node or web stream, and ends it. A failure destroys it. The path `"-"` is standard output. */
  save(
    stream: { write(bytes: Uint8Array): unknown; end(): unknown } | { getWriter(): unknown },
    writer: Writer,
    options?: ChainOptions,
  ): Promise<SaveResult>;
  /** Writes to a table of a catalog, such as `iceberg({ table, fields })`. */
  save(table: Writer & { readonly paths: readonly string[] }, options?: SaveOptions): Promise<SaveResult>;
  save(sink: TransactionalSink<T>, options?: SaveOptions): Promise<SaveResult>;
}

export interface CountingSteps {
  /**
   * Runs the chain, and returns the number of its rows. In a job, use `total("rows", count())` instead.
   *
   * @example
   * const even = await from([1, 2, 3, 4]).filter((n) => n % 2 === 0).count();
   * if (even !== 2) throw new Error(String(even));
   */
  count(options?: ChainOptions): Promise<number>;
}

/** A chain that ends in `writeBatches`. Awaiting it runs it once, with the default options. */
export interface RunnableWrite extends Pick<Promise<SaveResult>, "then" | "catch" | "finally"> {
  /**
   * Runs the chain with options. Each call writes all rows again.
   *
   * @example
   * await from([1, 2]).writeBatches("print", (batch) => console.log(batch), { size: 2 }).run({ progress: true });
   */
  run(options?: ChainOptions): Promise<SaveResult>;
}

export type { AnyRow } from "../formats/schema.js";
