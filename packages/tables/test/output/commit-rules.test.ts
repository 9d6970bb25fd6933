import type { Origin } from "@fanfold/job";
import { expect, test } from "vitest";
import type { PublishRequest } from "../../src/index.js";
import {
  fateOf,
  fateOfAppend,
  isAppend,
  isHalfPublished,
  isOnlyOutput,
  isUpdating,
  type Leftover,
  lockStep,
  mayAnnounce,
  undecidedError,
} from "../../src/output/updates/commit-rules.js";
import type { CommitState } from "../../src/output/updates/commit-state.js";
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
  ["a stalled replacement", { force: true }, "stalled", undefined, "finish"],
  ["a dead update that stands for a whole output", { ...shared, isWhole: true }, "dead", undefined, "undo"],
  ["the same, if it is silent", { ...append, isWhole: true }, "lost", origin, "finish"],
  ["a key that has failed", { ...append, once, hasFailed: true }, "lost", origin, "finish"],
  ["a stalled load", { ...shared, loading: { name: "load", reload: [] } }, "stalled", undefined, "finish"],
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

test.each<[string, Origin | undefined, Origin | undefined, string]>([
  ["the same files", origin, origin, "undo"],
  ["no origin of its own", undefined, origin, "finish"],
  ["a second input of another name", origin, { ...origin, names: [["tue"], ["stores"]] }, "finish"],
  ["fewer inputs", origin, { ...origin, names: [["tue"]] }, "finish"],
  ["inputs in another order", origin, { ...origin, names: [["shops"], ["tue"]] }, "finish"],
  ["a next run without names", origin, { asked: "job", found: "files" }, "finish"],
  ["only its first path", { ...origin, names: [["tue", "wed"], ["shops"]] }, origin, "undo"],
  ["no names, before other parameters", { asked: "other" }, origin, "ask"],
])("the fate of a committed append with %s", (_, own, next, fate) => {
  expect(fateOfAppend({ jobId: "a", origin: own }, { origin: next })).toBe(fate);
});

test("an answer decides only for its own job, and also against the facts", () => {
  const fateBy = (answer: string, next?: Origin) =>
    fateOfAppend({ jobId: "a", origin }, { origin: next, recover: [answer] });
  expect([fateBy("finish=a", origin), fateBy("finish=b", origin), fateBy("undo=a")]).toEqual([
    "finish",
    "undo",
    "undo",
  ]);
});

const [own, other, manifest] = [{ jobId: "a" }, { jobId: "b" }, { jobId: "earlier" }];
const update = { ...other, mode: "append" };

test.each<[string, object, boolean]>([
  ["stop", { isStaged: false, lock: own }, false],
  ["take", {}, false],
  ["wait", { lock: other }, false],
  ["wait", { lock: other, pending: own }, false],
  ["act", { lock: own }, true],
  ["act", { lock: own, manifest, pending: { ...own, mode: "append" } }, true],
  ["giveBack", { lock: own, pending: update, isRivalStaged: true }, false],
  ["giveBack", { lock: own, pending: other, isRivalStaged: true }, false],
  ["undoUpdate", { lock: own, pending: update }, false],
  ["undoUpdate", { lock: own, manifest, pending: update }, false],
  ["act", { lock: own, pending: other }, true],
  ["removeSpare", { lock: own, manifest, pending: other }, true],
])("the job a must %s in the state %j", (step, parts, isTurn) => {
  const state = { isStaged: true, isRivalStaged: false, ...parts } as CommitState;
  expect([lockStep(state, "a"), mayAnnounce(state, "a")]).toEqual([step, isTurn]);
});

test.each<[object, boolean, boolean]>([
  [{}, false, false],
  [{ pending: update }, true, false],
  [{ pending: { ...own, mode: "append" } }, false, false],
  [{ pending: other }, false, true],
  [{ pending: other, manifest }, false, false],
])("%j is an update of the job b: %s, and half of a whole output: %s", (state, isUpdate, isHalf) => {
  expect([isUpdating(state as CommitState, "b"), isHalfPublished(state as CommitState)]).toEqual([
    isUpdate,
    isHalf,
  ]);
});

test.each<[Partial<PublishRequest>, boolean]>([
  [{}, true],
  [{ others: [], hasSinks: false }, true],
  [{ main: "/main" }, false],
  [{ others: ["/other"] }, false],
  [{ hasSinks: true }, false],
  [{ tableFolders: ["sales/"] }, false],
])("a commit with %j is all that its job publishes: %s", (options, isOnly) => {
  expect(isOnlyOutput(requestOf("/out", "a", options))).toBe(isOnly);
});

test("only a plain append adds its rows again when it runs again", () => {
  const all: Partial<PublishRequest>[] = [
    append,
    { ...append, isWhole: true },
    { mode: "replace-partitions" },
    {},
  ];
  expect(all.map((each) => isAppend(requestOf("/out", "a", each)))).toEqual([true, false, false, false]);
});

test.each([
  ["committed", "after it had appended its rows"],
  ["decided", "before its plain files were added"],
] as const)(
  "the question about a %s job says how far it got, and which answer drops its files",
  (state, text) => {
    expect(undecidedError("/out", "a", state).message).toMatch(
      new RegExp(`${text}.*again, add --recover undo=a.*other rows, add --recover finish=a`),
    );
  },
);
