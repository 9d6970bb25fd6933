import type { ColumnBatch } from "@fanfold/records";
import { warnOnce } from "../reader-warning.js";
import { isFields } from "./json-text.js";

export class UnusedColumns {
  readonly #writer: { readonly kind: string };
  readonly #names: readonly string[];
  #unused: readonly number[];
  #hasRows = false;

  constructor(writer: { readonly kind: string }, names: readonly string[] = []) {
    this.#writer = writer;
    this.#names = names;
    this.#unused = [...names.keys()];
  }

  /** Marks the columns that a row uses. `value` is the value that its cells came from. */
  see(cells: readonly unknown[], value: unknown): void {
    this.#hasRows = true;
    if (this.#unused.length === 0) return;
    const isUnused = (index: number): boolean =>
      cells[index] === undefined && !(isFields(value) && Object.hasOwn(value, this.#names[index]!));
    if (!this.#unused.every(isUnused)) this.#unused = this.#unused.filter(isUnused);
  }

  /** Marks the columns that a plain object uses. */
  seeObject(row: object): void {
    this.#hasRows = true;
    if (this.#unused.length > 0) this.#seeNames((name) => Object.hasOwn(row, name));
  }

  seeBatch({ count, columns }: ColumnBatch): void {
    if (count === 0) return;
    this.#hasRows = true;
    this.#seeNames((name) => columns.some((column) => column.name === name));
  }

  #seeNames(has: (name: string) => boolean): void {
    const isUnused = (index: number): boolean => !has(this.#names[index]!);
    if (!this.#unused.every(isUnused)) this.#unused = this.#unused.filter(isUnused);
  }

  warn(): void {
    for (const index of this.#hasRows ? this.#unused : []) {
      const name = JSON.stringify(this.#names[index]);
      const message = `the column ${name} is empty in a whole file, because no row has a field of that name; check its spelling, or name it "key" if it is for the key of a pair`;
      warnOnce(this.#writer, { code: "FIELD_MISSING", topic: `unused ${name}`, text: message });
    }
  }
}
