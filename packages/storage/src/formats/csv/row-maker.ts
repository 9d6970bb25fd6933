/** Rows of a table as objects by column name. */

import { addPlainPrototype } from "@fanfold/dataflow";
import { generated, warnJob } from "@fanfold/job";
import type { ColumnNames } from "../columns/column-names.js";
import { isFirstWarning } from "../reader-warning.js";

/** Makes an object of the cells of a row. */
export type RowMaker = (cells: readonly string[]) => unknown;

/** Of the headers met last. Objects of one shape, whichever file they are from, keep the code that reads them fast. */
const makers = new Map<string, RowMaker>();
const makersMax = 32;

/**
 * Objects of one shape, several times as fast as naming column by column. One that is asked for a column which it does not
 * have gives the one whose name differs just in case and blanks; if there is none either, it warns, once per name and job.
 */
export function rowMaker(columns: ColumnNames): RowMaker {
  const header = JSON.stringify(columns.names);
  const known = makers.get(header);
  if (known !== undefined) return known;
  // Fields of a class are defined without a look at the prototype. A literal with `__proto__` would call V8's runtime for each row.
  const fields = columns.names.map((name, index) => {
    const key = JSON.stringify(name);
    return `${name === "constructor" ? `[${key}]` : key} = cells[${index}];`;
  });
  const source = `let cells; class Row { ${fields.join(" ")} } return [Row.prototype, (given) => { cells = given; return new Row(); }];`;
  const [prototype, maker] = generated<Made>(source) ?? plainMaker(columns.names);
  addLookUp(prototype, columns);
  if (makers.size >= makersMax) makers.clear();
  makers.set(header, maker);
  return maker;
}

type Made = readonly [prototype: object, maker: RowMaker];

function plainMaker(names: readonly string[]): Made {
  const prototype = {};
  const fieldsOf = (cells: readonly string[]): object =>
    Object.fromEntries(names.map((name, index) => [name, cells[index]]));
  return [prototype, (cells) => Object.setPrototypeOf(fieldsOf(cells), prototype)];
}

function addLookUp(prototype: object, columns: ColumnNames): void {
  const names = new Proxy(Object.prototype, {
    get(plain, name, row: Readonly<Record<string, unknown>>) {
      if (typeof name !== "string" || name in plain) return Reflect.get(plain, name, row);
      const found = columns.names[columns.indexOf(name)];
      if (found !== undefined && found !== name) return row[found];
      // Asked of anything that is awaited.
      if (name !== "then" && isFirstWarning(prototype, name)) warn(name, columns);
      return undefined;
    },
  });
  Object.defineProperties(Object.setPrototypeOf(prototype, names), {
    constructor: { value: Object, writable: true },
    // Found here, JSON.stringify() need not ask further.
    toJSON: { value: undefined, writable: true },
  });
  addPlainPrototype(prototype);
}

function warn(name: string, columns: ColumnNames): void {
  warnJob(
    `csv: a row has no column "${name}", so it is undefined; the columns are ${columns}${columns.advice}`,
    `csv column ${name}`,
  );
}
