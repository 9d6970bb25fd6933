/**
 * Speeds up lookups of keys whose fields come from dictionary-encoded columns. The result of a lookup, such
 * as a group number, is cached for each combination of dictionary entries. Generated code then looks up a key
 * once per combination instead of once per row.
 */
import { isSwitchedOff, notePath } from "@fanfold/job";
import type { Cell, Code } from "./row-code.js";

/**
 * The maximum number of combinations of dictionary entries. With more, most would be new in each row group,
 * so caching would not help.
 */
const slotsMax = 2 ** 15;

export class DictionaryMemo {
  #dictionaries: readonly ArrayLike<unknown>[] = [];
  #slots: Int32Array | undefined;

  /**
   * Returns the cache for these dictionaries: one slot per combination of entries, initially 0. Returns
   * `undefined` if there are too many combinations.
   */
  slotsFor(dictionaries: readonly ArrayLike<unknown>[]): Int32Array | undefined {
    if (dictionaries.every((values, index) => values === this.#dictionaries[index])) return this.#slots;
    const count = dictionaries.reduce((product, { length }) => product * (length + 1), 1);
    if (count <= slotsMax) notePath("dictionary-memo");
    this.#dictionaries = dictionaries;
    this.#slots = count > slotsMax ? undefined : new Int32Array(count);
    return this.#slots;
  }

  clear(): void {
    this.#slots?.fill(0);
  }
}

/**
 * The names of the variables through which generated code uses a `DictionaryMemo`. The value of `slot` is -1
 * for a row that cannot use the cache.
 */
export interface MemoCode {
  readonly memo: DictionaryMemo;
  readonly slots: string;
  readonly slot: string;
}

/**
 * Generates the code that finds the cache slot of the current row. Returns `undefined` unless all the fields
 * in `cells` come from dictionary-encoded columns.
 */
export function memoCode(cells: readonly Cell[], code: Code): MemoCode | undefined {
  const sources = cells.flatMap(({ source }) => (source?.kind.isDictionary === true ? [source] : []));
  if (sources.length === 0 || sources.length < cells.length || isSwitchedOff("dictionary-memo"))
    return undefined;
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
