/** The steps that turn rows into an output. */
import type { Writer } from "../formats/format.js";
import type { TransactionalSink } from "../transactional-sink.js";
import type { BatchOptions, CallContext } from "./async-steps.js";
import type { FileSizes } from "./file-sizes.js";
import type { Given, NoSides, Sides } from "./planned.js";
import type { RunnableWrite } from "./runnable.js";

/** The further arguments in `writers.map(rows.write, rows)`. With an overload for them, a union of rows could not be written. */
type MapArguments = [index: number, writers: readonly unknown[]];

export interface OutputSteps<T> {
  /**
   * Sets the format or sink for these rows as an output of the pipeline. The default is `jsonLines()`. With `sizes`,
   * the rows are divided among files of that size, in their order.
   *
   * @example
   * sales.write(inFolders(["shop"], parquet()))
   */
  write(
    to: Writer | TransactionalSink<T>,
    ...sizes: [sizes?: FileSizes | undefined] | MapArguments
  ): Written<T>;
  /**
   * Makes an output that `f` writes with any client library. Each row is written at least once, and so is each duplicate.
   *
   * @example
   * sales.writeBatches("save", async (batch, { log }) => log.info(JSON.stringify(batch)), { size: 500 })
   */
  writeBatches<R = undefined, S extends Sides = NoSides>(
    name: string,
    f: (rows: T[], context: CallContext<R, Given<S>>) => unknown,
    options: Omit<BatchOptions<T, R, S>, "cache" | "onError">,
  ): Written<T> & RunnableWrite;
}

declare const written: unique symbol;

/** Rows and the format to write them in. */
export interface Written<T> {
  readonly [written]: T;
}
