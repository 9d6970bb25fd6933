import { describe, expect, it } from "vitest";
import { type Entry, type Message, messageShape } from "../src/index.js";
import {
  accept,
  accepted,
  ballot,
  decidedEntries,
  heartbeat,
  prepare,
  promise,
  reply,
  snapshotAt,
} from "./solo.js";

const isMessage = messageShape({
  isCommand: (value) => value === "command",
  isResult: (value) => value === "result",
  isState: (value) => value === "state",
});
const disk = { boot: 1, found: 2, durable: 3 };
const slot = { ballot: ballot(1), entry: { type: "noop" } } as const;
const entries: Entry[] = [
  { type: "noop" },
  { type: "reign", ballot: ballot(1) },
  { type: "open", request: "r" },
  { type: "command", session: 0, sequence: 0, command: "command" },
  { type: "members", members: ["a"] },
];
const outcomes = [
  [1, { type: "applied", index: 1, result: "result" }],
  [2, { type: "opened", session: 1 }],
  [3, { type: "sessionExpired" }],
  [4, { type: "sequenceStale" }],
] as const;
const samples: Record<Message["type"], Message> = {
  heartbeat: heartbeat({ leading: ballot(1), disk }),
  heartbeatReply: reply(0, { leased: ballot(1), checksum: { index: 1, value: -7 }, asker: 1, disk }),
  prepare: { ...prepare(ballot(1)), disk },
  promise: promise(ballot(1), { accepted: [[1, slot]], remembered: [["a", 1]], asker: 1, disk }),
  accept: accept(ballot(1), entries, { disk }),
  accepted: accepted(ballot(1), 0),
  rejected: { type: "rejected", ballot: ballot(1), promised: ballot(2) },
  decided: { type: "decided", ballot: ballot(1), decidedIndex: 0 },
  fetch: { type: "fetch", from: 1 },
  entries: decidedEntries(ballot(1), 1, entries),
  snapshot: snapshotAt(1, { state: "state", sessions: [{ session: 1, usedAt: 1, floor: 0, outcomes }] }),
  joinRequest: { type: "joinRequest" },
  joinReply: { type: "joinReply", remembered: 0 },
  announce: { type: "announce", incarnation: 2, above: ballot(1) },
  announceReply: { type: "announceReply", incarnation: 2, promised: ballot(1) },
  stale: { type: "stale", remembered: 1, boot: 1 },
};
const optional = new Set(["leading", "leased", "checksum", "asker", "disk", "above"]);

/** Copies of a value with one fault each, at any depth. */
function damaged(value: unknown, key = ""): unknown[] {
  const others = [null, {}, ...["text", true, 7].filter((other) => typeof other !== typeof value)];
  if (typeof value === "number")
    return [...others, Number.NaN, ...(key === "value" ? [] : [-1, 1.5, 2 ** 53])];
  if (typeof value !== "object" || value === null) return [...others, [value]];
  if (Array.isArray(value))
    return [
      ...others,
      [...value, null],
      ...value.flatMap((item, i) => damaged(item).map((bad) => value.with(i, bad))),
    ];
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const isOptional = optional.has(name) || (value === samples.stale && name === "boot");
    return [...damaged(field, name), ...(isOptional ? [] : [undefined])].map((bad) => ({
      ...value,
      [name]: bad,
    }));
  });
  return [...others, Object.assign([], value), { ...value, extra: 1 }, ...fields];
}

describe("the check of messages", () => {
  it.each(Object.values(samples))(
    "accepts a whole $type, and none with a wrong, missing or unknown field",
    (message) => {
      const trail: string[] = [];
      expect([isMessage(message, trail), trail]).toEqual([true, []]);
      expect(
        isMessage(Object.fromEntries(Object.entries(message).filter(([name]) => !optional.has(name)))),
      ).toBe(true);
      expect(damaged(message).filter((bad) => isMessage(bad))).toEqual([]);
    },
  );

  it.each<[string, (n: number) => Message, number, number]>([
    ["a round", (n) => prepare(ballot(n)), 2 ** 48, 2 ** 48 + 1],
    ["a name", (n) => prepare(ballot(1, "x".repeat(n))), 1000, 1001],
    ["an index", (from) => ({ type: "fetch", from }), 1, 0],
    ["the first slot, by the term's", (first) => accept(ballot(1), [], { base: 5, first }), 5, 4],
    [
      "the length of a term",
      (n) => accept(ballot(1), [], { base: 5, first: Number.MAX_SAFE_INTEGER - n }),
      999_995,
      999_994,
    ],
    [
      "the gap that a promise leaves",
      (n) =>
        promise(ballot(1), {
          decidedIndex: 5,
          accepted: [
            [6, slot],
            [n, slot],
          ],
        }),
      1_000_005,
      1_000_006,
    ],
    [
      "the members of an entry",
      (n) => accept(ballot(1), [{ type: "members", members: Array(n).fill("a") }]),
      1,
      0,
    ],
    [
      "the members of a snapshot",
      (n) => snapshotAt(1, { state: "state", members: Array(n).fill("a") }),
      1,
      0,
    ],
    ["a list", (n) => snapshotAt(1, { state: "state", members: Array(n).fill("a") }), 1_000_000, 1_000_001],
  ])("limits %s", (_, message, within, beyond) => {
    expect([isMessage(message(within)), isMessage(message(beyond))]).toEqual([true, false]);
  });

  it.each([
    [{}, ["no type"]],
    [{ type: "hello" }, ["hello (not known)"]],
    [{ type: "x".repeat(300) }, ["x".repeat(200)]],
    [{ type: "prepare", ballot: "text" }, ["ballot", "prepare"]],
    [{ type: "joinRequest", extra: 1 }, ["extra (not known)", "joinRequest"]],
    [
      accept(ballot(1), [{ type: "noop" }, { type: "reign", ballot: ballot(-1) }]),
      ["round", "ballot", "reign", "1", "entries", "accept"],
    ],
    [accept(ballot(1), [], { base: 2 }), ["slots too far apart"]],
  ])("names the place of fault %#, innermost first", (message, expected) => {
    const trail: string[] = [];
    expect([isMessage(message, trail), trail]).toEqual([false, expected]);
  });
});
