/**
 * Reads the declared fields of JSON objects, CSV rows or delimited lines into columns, and skips the other
 * fields. The kernel stops at any line that it cannot handle, and the format's JavaScript parser reads that
 * line.
 */
import { type FieldSpec, isDateType, isExactTime } from "@fanfold/job";
import { copyBuffer } from "../codec/small-buffers.js";
import type { Kernel } from "../kernel/kernel.js";

/** The maximum number of records that one scan reads. */
export const scanRecordsMax = 4096;
/** The same for more than `fieldsMax` fields, each of which takes eight bytes per record. */
const wideRecordsMax = 128;
const specBytes = 16;
/**
 * How many member names of a JSON object the kernel remembers for the next line. Must match the kernel's
 * layout.
 */
const membersMax = 64;
const membersBytes: number = 16 + membersMax * 80;
/** The size of the kernel's state for each field of delimited lines. */
const knownBytes = 16;
/** The kernel's number for each type. It scans other types as text, which the reader converts. */
const typeNumbers: Readonly<Partial<Record<FieldSpec["type"], number>>> = {
  string: 0,
  int32: 1,
  number: 2,
  boolean: 3,
  bigint: 4,
};

export type FieldLayout =
  | {
      readonly kind: "json";
      readonly fields: readonly FieldSpec[];
      /** Whether a line with any other member is left to the JavaScript parser. */
      readonly stopsAtOthers?: boolean | undefined;
    }
  | {
      readonly kind: "delimited";
      readonly fields: readonly FieldSpec[];
      readonly delimiter: string;
      /** For each field of a line, the index of the column that receives it; -1 if the field is skipped. */
      readonly columns: readonly number[];
      /**
       * CSV: the maximum number of fields in a row. With 0, a line may have any number, but must have all
       * declared fields.
       */
      readonly rowFields: number;
      /** The minimum number of fields in a row. Missing fields are empty. */
      readonly rowFieldsMin: number;
      /** CSV: whether a quoted field may hold line breaks. */
      readonly isMultiline: boolean;
      readonly cells?: CellLayout;
    };

/**
 * Describes how numbers, missing values, headers and comments are written in delimited text, if that differs
 * from the default.
 */
export interface CellLayout {
  /** The decimal separator. With a comma, points may separate thousands. */
  readonly decimal: "." | ",";
  /**
   * Whether the kernel leaves a number such as `1.234` to the JavaScript parser, because it is not yet known
   * whether the point separates decimals or thousands.
   */
  readonly isDecimalOpen: boolean;
  /**
   * Used with a decimal comma: the indexes of the fields in which a number such as `1.234` is still
   * ambiguous. The kernel leaves such numbers to the JavaScript parser.
   */
  readonly openFields: readonly number[];
  /**
   * Detects repeated header rows. If the string field at index `field` equals one of `names`, the kernel
   * leaves the row to the JavaScript parser. The names must not be empty.
   */
  readonly header?: { readonly field: number; readonly names: readonly string[] } | undefined;
  /** The texts that mean a missing value, besides the empty one. None of them is a number. */
  readonly nulls: readonly string[];
  /** The prefix of comment lines. */
  readonly comment: string | null;
  /**
   * Returns the cells of each field that the kernel leaves to the JavaScript parser, although they fit its type. They change
   * while a file is read. Scanners are shared by layouts with the same JSON, so each scan takes them from its block.
   */
  readonly watches?: (() => readonly (CellWatch | undefined)[]) | undefined;
}

/** `codes` are numbers such as `007`. With `unmarked`, none are left, but `nulls` does not apply to the field. */
export type CellWatch = "codes" | "values" | "unmarked";
const watchNumbers: readonly (CellWatch | undefined)[] = [undefined, "codes", "values", "unmarked"];

const usualCells: CellLayout = {
  decimal: ".",
  isDecimalOpen: false,
  openFields: [],
  nulls: [],
  comment: null,
};

/**
 * The most fields that each kernel supports. The JSON kernel tracks a line's fields in one 64-bit word, and
 * the other counts only the fields that are read, for which code is generated.
 */
const fieldsMax = { json: 64, delimited: 512 } as const;

/** @param reads the fields that records need; by default all */
export function fitsScanner(
  { fields, kind }: Pick<FieldLayout, "fields" | "kind">,
  reads?: readonly string[],
): boolean {
  const counted = kind === "json" ? fields : (reads ?? fields);
  return (
    counted.length <= fieldsMax[kind] &&
    fields.every(
      ({ type, path }) =>
        path === undefined && (type in typeNumbers || isDateType(type) || isExactTime(type)),
    )
  );
}

export interface Scan {
  readonly records: number;
  /** Where the scan stopped, as an address. */
  readonly end: number;
  /** Whether the scan stopped before a line that the kernel cannot read. */
  readonly needsFallback: boolean;
}

export class FieldScanner {
  readonly #kernel: Kernel;
  readonly #layout: FieldLayout;
  readonly #recordsMax: number;
  readonly #startsAt: number;
  readonly #fieldsAt: number;
  readonly #columnsAt: number;
  readonly #mapAt: number;
  readonly #knownAt: number;
  readonly #membersAt: number;
  readonly #nullsAt: number;
  readonly #headerAt: number;
  readonly #comment: { readonly at: number; readonly bytes: number };

  /** Allocates the scanner's columns in the memory of `kernel`. */
  constructor(kernel: Kernel, layout: FieldLayout) {
    if (!fitsScanner(layout, [])) throw new Error(`no kernel can scan the layout ${JSON.stringify(layout)}`);
    this.#kernel = kernel;
    this.#layout = layout;
    const { fields } = layout;
    this.#recordsMax = fields.length > fieldsMax.delimited ? wideRecordsMax : scanRecordsMax;
    this.#startsAt = kernel.allocate(this.#recordsMax * 4);
    this.#columnsAt = kernel.allocate(fields.length * this.#recordsMax * 8);
    const names = fields.map((field) => Buffer.from(field.name));
    const nameBytes = names.reduce((total, name) => total + name.length, 0);
    this.#fieldsAt = kernel.allocate(fields.length * specBytes + nameBytes);
    const fieldsLookedAt = layout.kind === "delimited" ? layout.columns.length : 0;
    this.#mapAt = kernel.allocate(fieldsLookedAt * 4);
    this.#knownAt = kernel.allocate(fieldsLookedAt * knownBytes);
    this.#membersAt = kernel.allocate(membersBytes);
    kernel.bytes.fill(0, this.#membersAt, this.#membersAt + membersBytes);
    this.#writeSpecs(names);
    const { nulls, comment, header } = this.#cells;
    this.#nullsAt = putTexts(kernel, nulls);
    const commentAt = kernel.allocate(Buffer.byteLength(comment ?? ""));
    this.#comment = { at: commentAt, bytes: kernel.bytes.write(comment ?? "", commentAt) };
    this.#headerAt = putTexts(kernel, header?.names ?? []);
  }

  get #cells(): CellLayout {
    return (this.#layout.kind === "delimited" ? this.#layout.cells : undefined) ?? usualCells;
  }

  /**
   * Scans the whole lines between the addresses `from` and `to`. The columns are valid until the next scan.
   * Text must not be scanned twice, because escapes are replaced in place.
   */
  scan(from: number, to: number, ofBlock?: { readonly kind: string; readonly cells?: CellLayout }): Scan {
    const { calls } = this.#kernel;
    const layout = this.#layout;
    calls.useColumns(this.#fieldsAt, layout.fields.length, this.#columnsAt, this.#recordsMax);
    if (layout.kind === "json") {
      calls.useJson(this.#membersAt, membersMax, layout.stopsAtOthers ? 1 : 0);
      const records = calls.scanJson(from, to, this.#startsAt, this.#recordsMax);
      return { records, end: calls.jsonStop() >>> 0, needsFallback: calls.jsonNeedsFallback() !== 0 };
    }
    const [watches, { bytes }] = [ofBlock?.cells?.watches?.(), this.#kernel];
    for (let field = 0; field < layout.fields.length; field++)
      bytes[this.#fieldsAt + field * specBytes + 13] = watchNumbers.indexOf(watches?.[field]);
    const { columns, rowFields, rowFieldsMin, delimiter, isMultiline } = layout;
    const { decimal, isDecimalOpen, openFields, nulls } = this.#cells;
    const openColumns = openFields.reduce((bits, field) => bits | (1 << field), 0);
    calls.useCells(decimal.charCodeAt(0), isDecimalOpen ? 3 : 0, openColumns, this.#nullsAt, nulls.length);
    const { header } = this.#cells;
    calls.useHeader(this.#headerAt, header?.names.length ?? 0, header?.field ?? 0);
    calls.useComments(this.#comment.at, this.#comment.bytes);
    calls.useDelimited(
      this.#mapAt,
      columns.length,
      rowFields,
      rowFieldsMin,
      delimiter.charCodeAt(0),
      isMultiline ? 1 : 0,
      this.#knownAt,
    );
    const records = calls.scanDelimited(from, to, this.#startsAt, this.#recordsMax);
    return { records, end: calls.delimitedStop() >>> 0, needsFallback: calls.delimitedNeedsFallback() !== 0 };
  }

  /** Addresses of the lines of the last scan. */
  starts(records: number): Uint32Array {
    const { buffer, byteOffset } = this.#kernel.bytes;
    return new Uint32Array(buffer, byteOffset + this.#startsAt, records);
  }

  /** Address of a field's column. */
  columnAt(field: number): number {
    if (this.#layout.fields[field] === undefined) throw new Error(`the scanned layout has no field ${field}`);
    return this.#columnsAt + field * this.#recordsMax * 8;
  }

  #writeSpecs(names: readonly Buffer[]): void {
    const { bytes } = this.#kernel;
    let nameAt = this.#fieldsAt + names.length * specBytes;
    for (const [index, field] of this.#layout.fields.entries()) {
      const at = this.#fieldsAt + index * specBytes;
      const name = names[index]!;
      bytes.writeUInt32LE(nameAt, at);
      bytes.writeUInt32LE(name.length, at + 4);
      bytes.writeUInt32LE(typeNumbers[field.type] ?? 0, at + 8);
      bytes.writeUInt32LE(field.isOptional ? 1 : 0, at + 12);
      nameAt += copyBuffer(name, bytes, nameAt);
    }
    if (this.#layout.kind !== "delimited") return;
    for (const [index, column] of this.#layout.columns.entries()) {
      bytes.writeInt32LE(column, this.#mapAt + index * 4);
    }
  }
}

/** Writes texts to a kernel's memory, each after its length in four bytes, and returns their address. */
function putTexts(kernel: Kernel, texts: readonly string[]): number {
  const start = kernel.allocate(texts.reduce((total, text) => total + 4 + Buffer.byteLength(text), 0));
  let at = start;
  for (const text of texts) {
    const length = kernel.bytes.write(text, at + 4);
    kernel.bytes.writeUInt32LE(length, at);
    at += 4 + length;
  }
  return start;
}
