/**
 * Finds a common schema for the files of one output whose columns are not all declared.
 *
 * Each task infers the types of its own rows, and records them in a note file beside its output. Publication
 * compares the notes.
 */

import { writeFileSync } from "node:fs";
import {
  type ColumnSpec,
  isExactTime,
  isInferred,
  isMapObject,
  leavesOf,
  msPerDay,
  ownField,
  withLeaves,
} from "@fanfold/job";
import { type Column, type ColumnBatch, holdsDates, rowReader, storedAt, valueAt } from "@fanfold/records";
import { outputError } from "@fanfold/stores";
import { isExactInteger } from "../values/whole-numbers.js";
import { type TestName, testNameOf, tests } from "./buffer-kinds.js";
import { type ColumnType, commonType, declaredType, typeOfAll } from "./column-types.js";
import { type TimeGrowth, typeForParquet, typeHolding, widerType, withTimesOf } from "./wider-types.js";

/** The options that readers and writers of Parquet and Arrow share. */
export interface TableSpec {
  readonly kind: string;
  readonly fields?: readonly ColumnSpec[];
  /**
   * Without `fields`: the option `types`, and the types that a pipeline's plan knows. The rows still decide which columns there
   * are. `isPlanned` marks days that the writer does not declare, which become timestamps if a function has given them a time.
   */
  readonly planned?: readonly (ColumnSpec & { readonly isPlanned?: true })[];
  /** The types that the file's first row needs, in place of narrower ones. */
  readonly widened?: ReadonlyMap<string, ColumnType>;
  /** The types of all columns, if they were inferred from more rows than this file gets. */
  readonly columnTypes?: readonly TypedColumn[] | undefined;
  /** The columns of the rows that came before this file's. Those with nested parts or without a type may grow. */
  readonly earlier?: readonly TypedColumn[] | undefined;
  /**
   * Whether to record the inferred types in a `.schema` file beside the output. These files are compared when
   * the output is published, and any warnings are given then.
   */
  readonly notesSchema?: boolean;
}

export interface TypedColumn {
  readonly name: string;
  readonly type: ColumnType;
}

export interface SchemaNote {
  readonly writer: TableSpec;
  readonly columns: readonly TypedColumn[];
}

/** Returns the option that declares the type of one column, without dropping the others. */
export function declaringOption({ fields }: TableSpec): "fields" | "types" {
  return fields === undefined ? "types" : "fields";
}

export function schemaNotePath(output: string): string {
  return `${output}.schema`;
}

/** Whether the rows decide any column's type, if only the unit of a timestamp. */
export function infersTypes(writer: { readonly kind: string }): writer is TableSpec {
  const { kind, fields } = writer as TableSpec;
  return (
    (kind === "parquet" || kind === "arrow") &&
    (fields?.some((field) => isInferred(field) || hasOpenUnit(field)) ?? true)
  );
}

/** Whether a declared column has a `"timestamp"`, whose unit is the one that its values need. */
export function hasOpenUnit(column: ColumnSpec): boolean {
  return leavesOf(column).some(({ type, isTemporal }) => type === "timestamp" && !isTemporal);
}

/** Returns the declared and planned columns whose times may get a wider type. */
export function timeGrowths({ fields, planned = [], columnTypes }: TableSpec): Map<string, TimeGrowth> {
  if (columnTypes !== undefined) return new Map();
  const asTime = ({ isTemporal: _, ...leaf }: ColumnSpec): ColumnSpec => ({ ...leaf, type: "timestamp" });
  const columns =
    fields ??
    planned.map((column) =>
      withLeaves(column, (leaf) => (column.isPlanned && leaf.type === "date" ? asTime(leaf) : leaf)),
    );
  return new Map(
    columns
      .filter((column) => hasOpenUnit(column) && !column.minimum)
      .map((column) => [column.name, declaredType(column)!]),
  );
}

export function plannedTypes({ planned = [], widened }: TableSpec): Map<string, ColumnType | undefined> {
  const own = planned.map((column) => {
    const [type, { minimum }] = [declaredType(column), column];
    return [column.name, type && minimum ? { ...type, minimum } : type] as const;
  });
  return new Map([...own, ...(widened ?? [])]);
}

/** Returns the function that replaces the parts of an inferred type which the format cannot store. */
export function storableIn({ kind }: TableSpec): (type: ColumnType) => ColumnType {
  return kind === "parquet" ? typeForParquet : (type) => type;
}

/** Whether the writer takes its header from the first row of each file. */
export function infersHeader(writer: { readonly kind: string; readonly columns?: unknown }): boolean {
  return writer.kind === "csv" && writer.columns === undefined;
}

/** Records a CSV file's header in a schema note, if the writer keeps such notes. @throws the same errors as `noteSchema` */
export function noteHeader(
  output: string,
  { kind, notesSchema }: Pick<TableSpec, "kind" | "notesSchema">,
  names: readonly string[],
): void {
  if (notesSchema)
    noteSchema(
      output,
      { kind },
      names.map((name) => ({ name, type: { kind: "string" } })),
    );
}

/** Returns the text of the warning about two files with different headers: the reason and the fix. */
export function differingHeaders(...headers: readonly (readonly string[])[]): string {
  const [one, other] = headers.map((names) => JSON.stringify(names));
  return `one has the header ${one} and another ${other}; declare the columns with csv({ columns })`;
}

/** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export function noteSchema(output: string, spec: TableSpec, columns: readonly TypedColumn[]): void {
  const { notesSchema: _, columnTypes: __, planned: ___, earlier: ____, widened: _widened, ...writer } = spec;
  const text = JSON.stringify({ writer, columns }, (_, value) =>
    isMapObject(value) ? { entries: [...value] } : value,
  );
  try {
    writeFileSync(schemaNotePath(output), text);
  } catch (error) {
    throw outputError(output, error);
  }
}

export function schemaNoteIn(text: string): SchemaNote {
  return JSON.parse(text, (name, value) =>
    name === "fields" && !Array.isArray(value) ? new Map(value.entries) : value,
  );
}

/** Merges column types into a schema that can hold all of them. */
export class SchemaUnion {
  readonly #types = new Map<string, ColumnType>();

  /** @throws `UnfitValue` if a column would have two incompatible types */
  add(name: string, type: ColumnType): void {
    const known = this.#types.get(name) ?? type;
    const common = (known.minimum ?? type.minimum) ? widerType : commonType;
    this.#types.set(name, known === type ? type : common(known, type, name));
  }

  typeOf(name: string): ColumnType | undefined {
    return this.#types.get(name);
  }

  get columns(): TypedColumn[] {
    return [...this.#types].map(([name, type]) => ({ name, type }));
  }
}

/** Finds one schema for rows that go to several files. */
export class RowSchema {
  readonly #union = new SchemaUnion();
  readonly #inferred: ReadonlySet<string> | undefined;
  readonly #planned: Map<string, ColumnType | undefined>;
  readonly #growths: ReadonlyMap<string, TimeGrowth>;
  readonly #storable: (type: ColumnType) => ColumnType;
  readonly #fractional = new Set<string>();
  #hasFailed = false;

  constructor(spec: TableSpec) {
    const { fields } = spec;
    this.#planned = plannedTypes(spec);
    this.#storable = storableIn(spec);
    for (const field of fields ?? []) this.#union.add(field.name, declaredType(field) ?? { kind: "nothing" });
    this.#growths = timeGrowths(spec);
    const open = fields?.filter((field) => isInferred(field) || hasOpenUnit(field));
    for (const field of open ?? []) this.#planned.set(field.name, declaredType(field));
    this.#inferred = open && new Set(open.map(({ name }) => name));
  }

  see(row: Readonly<Record<string, unknown>>): void {
    for (const name of this.#inferred ?? Object.keys(row)) this.#seeValue(name, ownField(row, name));
  }

  seeBatch(batch: ColumnBatch): void {
    // The first row gives the columns their order.
    this.see(rowReader(batch)(0) as Record<string, unknown>);
    for (const column of batch.columns) {
      const { name } = column;
      const type = this.#union.typeOf(name);
      if (this.#inferred?.has(name) === false || type === undefined) continue;
      const own = type.minimum === "empty" ? "none" : testNameOf(type);
      const test = own === "date" && this.#planned.get(name) === undefined ? "day" : own;
      for (let row = passesAll(column, batch.count, test) ? batch.count : 1; row < batch.count; row++) {
        const value = valueAt(column, row);
        if (!tests[test](value) && value !== undefined) this.#seeValue(name, value);
        else if (typeof value === "number" && !isExactInteger(value)) this.#fractional.add(name);
      }
    }
  }

  #seeValue(name: string, value: unknown): void {
    if (this.#hasFailed) return;
    try {
      const planned = this.#planned.get(name);
      if (planned?.minimum) this.#planned.set(name, typeHolding(planned, value, name));
      else if (this.#growths.has(name))
        this.#planned.set(name, withTimesOf(planned!, value, this.#growths.get(name)!));
      this.#union.add(name, this.#planned.get(name) ?? typeOfAll([value], name));
      if (typeof value === "number" && !isExactInteger(value)) this.#fractional.add(name);
    } catch {
      this.#hasFailed = true;
    }
  }

  /** The common schema; undefined if there is none. Each file may still have a valid schema of its own. */
  get columns(): readonly TypedColumn[] | undefined {
    const columns = this.#union.columns.map(({ name, type }) => ({ name, type: this.#storable(type) }));
    const isLossy = columns.some(({ name, type }) => type.kind === "bigint" && this.#fractional.has(name));
    return this.#hasFailed || isLossy ? undefined : columns;
  }
}

/** Whether no value of a column needs a wider type than that of the test. False if the values must be tested one by one. */
function passesAll(column: Column, count: number, test: TestName): boolean {
  const { holds, values } = column;
  if (holds === "texts") return test === "string";
  if (holdsDates(holds)) {
    const unitMs =
      test === "timestamp"
        ? 1
        : test === "date" || (test === "day" && holds === "days")
          ? msPerDay
          : Number.NaN;
    if (isExactTime(test)) return true;
    for (let row = 0; row < count; row++)
      if (((storedAt(column, row) ?? 0) as number) % unitMs !== 0) return false;
    return true;
  }
  if (values instanceof Int32Array) return test === "int32" || test === "number";
  return values instanceof BigInt64Array && (test === "integer" || isExactTime(test));
}
