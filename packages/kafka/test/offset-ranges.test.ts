import * as fc from "fast-check";
import { expect, it } from "vitest";
import { dividedRanges, positionAfter, rangesBetween, type TopicPosition } from "../src/offset-ranges.js";

const rules = { skipLost: false, warn: () => expect.unreachable() };

it("gives each offset to one split of one run, while the topic grows and loses what is loaded", async () => {
  const round = fc.record({
    added: fc.array(fc.nat(30), { maxLength: 6 }),
    maxMessages: fc.option(fc.integer({ min: 1, max: 40 }), { nil: undefined }),
    splits: fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined }),
    trims: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(round, { maxLength: 8 }), (rounds) => {
      let since: TopicPosition | undefined;
      const [start, end, read]: [number[], number[], number[][]] = [[], [], []];
      const last = { added: [], maxMessages: undefined, splits: undefined, trims: false };
      for (const { added, maxMessages, splits, trims } of [...rounds, last]) {
        for (const [partition, count] of added.entries()) {
          start[partition] = (trims ? read[partition]?.length : start[partition]) ?? 0;
          end[partition] = (end[partition] ?? 0) + count;
          read[partition] ??= [];
        }
        const state = { topic: "t", id: "1", start, stable: end, end };
        const left = end.reduce((sum, count) => sum + count, 0) - read.flat().length;
        const until = positionAfter(since, state, { ...rules, maxMessages });
        const lists = dividedRanges(rangesBetween([since, until], state, rules), splits);
        const offsets = lists
          .flat()
          .flatMap(([partition, from, to]) =>
            Array.from({ length: to - from }, (_, n) => [partition, from + n] as const),
          );
        expect(offsets.length).toBe(Math.min(left, maxMessages ?? left));
        expect(lists.length).toBeLessThanOrEqual(splits ?? 1);
        for (const [partition, offset] of offsets) read[partition]!.push(offset);
        since = until;
      }
      expect(read).toEqual(end.map((length) => Array.from({ length }, (_, n) => n)));
    }),
  );
});

it("refuses a partition that ends before its loaded offset, but not one whose transaction is open", () => {
  const since = { id: "1", first: [0], next: [10] };
  const after = (stable: number, end: number) =>
    positionAfter(since, { topic: "t", id: "1", start: [0], stable: [stable], end: [end] }, rules);
  expect([after(8, 10), after(10, 12)]).toEqual([since, since]);
  expect(() => after(9, 9)).toThrow(/ends before offset 10/);
});

it("never forgets a partition because a broker does not list it", () => {
  const state = { topic: "t", id: "1", start: [0], stable: [1], end: [1] };
  const since = { id: "1", first: [0, 0], next: [1, 1] };
  expect(() => positionAfter(since, state, { ...rules, skipLost: true })).toThrow(/too few partitions/);
});
