import { expect, test } from "vitest";
import { markIn } from "../src/commit/restored-marks.js";
import type { Action } from "../src/log/actions.js";
import { add, LocalLog, remove, restore, txn } from "./local-log.js";

const load = (mark: number): Action[] => [txn("job", mark), add(`mon/${mark}`)];
const undo = (...marks: number[]): Action[] => [restore, ...marks.map((mark) => remove(`mon/${mark}`))];
const ofOthers = (count: number) =>
  Array.from({ length: count }, (_, n) => [txn("other", n), add(`tue/${n}`)]);
const markOf = async (log: LocalLog) => markIn(await log.snapshot(), "job");

test.each<[string, Action[][], number]>([
  ["only other jobs have marks", ofOthers(2), 0],
  ["nothing was restored", [load(1), load(2), ...ofOthers(3)], 2],
  [
    "rows were only deleted",
    [load(1), load(2), [{ commitInfo: { operation: "DELETE" } }, remove("mon/2")]],
    2,
  ],
  ["the last load was undone", [load(1), load(2), undo(2)], 1],
  ["two loads were undone", [load(1), load(2), load(3), undo(2, 3)], 1],
  ["all loads were undone", [[], load(1), undo(1)], 0],
  ["a load has followed the restore", [load(1), load(2), undo(2), load(3)], 3],
  ["only another job was undone", [load(1), load(2), ...ofOthers(1), [restore, remove("tue/0")]], 2],
  ["a restore was undone", [load(1), load(2), undo(2), [restore, add("mon/2")]], 2],
  ["the restored version was itself a restore", [load(1), load(2), undo(2), load(3), undo(3)], 1],
  ["a restore has changed no file", [load(1), load(2), undo()], 2],
  [
    "a load without rows has the files of the restored version",
    [load(1), [txn("job", 2)], load(3), undo(3)],
    2,
  ],
  ["a replacement was undone", [load(1), [...load(2), remove("mon/1")], [...undo(2), add("mon/1")]], 1],
])("the mark matches the rows if %s", async (_, versions, mark) => {
  expect(await markOf(new LocalLog().commit(...versions))).toBe(mark);
});

test.each([1, 2, 3, 4, 6, 7, 8, 15])("a restore is found behind %d later commits", async (count) => {
  expect(await markOf(new LocalLog().commit(load(1), load(2), undo(2), ...ofOthers(count)))).toBe(1);
});

test("the mark is unknown if no earlier version has the restored files", async () => {
  expect(await markOf(new LocalLog().commit(load(1), load(2), [restore, add("mon/9")]))).toBeUndefined();
});

test.each([
  [1, 2],
  [2, undefined],
])("after a restore of version 1, a log that begins at %d gives the mark %s", async (first, mark) => {
  const log = new LocalLog().commit(load(1), load(2), load(3), undo(3));
  await log.cleanBefore(first);
  expect(await markOf(log)).toBe(mark);
});

test("a mark outlasts its commit if the rest of the log has no restore", async () => {
  const log = new LocalLog().commit(load(5), ...ofOthers(3));
  await log.cleanBefore(2);
  expect(await markOf(log)).toBe(5);
});
