import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { InputSpec, Reader, Source } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { ownPathsOf } from "./table-facts.js";

export interface NewRowsOptions {
  /**
   * For a table: leaves out each version that deletes or changes rows, with a warning. The rows that such a version adds are
   * not loaded either. Default: the run fails.
   */
  readonly skipChanges?: boolean | undefined;
}

const optionNames: OptionNames<NewRowsOptions> = { skipChanges: ["skipChangeCommits", "ignoreChanges"] };

/**
 * Reads only the rows after the position that this job's outputs have committed. The new position commits with the rows, so each
 * row counts exactly once, even if a run is killed. It takes `kafka()`, `delta()`, `iceberg()`, or a `defineSource()` that has a `position`.
 * Run the job with `--mode append`.
 *
 * @throws `JOB_INVALID` for invalid options, or an input without a position.
 * @example
 * newRows(delta({ fields: { id: "bigint", title: "string?" } }))
 */
export function newRows<T>(source: Source<T>): Source<T>;
export function newRows<T>(
  table: Reader<T> & { readonly paths: readonly string[] },
  options?: NewRowsOptions,
): Reader<T> & { readonly paths: readonly string[] };
export function newRows<T>(table: Reader<T>, options?: NewRowsOptions): Reader<T>;
export function newRows(input: Source<unknown> | Reader<unknown>, options: NewRowsOptions = {}): object {
  const { reader } = input ?? {};
  if (typeof reader !== "object" || (reader.kind === "source" ? reader.position : reader.table) === undefined)
    throw formatInvalid(
      "newRows: it takes kafka(), delta(), iceberg(), or a defineSource() that has a position. For plain files, use newFiles()",
    );
  checkOptions("newRows", options, optionNames);
  const { skipChanges = false } = options;
  if (typeof skipChanges !== "boolean") throw formatInvalid("newRows: skipChanges must be true or false");
  if (skipChanges && reader.kind === "source") throw formatInvalid("newRows: skipChanges is only for tables");
  const paths = ownPathsOf(input);
  return {
    reader: { ...reader, newRows: skipChanges ? { skipsChanges: true } : {} },
    ...(paths && { paths }),
  };
}

/** Whether an input is read through `newFiles()` or `newRows()`. */
export function isLoadedOnce(reader: InputSpec): boolean {
  return reader.newRows !== undefined || (reader.kind !== "source" && reader.newFiles !== undefined);
}

/** Names the function by which a job loads, for messages. */
export function loaderOf(inputs: readonly { readonly reader: InputSpec }[]): string {
  return inputs.some(({ reader }) => reader.newRows) ? "newRows()" : "newFiles()";
}
