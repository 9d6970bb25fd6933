import { expect, it } from "vitest";
import { type CallNode, callTree, hotFunctions } from "../src/index.js";

/** Builds a profile from one stack per sample. Upper case is Fanfold's, and a name with a colon or brackets is Node's. */
function profileOf(...stacks: string[]) {
  const paths = [
    ...new Set(stacks.flatMap((stack) => stack.split(" ").map((_, i, all) => all.slice(0, i + 1).join(" ")))),
  ];
  const names = ["(root)", ...new Set(stacks.flatMap((stack) => stack.split(" ")))];
  const originOf = (name: string) =>
    /^[A-Z]/.test(name) ? "fanfold" : /[:(]/.test(name) ? "runtime" : "user";
  return {
    frames: names.map((name) => ({ name, url: "", line: 0, column: 0, origin: originOf(name) }) as const),
    nodes: [
      { parent: 0, frame: 0 },
      ...paths.map((path) => ({
        parent: paths.indexOf(path.split(" ").slice(0, -1).join(" ")) + 1,
        frame: names.indexOf(path.split(" ").at(-1) ?? ""),
      })),
    ],
    samples: stacks.map((stack) => paths.indexOf(stack) + 1),
    deltasUs: stacks.map(() => 1_000),
  };
}

const textOf = ({ frame, total, children }: CallNode): string =>
  `${frame.name}=${total}${children.length === 0 ? "" : `[${children.map(textOf).join(" ")}]`}`;

it("folds Fanfold's calls into one, and keeps Node's functions that the user calls", () => {
  const profile = profileOf(
    "node:tick Read Feed map node:hash",
    "Feed map Emit Sort",
    "Feed map node:hash",
    "Read node:fs",
    "(idle)",
  );
  expect(textOf(callTree(profile, true))).toBe("(root)=5[Fanfold=4[map=3[node:hash=2 Fanfold=1]] (idle)=1]");
  expect(textOf(callTree(profile, false))).toContain("node:tick=1[Read=1[Feed=1[map=1[node:hash=1]]]]");
});

it("counts a recursive function once per sample", () => {
  const hot = hotFunctions(
    callTree(profileOf("map walk walk walk", "map walk visit walk", "map walk visit", "map"), true),
  );
  expect(hot.map(({ frame, self, total }) => [frame.name, self, total])).toEqual([
    ["walk", 2, 3],
    ["map", 1, 4],
    ["visit", 1, 2],
  ]);
});
