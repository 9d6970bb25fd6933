/** Counts what is sent to replicas that answer slowly or not at all. */
import { beforeEach, expect, it } from "vitest";
import type { Message } from "../src/index.js";
import { Lockstep } from "./lockstep.js";

const mebibyte = 2 ** 20;
let cluster: Lockstep;
let sent: { readonly from: string; readonly to: string; readonly message: Message }[];
let isLost: (to: string, message: Message) => boolean;

beforeEach(() => {
  cluster = new Lockstep(["a", "b", "c"], { snapshotEvery: 10, entriesKept: 0 });
  cluster.until(() => cluster.leader() === "c", 40);
  sent = [];
  isLost = () => false;
  cluster.passes = (from, to, message) => {
    sent.push({ from, to, message });
    return !isLost(to, message);
  };
});

const entriesTo = (id: string): number =>
  sent.flatMap(({ to, message }) => (to === id && message.type === "accept" ? message.entries : [])).length;
const countOf = (type: Message["type"]): number => sent.filter(({ message }) => message.type === type).length;

it("followers with slow disks get each entry once", () => {
  for (const id of ["a", "b"]) cluster.writeTicks.set(id, 200);
  for (let i = 1; i <= 8; i++) {
    cluster.propose("c", `v${i}`, 0, i);
    cluster.ticks(30);
  }
  cluster.until(() => cluster.member("c").machine.get("k") === "v8", 600);
  expect([entriesTo("a"), entriesTo("b")]).toEqual([8, 8]);
  expect(countOf("accept")).toBeLessThan(cluster.now / 3);
});

it.each([
  ["accept", 2],
  ["accepted", 1],
])("after a lost %s, an entry has been sent %i times", (lost, times) => {
  cluster.crash("b");
  isLost = (_to, { type }) => type === lost;
  cluster.propose("c", "x");
  cluster.ticks(200);
  isLost = () => false;
  cluster.until(() => cluster.member("c").machine.get("k") === "x", 25);
  expect(entriesTo("a")).toBe(times);
});

it("the bytes in flight to a follower are limited", () => {
  isLost = (_to, { type }) => type === "accept";
  for (let sequence = 1; sequence <= 4; sequence++)
    cluster.give("c", { type: "propose", session: 0, sequence, command: new Uint8Array(3 * mebibyte) });
  cluster.ticks(100);
  expect(entriesTo("a")).toBe(2);
});

it("a snapshot that does not arrive is requested less and less often", () => {
  cluster.crash("a");
  for (let i = 1; i <= 25; i++) cluster.propose("c", `v${i}`, 0, i);
  isLost = (_to, { type }) => type === "snapshot";
  cluster.start("a");
  cluster.ticks(200);
  expect(countOf("snapshot")).toBeGreaterThan(0);
  expect(countOf("snapshot")).toBeLessThan(20);
  isLost = () => false;
  cluster.until(() => cluster.member("a").machine.get("k") === "v25", 60);
});

it("an acceptor with a slow disk answers a repeated prepare once", () => {
  cluster.writeTicks.set("a", 25);
  cluster.crash("c");
  cluster.until(() => cluster.leader() === "b", 200);
  expect(countOf("prepare")).toBeGreaterThan(10);
  expect(countOf("promise")).toBe(1);
});
