/** Rows from one call of a function that share objects. */
import { defineJob, type Emit, type Input, jsonLines, type Rows } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { ascending, type Plan, range, run } from "./small-runs.js";

describe("a function that modifies its row", () => {
  type Line = { readonly order: { left: number } };
  const linesOf = (left: number): Line[] => {
    const order = { left };
    return [{ order }, { order }];
  };
  const emitsLines = defineJob({
    name: "lines",
    input: jsonLines<number>(),
    map: (n, emit: Emit<number, number>) => emit(n, n),
    reduce(n: number, _values: Iterable<number>, emit: Emit<number, Line>) {
      for (const line of linesOf(n)) emit(n, line);
    },
  });

  it.each<[string, (rows: Input<number>) => Rows<Line>]>([
    ["flatMap repeats", (rows) => rows.flatMap((left) => Array<Line>(2).fill({ order: { left } }))],
    ["flatMap puts into several rows", (rows) => rows.flatMap(linesOf)],
    [
      "a generator puts into several rows",
      (rows) =>
        rows.flatMap(function* (n) {
          yield* linesOf(n);
        }),
    ],
    ["groups puts into several rows", (rows) => rows.keyBy((n) => n).groups("lines", linesOf)],
    ["a job emits in several rows", (rows) => rows.through("lines", emitsLines).map(([, line]) => line)],
  ])("does not change an object that %s", async (_name, lines) => {
    const { outputs, warnings } = await run([5, 9], (rows) => ({
      left: lines(rows).map(({ order }) => --order.left),
    }));
    expect([ascending(outputs["left"]), warnings]).toEqual([[4, 4, 8, 8], []]);
  });

  it("finds the repeated object among many rows, and in a map", async () => {
    const { outputs } = await run([100], (rows) => ({
      left: rows
        .flatMap((n) => {
          const orders = range(n).map(() => ({ left: 1 }));
          return [...orders, orders[0]!].map((order) => new Map([["order", order]]));
        })
        .map((line) => --line.get("order")!.left),
    }));
    expect(outputs["left"]).toEqual(Array(101).fill(0));
  });

  it.each([false, true])(
    "does not visit a tree for each row that points into it (generator: %s)",
    async (isLazy) => {
      let visits = 0;
      const leaf = () => ({
        get value() {
          return ++visits;
        },
      });
      const tree = range(50).map(() => range(50).map(leaf));
      await run(range(300), (rows) => ({
        sizes: rows
          .flatMap(() => (isLazy ? [{ tree }, { tree }].values() : [{ tree }, { tree }]))
          .map((row) => row.tree.toReversed().length),
      }));
      expect(visits).toBeLessThan((300 * 50 * 50) / 3);
    },
  );

  it("is reported if the rows of one call share too much to restore it for each", async () => {
    const warningsOf = async (use: (list: number[]) => unknown) => {
      const plan: Plan<number> = (rows) => ({
        used: rows.flatMap((n) => Array<number[]>(n).fill(range(500))).map(use),
      });
      return (await run([100], plan)).warnings;
    };
    expect(await warningsOf((list) => list.pop())).toEqual([
      expect.stringMatching(/flatMap.*share.*modified.*Copy/),
    ]);
    expect(await warningsOf((list) => list.toReversed()[0])).toEqual([]);
  });
});
