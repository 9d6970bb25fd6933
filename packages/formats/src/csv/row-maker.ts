/** Converts the rows of a table to objects keyed by column name. */

import { generated, reportColumns, type Warning, warnJob } from "@fanfold/job";
import { addPlainPrototype } from "@fanfold/records";
import type { ColumnNames } from "../columns/column-names.js";
import { isFirstWarning } from "../reader-warning.js";

/** Makes an object of the cells of a row. */
export type RowMaker = (cells: readonly string[]) => unknown;

/**
 * The makers for the most recent headers. Sharing them across files gives objects one shape, which keeps the
 * code that reads them fast.
 */
const makers = new Map<string, RowMaker>();
const makersMax = 32;

/**
 * Returns a function that creates row objects of one shape, which is several times faster than assigning each
 * column. Reading a missing column from such an object returns the column whose name differs only in case and
 * whitespace. If there is none, it warns once per name and job.
 */
export function rowMaker(columns: ColumnNames): RowMaker {
  const header = JSON.stringify(columns.names);
  const known = makers.get(header);
  if (known !== undefined) return known;
  // Class fields are defined without consulting the prototype. A literal with `__proto__` would call V8's
  // runtime for each row.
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
      // `await` reads `then` on every object, so that is no reason to warn.
      if (name !== "then" && isFirstWarning(prototype, name)) warn(name, columns);
      return undefined;
    },
  });
  Object.defineProperties(Object.setPrototypeOf(prototype, names), {
    constructor: { value: Object, writable: true },
    // Defined here so that JSON.stringify() does not reach the lookup of missing columns.
    toJSON: { value: undefined, writable: true },
    // Node would print the prototypes, and probe for properties such as `href`.
    [Symbol.for("nodejs.util.inspect.custom")]: {
      value(this: object): object {
        return { ...this };
      },
    },
  });
  addPlainPrototype(prototype);
}

function warn(name: string, columns: ColumnNames): void {
  const warning: Warning = {
    code: "FIELD_MISSING",
    topic: `csv column ${name}`,
    text: `csv: a row has no column "${name}", so it is undefined; the columns are ${columns}${columns.advice}`,
  };
  const file = { kind: "csv", names: columns.names, present: [], absent: [] };
  if (!reportColumns({ ...file, read: { field: name, warning } })) warnJob(warning);
}
