import { expect, test } from "vitest";
import type { PublishRequest } from "../../src/index.js";
import { fateOf, type Leftover } from "../../src/output/updates/commit-rules.js";
import { requestOf } from "./places.js";

const origin = { asked: "tue", found: "files" };
const once = { name: "load", key: "tue", knownBy: "folder" } as const;
const append = { mode: "append", origin } as const;
const shared = { ...append, hasSinks: true } as const;

test.each<[string, Partial<PublishRequest> | undefined, Leftover["life"], PublishRequest["origin"], string]>([
  ["an undecided commit", undefined, "stalled", origin, "undo"],
  ["a key, before its rerun", { ...append, once }, "dead", origin, "finish"],
  ["a dead replacement", { force: true }, "dead", undefined, "undo"],
  ["a silent replacement", { mode: "replace-partitions" }, "lost", undefined, "finish"],
  ["an append that may yet succeed", append, "stalled", origin, "finish"],
  ["a job's only output, before another day", append, "lost", { asked: "wed" }, "undo"],
  ["an append that has noted its failure", { ...shared, hasFailed: true }, "stalled", origin, "undo"],
  ["an append with a sink, before its rerun", shared, "dead", origin, "undo"],
  ["the same, before another day", shared, "dead", { asked: "wed", found: "files" }, "finish"],
  ["the same, before a replacement", shared, "lost", undefined, "finish"],
  ["the same, after its files have changed", shared, "lost", { asked: "tue", found: "more" }, "compare"],
  ["an append from a database", { ...shared, origin: { asked: "tue" } }, "lost", { asked: "tue" }, "compare"],
  ["an append of an earlier release", { ...shared, origin: undefined }, "lost", origin, "undo"],
])("the fate of %s", (_, decided, life, next, fate) => {
  expect(fateOf({ decision: decided && requestOf("/out", "a", decided), life }, { origin: next })).toBe(fate);
});
