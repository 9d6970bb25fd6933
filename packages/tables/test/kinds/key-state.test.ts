import { keyDigestOf, markOutcome, markStepOf } from "@fanfold/job";
import { expect, test } from "vitest";
import type { NamedMark } from "../../src/index.js";
import { keyStateOf, type RunKey } from "../../src/kinds/key-state.js";

const digestOf = (named: number, content: number, isPeriod = false) =>
  keyDigestOf({ named, content, isPeriod });
const digest = digestOf(5, 7);
const run: RunKey = { name: "load", key: "tue", digest, knownBy: "folder" };
const output = (name: string, mark: number, more: Partial<NamedMark> = {}): NamedMark => ({
  output: name,
  place: `/out/${name}`,
  mark,
  ...more,
});
const twin = { others: [["other", digestOf(9, 9)] as const, ["old-name", digest] as const] };

test.each<[string, number[], boolean]>([
  ["no output keeps keys", [], false],
  ["its output lacks the key", [0], false],
  ["its output has the key", [digest], true],
  ["only the first output has it", [digest, 0], false],
  ["only the last output has it", [0, digest], false],
  ["both outputs have it", [digest, digest], true],
  ["the files of the key have changed since", [digestOf(5, 8)], true],
  ["the key was stored without a digest", [1], true],
  ["a schedule has stored the key", [digestOf(6, 8, true)], true],
])("a run knows whether it is a repeat if %s", (_, marks, isRepeat) => {
  const outputs = marks.map((mark, index) => output(`o${index}`, mark));
  expect(keyStateOf(run, outputs)).toEqual({ isRepeat, digest });
});

test.each([
  ["sinks", true],
  ["nobody", false],
] as const)("a key that is known by %s makes a repeat: %s", (knownBy, isRepeat) => {
  expect(keyStateOf({ ...run, knownBy }, [output("a", digest)]).isRepeat).toBe(isRepeat);
});

test.each([[[]], [["all"]]])("the key of other inputs is refused, also with the answers %j", (recover) => {
  const marks = [output("a", digest), output("b", digestOf(6, 7))];
  expect(() => keyStateOf(run, marks, recover)).toThrow(
    expect.objectContaining({ code: "OUTPUT_CONFLICT", details: { path: "/out/b" } }),
  );
});

test("a confirmed repeat accepts the key of other inputs, and stores an odd digest of its own", () => {
  const marks = [output("a", digestOf(6, 7)), output("b", 0)];
  expect(keyStateOf(run, marks, ["repeat"])).toEqual({ isRepeat: false, digest: digest + 1 });
  expect(keyStateOf({ ...run, digest: digest + 1 }, marks, ["repeat"]).digest).toBe(digest + 1);
});

test.each([
  ["paths", digestOf(5, 8)],
  ["files", digestOf(6, 7)],
])("a job with another name, the same key and the same %s makes the run ask", (_, other) => {
  expect(() => keyStateOf(run, [output("a", 0, { others: [["old-name", other]] })])).toThrow(
    /^\/out\/a has the key "tue" from a job named old-name, .* add --recover repeat\. Otherwise give each job/,
  );
});

test("the same key of an unrelated job is ignored", () => {
  const marks = [output("a", 0, { others: [["other", digestOf(6, 8)]] })];
  expect(keyStateOf(run, marks)).toEqual({ isRepeat: false, digest });
});

test("a schedule gets the advice to use the other job's name, because it has no --recover", () => {
  expect(() => keyStateOf({ ...run, digest: digest + 1 }, [output("a", 0, twin)])).toThrow(
    "submit the schedule with --name old-name",
  );
});

test.each([digest, digest + 1])("a rollback that may have undone the key makes the run %d ask", (own) => {
  expect(() => keyStateOf({ ...run, digest: own }, [output("a", 0, { isUnknown: true })])).toThrow(
    /was rolled back.* add --recover repeat\. Otherwise add --recover all\.$/,
  );
});

test.each([twin, { isUnknown: true } as const])("--recover decides for the mark %j", (facts) => {
  const [unclear, lacking] = [output("a", 0, facts), output("b", 0)];
  expect(keyStateOf(run, [unclear], ["all"])).toEqual({ isRepeat: false, digest });
  expect(keyStateOf(run, [output("a", digest, facts)])).toEqual({ isRepeat: true, digest });
  expect(keyStateOf(run, [unclear, output("b", digest)], ["repeat"]).isRepeat).toBe(true);

  const { isRepeat, ...decided } = keyStateOf(run, [unclear, lacking], ["repeat"]);
  const basis = { tables: [], sinks: [], ...decided };
  const outcomes = ["a", "b"].map((name) => markOutcome(markStepOf({ basis, once: run }, name)!, 0));
  expect([isRepeat, outcomes]).toEqual([false, ["skip", "commit"]]);
});
