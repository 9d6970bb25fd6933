import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { compressionOf } from "../src/task/shuffle-compression.js";

const local = { compression: "ifLarge", workDir: tmpdir(), taskIndex: 0, partitions: 2 } as const;
const mebibyte = 2 ** 20;

it("compresses a local shuffle by the size of its stage, and not of one task", () => {
  expect(compressionOf({ ...local, tasks: 4 }, mebibyte)).toBe("none");
  expect(compressionOf({ ...local, tasks: 400 }, mebibyte)).toBe("auto");
  expect(compressionOf({ ...local, tasks: 1 }, Infinity)).toBe("auto");
});

it("goes by the task's number if their count is unknown", () => {
  expect(compressionOf(local, mebibyte)).toBe("none");
  expect(compressionOf({ ...local, taskIndex: 400 }, mebibyte)).toBe("auto");
});

it("leaves other choices alone", () => {
  expect(compressionOf({ ...local, compression: "none" }, Infinity)).toBe("none");
  expect(compressionOf({ ...local, compression: undefined }, 1)).toBe("auto");
});
