import { describe, expect, it } from "vitest";
import { engineFiles, withoutEngine } from "../src/errors/user-stack.js";
import { userStack } from "../src/index.js";

const users = [
  "TypeError: no",
  "    at helper (/home/me/job.ts:3:1)",
  "    at Object.map (file:///home/me/packages/mine/dist/job.ts:9:11)",
  "    at async /home/me/fanfold/jobs (old)/job.ts:4:2",
  "    at new Shop (/home/me/executor-1a2b.cjs:4:2)",
];
const nodes = [
  "    at JSON.parse (<anonymous>)",
  "    at async Promise.all (index 0)",
  "    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)",
  "    at node:internal/timers:1:1",
];

describe("a user's stack", () => {
  it.each([
    [
      "a program with the name that the build gave it",
      "    at place (fanfold/executor-1a2b.cjs:7:100)",
      ["    at emitAll (fanfold/executor-1a2b.cjs:4:2000)", "    at async fanfold/executor-1a2b.cjs:4:2"],
    ],
    [
      "the library that a program has imported",
      "    at place (file:///home/me/node_modules/fanfold/dist/chunk-AB.js:7:1)",
      ["    at async run (file:///home/me/node_modules/fanfold/dist/index.js:4:20)"],
    ],
    [
      "the packages of a checkout, with source maps and without",
      "    at place (file:///src/fan+fold/packages/job/dist/user-stack.js:7:1)",
      [
        "    at run (/src/fan+fold/packages/worker/src/executor/executor.ts:4:20)",
        "    at file:///src/fan+fold/packages/dataflow/dist/task/run-task.js:1:1",
      ],
    ],
  ])("keeps the author's frames and drops Node's and the engine's: %s", (_name, own, engine) => {
    const stack = [...users, ...engine, ...nodes].join("\n");
    expect(withoutEngine(stack, engineFiles(own)).split("\n")).toEqual(users);
  });

  it("knows the engine that it belongs to", () => {
    const { stack = "" } = new Error("here");
    const own = new URL("../src/describe-thrown.ts", import.meta.url).pathname;
    expect(userStack(`${stack}\n    at read (${own}:1:1)`)).toContain("user-stack.test.ts");
    expect(userStack(`${stack}\n    at read (${own}:1:1)`)).not.toContain("describe-thrown");
  });
});
