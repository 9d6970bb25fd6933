import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  dividedRanges,
  positionAfter,
  rangesBetween,
  survivingPart,
  type TopicPosition,
  withReached,
} from "../src/offset-ranges.js";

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
        const state = { topic: "t", id: "1", start, stable: end, end, epochs: end.map(() => 0) };
        const left = end.reduce((sum, count) => sum + count, 0) - read.flat().length;
        const until = positionAfter(since, state, { ...rules, kept: since, maxMessages });
        const lists = dividedRanges(rangesBetween([since, until, until], state, rules), splits);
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

/** A topic of one partition. `leaders` has the offset at which each epoch began. */
function topicWith(leaders: readonly number[], end: number, stable = end) {
  const state = {
    topic: "t",
    id: "1",
    start: [0],
    stable: [stable],
    end: [end],
    epochs: [leaders.length - 1],
  };
  const kept = (position: TopicPosition) =>
    survivingPart(position, state, async (epochs) => [leaders[epochs.get(0)! + 1]!]);
  return {
    after: async (since: TopicPosition, own: Parameters<typeof rangesBetween>[2] = rules) =>
      positionAfter(since, state, { ...own, kept: await kept(since) }),
    between: async (
      since: TopicPosition,
      until: TopicPosition,
      own: Parameters<typeof rangesBetween>[2] = rules,
    ) => rangesBetween([await kept(since), until, await kept(until)], state, own),
  };
}

const loadedTo = (next: number, epoch: number): TopicPosition => ({
  id: "1",
  first: [0],
  next: [next],
  epochs: [epoch],
});
const skipping = { skipLost: true, warn: () => undefined };

it("refuses a partition that ends before its loaded offset, but not one whose transaction is open", async () => {
  const since = { id: "1", first: [0], next: [10] };
  expect([await topicWith([0], 10, 8).after(since), await topicWith([0], 12, 10).after(since)]).toEqual([
    since,
    since,
  ]);
  await expect(topicWith([0], 9).after(since)).rejects.toThrow(/up to offset 10, .* from offset 9 on/);
});

it.each([10, 25])(
  "refuses offsets that a new leader has used again up to %i, and reads them with skipLost",
  async (end) => {
    const [topic, since] = [topicWith([0, 7], end), loadedTo(10, 0)];
    await expect(topic.after(since)).rejects.toThrow(/from offset 7 on.*skipLost/);
    const until = await topic.after(since, skipping);
    expect(await topic.between(since, until)).toEqual([[0, 7, end]]);
    expect(await topic.after(until)).toEqual(loadedTo(end, 1));
  },
);

it("follows a new leader that has lost nothing, and commits nothing for it alone", async () => {
  expect(await topicWith([0, 10, 10], 10).after(loadedTo(10, 0))).toEqual(loadedTo(10, 0));
  expect(await topicWith([0, 12], 15).after(loadedTo(10, 0))).toEqual(loadedTo(15, 1));
});

it("gives an epoch to a position of 0.10.0", async () => {
  expect(await topicWith([0, 3], 15).after({ id: "1", first: [0], next: [10] })).toEqual(loadedTo(15, 1));
});

it("does not give an output that catches up other messages than the rest have", async () => {
  const topic = topicWith([0, 7], 20);
  await expect(topic.between(loadedTo(4, 0), loadedTo(10, 0))).rejects.toThrow(
    /offsets 7 to 9 of partition 0/,
  );
  expect(await topic.between(loadedTo(4, 0), loadedTo(10, 0), skipping)).toEqual([[0, 4, 7]]);
});

it("never forgets a partition because a broker does not list it", () => {
  const state = { topic: "t", id: "1", start: [0], stable: [1], end: [1], epochs: [0] };
  const since = { id: "1", first: [0, 0], next: [1, 1] };
  expect(() => positionAfter(since, state, { ...skipping, kept: since })).toThrow(/too few partitions/);
});

/** Runs a load at each tick, and returns the greatest age of its time, and its number of commits. */
function ageAfter(ticks: number, endAt: (tick: number) => number, maxMessages?: number) {
  let [since, ageMost, commits]: [TopicPosition | undefined, number, number] = [undefined, 0, 0];
  for (let nowMs = 0; nowMs < ticks; nowMs += 1) {
    const stable = [endAt(nowMs)];
    ageMost = Math.max(ageMost, nowMs - (since?.reached?.timeMs ?? nowMs));
    const state = { topic: "t", id: "1", start: [0], stable, end: stable, epochs: [0] };
    const moved = positionAfter(since, state, { ...rules, kept: since, maxMessages });
    const until: TopicPosition = withReached([since, moved], { stable, nowMs, tombstoneMs: 100 });
    if (until !== since) commits += 1;
    since = until;
  }
  return { ageMost, commits };
}

it("keeps the time of a load young while it is idle, or always a little behind", () => {
  expect(ageAfter(500, () => 5)).toEqual({ ageMost: 10, commits: 50 });
  expect(ageAfter(500, (tick) => 30 + 10 * tick, 10).ageMost).toBeLessThan(10);
});

it("lets the time of a load age while it works off a backlog", () => {
  expect(ageAfter(500, () => 3_000, 10).ageMost).toBe(299);
});
