/** The names of a table's columns, with a lookup that tolerates differences in case and whitespace. */

/** The largest number of column names in a message. */
const shownMax = 30;

export class ColumnNames {
  readonly names: readonly string[];
  /** Advice to append when a column is not found, since the supposed header may be a row of data. */
  readonly advice: string;
  #exact: ReadonlyMap<string, number> | undefined;
  /** The index of each normalized name, or -1 if several columns have it. It is computed when an exact lookup first fails. */
  #plain: Map<string, number> | undefined;

  constructor(names: readonly string[], advice = "") {
    this.names = names;
    this.advice = advice;
  }

  /**
   * Creates the names from a header row. Names are trimmed, a missing one becomes `column3` by its position,
   * and a second `name` becomes `name_2`.
   */
  static ofHeader(cells: readonly string[]): ColumnNames {
    const trimmed = cells.map((cell, index) => (cell.trim() === "" ? `column${index + 1}` : cell.trim()));
    return new ColumnNames(
      distinctNames(trimmed),
      '; if these are data, name the columns: csv({ header: ["…"] })',
    );
  }

  /**
   * Returns the index of the column with this name, or else of the only one that differs just in case and
   * whitespace. Returns -1 if there is none.
   */
  indexOf(name: string): number {
    this.#exact ??= new Map(this.names.map((each, index) => [each, index] as const).reverse());
    const exact = this.#exact.get(name);
    if (exact !== undefined) return exact;
    if (this.#plain === undefined) {
      this.#plain = new Map();
      for (const [index, plain] of this.names.map(plainName).entries())
        this.#plain.set(plain, this.#plain.has(plain) ? -1 : index);
    }
    return this.#plain.get(plainName(name)) ?? -1;
  }

  /** Lists the names for a message. */
  toString(): string {
    const shown = this.names.slice(0, shownMax).map((name) => JSON.stringify(name));
    const others = this.names.length - shown.length;
    return others > 0 ? `${shown.join(", ")} and ${others} more` : shown.join(", ");
  }
}

/** Makes the names unique by adding a number to repeated ones: the second `name` becomes `name_2`. */
export function distinctNames(names: readonly string[]): string[] {
  const taken = new Set(names);
  const counts = new Map<string, number>();
  return names.map((name) => {
    let count = (counts.get(name) ?? 0) + 1;
    while (count > 1 && taken.has(`${name}_${count}`)) count += 1;
    counts.set(name, count);
    return count === 1 ? name : `${name}_${count}`;
  });
}

function plainName(name: string): string {
  return name.normalize("NFC").toLowerCase().replaceAll(/\s/g, "");
}
