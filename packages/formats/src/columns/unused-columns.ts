import { type ColumnSpec, reportColumns } from "@fanfold/job";
import type { ColumnBatch } from "@fanfold/records";
import { warnOnce } from "../reader-warning.js";
import { isFields } from "../values/json-text.js";
import { resemblesOne } from "./optional-columns.js";

interface Writer {
  readonly kind: string;
  readonly fields?: readonly ColumnSpec[];
}

const looksMax = 1000;

export class UnusedColumns {
  readonly #writer: Writer;
  readonly #names: readonly string[];
  #unused: readonly number[];
  #hasRows = false;
  /** The fields of the first rows, while a column is unused. */
  readonly #seen = new Set<string>();
  #looks = 0;

  constructor(writer: Writer, names: readonly string[] = []) {
    this.#writer = writer;
    this.#names = names;
    this.#unused = [...names.keys()];
  }

  /** Marks the columns that a row uses. `value` is the value that its cells came from. */
  see(cells: readonly unknown[], value: unknown): void {
    this.#hasRows = true;
    if (this.#unused.length === 0) return;
    if (isFields(value)) this.#look(() => Object.keys(value));
    const isUnused = (index: number): boolean =>
      cells[index] === undefined && !(isFields(value) && Object.hasOwn(value, this.#names[index]!));
    if (!this.#unused.every(isUnused)) this.#unused = this.#unused.filter(isUnused);
  }

  /** Marks the columns that a plain object uses. */
  seeObject(row: object): void {
    this.#hasRows = true;
    if (this.#unused.length === 0) return;
    this.#look(() => Object.keys(row));
    this.#seeNames((name) => Object.hasOwn(row, name));
  }

  seeBatch({ count, columns }: ColumnBatch): void {
    if (count === 0) return;
    this.#hasRows = true;
    this.#look(() => columns.map(({ name }) => name));
    this.#seeNames((name) => columns.some((column) => column.name === name));
  }

  #look(namesOf: () => readonly string[]): void {
    if (this.#looks++ < looksMax) for (const name of namesOf()) this.#seen.add(name);
  }

  #seeNames(has: (name: string) => boolean): void {
    const isUnused = (index: number): boolean => !has(this.#names[index]!);
    if (!this.#unused.every(isUnused)) this.#unused = this.#unused.filter(isUnused);
  }

  /** Leaves the warning to the stage if there is one, because other files may have the column. */
  warn(): void {
    if (!this.#hasRows || this.#names.length === 0) return;
    const [{ kind, fields }, names] = [this.#writer, this.#names];
    const others = [...this.#seen].filter((name) => !names.includes(name));
    // A column that is declared as optional may be empty, unless the rows have its name in another spelling.
    const isMistake = (name: string): boolean =>
      fields === undefined || this.#seen.size === 0 || resemblesOne(name, others);
    const unused = this.#unused.map((index) => names[index]!);
    const absent = unused.filter(isMistake);
    // A report without absent columns would vouch for all of them.
    if (absent.length === 0 && unused.length > 0) return;
    // A required column is in all files.
    const optional = fields?.filter(({ isOptional }) => isOptional).map(({ name }) => name) ?? names;
    const present = optional.filter((name) => !unused.includes(name));
    const unusedText = (name: string): string => `${kind}: ${unusedMessage(name, "all files")}`;
    if (reportColumns({ kind, names, present, absent, unusedText })) return;
    for (const name of absent)
      warnOnce(this.#writer, {
        code: "FIELD_MISSING",
        topic: `unused ${name}`,
        text: unusedMessage(name, "a whole file"),
      });
  }
}

function unusedMessage(name: string, where: string): string {
  return `the column ${JSON.stringify(name)} is empty in ${where}, because no row has a field of that name; check its spelling, or name it "key" if it is for the key of a pair`;
}
