import type { TaskAssignment } from "@fanfold/scheduler";
import { expect, it } from "vitest";
import { RowInquiry } from "../src/daemon/row-inquiry.js";

const crash = { how: "was killed by SIGSEGV", printed: "", silentMs: undefined };
const inquiryOf = (given: object) => RowInquiry.of({ options: {}, ...given } as TaskAssignment);
const ofCalls = () => inquiryOf({ pipeline: { stage: { makesCalls: true } } })!;
const ofRecords = () => inquiryOf({ options: { skipBadRecords: 5 } })!;
const guiltyIn = (inquiry: RowInquiry) => inquiry.findings.guilty.map(({ id }) => id);

it("leaves a task that cannot skip a row to the leader, and also a death outside of any row", () => {
  expect(inquiryOf({})).toBeUndefined();
  expect(ofCalls().died([], crash)).toBe(false);
  expect(ofRecords().died(undefined, crash)).toBe(false);
  const records = ofRecords();
  expect([records.died([], crash), records.died([], crash)]).toEqual([true, false]);
});

it("blames a row only for two deaths without company", () => {
  const inquiry = ofCalls();
  for (const ids of [["a", "b", "c"], ["a", "b"], ["a"], ["b"]]) {
    expect(inquiry.died([{ ids }], crash)).toBe(true);
    expect(guiltyIn(inquiry)).toEqual([]);
  }
  expect(inquiry.died([{ ids: ["b"] }], crash)).toBe(true);
  expect(inquiry.findings).toEqual({
    deaths: 5,
    suspects: ["a", "c"],
    guilty: [{ id: "b", code: "EXECUTOR_EXITED", what: "crashed its process, which was killed by SIGSEGV" }],
  });
});

it("does not blame a record that survives its test, as after a leak of memory, and gives up", () => {
  const inquiry = ofRecords();
  const goesOn = Array.from({ length: 5 }, () => inquiry.died([{ ids: ["record 9"] }], crash));
  expect([goesOn, guiltyIn(inquiry)]).toEqual([[true, true, true, true, false], []]);
});

it("goes on for any number of guilty records", () => {
  const inquiry = ofRecords();
  for (let n = 0; n < 20; n++)
    for (const isTest of [false, true]) expect(inquiry.died([{ ids: [`${n}`], isTest }], crash)).toBe(true);
  expect(guiltyIn(inquiry)).toHaveLength(20);
});

it("takes a silent process for blocked only if the same calls outlast their timeout", () => {
  const inquiry = ofCalls();
  const at = (nowMs: number, id: string, silentMs = nowMs) =>
    inquiry.isBlocked(() => [{ ids: [id], timeoutMs: 2_000 }], silentMs, nowMs);
  expect([at(1_000, "a"), at(2_000, "b"), at(3_000, "b"), at(4_000, "b", 10)]).not.toContain(true);
  expect([at(5_000, "b"), at(6_000, "b"), at(7_000, "b")]).toEqual([false, false, true]);
  expect(ofCalls().isBlocked(() => [{ ids: ["a"] }], 1e9, 1e9)).toBe(false);
});

it("quotes what a row printed, and not the stack of its abort", () => {
  const inquiry = ofCalls();
  const printed = "bad header\n----- JavaScript stack trace -----\n1: decode (file:///a1b2/job.mjs:7:2)";
  for (const _ of [1, 2]) inquiry.died([{ ids: ["a"] }], { ...crash, printed });
  expect(inquiry.findings.guilty[0]!.what).toMatch(/after it printed "bad header"$/);
});
