/** Generates a function that checks the fields of a row and appends them to their columns' buffers. */

import { fieldCode, generated } from "@fanfold/job";
import { isPlainPrototype } from "@fanfold/records";
import { objectBytes, scalarBytes } from "./buffer-kinds.js";
import { NestedBuffer } from "./nested-buffers.js";
import type { OutputColumn } from "./output-column.js";

/**
 * Appends a row and returns the size that it adds to its group. Returns -1 and appends nothing if the row
 * must take the slow path.
 */
export type RowSplitter = (row: unknown) => number;

const isPlainCode = `if (typeof row !== "object" || row === null || Array.isArray(row)) return -1;
  if (!isPlainPrototype(Object.getPrototypeOf(row))) return -1;`;
const hasKeysCode = `let found = 0;
  for (const key in row) if (key !== keys[found++]) return -1;
  if (found !== keys.length) return -1;`;

/**
 * Generates a `RowSplitter`, which is valid until a column is added or changes its buffer. Returns undefined
 * if code cannot be generated.
 *
 * @param fields the columns that rows give values to. Unless they are declared, rows must have exactly these keys.
 */
export function rowSplitter(
  columns: readonly OutputColumn[],
  fields: readonly string[],
  areDeclared: boolean,
): RowSplitter | undefined {
  // The keys of an object are interned, so they are compared by address.
  const keys = Object.keys(Object.fromEntries(fields.map((field) => [field, true])));
  const values: Record<string, unknown> = { isPlainPrototype, keys };
  const checks: string[] = [];
  const additions: string[] = [];
  for (const [n, column] of columns.entries()) {
    const { name, isOptional } = column.spec;
    values[`buffer${n}`] = column.buffer;
    values[`takes${n}`] = column.takes;
    values[`column${n}`] = column;
    if (!fields.includes(name)) {
      additions.push(`buffer${n}.addMissing();`);
      continue;
    }
    const { test, add, size } = codeOf(column, n);
    const isMissing = isOptional ? `(v${n} === undefined || v${n} === null)` : "false";
    checks.push(
      `let size${n}; const v${n} = ${fieldCode("row", name)}; if (!(${test}) && !${isMissing}) return -1;`,
    );
    additions.push(
      `if (${isMissing}) { buffer${n}.addMissing(); bytes += ${scalarBytes}; } else { buffer${n}.${add}; bytes += ${size}; }`,
    );
  }
  const body = [isPlainCode, areDeclared ? "" : hasKeysCode, ...checks, "let bytes = 0;", ...additions];
  return generated<RowSplitter>(`return (row) => { ${body.join("\n")} return bytes; };`, values);
}

function codeOf(
  { testName, buffer }: OutputColumn,
  n: number,
): { test: string; add: string; size: string | number } {
  const value = `v${n}`;
  if (buffer instanceof NestedBuffer)
    return {
      test: `(size${n} = column${n}.sizeOfNested(${value})) >= 0`,
      add: `add(${value})`,
      size: `size${n}`,
    };
  // The name in the comment makes the source unique, so that V8 does not share call feedback between
  // different tests.
  const test = `takes${n}(${value}) /* ${testName} */`;
  switch (testName) {
    case "number":
      return { test: `typeof ${value} === "number"`, add: `addNumber(${value})`, size: scalarBytes };
    case "int32":
      return { test, add: `addNumber(${value})`, size: scalarBytes };
    case "string":
      return {
        test: `typeof ${value} === "string" && ${value}.isWellFormed()`,
        add: `addText(${value})`,
        size: `${value}.length`,
      };
    case "bytes":
      return { test, add: `add(${value})`, size: `${value}.length` };
    case "micros":
    case "timestamp_us":
    case "timestamp_ns":
      return {
        test,
        add: `add(${value})`,
        size: `typeof ${value} === "bigint" ? ${scalarBytes} : ${objectBytes}`,
      };
    case "day":
    case "date":
    case "timestamp":
      return { test, add: `addNumber(${value}.getTime())`, size: objectBytes };
    default:
      return { test, add: `add(${value})`, size: scalarBytes };
  }
}
