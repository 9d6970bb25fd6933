/** Clients that look for the leader among three scripted coordinators, in virtual time. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ClientToCoordinator, CoordinatorToClient } from "@fanfold/protocol";
import { type Clock, type LinkHandlers, systemSurroundings } from "@fanfold/transport";
import { expect, test } from "vitest";
import { CoordinatorClient } from "../src/client/coordinator-client.js";
import { searchesMax } from "../src/client/search-turns.js";

const coordinators = ["ws://a", "ws://b", "ws://c"];
const replicas = coordinators.map((url) => ({ id: url, url, reachable: true }));

/** Connects `count` clients at once. `ws://c` takes `leaderMs` to answer, and leads until `replacedMs`. The others answer at once. */
async function connectAll(count: number, leaderMs: number, replacedMs = Number.POSITIVE_INFINITY) {
  let nowMs = 0;
  const dials: string[] = [];
  const timers = new Set<{ readonly atMs: number; call(): void }>();
  const after: Clock["after"] = (delayMs, call) => {
    const timer = { atMs: nowMs + delayMs, call };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const dial = async (
    { url }: { readonly url: string },
    _codec: unknown,
    { onMessage }: LinkHandlers<CoordinatorToClient>,
  ) => {
    dials.push(url);
    const leader = nowMs < replacedMs ? "ws://c" : "ws://b";
    const cluster = { clusterId: "x", isLeader: url === leader, leader, replicas, toleratedFailures: 1 };
    const send = ({ requestId }: ClientToCoordinator): void =>
      void after(url === "ws://c" ? leaderMs : 0, () =>
        onMessage({ type: "reply", requestId, result: { type: "cluster", cluster } } as never),
      );
    return { isOpen: true, receivedBytes: 0, send, close: () => undefined, cut: () => undefined };
  };
  const clock = { after, every: () => () => undefined, nowMs: () => nowMs, elapsedMs: () => nowMs };
  const { members: _members, ...own } = systemSurroundings;
  const surroundings = { ...own, clock, network: { ...own.network, dial: dial as never } };
  let outcomes: string[] | undefined;
  void Promise.allSettled(
    Array.from({ length: count }, () =>
      CoordinatorClient.connect({ coordinators, token: "t", surroundings }),
    ),
  ).then((all) => {
    outcomes = all.map(({ status }) => status);
  });
  for (await nextTurn(); outcomes === undefined; await nextTurn()) {
    const next = [...timers].reduce((a, b) => (b.atMs < a.atMs ? b : a));
    timers.delete(next);
    nowMs = next.atMs;
    next.call();
  }
  return { outcomes: new Set(outcomes), dials, nowMs };
}

test("a client waits longer for a leader that the others keep naming", async () => {
  const { outcomes, nowMs } = await connectAll(1, 3_000);
  expect([outcomes, nowMs]).toEqual([new Set(["fulfilled"]), 3_000]);
});

test("a client that waits for a frozen leader finds its successor", async () => {
  const { outcomes, nowMs } = await connectAll(1, 3_600_000, 900);
  expect([outcomes, nowMs]).toEqual([new Set(["fulfilled"]), 1_000]);
});

test("in a burst, later clients dial only the leader", async () => {
  const { outcomes, dials } = await connectAll(200, 10);
  expect([outcomes, dials.length]).toEqual([new Set(["fulfilled"]), 200 + 2 * searchesMax]);
});

test("all clients of a burst reach a slow leader, and each dials it once", async () => {
  const { outcomes, dials } = await connectAll(200, 1_200);
  expect([outcomes, dials.filter((url) => url === "ws://c").length]).toEqual([new Set(["fulfilled"]), 200]);
});
