/** Spreads pairs and values over named columns, for the writers of tables. */
import { FanfoldError } from "@fanfold/job";
import { isFields } from "../values/json-text.js";
/** Returns the cells of a pair, one per column. */
export function pairCells(columns: readonly string[], key: unknown, value: unknown): unknown[] {
  if (isFields(value)) {
    return columns.map((column) =>
      Object.hasOwn(value, column) ? value[column] : column === "key" ? key : undefined,
    );
  }
  return fitted(columns, [...partsOf(key), ...partsOf(value)]);
}

/** Returns the cells of a value without a key, one per column. */
export function valueCells(columns: readonly string[], value: unknown, areColumnsFound: boolean): unknown[] {
  if (!isFields(value)) return fitted(columns, partsOf(value));
  const unknown = areColumnsFound ? fieldWithoutColumn(columns, value) : undefined;
  if (unknown !== undefined) {
    const message = `the field "${unknown}" has no column: the first value set the columns ${columns.join(", ")}; name them with csv({ columns })`;
    throw new FanfoldError("VALUE_UNSUPPORTED", message);
  }
  return columns.map((column) => (Object.hasOwn(value, column) ? value[column] : undefined));
}

const columnSets = new WeakMap<readonly string[], ReadonlySet<string>>();

function fieldWithoutColumn(columns: readonly string[], value: object): string | undefined {
  const known = columnSets.get(columns) ?? columnSets.set(columns, new Set(columns)).get(columns)!;
  return Object.keys(value).find((name) => !known.has(name));
}

function partsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [value];
}

function fitted(columns: readonly string[], cells: readonly unknown[]): unknown[] {
  if (cells.length > columns.length && cells.slice(columns.length).some((cell) => cell !== undefined)) {
    const message = `${cells.length} cells for the ${columns.length} columns ${columns.join(", ")}`;
    throw new FanfoldError("VALUE_UNSUPPORTED", message);
  }
  return columns.map((_, index) => cells[index]);
}
