/** Runs before each slow test file, and skips its part of `breadth.ts` in `.ci/run`. */
import { beforeAll, beforeEach, expect, type RunnerTask } from "vitest";
import { breadth } from "./breadth.js";
import { isNarrow } from "./sweeps.js";

const patternOf = ({ file }: RunnerTask) => breadth[file.name.replace(/\.test\.ts$/, "")];
const isBreadth = (task: RunnerTask): boolean =>
  task.type === "suite" ? task.tasks.some(isBreadth) : (patternOf(task)?.test(task.fullTestName) ?? false);

if (isNarrow) {
  // biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern here
  beforeAll(({}, file) => {
    if (patternOf(file))
      expect(isBreadth(file), "this file's pattern in test/breadth.ts matches a test").toBe(true);
  });
  beforeEach(({ task, skip }) => skip(isBreadth(task)));
}
