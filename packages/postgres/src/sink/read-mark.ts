import { quotedIdentifier, quotedText } from "../server/quoting.js";

/** The state of a table before a job began to read it. It is stored in the ledger, so later versions have to read it. */
export interface ReadMark {
  /** No transaction from this id on had ended. */
  readonly next: string;
  /** The earlier transactions that were still open, as the text of an array. */
  readonly open: string;
  /** The columns that the job may read, in its result or in a condition. */
  readonly columns: readonly string[];
  /** Those that had one value in all rows, as a new column has. A row that still has it was changed elsewhere. */
  readonly constants: readonly { readonly name: string; readonly digest: string }[];
  /** The number of rows, for a sync. */
  readonly rows?: string | undefined;
}

export function textOf(column: string): string {
  return `ROW(present.${column})::text`;
}

/**
 * Returns the condition that the row `present` was written after the mark. `xmin` has 32 bits, and wraps around.
 *
 * @param margin how many transactions after the statement's snapshot count too. Only rows that are not locked yet need one.
 */
export function isWrittenSince({ next, open }: ReadMark, margin = 0): string {
  const writer = "present.xmin::text::bigint";
  return `(((${writer} - ${next}) & 4294967295) < (SELECT txid_snapshot_xmax(txid_current_snapshot()) - ${next} + ${margin})
    AND age(present.xmin) <> 0 OR ${writer} = ANY (${quotedText(open)}::bigint[]))`;
}

/** Returns the condition that a later write to the row `present` may have changed this column. */
export function mayBeEdited({ constants }: ReadMark, column: string): string {
  const digest = constants.find(({ name }) => name === column)?.digest;
  return digest === undefined
    ? "true"
    : `hashtextextended(${textOf(quotedIdentifier(column))} COLLATE "C", 0) <> ${digest}`;
}
