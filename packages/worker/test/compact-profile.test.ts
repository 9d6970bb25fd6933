import { isWellFormedProfile } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { compactProfile, keptNodesMax } from "../src/executor/compact-profile.js";

it("bounds the nodes of a profile, and keeps every sample under its caller", () => {
  const node = (id: number, functionName: string, children: number[]) => ({
    id,
    callFrame: { functionName, scriptId: "0", url: "", lineNumber: 0, columnNumber: 0 },
    children,
  });
  const rare = Array.from({ length: 3 * keptNodesMax }, (_, i) => 10 + 2 * i);
  const nodes = [
    node(1, "(root)", [2, 3]),
    node(2, "parse", rare),
    node(3, "hot", []),
    ...rare.flatMap((id) => [node(id, `rule${id}`, [id + 1]), node(id + 1, "leaf", [])]),
  ];
  const samples = [...rare.map((id) => id + 1), 3, 3, 3];
  const profile = compactProfile(
    { nodes, samples, timeDeltas: samples.map(() => -1), startTime: 0, endTime: 0 },
    ({ functionName: name }) => ({ name, url: "", line: 0, column: 0, origin: "user" }),
  );
  expect(isWellFormedProfile(profile)).toBe(true);
  expect(profile.nodes.length).toBeLessThanOrEqual(2 * keptNodesMax);
  const stackOf = (at: number): string[] => {
    const { parent, frame } = profile.nodes[at]!;
    return at === 0 ? [] : [...stackOf(parent), profile.frames[frame]!.name];
  };
  const stacks = profile.samples.map(stackOf);
  expect(stacks.slice(-3)).toEqual([["hot"], ["hot"], ["hot"]]);
  expect(stacks.slice(0, -3).every((stack) => stack[0] === "parse" && stack.length > 1)).toBe(true);
  expect(stacks.at(-4)).toEqual(["parse", "(rare calls)"]);
});
