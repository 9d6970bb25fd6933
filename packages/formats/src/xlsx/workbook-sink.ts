/**
 * Writes a workbook with one sheet: a header, and a row for each value. Pairs and values map to columns as for `csv()`, except
 * that any row may add a column.
 *
 * Sinks take rows synchronously, while the library pulls them, and needs the columns and their widths first. So the cells wait
 * in a spill file, and `settled` streams them into the workbook.
 */
import { dirname } from "node:path";
import { deserialize, serialize } from "node:v8";
import { FanfoldError, type XlsxWriterSpec } from "@fanfold/job";
import type { RecordSink, SinkSummary } from "@fanfold/records";
import { OutputFile, type SpilledPart, SpillFile } from "@fanfold/stores";
import { pairCells, valueCells } from "../columns/row-cells.js";
import { UnusedColumns } from "../columns/unused-columns.js";
import { quotedStart } from "../quoted-start.js";
import { warnOnce } from "../reader-warning.js";
import { isFields } from "../values/json-text.js";
import { cellText, type WrittenCell, WrittenColumn } from "./written-cells.js";

/** The limits of a sheet in Excel. One row is the header. */
const [rowsMax, columnsMax] = [1_048_575, 16_384];
/** About how many bytes of cells wait in memory. */
const heldBytesMax: number = 256 * 1024;
const cellBytes = 16;
const nothing: Buffer = Buffer.alloc(0);

export class WorkbookSink implements RecordSink {
  readonly #path: string;
  readonly #spec: XlsxWriterSpec;
  readonly #columns: WrittenColumn[] = [];
  readonly #places = new Map<string, number>();
  readonly #unused: UnusedColumns;
  readonly #spill: SpillFile;
  readonly #spilled: SpilledPart[] = [];
  #held: WrittenCell[][] = [];
  #heldBytes = 0;
  #rows = 0;
  #file: OutputFile | undefined;

  /** @throws `VALUE_UNSUPPORTED` for a name that no sheet can have */
  constructor(path: string, spec: XlsxWriterSpec) {
    if (spec.sheet !== undefined && !/^(?!'|history$)[^[\]:*?/\\\p{Cc}]{1,31}(?<!')$/iu.test(spec.sheet))
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        `xlsx: Excel does not allow a sheet named ${quotedStart(spec.sheet)}; use 1 to 31 characters, without [ ] : * ? / \\`,
      );
    this.#path = path;
    this.#spec = spec;
    this.#unused = new UnusedColumns(spec, spec.columns);
    this.#spill = new SpillFile(() => dirname(path));
    for (const name of spec.columns ?? []) this.#placeOf(name);
  }

  writePair(key: unknown, value: unknown): void {
    const { columns } = this.#spec;
    if (columns === undefined) this.#add(["key", "value"], [key, value]);
    else this.#addDeclared(pairCells(columns, key, value), value);
  }

  writeValue(value: unknown): void {
    const { columns } = this.#spec;
    if (columns !== undefined) this.#addDeclared(valueCells(columns, value, false), value);
    else if (isFields(value)) this.#add(Object.keys(value), Object.values(value));
    else this.#add(["value"], [value]);
  }

  get hasNothing(): boolean {
    return this.#rows === 0 && this.#columns.length === 0;
  }

  async settled(rest?: () => Promise<void> | undefined): Promise<void> {
    if (this.hasNothing || this.#file !== undefined) return;
    const file = new OutputFile(this.#path);
    this.#file = file;
    const { writeXlsxStream } = await import("hucre/xlsx");
    const bytes = writeXlsxStream(this.#sheetRows(), {
      name: this.#spec.sheet ?? "Sheet1",
      columns: this.#columns.map(({ width }) => ({ width })),
      freezePane: { rows: 1 },
    });
    for await (const chunk of bytes) {
      file.writeRange(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length), 0, chunk.length, 0);
      await rest?.();
    }
    file.writeBytes(nothing, this.#rows);
    this.#release();
    await file.settled();
  }

  close(): SinkSummary {
    if (this.#file === undefined)
      throw new FanfoldError("INTERNAL", "a workbook was closed before it had settled");
    this.#unused.warn();
    for (const { name, inexact } of this.#columns)
      if (inexact !== undefined)
        warnOnce(this.#spec, {
          code: "OUTPUT_FORM",
          topic: `text in ${name}`,
          text: `the column ${quotedStart(name)} has values that Excel cannot hold exactly as numbers or dates, such as ${quotedStart(inexact)}. They are written as text; round them to calculate with them`,
        });
    return this.#file.close();
  }

  abort(): void {
    this.#file?.abort();
    this.#release();
  }

  #release(): void {
    this.#held = [];
    this.#spill.close();
  }

  #addDeclared(cells: readonly unknown[], value: unknown): void {
    this.#add(this.#spec.columns!, cells);
    this.#unused.see(cells, value);
  }

  #add(names: readonly string[], values: readonly unknown[]): void {
    if (this.#rows === rowsMax)
      throw this.#beyond(
        `${rowsMax} rows below its header. Divide the rows, as in write(xlsx(), { rowsPerFile: 1000000 }), or write another format`,
      );
    const cells: WrittenCell[] = [];
    for (const [index, name] of names.entries()) {
      const place = this.#placeOf(name);
      const cell = this.#columns[place]!.cellOf(values[index]);
      cells[place] = cell;
      this.#heldBytes += cellBytes + (typeof cell === "string" ? 2 * cell.length : 0);
    }
    this.#rows += 1;
    this.#held.push(cells);
    if (this.#heldBytes < heldBytesMax) return;
    this.#spilled.push(this.#spill.append(serialize(this.#held)));
    [this.#held, this.#heldBytes] = [[], 0];
  }

  #placeOf(name: string): number {
    const known = this.#places.get(name);
    if (known !== undefined) return known;
    if (this.#columns.length === columnsMax)
      throw this.#beyond(`${columnsMax} columns. Select fewer fields, or write another format`);
    this.#places.set(name, this.#columns.length);
    const type = this.#spec.dates?.columns.find((column) => column.name === name)?.type;
    return this.#columns.push(new WrittenColumn(name, type, this.#spec.dates?.timeZone)) - 1;
  }

  #beyond(limit: string): FanfoldError {
    return new FanfoldError("LIMIT_EXCEEDED", `xlsx: a sheet holds at most ${limit}.`, {
      details: { path: this.#path, retry: "never" },
    });
  }

  *#sheetRows(): Generator<(WrittenCell | { value: WrittenCell; style: object })[]> {
    const bold = { font: { bold: true } };
    yield this.#columns.map(({ name }) => ({ value: cellText(name, name), style: bold }));
    const styles = this.#columns.map(({ timeFormat, numberFormat }) => ({
      time: { numFmt: timeFormat },
      number: numberFormat && { numFmt: numberFormat },
    }));
    for (const part of [...this.#spilled, undefined]) {
      const rows: WrittenCell[][] = part
        ? deserialize(this.#spill.read(part.start, part.length))
        : this.#held;
      for (const cells of rows)
        yield Array.from(cells, (value = null, place) => {
          const { time, number } = styles[place]!;
          const style = value instanceof Date ? time : typeof value === "number" && number;
          return style ? { value, style } : value;
        });
    }
  }
}
