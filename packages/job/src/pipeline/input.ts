import type { Rows } from "./rows.js";

/** The records of an input. */
export interface Input<T> extends Rows<T> {
  /**
   * Pairs each record with the absolute path of its file.
   *
   * @example
   * sales.withPath().map(([path, sale]) => ({ ...sale, path }))
   */
  withPath(): Rows<readonly [path: string, record: T]>;
}
