import { afterEach, expect, test } from "vitest";
import { withMappedStacks } from "../src/submission/mapped-stacks.js";

const runnersFormatter = Error.prepareStackTrace;
afterEach(() => {
  Error.prepareStackTrace = runnersFormatter;
});

const stackNow = (): string | undefined => new Error("here").stack;

test("a program's own formatter of stacks comes back after the last of two overlapping calls", async () => {
  Error.prepareStackTrace = () => "the program's";
  const first = withMappedStacks(stackNow);
  const second = withMappedStacks(() => first.then(stackNow));
  expect(await first).toMatch(/^Error: here\n +at /);
  expect(await second).toMatch(/^Error: here\n +at /);
  expect(stackNow()).toBe("the program's");
  expect(process).toHaveProperty("sourceMapsEnabled", false);
});

test("a formatter that a job installs while it loads stays", async () => {
  await withMappedStacks(() => {
    Error.prepareStackTrace = () => "the job's";
  });
  expect(stackNow()).toBe("the job's");
});
