/** Applies `toJSON()` to the rows of an output, before any format or sink sees them. */
import {
  fieldOf,
  hasMoreThanFields,
  hasToJson,
  isBuiltInValue,
  isInstanceCopy,
  savedForm,
  type WriterSpec,
  warnJob,
} from "@fanfold/job";
import type { PipelineSteps } from "@fanfold/planner";
import { type Cell, type Operator, RowCode } from "../codegen/row-code.js";
import { isObject } from "../sharing/object-parts.js";

/** @param writer absent for a sink */
export function savingRows(
  next: Operator,
  { steps }: PipelineSteps,
  writer: WriterSpec | undefined,
): Operator {
  if (steps.every(({ isPlain }) => isPlain)) return next;
  const columns = writer && columnsOf(writer);
  const save = columns ? (row: unknown) => savedColumns(row, columns) : writer ? savedForm : savedForSink;
  const push = (row: unknown): void => next.push(save(row));
  return {
    ...(next.end && { end: next.end }),
    push,
    generate(row, code) {
      if (row.cells === undefined || row.cells.has("toJSON"))
        return code.line(`${code.bind(push)}(${row.code});`);
      const cells = [...row.cells].map(([name, cell]): [string, Cell] => {
        if (cell.isScalar || cell.source !== undefined || columns?.includes(name) === false)
          return [name, cell];
        const value = code.compute(cell.code);
        code.line(`if (typeof ${value} === "object") ${value} = ${code.bind(savedForm)}(${value});`);
        return [name, { code: value }];
      });
      code.pass(next, new RowCode({ cells: new Map(cells) }));
    },
  };
}

function columnsOf(writer: WriterSpec): readonly string[] | undefined {
  const declared =
    writer.kind === "csv"
      ? writer.columns
      : writer.kind === "parquet" || writer.kind === "arrow"
        ? writer.fields?.map(({ name }) => name)
        : undefined;
  return declared && [...declared, ...(writer.folders?.names ?? [])];
}

/** A declared column is written even if `toJSON()` leaves it out. Other fields are not read, and so may hold anything. */
function savedColumns(row: unknown, columns: readonly string[]): unknown {
  if (!isObject(row) || Array.isArray(row)) return savedForm(row);
  const isPlain = !hasToJson(row) && !hasMoreThanFields(row);
  if (isPlain && !Object.values(row).some((value) => isObject(value) && !(value instanceof Date))) return row;
  if (isBuiltInValue(row)) return savedForm(row);
  const json = hasToJson(row) ? row.toJSON() : row;
  if (!isObject(json) || isBuiltInValue(json)) return savedForm(json);
  let saved = json;
  for (const name of columns) {
    const isShown = Object.hasOwn(json, name);
    if (!isShown && !(name in row)) continue;
    if (!isShown && json !== row)
      warnJob(
        `The column "${name}" is written because the writer declares it, although the toJSON() of a row leaves it out.`,
      );
    const own =
      isShown && !Object.prototype.propertyIsEnumerable.call(row, name) ? undefined : fieldOf(row, name);
    // A column of times or big numbers cannot take the text that JSON needs.
    const value = isShown && !isTextOf(own, fieldOf(json, name)) ? fieldOf(json, name) : own;
    const cell = savedForm(value);
    if (!isShown || !Object.is(cell, fieldOf(json, name))) saved = { ...saved, [name]: cell };
  }
  return saved;
}

function isTextOf(value: unknown, text: unknown): boolean {
  if (typeof text !== "string") return false;
  return value instanceof Date
    ? value.toJSON()?.startsWith(text)
    : typeof value === "bigint" && String(value) === text;
}

/** A database may be the very place for a field that is hidden from exports. */
function savedForSink(row: unknown): unknown {
  const saved = savedForm(row);
  if (saved === row || !isInstanceCopy(row)) return saved;
  const names = Object.keys(row);
  const hidden = names.filter((name) => !Object.hasOwn(saved as object, name));
  if (hidden.length > 0 && Object.keys(saved as object).every((name) => names.includes(name)))
    warnJob(
      `A sink does not get the fields that toJSON() leaves out: ${hidden.join(", ")}. Use select() to name the fields to write.`,
    );
  return saved;
}
