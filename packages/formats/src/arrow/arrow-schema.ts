/**
 * Decodes the schema of an Arrow file (Schema.fbs).
 *
 * Flechette trusts every count and offset, so they are checked first. It also fails on a few valid types,
 * even in columns that are not read. Those are presented to it as bytes of the same width, which
 * `arrow-values.ts` converts.
 */
import type { DataType, Field, Schema } from "@uwdata/flechette";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import { scaleMax } from "../values/stored-values.js";
import { FlatTable } from "./flat-table.js";
import { messageOf, metadataOf } from "./ipc-messages.js";

export interface ArrowSchema extends Schema {
  /** The schema message to pass to Flechette when it decodes batches. */
  readonly message: Buffer;
}

/** The field numbers of the FlatBuffers table `Field` in Schema.fbs. */
const slots = { name: 0, typeId: 2, type: 3, children: 5, metadata: 6 } as const;
/** The maximum nesting depth of a schema. Arrow's own libraries stop at 64 levels. */
const depthMax = 128;
const monthDayNano = 2;

/** @throws `Error` for a damaged schema */
export function schemaOf(original: Buffer, library: ArrowLibrary): ArrowSchema {
  const metadata = metadataOf(original);
  const budget = new DecodingBudget(metadata);
  const root = FlatTable.root(metadata).table(2)!;
  budget.spendOnNotes(root, 2);
  const substitutes = new Substitutes(metadata, library.Type);
  const visit = (field: FlatTable, depth: number): StoredField => {
    if (depth > depthMax) throw new Error("its schema is nested too deeply");
    budget.spend(field.vector(slots.name));
    budget.spendOnNotes(field, slots.metadata);
    const typeId = field.integer(slots.typeId, 1);
    if (typeId === library.Type.Timestamp || typeId === library.Type.Union)
      budget.spend(field.table(slots.type)!.vector(1, typeId === library.Type.Union ? 4 : 1));
    const children = field.tables(slots.children).map((child) => visit(child, depth + 1));
    return { type: substitutes.replace(field), children };
  };
  const stored = root.tables(1).map((field) => visit(field, 0));
  const message = substitutes.message() ?? original;
  const { schema } = library.tableFromIPC([message]);
  restoreTypes(schema.fields, stored);
  return { ...schema, message };
}

/**
 * Limits the work of decoding metadata to a multiple of its size, because many offsets can point to the same
 * large table.
 */
export class DecodingBudget {
  #left: number;

  constructor(metadata: Buffer) {
    // The factor leaves room for writers that share equal strings.
    this.#left = 16 * metadata.length;
  }

  /** Subtracts the size of one metadata table's content from the budget. @throws if the budget is exhausted */
  spend({ length }: Buffer): void {
    this.#left -= 16 + length;
    if (this.#left < 0) throw new Error("its metadata lists more than it contains");
  }

  /** Subtracts the sizes of a vector of key-value pairs from the budget. */
  spendOnNotes(table: FlatTable, field: number): void {
    for (const note of table.tables(field)) for (const part of [0, 1]) this.spend(note.vector(part));
  }
}

interface StoredField {
  /** The real type, if Flechette is given a substitute. */
  readonly type: DataType | undefined;
  readonly children: readonly StoredField[];
}

function restoreTypes(fields: readonly Field[], stored: readonly StoredField[]): void {
  for (const [index, field] of fields.entries()) {
    const { type, children } = stored[index]!;
    const values = "dictionary" in field.type ? field.type.dictionary : field.type;
    if (type !== undefined) Object.assign(values, type);
    else if ("children" in values) restoreTypes(values.children, children);
  }
}

/**
 * A `FixedSizeBinary` table preceded by its vtable. The last four bytes, which hold the width, are missing.
 */
const fixedSizeBinary = Buffer.from([6, 0, 8, 0, 4, 0, 0, 0, 8, 0, 0, 0]);
const vtableBytes = 8;

/**
 * Builds a copy of a schema in which undecodable fields point to substitute types that are appended to it.
 */
class Substitutes {
  readonly #copy: Buffer;
  readonly #Type: ArrowLibrary["Type"];
  readonly #tables: Buffer[] = [];

  constructor(metadata: Buffer, Type: ArrowLibrary["Type"]) {
    this.#copy = Buffer.from(metadata);
    this.#Type = Type;
  }

  /**
   * Substitutes the field's type if Flechette cannot decode it, and returns the real type. Its `stride` is
   * the width of a value.
   */
  replace(field: FlatTable): DataType | undefined {
    const type = this.#undecodable(field);
    if (type === undefined) return undefined;
    const table = Buffer.concat([fixedSizeBinary], fixedSizeBinary.length + 4);
    table.writeInt32LE(type.stride, fixedSizeBinary.length);
    const position = this.#copy.length + this.#tables.length * table.length + vtableBytes;
    this.#tables.push(table);
    const pointer = field.positionOf(slots.type)!;
    this.#copy.writeUInt32LE(position - pointer, pointer);
    this.#copy.writeUInt8(this.#Type.FixedSizeBinary, field.positionOf(slots.typeId)!);
    return type as DataType;
  }

  /** Returns the modified schema message; undefined if nothing was replaced. */
  message(): Buffer | undefined {
    return this.#tables.length === 0 ? undefined : messageOf(this.#copy, Buffer.concat(this.#tables));
  }

  #undecodable(field: FlatTable): { readonly stride: number; readonly [fact: string]: unknown } | undefined {
    const { Int, Decimal, Interval } = this.#Type;
    const [typeId, type] = [field.integer(slots.typeId, 1), field.table(slots.type)];
    // Polars writes 128-bit integers.
    if (typeId === Int && type?.integer(0, 4) === 128)
      return { typeId, bitWidth: 128, signed: type.integer(1, 1) !== 0, stride: 16 };
    // Substitute this interval type, because Flechette refuses nanosecond counts of 2^53 or more.
    if (typeId === Interval && type?.integer(0, 2) === monthDayNano)
      return { typeId, unit: monthDayNano, stride: 16 };
    if (typeId !== Decimal || type === undefined) return undefined;
    const [scale, bitWidth] = [type.integer(1, 4), type.integer(2, 4, 128)];
    // Limit the scale, because Flechette computes ten to the power of the scale for every batch.
    if (Math.abs(scale) > scaleMax) throw new Error("a decimal has an invalid scale");
    const isUndecodable = scale < 0 && [32, 64, 128, 256].includes(bitWidth);
    return isUndecodable ? { typeId, scale, bitWidth, stride: bitWidth / 8 } : undefined;
  }
}
