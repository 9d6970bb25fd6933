/** A question while it is being built: its source text so far, and the rows that plain loops give for it. */
import type { Draws } from "./draws.js";
import { columnsOf, fieldOf, isMissing, type Kind, keyKinds, type Row } from "./plain-values.js";
import { evaluate, inline, type RowFunction, type Spelling } from "./source-text.js";

/** Thrown by a step that makes no sense for the rows, such as a sum without numbers. */
export const unfit: unique symbol = Symbol("unfit");

export function need(condition: boolean): asserts condition {
  if (!condition) throw unfit;
}

export class Draft {
  /** An expression of the inputs `rows` and `other`; for a job, the fields of its definition. */
  code = "rows";
  readonly declarations: string[] = [];
  rows: readonly Row[];
  isOrdered = true;
  /** Set if the manual leaves open whether a result is `null` or `undefined`, and 0 or -0. */
  isLax = false;
  /** Set for a `defineJob`. Its pairs are the rows `{ key, value }`. */
  isJob = false;
  /** Set after an outer join, whose columns a writer may not know without `select`. */
  hasOpenFields = false;
  readonly other: readonly Row[];
  readonly draws: Draws;
  readonly #spelling: Spelling;
  #names = 0;
  #lastField: string | undefined;

  constructor([rows, other]: readonly (readonly Row[])[], spelling: Spelling, draws: Draws) {
    this.rows = rows!;
    this.other = other!;
    this.#spelling = spelling;
    this.draws = draws;
  }

  add(code: string, rows: readonly Row[]): void {
    this.code += code;
    this.rows = rows;
  }

  regroup(code: string, rows: readonly Row[]): void {
    this.add(code, rows);
    this.isOrdered = false;
  }

  newName(): string {
    return `new${this.#names++}`;
  }

  /** Draws up to `count` fields of these kinds, and at least one. */
  fields(
    count: number,
    kinds: readonly Kind[] | "any" = keyKinds,
    rows: readonly Row[] = this.rows,
  ): string[] {
    // In an order, a leading minus means descending.
    const fitting = [...columnsOf(rows)].filter(
      ([name, kind]) => /^[^-]/.test(name) && (kinds === "any" || kinds.includes(kind)),
    );
    need(fitting.length > 0);
    const names = this.draws.shuffled(fitting.map(([name]) => name));
    // Steps affect each other mostly through a field that both use.
    if (this.draws.chance(0.4))
      names.sort((a, b) => Number(b === this.#lastField) - Number(a === this.#lastField));
    this.#lastField = names[0];
    return names.slice(0, count);
  }

  field(kinds?: readonly Kind[] | "any"): string {
    return this.fields(1, kinds)[0]!;
  }

  valueIn(field: string): unknown {
    return this.draws.one(this.rows.map((row) => fieldOf(row, field)).filter((value) => !isMissing(value)));
  }

  /** Returns a function in this question's spelling, and the same function for the plain loop. */
  function<T = unknown>(
    fields: readonly string[],
    body: RowFunction["body"],
  ): [code: string, run: (row: Row) => T] {
    // A row without its own `constructor` has that of `Object`.
    need(fields.every((name) => !(name in {}) || this.rows.every((row) => !isMissing(fieldOf(row, name)))));
    const declare = (code: string): string => {
      const name = this.newName();
      this.declarations.push(`const ${name} = ${code};`);
      return name;
    };
    return [this.#spelling({ fields, body }, declare), evaluate(inline({ fields, body }))];
  }
}
