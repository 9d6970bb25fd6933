import type { Warning } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { isKept } from "./statements.js";
import type { TargetTable } from "./target-table.js";

/**
 * Warns if the `given` columns of the table `written` have values that a sequence has yet to hand out. It does not move the
 * sequence, because no rollback undoes that, and the job's values may come from a range of their own.
 */
export async function sequenceWarnings(
  client: Client,
  table: TargetTable,
  { written, given }: { readonly written: string; readonly given: readonly string[] },
): Promise<readonly Warning[]> {
  const warnings: Warning[] = [];
  for (const { column, sequence, last } of table.sequences.filter(({ column }) => given.includes(column))) {
    const name = quotedIdentifier(column);
    const { rowCount } = await client.query(
      `SELECT FROM ${written} staged WHERE ${isKept(table)} HAVING max(${name}) > ${last}`,
    );
    if (rowCount === 1)
      warnings.push({
        code: "OUTPUT_FORM",
        text: `the sequence ${sequence} is behind the job's values for the column ${column} of ${table.name}, so a later INSERT can repeat one. To move it: SELECT setval(${quotedText(sequence)}, max(${name})) FROM ${table.sqlName}`,
      });
  }
  return warnings;
}
