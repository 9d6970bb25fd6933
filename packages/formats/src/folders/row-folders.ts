/** Decides which partition folder a row belongs in, and which of its fields remain for the file. */
import {
  type ColumnSpec,
  isDecimalType,
  isExactTime,
  isExactType,
  setField,
  type WriterSpec,
} from "@fanfold/job";
import type { TableSpec } from "../columns/table-schema.js";
import { declaredPairCells, endsInList } from "../columns/table-sink.js";
import { decimalValue, exactTimeText } from "../values/exact-values.js";
import { isFields } from "../values/json-text.js";
import { folderName } from "./folder-names.js";

type Row = Readonly<Record<string, unknown>>;

function typedColumnsOf(writer: WriterSpec): readonly ColumnSpec[] {
  if ("fields" in writer) return writer.fields ?? [];
  // Among the types in the pipeline's plan, only exact times and decimals affect folder names. For other
  // types, the name can be derived from the value alone.
  if ("planned" in writer) return (writer as TableSpec).planned!.filter(({ type }) => isExactType(type));
  const dates = "dates" in writer ? (writer.dates?.columns ?? []) : [];
  return dates.flatMap(({ name, type, isMinimum }) =>
    type === undefined || isMinimum ? [] : { name, type, isOptional: true },
  );
}

export class RowFolders {
  readonly names: readonly string[];
  /** The partition columns that have a declared type. */
  readonly declared: readonly ColumnSpec[];
  /** All declared columns, if the table has a transaction log, as a Delta table does. */
  readonly #tableFields: readonly ColumnSpec[] | undefined;

  constructor(writer: WriterSpec) {
    const fields = typedColumnsOf(writer);
    this.names = writer.folders?.names ?? [];
    this.declared = fields.filter(({ name }) => this.names.includes(name));
    this.#tableFields = writer.table === undefined ? undefined : fields;
  }

  /**
   * Returns a pair as a row with `key` and the value's fields, or with `key` and `value`. For a Delta table, the
   * pair fills the declared columns, as it does in an unpartitioned table.
   */
  rowOfPair(key: unknown, value: unknown): Row {
    const fields = this.#tableFields;
    if (isFields(value)) return { key, ...value };
    if (fields === undefined) return { key, value };
    const names = fields.map(({ name }) => name);
    const cells = declaredPairCells(names, endsInList(fields), key, value);
    return Object.fromEntries(names.map((name, index) => [name, cells[index]]));
  }

  /** @throws `VALUE_UNSUPPORTED` for a value that cannot be written as a folder name */
  pathOf(row: Row): string {
    return this.names.map((name) => this.folderOf(name, row[name])).join("/");
  }

  /** Normalizes an exact time or decimal, so that equal values get the same folder however they were written. */
  folderOf(name: string, value: unknown): string {
    const type = this.declared.find((column) => column.name === name)?.type ?? "any";
    if (isExactTime(type)) {
      const time = exactTimeText(value, type)
        ?.replace("T", " ")
        .replace(/(?:\.000)?Z$/, "");
      return folderName(name, time);
    }
    return folderName(
      name,
      isDecimalType(type) ? decimalValue(value, type, true) : value,
      type === "timestamp",
    );
  }

  restOf(row: Row): Row {
    const rest: Record<string, unknown> = {};
    for (const name of Object.keys(row)) if (!this.names.includes(name)) setField(rest, name, row[name]);
    return rest;
  }
}
