/**
 * Passes the rows of a generated loop to a writer as columns, without creating row objects. A field that
 * comes unchanged from a reader's column or a broadcast table is passed as an index into that column, so the
 * writer processes each dictionary entry only once.
 */

import { copyOfDate, notePath } from "@fanfold/job";
import { type Column, type ColumnBatch, rowsOf } from "@fanfold/records";
import type { RowOutput } from "../program/program.js";
import type { Cell, Operator } from "./row-code.js";
import { isBareDate } from "./row-code.js";

const batchRowsMax = 4096;

export function columnOutput({ write, writeColumns }: RowOutput): Operator {
  if (writeColumns === undefined) return { push: write };
  return {
    push: write,
    generate(row, code) {
      const cells = [...(row.cells ?? [])];
      const writeRow = `${code.bind(write)}(${row.code});`;
      if (!cells.some(([, { source }]) => source !== undefined)) return code.line(writeRow);
      const pending = new PendingColumns(cells, { write, writeColumns });
      const name = code.bind(pending);
      const sources = cells.map(([, { source }]) => source?.values ?? "undefined");
      const flush = `${name}.flush([${sources.join()}], position);`;
      const values = cells.map(([, { code: value, source }]) => source?.index ?? code.compute(value));
      // Write the row by itself if it holds an object that user code has, and could modify before the batch is written.
      const obstacles = cells.map(([, { source }], n) => {
        const value = values[n]!;
        const copyDate = `${code.bind(isBareDate)}(${value}) && (${value} = ${code.bind(copyOfDate)}(${value}))`;
        return source === undefined
          ? `(typeof ${value} === "object" && ${value} !== null && !(${copyDate}))`
          : (source.unless ?? "false");
      });
      code.block(`if (${obstacles.join(" || ")})`, () => code.line(`${flush} ${writeRow}`));
      code.block("else", () => {
        const at = code.compute(`${name}.count++`);
        code.line(`${code.bind(pending.inputRows)}[${at}] = i;`);
        for (const [n, list] of pending.lists.entries())
          code.line(`${code.bind(list)}[${at}] = ${values[n]};`);
        code.line(`if (${at} === ${batchRowsMax - 1}) ${flush}`);
      });
      code.batchEnd!.push(flush);
    },
  };
}

class PendingColumns {
  count = 0;
  /** For each row of the batch, the index of the input row that it comes from. */
  readonly inputRows = new Int32Array(batchRowsMax);
  /** For each field, the indices into its source column; or its values, if it has no such column. */
  readonly lists: readonly (Int32Array | unknown[])[];
  readonly #cells: readonly (readonly [string, Cell])[];
  readonly #output: Required<RowOutput>;

  constructor(cells: readonly (readonly [string, Cell])[], output: Required<RowOutput>) {
    this.#cells = cells;
    this.#output = output;
    this.lists = cells.map(([, { source }]) => (source === undefined ? [] : new Int32Array(batchRowsMax)));
  }

  /** @param sources for each field, the values that its indices refer to */
  flush(sources: readonly Column["values"][], position: { index: number }): void {
    const { count } = this;
    if (count === 0) return;
    this.count = 0;
    const columns = this.#cells.map(([name, { source }], n): Column => {
      const list = this.lists[n]!;
      if (source === undefined) return { name, values: list, holds: "any" };
      return { ...source.kind, name, values: sources[n]!, indices: (list as Int32Array).subarray(0, count) };
    });
    const batch: ColumnBatch = { count, columns };
    if (this.#output.writeColumns(batch)) {
      notePath("column-output");
      return;
    }
    // Write the rows one by one, because the writer may refuse one of them, and the error must name its
    // record.
    const current = position.index;
    for (const [index, row] of rowsOf(batch).entries()) {
      position.index = this.inputRows[index]!;
      this.#output.write(row);
    }
    position.index = current;
  }
}
