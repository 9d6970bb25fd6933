/** The columns of a merge into a table, and the conversion of a job's rows for it. */
import {
  checkStoredRange,
  decimalText,
  declaredValues,
  isFields,
  microsOfTime,
  nullFolderName,
  type StoredForm,
  storedFormsOf,
  timeText,
  uuidBytes,
  uuidText,
} from "@fanfold/formats";
import {
  type ColumnSpec,
  compareKeys,
  digitsOf,
  FanfoldError,
  isDecimalType,
  isMissing,
  ownField,
  type ParquetSpec,
  type UpsertSpec,
  type WriterSpec,
} from "@fanfold/job";
import { type Absence, OptionalFields } from "./absent-fields.js";

/** A row of the job: the values of `MergeColumns.fields` or, if it deletes its key, those of `compared`. */
export type Change = readonly [isDeletion: boolean, cells: readonly unknown[], absent?: readonly Absence[]];

export type Row = Readonly<Record<string, unknown>>;

/** All columns of a table, and the names of its partition columns. */
export interface Layout {
  readonly fields: readonly ColumnSpec[];
  readonly partitions: readonly string[];
}

export class MergeColumns {
  readonly upsert: UpsertSpec;
  readonly fields: readonly ColumnSpec[];
  /** All columns of the table. An update may have fewer `fields`. */
  readonly whole: readonly ColumnSpec[];
  readonly within: readonly ColumnSpec[];
  readonly keys: readonly ColumnSpec[];
  readonly newer: readonly ColumnSpec[];
  /** The columns of the key, and then those of `newer`. */
  readonly compared: readonly ColumnSpec[];
  readonly partitions: readonly string[];
  readonly timeZone: string | undefined;
  readonly optional: OptionalFields;
  /** The table's columns, unless they are stored as declared. */
  readonly forms: readonly StoredForm[] | undefined;

  /** The function that names the table's kind in messages. */
  readonly format: string;

  constructor(writer: WriterSpec, table?: Layout) {
    this.format = writer.table!.kind;
    this.upsert = writer.table!.upsert ?? { key: [] };
    this.forms = storedFormsOf(writer);
    this.timeZone = writer.table!.timeZone;
    this.partitions = table?.partitions ?? writer.folders?.names ?? [];
    const { key, newer = [], within = [] } = this.upsert;
    this.fields = (writer as ParquetSpec).fields!.map((field) =>
      key.includes(field.name) || within.includes(field.name) ? { ...field, isOptional: false } : field,
    );
    const named = (name: string): ColumnSpec => this.fields.find((field) => field.name === name)!;
    this.whole = table?.fields ?? this.fields;
    this.within = within.map(named);
    this.keys = key.map(named);
    this.newer = [newer].flat().map(named);
    this.compared = [...this.keys, ...this.newer];
    // A missing value leaves a combined column as it is.
    const replaced = this.fields.filter(({ name }) => !Object.hasOwn(this.upsert.combine ?? {}, name));
    this.optional = new OptionalFields(key.length > 0 ? replaced : []);
  }

  /** Whether a new row is made of the job's row and the stored one. */
  get usesStoredRows(): boolean {
    return this.upsert.mode === "update" || this.upsert.combine !== undefined;
  }

  /** Returns the row that `combine` makes of two with one key. Both must have been read from files. */
  combined(stored: Row, own: Row): Row {
    const entries = Object.entries(this.upsert.combine!).map(([name, rule]) => {
      const [field, a, b] = [this.fields.find((each) => each.name === name)!, stored[name], own[name]];
      if (isMissing(a) || isMissing(b)) return [name, a ?? b];
      const [x, y] = [rankOfValue(field, a), rankOfValue(field, b)] as [bigint, bigint];
      if (rule !== "sum") return [name, compareKeys(x, y) < 0 === (rule === "min") ? a : b];
      return [name, isDecimalType(field.type) ? decimalText(x + y, digitsOf(field.type).scale) : x + y];
    });
    return { ...own, ...Object.fromEntries(entries) };
  }

  /** Whether one of the `optional` fields keeps its stored values if no row has it. A struct is always replaced as a whole. */
  keepsAbsent([field, spelling]: Absence): boolean {
    // Readers give `undefined` for a null, so that is written.
    return spelling !== null && this.upsert.mode === "update" && this.optional.pathOf(field).length === 1;
  }

  /**
   * Returns a function that checks a row of the job, and returns it with its key for the shuffle. That key has no final blanks,
   * because the table may ignore them. @throws `VALUE_UNSUPPORTED`
   */
  changes(): (row: unknown) => readonly [key: unknown, change: Change] {
    const { key, deleteIf, mode = "upsert" } = this.upsert;
    const layoutOf = (
      fields: readonly ColumnSpec[],
    ): { cellsOf(row: object): unknown[]; keyAt: number[] } => {
      const checks = fields.map((field) => this.#checkOf(field));
      return {
        cellsOf: (row) => checks.map((check, index) => check(ownField(row, fields[index]!.name))),
        keyAt: key.map((name) => fields.findIndex((field) => field.name === name)),
      };
    };
    const [upserts, deletions] = [layoutOf(this.fields), layoutOf(this.compared)];
    return (row) => {
      if (!isFields(row)) throw this.#unfit(`a row for ${mode} must be an object with the table's columns`);
      const isDeletion = (deleteIf === undefined ? undefined : ownField(row, deleteIf)) ?? false;
      if (typeof isDeletion !== "boolean")
        throw this.#unfit(`the field "${deleteIf}" of deleteIf must be true, false or missing`);
      const { cellsOf, keyAt } = isDeletion ? deletions : upserts;
      const cells = cellsOf(row);
      const absent = isDeletion ? undefined : this.optional.absentIn(row);
      return [
        keyFrom(keyAt.map((at) => unpadded(cells[at]))),
        absent ? [isDeletion, cells, absent] : [isDeletion, cells],
      ];
    };
  }

  /** Returns the values of a change's key, as the job gave them. */
  keyCells([isDeletion, cells]: Change): unknown[] {
    return this.keys.map((field, index) => cells[isDeletion ? index : this.fields.indexOf(field)]);
  }

  /** Returns the key with these values. Final blanks do not count in the `padded` columns. */
  keyOf(
    cells: readonly unknown[],
    padded: readonly string[],
    names: readonly string[] = this.upsert.key,
  ): unknown {
    return keyFrom(cells.map((cell, index) => (padded.includes(names[index]!) ? unpadded(cell) : cell)));
  }

  /** Returns a function that gives the key of a stored row, in the form of `keyOf`; undefined if a part of it is null. */
  storedKeys(padded: readonly string[], names: readonly string[] = this.upsert.key): (row: Row) => unknown {
    const [first] = names;
    if (names.length === 1 && !padded.includes(first!))
      return (row) => withoutNegativeZero(row[first!]) ?? undefined;
    return (row) => {
      const parts = names.map((name) => row[name]);
      return parts.some((part) => part === undefined || part === null)
        ? undefined
        : this.keyOf(parts, padded, names);
    };
  }

  /** Returns a row's values of `newer` in a form that `compareKeys` orders. A missing value is the smallest. */
  rankOf(row: Row): unknown {
    const { newer } = this;
    if (newer.length > 1) return newer.map((field) => rankOfValue(field, row[field.name]));
    return newer[0] === undefined ? null : rankOfValue(newer[0], row[newer[0].name]);
  }

  /** Like `rankOf`, for a row of the job. */
  rankOfChange([isDeletion, cells]: Change): unknown {
    const fields = isDeletion ? this.compared : this.fields;
    return this.newer.map((field) => rankOfValue(field, cells[fields.indexOf(field)]));
  }

  #unfit(problem: string): FanfoldError {
    return new FanfoldError("VALUE_UNSUPPORTED", `${this.format}(): ${problem}`);
  }

  #checkOf(field: ColumnSpec): (value: unknown) => unknown {
    const [declared, form] = [
      declaredValues(field, this.format),
      this.forms?.find(({ name }) => name === field.name),
    ];
    const check =
      form === undefined
        ? declared
        : (value: unknown): unknown => {
            checkStoredRange(value, form.type, form.name);
            return asStored(declared(value), form);
          };
    const option = this.keys.includes(field) ? "the key" : this.within.includes(field) && "within";
    const isPartition = this.partitions.includes(field.name);
    // Without a merge, the writer takes an empty text as a missing partition value of any type.
    if (field.isOptional && isPartition && this.keys.length === 0)
      return (value) => check(value === "" ? null : value);
    if (field.isOptional || !(option || isPartition)) return check;
    return (value) => {
      if (option && (value === undefined || value === null))
        throw this.#unfit(
          `the column "${field.name}" has a missing value, which a column of ${option} cannot have`,
        );
      if (!isPartition || (value !== "" && value !== nullFolderName)) return check(value);
      throw this.#unfit(
        `the partition column "${field.name}" has the text "${value}", which counts as a missing value`,
      );
    };
  }
}

/** Returns a type that also reads nulls, which a table may have where a job's rows have none. Decimals are read as text. */
export function withNulls({ isDecimal: _, ...field }: ColumnSpec): ColumnSpec {
  const { elements, nested } = field;
  const own = { ...field, isOptional: true, ...(elements && { elements: { areOptional: true } }) };
  if (nested?.kind === "list") {
    // A table does not enforce the length of a vector either.
    const { length: _length, ...list } = nested;
    return { ...own, nested: { ...list, item: withNulls(nested.item) } };
  }
  if (nested?.kind !== "struct") return own;
  return {
    ...own,
    nested: { kind: "struct", fields: nested.fields.map(([key, part]) => [key, withNulls(part)]) },
  };
}

/** Returns the name of one of a merge's counters. */
export function counterOf(output: string | undefined, count: string): string {
  return output === undefined || output === "part" ? count : `${output}.${count}`;
}

export function hasPadding(value: unknown): value is string {
  return typeof value === "string" && value.endsWith(" ");
}

export function unpadded(value: unknown): unknown {
  return hasPadding(value) ? value.replace(/(?<! ) +$/, "") : value;
}

/** Returns a text in the spelling that is read back from a column of another type, so that equal keys match. */
function asStored(value: unknown, { type, name }: StoredForm): unknown {
  if (typeof value !== "string") return value;
  if (type === "uuid") return uuidText(uuidBytes(value, name));
  return type === "time" ? timeText(1000n * microsOfTime(value, name)) : value;
}

function rankOfValue({ type }: ColumnSpec, value: unknown): unknown {
  if (value === undefined || value === null) return null;
  // All texts of a decimal type have the same number of places.
  return isDecimalType(type) ? BigInt((value as string).replace(".", "")) : value;
}

function keyFrom(parts: readonly unknown[]): unknown {
  return parts.length === 1 ? withoutNegativeZero(parts[0]) : parts.map(withoutNegativeZero);
}

function withoutNegativeZero(value: unknown): unknown {
  return value === 0 ? 0 : value;
}
