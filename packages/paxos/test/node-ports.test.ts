/** A `PaxosNode` connects its replica to its ports and its callbacks. */
import { expect, it } from "vitest";
import {
  formatBallot,
  MemoryNetwork,
  MemoryStorage,
  type PaxosEvents,
  PaxosNode,
  type ReplicaOptions,
} from "../src/index.js";
import { SwapMachine } from "./simulation/swap-machine.js";
import { ballot, reply } from "./solo.js";

function alone(
  options: Partial<ReplicaOptions> = {},
  storage = new MemoryStorage(),
  events: PaxosEvents = {},
) {
  const dependencies = {
    machine: new SwapMachine(),
    transport: { send() {} },
    storage,
    stored: storage.stored(),
    events,
  };
  const node = new PaxosNode({ id: "a", members: ["a"], seed: 1, bootstrap: true, ...options }, dependencies);
  const answers: unknown[] = [];
  const ticks = (count: number) => Array.from({ length: count }, () => node.tick());
  ticks(30);
  return { node, storage, ticks, answers, note: (answer: unknown) => void answers.push(answer) };
}
const x = { key: "k", value: "x" };

it("a node truncates its storage, and restarts from it", () => {
  const { node, storage, note } = alone({ snapshotEvery: 3, entriesKept: 1 });
  for (const value of "xyz") node.propose({ key: "k", value }, note);
  expect([...storage.stored().slots.keys()]).toEqual([3, 4]);
  const restarted = alone({}, storage);
  restarted.node.propose(x, restarted.note);
  expect(restarted.answers).toEqual([{ type: "decided", index: 6, result: "z" }]);
});

it("a node answers sessions, reads, expired commands and refused changes", () => {
  const { node, answers, note } = alone();
  node.openSession("o", note);
  node.read(note);
  node.propose(x, note, { session: 9, sequence: 1 });
  node.changeMembership({ type: "add", replica: "a" }, note);
  expect(answers).toEqual([
    { type: "decided", index: 2, result: 2 },
    { type: "decided", index: 2 },
    { type: "expired" },
    { type: "refused", refusal: { type: "membershipRefused", reason: "noChange" } },
  ]);
});

it("a node reports its terms, its members and a damaged log, each to its own callback", () => {
  const seen: unknown[] = [];
  const events: PaxosEvents = {
    leaderChanged: ({ ballot, isLeader }) => seen.push(`${formatBallot(ballot)} ${isLeader}`),
    membershipChanged: (members) => seen.push(members),
    halted: (reason) => seen.push(reason),
  };
  const { node, storage, ticks, note } = alone({ snapshotEvery: 1, entriesKept: 0 }, undefined, events);
  node.resign(1);
  ticks(10);
  node.changeMembership({ type: "add", replica: "b" }, note);
  storage.append([{ type: "decided", index: 9 }], () => {});
  alone({}, storage, events);
  expect(seen).toEqual([
    "1.a true",
    "1.a false",
    "2.a true",
    ["a", "b"],
    "2.a false",
    { type: "logDamaged", index: 4 },
  ]);
  expect(alone({}, storage).node.status.role).toBe("halted");
});

it("a callback's request waits until the callback returns, and its exception does not block the node", () => {
  const { node, answers, note } = alone();
  node.read(() => {
    node.read(() => note("inner"));
    note("outer");
  });
  expect(() => node.read(() => JSON.parse("?"))).toThrow(SyntaxError);
  node.read(() => note("later"));
  expect(answers).toEqual(["outer", "inner", "later"]);
});

it("a node stops waiting for a leader whose connection has closed", () => {
  const { node, ticks } = alone({ members: ["a", "b"], silenceTicks: 100 });
  node.receive("b", reply(30, { leader: ballot(1), happy: true, leads: true }));
  ticks(20);
  expect(node.status.believedLeader).toBe("b");
  node.disconnected("b");
  ticks(10);
  expect(node.status.believedLeader).toBeUndefined();
});

it("the network in memory drops the messages to a node that was taken off", () => {
  const [network, senders] = [new MemoryNetwork(), [] as string[]];
  for (const receiver of [{ receive: (from: string) => senders.push(from) }, undefined]) {
    network.connect("b", receiver);
    network.transport("a").send("b", { type: "joinRequest" });
    network.deliver();
  }
  expect(senders).toEqual(["a"]);
});
