import { expect, test } from "vitest";
import { withFolders } from "../../src/output/disk/unlisted-entries.js";

test("each folder of a sorted list is named once, before its first file", () => {
  expect([...withFolders(["a/b/1", "a/b/2", "a/bc/1", "top"])]).toEqual([
    "a/",
    "a/b/",
    "a/b/1",
    "a/b/2",
    "a/bc/",
    "a/bc/1",
    "top",
  ]);
});
