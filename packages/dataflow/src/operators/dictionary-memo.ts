/**
 * Caches a number, such as a group's, for each combination of dictionary entries. Generated code then looks up a
 * key once per combination instead of once per row.
 */
import type { Cell, Code } from "./row-code.js";

/**
 * The maximum number of combinations of dictionary entries. With more, most would be new in each row group,
 * so caching would not help.
 */
const slotsMax = 2 ** 15;

export class DictionaryMemo {
  #dictionaries: readonly ArrayLike<unknown>[] = [];
  #slots: Int32Array | undefined;

  /** Returns a slot for each combination, which is 0 at first; `undefined` if there are too many. */
  slotsFor(dictionaries: readonly ArrayLike<unknown>[]): Int32Array | undefined {
    if (dictionaries.every((values, index) => values === this.#dictionaries[index])) return this.#slots;
    const count = dictionaries.reduce((product, { length }) => product * (length + 1), 1);
    this.#dictionaries = dictionaries;
    this.#slots = count > slotsMax ? undefined : new Int32Array(count);
    return this.#slots;
  }

  clear(): void {
    this.#slots?.fill(0);
  }
}

/**
 * The variables with which generated code uses a `DictionaryMemo`. The slot is -1 for a row that has none.
 */
export interface MemoCode {
  readonly memo: DictionaryMemo;
  readonly slots: string;
  readonly slot: string;
}

/** Writes the code that finds the slot of the current row; `undefined` unless all cells are entries of dictionaries. */
export function memoCode(cells: readonly Cell[], code: Code): MemoCode | undefined {
  const sources = cells.flatMap(({ source }) => (source?.kind.isDictionary === true ? [source] : []));
  if (sources.length === 0 || sources.length < cells.length) return undefined;
  const memo = new DictionaryMemo();
  const slots = code.beforeLoop(
    `${code.bind(memo)}.slotsFor([${sources.map(({ values }) => values).join()}])`,
  );
  const combined = sources
    .slice(1)
    .reduce(
      (sum, { values, index }) => `(${sum}) * ${code.beforeLoop(`${values}.length + 1`)} + ${index}`,
      sources[0]!.index,
    );
  const obstacles = [`${slots} === undefined`, ...sources.flatMap(({ unless }) => unless ?? [])];
  return { memo, slots, slot: code.compute(`${obstacles.join(" || ")} ? -1 : ${combined}`) };
}
