/**
 * Finds, in the task that makes it, a row that the server is certain to refuse. It is then a bad record of that task. What
 * only the server can tell, such as a broken constraint, still fails the job before the commit.
 */
import { isDateObject, ownField } from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";
import { columnText } from "../values/column-texts.js";
import type { TargetColumn, TargetTable } from "./target-table.js";

type CheckedColumn = Omit<TargetColumn, "warn">;

interface Description extends Pick<TargetTable, "name" | "key" | "newer" | "deleteIf"> {
  readonly columns: readonly CheckedColumn[];
  /** The columns of rows that are arrays. */
  readonly named: readonly string[] | undefined;
  /** The columns by which an error names a row. */
  readonly naming: readonly string[];
  /** False if a trigger or a rule may change a row before the server checks it for nulls. */
  readonly checksNulls: boolean;
}

const integerBits: Readonly<Record<string, number>> = { smallint: 16, integer: 32, bigint: 64 };
/** The length modifier of a text includes the size of a header. */
const headerBytes = 4;

export function descriptionOf(
  table: TargetTable,
  named: readonly string[] | undefined,
  primaryKey: readonly string[],
): string {
  const { name, key, newer, deleteIf, columns, hasTriggers, hasRules } = table;
  const checksNulls = !hasTriggers && !hasRules && table.foreignTables.length === 0;
  return JSON.stringify({
    name,
    key,
    newer,
    deleteIf,
    columns,
    named,
    naming: key ?? primaryKey,
    checksNulls,
  } satisfies Description);
}

export function rowCheckOf(text: string): (row: unknown) => void {
  const {
    name,
    key = [],
    newer,
    deleteIf,
    columns,
    named,
    naming,
    checksNulls,
  }: Description = JSON.parse(text);
  const compared = columns.filter((column) => key.includes(column.name) || newer?.includes(column.name));
  return (row) => {
    // A row of the wrong shape shows a mistake in the job, which the sink reports once.
    if (typeof row !== "object" || row === null || (Array.isArray(row) && row.length !== named?.length))
      return;
    const cellOf = (column: string): unknown =>
      Array.isArray(row) ? row[named!.indexOf(column)] : ownField(row, column);
    try {
      for (const column of isDeletion(deleteIf && cellOf(deleteIf), deleteIf) ? compared : columns) {
        const value = cellOf(column.name);
        if (value !== null && value !== undefined) checkText(columnText(value, column)!, column);
        else if (key.includes(column.name) && (value === null || Object.hasOwn(row, column.name)))
          throw new PostgresError(`it has null in the column ${column.name} of its key`);
        // A missing value leaves a combined column as it is, and only the server knows whether the key is new.
        else if (
          checksNulls &&
          column.isRequired &&
          column.combinedBy === undefined &&
          (value === null || Object.hasOwn(row, column.name))
        )
          throw new PostgresError(`the column ${column.name} is NOT NULL, and cannot take a missing value`);
      }
    } catch (error) {
      const shown = naming.map((column) => columnShown(cellOf(column)));
      const which = naming.length === 0 ? "a row" : `the row (${naming.join(", ")})=(${shown.join(", ")})`;
      throw new PostgresError(`${which} for ${name}: ${(error as Error).message}`);
    }
  };
}

/** @throws `PostgresError` unless the value of `deleteIf` is a boolean, or missing */
export function isDeletion(flag: unknown, deleteIf: string | undefined): boolean {
  if (typeof (flag ?? false) === "boolean") return flag === true;
  throw new PostgresError(`the field ${deleteIf} of deleteIf must be true, false or missing`);
}

function checkText(text: string, { name, type, declared, modifier = -1 }: CheckedColumn): void {
  const refusal = (what: string): Error =>
    new PostgresError(`the column ${name} is of type ${declared} and cannot take ${what}`);
  if (type === "jsonb" && /(?<!\\)(?:\\\\)*\\u(?:0000|d[89a-f])/.test(text))
    throw refusal("text with a NUL character or a lone surrogate");
  const bits = integerBits[type];
  // Other forms, such as 0x1F, are left to the server, because its versions differ in them.
  if (
    bits !== undefined &&
    (/^-?\d+$/.test(text)
      ? Math.abs(Number(text)) >= 2 ** (bits - 1) && BigInt.asIntN(bits, BigInt(text)) !== BigInt(text)
      : /\.|^\D*$/.test(text))
  )
    throw refusal(JSON.stringify(text.slice(0, 40)));
  const lengthMax = modifier - headerBytes;
  if (
    type === "character varying" &&
    modifier >= 0 &&
    text.length > lengthMax &&
    /[^ ]/.test([...text].slice(lengthMax).join(""))
  )
    throw refusal(`a text of ${[...text].length} characters`);
}

function columnShown(value: unknown): string {
  return isDateObject(value)
    ? value.toJSON()
    : JSON.stringify(String(value ?? null).slice(0, 100)).slice(1, -1);
}
