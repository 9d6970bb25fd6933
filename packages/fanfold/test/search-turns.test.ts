import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { SearchTurns, searchesMax } from "../src/client/search-turns.js";

interface Found {
  readonly leader: number | undefined;
}

async function burst(count: number, leaderOf: (index: number) => number | undefined, isConclusive = true) {
  const turns = new SearchTurns<Found>(() => isConclusive);
  const counts = { running: 0, runningMax: 0, started: 0 };
  const search = async (index: number): Promise<Found> => {
    counts.started += 1;
    counts.running += 1;
    counts.runningMax = Math.max(counts.runningMax, counts.running);
    await nextTurn();
    counts.running -= 1;
    return { leader: leaderOf(index) };
  };
  const found = await Promise.all(
    Array.from({ length: count }, (_, index) => turns.run("a", 0, () => search(index))),
  );
  return { ...counts, turns, leaders: found.map(({ leader }) => leader) };
}

test("each of many searches gets its own link to the leader, and few run at once", async () => {
  const { leaders, runningMax } = await burst(200, (index) => index);
  expect(leaders).toEqual([...leaders.keys()]);
  expect(runningMax).toBe(searchesMax);
});

test("waiting searches share a failure, and a later one asks again", async () => {
  const { started, turns } = await burst(200, () => undefined);
  expect(started).toBe(2 * searchesMax);
  expect(await turns.run("a", 0, async () => ({ leader: 7 }))).toEqual({ leader: 7 });
});

test("a leader that answers one search too late is still asked by the others", async () => {
  const { started } = await burst(200, () => undefined, false);
  expect(started).toBe(200);
});

test("a search does not take the failure of one that started before it was requested", async () => {
  const { leaders } = await burst(2 * searchesMax, (index) => (index < searchesMax ? undefined : index));
  expect(leaders.slice(searchesMax)).not.toContain(undefined);
});
