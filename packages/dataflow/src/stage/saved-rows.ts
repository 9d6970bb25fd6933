/** Applies `toJSON()` to the rows of an output, before any format or sink sees them. */

import {
  asDate,
  type ColumnSpec,
  Decimal,
  extensionOf,
  fieldOf,
  hasFields,
  hasMoreThanFields,
  hasToJson,
  isBuiltInValue,
  isByteArray,
  isDateObject,
  isDateType,
  isDecimalType,
  isExactTime,
  isMissing,
  savedForm,
  type WriterSpec,
  warnJob,
} from "@fanfold/job";
import type { PipelineSteps } from "@fanfold/planner";
import { holdsDates, valueCode } from "@fanfold/records";
import { isMasked } from "../codegen/instance-rows.js";
import { type Cell, type Operator, RowCode } from "../codegen/row-code.js";
import { isObject } from "../sharing/object-parts.js";

type Fields = Readonly<Record<string, unknown>>;

/** The named columns of an output, with their types where those are declared. */
type Columns = ReadonlyMap<string, ColumnSpec | undefined>;

export function savingRows(
  next: Operator,
  { steps }: PipelineSteps,
  { writer, sink }: { readonly writer: WriterSpec; readonly sink?: object | undefined },
): Operator {
  if (steps.every(({ isPlain }) => isPlain)) return next;
  const named = untyped(extensionOf(sink)?.columns);
  const columns = sink === undefined ? columnsOf(writer) : undefined;
  const forSink = named ? (row: unknown) => savedForm(savedColumns(row, named)) : savedForSink;
  const save = columns ? (row: unknown) => savedColumns(row, columns) : sink ? forSink : savedForm;
  const push = (row: unknown): void => next.push(save(row));
  return {
    ...(next.end && { end: next.end }),
    push,
    generate(row, code) {
      if (row.cells === undefined || row.cells.has("toJSON"))
        return code.line(`${code.bind(push)}(${row.code});`);
      const cells = [...row.cells].map(([name, cell]): [string, Cell] => {
        const { source } = cell;
        if (cell.isScalar || holdsDates(source?.kind.holds) || columns?.has(name) === false)
          return [name, cell];
        if (source !== undefined) {
          // Reading the cell itself would count as a use by user code.
          const stored = code.compute(valueCode(source.kind, source));
          const saved = code.compute(`${code.bind(savedForm)}(${stored})`);
          const unless = `(${source.unless} || !Object.is(${saved}, ${stored}))`;
          return [name, { code: saved, source: { ...source, unless } }];
        }
        const value = code.compute(cell.code);
        const column = columns?.get(name);
        const saved = column?.nested
          ? (own: unknown) => fitted(name, savedForm(own), own, column)
          : savedForm;
        code.line(`if (typeof ${value} === "object") ${value} = ${code.bind(saved)}(${value});`);
        return [name, { code: value }];
      });
      code.pass(next, new RowCode({ cells: new Map(cells) }));
    },
  };
}

function untyped(names: readonly string[] | undefined): Columns | undefined {
  return names && new Map(names.map((name) => [name, undefined]));
}

function columnsOf(writer: WriterSpec): Columns | undefined {
  const fields = writer.kind === "parquet" || writer.kind === "arrow" ? writer.fields : undefined;
  const declared =
    writer.kind === "csv" ? untyped(writer.columns) : fields?.map((field) => [field.name, field] as const);
  return declared && new Map([...(untyped(writer.folders?.names) ?? []), ...declared]);
}

/** Reads only the declared columns, so other fields may hold anything. */
function savedColumns(row: unknown, columns: Columns): unknown {
  if (!isObject(row) || Array.isArray(row)) return savedForm(row);
  const isPlain = !hasToJson(row) && !hasMoreThanFields(row);
  if (isPlain && !Object.values(row).some((value) => isObject(value) && !isDateObject(value))) return row;
  if (isBuiltInValue(row)) return savedForm(row);
  const json = hasToJson(row) ? row.toJSON() : row;
  if (!isObject(json) || isBuiltInValue(json)) return savedForm(json);
  let saved = json;
  for (const [name, column] of columns) {
    // `{ ...this, pin: undefined }` hides a field too.
    const isShown =
      Object.hasOwn(json, name) && (fieldOf(json, name) !== undefined || fieldOf(row, name) === undefined);
    if (!isShown && !(name in row)) continue;
    if (!isShown && json !== row)
      warnJob({
        code: "INSTANCE_AMBIGUOUS",
        text: `The column "${name}" is declared in the writer, but the toJSON() of a row leaves it out. To write it, name it in select() first. Otherwise remove it from the writer.`,
      });
    const cell = isShown
      ? cellOf(row, name, savedForm(fieldOf(json, name)), column)
      : savedForm(fieldOf(row, name));
    if (!isShown || !Object.is(cell, fieldOf(json, name))) saved = { ...saved, [name]: cell };
  }
  return saved;
}

/** Prefers the row's own value where `toJSON()` has formatted it in a way that the column cannot take. */
function cellOf(row: object, name: string, shown: unknown, column: ColumnSpec | undefined): unknown {
  if (Object.prototype.propertyIsEnumerable.call(row, name) && isTextOf(fieldOf(row, name), shown))
    return fieldOf(row, name);
  if (column === undefined || (!hasToJson(row) && column.nested === undefined)) return shown;
  return fits(shown, column) ? shown : fitted(name, shown, fieldOf(row, name), column);
}

/** Returns `shown` with the parts that do not fit the column replaced by those of `own`, where these fit. */
function fitted(path: string, shown: unknown, own: unknown, column: ColumnSpec): unknown {
  if (shown === own || own === undefined || fits(shown, column)) return shown;
  const { nested } = column;
  // A text stands for all parts of the value.
  const shownAt = (key: string | number): unknown => (isObject(shown) ? shown[key as never] : shown);
  const partOf = (key: string | number, type: ColumnSpec): unknown => {
    const [at, part] = [typeof key === "number" ? `${path}[]` : `${path}.${key}`, (own as Fields)[key]];
    if (isObject(shown)) return fitted(at, shownAt(key), part, type);
    if (!isObject(part)) warnIfMasked(at, shown, part);
    return isObject(part) ? fitted(at, savedForm(part), part, type) : part;
  };
  let value: unknown;
  if (nested?.kind === "struct" && hasFields(own))
    value = Object.fromEntries(nested.fields.map(([key, type]) => [key, partOf(key, type)]));
  else if (
    nested?.kind === "list" &&
    Array.isArray(own) &&
    Array.isArray(shown) &&
    shown.length === own.length
  )
    value = own.map((item, n) => fitted(`${path}[]`, shown[n], item, nested.item));
  else value = savedForm(own);
  if (!fits(value, column)) return shown;
  warnIfMasked(path, shown, value);
  return value;
}

/** A text that lacks digits of its number may be a mask, or only a rounded number or a label. */
function warnIfMasked(path: string, shown: unknown, own: unknown): void {
  if (isMasked(shown, own))
    warnJob({
      code: "INSTANCE_AMBIGUOUS",
      text: `The column "${path}" would get the row's own value because of its declared type, although toJSON() gives a text that does not show it. To write that text, declare the column as "string". To write the value, build the row in map().`,
    });
}

/** Whether a value is of a kind that the column takes. The writer checks the rest. */
function fits(value: unknown, column: ColumnSpec): boolean {
  const { type, nested, elements } = column;
  if (isMissing(value)) return true;
  if (nested?.kind === "struct")
    return hasFields(value) && nested.fields.every(([key, part]) => fits(value[key], part));
  if (nested?.kind === "list" || elements !== undefined) {
    const item = nested?.kind === "list" ? nested.item : { name: "", type, isOptional: true };
    return Array.isArray(value) ? value.every((each) => fits(each, item)) : isObject(value);
  }
  if (type === "any") return true;
  if (type === "string" || type === "boolean") return typeof value === type;
  if (type === "bytes") return isByteArray(value);
  if (isDateType(type) || isExactTime(type)) return asDate(value) !== undefined || typeof value === "bigint";
  if (isDecimalType(type) && typeof value === "string") return Number.isFinite(Number(value));
  if (typeof value === "number") return Number.isInteger(value) || (type !== "int32" && type !== "bigint");
  return typeof value === "bigint" || value instanceof Decimal;
}

function isTextOf(value: unknown, text: unknown): boolean {
  if (typeof text !== "string") return false;
  return isDateObject(value)
    ? value.toJSON()?.startsWith(text)
    : typeof value === "bigint" && String(value) === text;
}

/** A database may be the very place for a field that is hidden from exports. */
function savedForSink(row: unknown): unknown {
  const saved = savedForm(row);
  if (saved === row || !hasMoreThanFields(row) || !hasFields(saved)) return saved;
  const names = Object.keys(row as object);
  const hidden = names.filter((name) => !Object.hasOwn(saved as object, name));
  if (hidden.length > 0 && Object.keys(saved as object).every((name) => names.includes(name)))
    warnJob({
      code: "INSTANCE_AMBIGUOUS",
      text: `A sink would not get the fields that toJSON() leaves out: ${hidden.join(", ")}. Use select() to name the fields to write.`,
    });
  return saved;
}
