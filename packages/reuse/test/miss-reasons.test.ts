import { expect, it } from "vitest";
import { EarlierRuns, type KeyParts, noteOf, type TaskKey } from "../src/tasks/miss-reasons.js";

const same = {
  runtime: "0",
  params: "0",
  versions: "0",
  options: "0",
  paths: "0",
  boundaries: "0",
  position: "0",
};

function taskOf(code: string, input: string): TaskKey {
  const parts: KeyParts = { ...same, code, plan: code, input };
  const place = { stage: "a", slot: "a", split: "", pieces: 1, reads: "other" } as const;
  return { ...place, key: code + input, parts, hasSideInput: true, isNarrow: true, whyUncached: undefined };
}

const runOf = (hasSucceeded: boolean, ...tasks: TaskKey[]) => ({
  jobId: "j",
  startedMs: 0,
  partitions: 1,
  names: [],
  hasSucceeded,
  tasks: tasks.map((task) => ({ key: task.key, note: noteOf(task) })),
});

it("does not blame the code if an unfinished run has reached only another stage of the same name", () => {
  const first = runOf(true, taskOf("a", "1"), taskOf("b", "1"));
  const reasonAfter = (hasSucceeded: boolean) =>
    new EarlierRuns([runOf(hasSucceeded, taskOf("a", "2")), first]).reasonFor(taskOf("b", "2"), undefined);
  expect([reasonAfter(false), reasonAfter(true)]).toEqual(["input changed", "code changed"]);
});
