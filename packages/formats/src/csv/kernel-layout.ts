/** Describes a CSV file for the WebAssembly kernels. */
import type { CsvReaderSpec } from "@fanfold/job";
import type { FieldLayout } from "@fanfold/records";
import { hasLetters } from "../columns/table-header.js";
import type { CellOptions } from "../values/cell-values.js";
import type { CsvDialect } from "./csv-rows.js";
import type { LateCells } from "./late-cells.js";
import type { RepeatedHeader } from "./repeated-header.js";

interface Table {
  readonly dialect: CsvDialect;
  readonly header: RepeatedHeader;
  readonly columnsOfFields: readonly number[];
  readonly cells: readonly CellOptions[];
  readonly late: LateCells | undefined;
}

/** Returns undefined if the kernels cannot read the file. */
export function kernelLayout(
  { fields, isMultiline, emptyRows }: CsvReaderSpec,
  { dialect, columnsOfFields: found, cells, header: repeated, late }: Table,
): FieldLayout | undefined {
  const { style, columns, fills } = dialect;
  const { decimal = ".", isDecimalOpen = false, unsettled = [] } = cells[0] ?? {};
  const isOdd = style.hasUnquotedEscapes || style.hasDoubledReturns || emptyRows === "keep";
  const isUsual = style.quote === '"' && !style.hasBackslashes && !style.hasBlanks && !isOdd;
  const scanned = late === undefined ? fields : late.scanned;
  if (fields === undefined || scanned === undefined || !isUsual) return undefined;
  const marks = cells.map(({ nulls = [] }) => nulls);
  const all = [...new Set(marks.flat())];
  // Kernels check for null texts only in cells that do not parse, so these must not look like values.
  if (all.some((text) => /\d|^(?:true|false)$/i.test(text))) return undefined;
  // A kernel has one list of marks, from which it can exempt a field. It leaves other marks among numbers to JavaScript.
  const isExempt = (index: number): boolean => marks[index]!.length === 0 && late?.watches[index] !== "codes";
  const nulls = all.filter((text) =>
    marks.every((own, index) => isExempt(index) || own.includes(text) || late?.isMark(text, index)),
  );
  if (fields.some(({ type }, n) => type === "string" && marks[n]!.some((text) => !nulls.includes(text))))
    return undefined;
  const fieldsOfColumns = new Map(found.map((column, field) => [column, field]));
  if (fieldsOfColumns.has(-1) || fieldsOfColumns.size < found.length) return undefined;
  if (style.delimiter.charCodeAt(0) > 0x7f) return undefined;
  const width = columns.names.length;
  const openFields = unsettled.map((field) => fields.indexOf(field));
  // If a repeated header has a name where a number is expected, the kernel stops at that row anyway, and need not search for it.
  const stops = scanned.some(
    ({ name, type }) => type !== "string" && hasLetters(name) && !/^(?:t|f|true|false)$/i.test(name),
  );
  const names = stops ? [] : repeated.names;
  const field = scanned.findIndex(({ type }, index) => type === "string" && names[found[index]!] !== "");
  const header = names.length === 0 ? undefined : { field, names: names.filter((name) => name !== "") };
  if (header?.field === -1) return undefined;
  return {
    kind: "delimited",
    fields: scanned,
    delimiter: style.delimiter,
    columns: columns.names.map((_, index) => fieldsOfColumns.get(index) ?? -1),
    rowFields: width,
    rowFieldsMin: fills ? 0 : width,
    isMultiline,
    cells: {
      decimal,
      isDecimalOpen,
      openFields,
      nulls,
      comment: style.comment,
      header,
      watches: () => fields.map((_, n) => late?.watches[n] ?? (isExempt(n) ? "unmarked" : undefined)),
    },
  };
}
