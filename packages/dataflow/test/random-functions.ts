/** Steps for random pipelines whose functions modify or keep their rows, in ways that are easy to overlook in their source. */
import type { Aggregator, Key, Keyed, Rows, Value } from "@fanfold/job";
import { textOf } from "./plain-interpreter.js";
import type { Random } from "./random-numbers.js";

type Pairs = Keyed<Key, unknown>;
type Cell = { key: Key; value: unknown; list: unknown[]; text: string; inner: { n: number } };
type Use = (cells: Rows<Cell>) => Rows<unknown>;

/** Its methods are named like built-in ones. */
const own = {
  get: (cell: Cell) => cell.list.push(1),
  trim(cell: Cell) {
    cell.text += "!";
    return cell.text;
  },
};

let reads = 0;
const counter = {
  get next() {
    return Math.min(1, ++reads);
  },
};

/** Returns a function that keeps each row, and reports it if someone else changes that row later. */
function keeper(modifies: boolean): (cell: Cell) => unknown {
  let [kept, text]: [Cell | undefined, string] = [undefined, "null"];
  const visible = (cell: Cell | undefined) => textOf(cell && { ...cell, inner: undefined });
  return (cell) => {
    const isIntact = visible(kept) === text;
    if (modifies) cell.list.unshift("kept");
    [kept, text] = [cell, visible(cell)];
    return isIntact ? text : "changed by another step";
  };
}

const uses: readonly Use[] = [
  (cells) => cells.map((cell) => [cell.text, cell.list, cell.inner.n]),
  (cells) => cells.map((cell) => [cell.text.trim(), cell.list.map((each) => [each])]),
  (cells) => cells.map((cell) => [own.get(cell), cell.list]),
  (cells) => cells.map((cell) => own.trim(cell)),
  (cells) => cells.map((cell) => cell.list.length + counter.next),
  (cells) => cells.map((cell) => ++cell.inner.n),
  (cells) => cells.filter((cell) => cell.list.reverse().length > 0).map(({ list }) => list),
  (cells) =>
    cells.map((cell) => {
      for (const [name, value] of Object.entries(cell)) (cell as Record<string, unknown>)[name] = [value];
      return [cell.text];
    }),
  (cells) =>
    cells.map((cell) => {
      for (cell.text of ["a", "b"]);
      [cell.list[0]] = [cell.text];
      return cell.list;
    }),
  (cells) => cells.map(keeper(false)),
  (cells) => cells.map(keeper(true)),
];

class Box implements Cell {
  key: Key;
  value: unknown;
  list: unknown[] = [2, 3];
  text = " box ";
  inner = { n: 1 };

  constructor([key, value]: readonly [Key, unknown]) {
    [this.key, this.value] = [key, value];
  }
}

const makers: readonly ((pairs: Pairs) => Rows<Cell>)[] = [
  (pairs) => pairs.map(([key, value]) => ({ key, value, list: [key, 1], text: " a ", inner: { n: 1 } })),
  (pairs) => pairs.map((pair) => ({ ...new Box(pair) })),
  (pairs) =>
    pairs.flatMap(([key, value]) => {
      const [list, inner] = [[value, 2], { n: 5 }];
      return [1, 2].map((n) => ({ key, value: n, list, text: ` ${n} `, inner }));
    }),
];

/** Returns the results of two or three branches that all get the same rows. */
export function branches(pairs: Pairs, random: (below: number) => number): Rows<readonly [Key, string]> {
  // An instance is not copied in advance, so the functions that keep rows are left out for it.
  const isInstance = random(4) === 0;
  const made: Rows<Cell> = isInstance
    ? pairs.map((pair) => new Box(pair))
    : makers[random(makers.length)]!(pairs);
  const cells = !isInstance && random(3) === 0 ? made.union() : made;
  const [first, ...others] = Array.from({ length: 2 + random(2) }, (_, index) =>
    uses[random(uses.length - (isInstance ? 2 : 0))]!(cells).map(
      (result) => [index, textOf(result)] as const,
    ),
  );
  return first!.union(...others);
}

/** Returns an aggregator that keeps the greatest row, and modifies every row that it gets. */
export function keepingAggregator(
  define: (definition: object) => Aggregator<unknown, unknown>,
  merges: boolean,
): Aggregator<unknown, unknown> {
  const greater = (a: unknown[], b: unknown[]): unknown[] => (textOf(b) > textOf(a) ? b : a);
  return define({
    initial: () => [],
    add: (best: unknown[], row: unknown[]) => (row.push("seen") > 0 ? greater(best, row) : best),
    ...(merges && { merge: greater }),
    finish: textOf,
  });
}

/** Returns the values in a list that is the same object for all rows. */
export function inReusedList(pairs: Pairs): Pairs {
  const list: unknown[] = [];
  return pairs.mapValues((value) => Object.assign(list, { 0: value, length: 1 }));
}

/** Splits rows by two tests and a share, and returns the branches in a random order. */
export function someBranches(
  rows: Pairs,
  random: Random,
  digest: (value: unknown) => number,
  n: Value<unknown>,
): readonly Rows<unknown>[] {
  const { a, b, c, rest } = rows.split(
    {
      a: (row) => digest(row) % 4 === 0,
      b: (row, side) => digest([row, side.n]) % 3 === 0,
      c: random(4) === 0 ? 1 : 0,
    },
    { side: { n } },
  );
  const [all, first] = [[a, b, c, rest], random(4)];
  return [...all.slice(first), ...all.slice(0, first)];
}

export function lengthen(values: readonly unknown[]): void {
  for (const value of values) if (Array.isArray(value)) value.push(1);
}
