/**
 * Reads the declared fields of lines into columns, without making anything of the others: JSON objects, CSV rows,
 * delimited lines. What a kernel finds unusual in a line is left to the fallback of the format.
 */
import type { FieldSpec } from "@fanfold/job";
import type { Kernel } from "./kernel.js";

/** Records read at a time. */
export const scanRecordsMax = 4096;
const specBytes = 16;
/** Members of an object whose names the kernel expects to find again in the next line; as it lays them out. */
const membersMax = 64;
const membersBytes: number = 16 + membersMax * 80;
/** What the kernel keeps of each field of delimited lines. */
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
  | { readonly kind: "json"; readonly fields: readonly FieldSpec[] }
  | {
      readonly kind: "delimited";
      readonly fields: readonly FieldSpec[];
      readonly delimiter: string;
      /** For each field of a line, the number of its column, or -1. */
      readonly columns: readonly number[];
      /** CSV: how many fields a row has at most. 0: lines of any number of fields, of which none wanted may be missing. */
      readonly rowFields: number;
      /** How many it has at least; those that are missing are empty. */
      readonly rowFieldsMin: number;
      /** CSV: whether a quoted field may hold line breaks. */
      readonly isMultiline: boolean;
      readonly cells?: CellLayout;
    };

/** How the cells of a table are written, where that is not as usual. */
export interface CellLayout {
  /** Before decimals; with a comma, points may set thousands apart. */
  readonly decimal: "." | ",";
  /** Whether `1.234` is left to the fallback, as nothing tells what the point is. */
  readonly isDecimalOpen: boolean;
  /** With a decimal comma: the fields, by index, whose `1.234` is left to the fallback. */
  readonly openFields: readonly number[];
  /** A row that has one of these names, none of them empty, in this text field is left to the fallback. */
  readonly header?: { readonly field: number; readonly names: readonly string[] } | undefined;
  /** What stands for a missing value, besides nothing: no numbers. */
  readonly nulls: readonly string[];
  /** What lines begin with that are not rows. */
  readonly comment: string | null;
}

const usualCells: CellLayout = {
  decimal: ".",
  isDecimalOpen: false,
  openFields: [],
  nulls: [],
  comment: null,
};

export interface Scan {
  readonly records: number;
  /** Where the scan stopped, as an address. */
  readonly end: number;
  /** Whether it stopped before a line that it cannot read. */
  readonly needsFallback: boolean;
}

export class FieldScanner {
  readonly #kernel: Kernel;
  readonly #layout: FieldLayout;
  readonly #startsAt: number;
  readonly #fieldsAt: number;
  readonly #columnsAt: number;
  readonly #mapAt: number;
  readonly #knownAt: number;
  readonly #membersAt: number;
  readonly #nullsAt: number;
  readonly #headerAt: number;
  readonly #comment: { readonly at: number; readonly bytes: number };

  /** Lays out its columns in the memory of `kernel`. */
  constructor(kernel: Kernel, layout: FieldLayout) {
    this.#kernel = kernel;
    this.#layout = layout;
    const { fields } = layout;
    this.#startsAt = kernel.allocate(scanRecordsMax * 4);
    this.#columnsAt = kernel.allocate(fields.length * scanRecordsMax * 8);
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
   * Reads on from address `from`; what ends before `to` is whole lines. Its columns are good until the next scan. Text that was
   * read is not to be read again, as escapes in it are replaced where they stand.
   */
  scan(from: number, to: number): Scan {
    const { calls } = this.#kernel;
    const layout = this.#layout;
    calls.useColumns(this.#fieldsAt, layout.fields.length, this.#columnsAt, scanRecordsMax);
    if (layout.kind === "json") {
      calls.useJson(this.#membersAt, membersMax);
      const records = calls.scanJson(from, to, this.#startsAt, scanRecordsMax);
      return { records, end: calls.jsonStop() >>> 0, needsFallback: calls.jsonNeedsFallback() !== 0 };
    }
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
    const records = calls.scanDelimited(from, to, this.#startsAt, scanRecordsMax);
    return { records, end: calls.delimitedStop() >>> 0, needsFallback: calls.delimitedNeedsFallback() !== 0 };
  }

  /** Addresses of the lines of the last scan. */
  starts(records: number): Uint32Array {
    const { buffer, byteOffset } = this.#kernel.bytes;
    return new Uint32Array(buffer, byteOffset + this.#startsAt, records);
  }

  /** Address of a field's column. */
  columnAt(field: number): number {
    return this.#columnsAt + field * scanRecordsMax * 8;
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
      nameAt += name.copy(bytes, nameAt);
    }
    if (this.#layout.kind !== "delimited") return;
    for (const [index, column] of this.#layout.columns.entries()) {
      bytes.writeInt32LE(column, this.#mapAt + index * 4);
    }
  }
}

/** Writes texts to a kernel's memory, each behind its length in four bytes, and returns their address. */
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
