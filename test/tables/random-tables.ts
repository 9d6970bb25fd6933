/** Small tables with missing values and duplicates. Values repeat often, so that joins match and groups have several rows. */
import { Draws } from "./draws.js";

export type Row = Record<string, unknown>;
export type ColumnType = "number" | "string" | "boolean" | "bigint" | "date";
export interface Column {
  readonly name: string;
  readonly type: ColumnType;
}

export const schemas = {
  a: { k: "number", s: "string", x: "number" },
  b: { k: "number", t: "string", f: "boolean" },
  c: { k: "number", s: "string", x: "number" },
  d: { j: "number", t: "string", g: "boolean" },
} as const;
export type Tables = Record<keyof typeof schemas, Row[]>;

/** Quarters add up without rounding in any order. */
export const values = {
  number: [0, 1, 1, 2, 2, 3, -1, 10, 0.25, -2.5],
  string: ["", "a", "a", "A", "ab", "b", "1", "é", "null"],
  boolean: [true, false],
} as const;

export function randomTables(seed: number): Tables {
  const draws = new Draws(-seed - 2);
  const tableOf = (schema: Record<string, keyof typeof values>): Row[] => {
    const rows: Row[] = [];
    const gaps = draws.pick([2, 5, 5, 100]);
    for (let left = draws.pick([0, 1, 5, 9, 9, 14, 14]); left > 0; left--) {
      // An undeclared field that no row has counts as misspelled, so the first row has all of them.
      const missing = rows.length === 0 ? [null] : [null, undefined];
      const cells = Object.entries(schema).map(([name, type]) => [
        name,
        draws.pick<unknown>(draws.oneIn(gaps) ? missing : values[type]),
      ]);
      rows.push(
        rows.length > 0 && draws.oneIn(5)
          ? { ...draws.pick(rows) }
          : Object.fromEntries(cells.filter(([, value]) => value !== undefined)),
      );
    }
    return rows;
  };
  return { a: tableOf(schemas.a), b: tableOf(schemas.b), c: tableOf(schemas.c), d: tableOf(schemas.d) };
}
