import type { Origin } from "@fanfold/job";
import { expect, test } from "vitest";
import type { PublishRequest } from "../../src/index.js";
import { fateOf, type Leftover } from "../../src/output/updates/commit-rules.js";
import { requestOf } from "./places.js";

const origin = { asked: "job", names: [["tue"], ["shops"]], found: "files" };
const grown = { ...origin, found: "more" };
const database = { asked: "job", names: [[]] };
const once = { name: "load", key: "tue", knownBy: "folder" } as const;
const appendOf = (own?: Origin) =>
  ({ mode: "append", basis: { tables: [], sinks: [], ...(own && { origin: own }) } }) as const;
const append = appendOf(origin);
const shared = { ...append, hasSinks: true } as const;

test.each<[string, Partial<PublishRequest> | undefined, Leftover["life"], Origin | undefined, string]>([
  ["an undecided commit", undefined, "stalled", origin, "undo"],
  ["a key, before its rerun", { ...append, once }, "dead", origin, "finish"],
  ["a load", { ...shared, loading: { name: "load", reload: [] } }, "dead", undefined, "undo"],
  ["a dead replacement", { force: true }, "dead", undefined, "undo"],
  ["a silent replacement", { mode: "replace-partitions" }, "lost", undefined, "finish"],
  ["an append that may yet succeed", append, "stalled", origin, "finish"],
  ["a job's only output, before other files", append, "lost", grown, "undo"],
  ["an append that has noted its failure", { ...shared, hasFailed: true }, "stalled", origin, "undo"],
  ["an append with a sink, before its rerun", shared, "dead", origin, "undo"],
  ["the same, before other parameters", shared, "dead", { ...origin, asked: "other" }, "finish"],
  ["the same, before another day", shared, "dead", { ...grown, names: [["wed"], ["shops"]] }, "finish"],
  ["the same, before a replacement", shared, "lost", undefined, "finish"],
  ["the same, after its files have changed", shared, "lost", grown, "ask"],
  ["the same, before more files", shared, "lost", { ...grown, names: [["mon", "tue"], ["shops"]] }, "ask"],
  ["an append from a database", { ...shared, ...appendOf(database) }, "lost", database, "ask"],
  ["an append of an earlier release", { ...shared, ...appendOf() }, "lost", origin, "ask"],
])("the fate of %s", (_, decided, life, next, fate) => {
  expect(fateOf({ decision: decided && requestOf("/out", "a", decided), life }, { origin: next })).toBe(fate);
});

test.each([
  ["undo=a", "undo"],
  ["finish=a", "finish"],
  ["undo=b", "ask"],
])("the answer %s gives the job a the fate %s", (answer, fate) => {
  const leftover = { decision: requestOf("/out", "a", shared), life: "dead" } as const;
  expect(fateOf(leftover, { origin: grown, recover: [answer] })).toBe(fate);
});
