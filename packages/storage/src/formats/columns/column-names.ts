/** Names of a table's columns, as people and programs write them into a header. */

/** Columns named in a message. */
const shownMax = 30;

export class ColumnNames {
  readonly names: readonly string[];
  /** What to do where a column is not found, for messages: the names may be a row of data. */
  readonly advice: string;
  /** Made when a name is not found as it is. */
  #plain: readonly string[] | undefined;

  constructor(names: readonly string[], advice = "") {
    this.names = names;
    this.advice = advice;
  }

  /**
   * The names of a header: without the blanks around them, `column3` for one that is missing, `name_2` for the second
   * column called `name`.
   */
  static ofHeader(cells: readonly string[]): ColumnNames {
    const trimmed = cells.map((cell, index) => (cell.trim() === "" ? `column${index + 1}` : cell.trim()));
    return new ColumnNames(
      distinctNames(trimmed),
      '; if these are data, name the columns: csv({ header: ["…"] })',
    );
  }

  /** The column of this name or, if there is none, the only one whose name differs just in case and blanks; else -1. */
  indexOf(name: string): number {
    const exact = this.names.indexOf(name);
    if (exact >= 0) return exact;
    const plain = plainName(name);
    this.#plain ??= this.names.map(plainName);
    const found = this.#plain.indexOf(plain);
    return found === this.#plain.lastIndexOf(plain) ? found : -1;
  }

  /** For messages. */
  toString(): string {
    const shown = this.names.slice(0, shownMax).map((name) => JSON.stringify(name));
    const others = this.names.length - shown.length;
    return others > 0 ? `${shown.join(", ")} and ${others} more` : shown.join(", ");
  }
}

/** Returns the names with `name_2` for the second that is called `name`, and so on. */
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
