/** The bar of a script is compared with the rows that its function has really finished. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { count, from, type Rows, range } from "../src/index.js";

const [root, total] = [temporaryFolder(), 300];
const numbers = Array.from({ length: total }, (_, n) => ({ n }));
const path = join(root, "numbers.csv");
writeFileSync(path, `n,text\n${numbers.map(({ n }) => `${1000 + n},some text\n`).join("")}`);

let [done, lines] = [0, [] as (readonly [done: number, line: string])[]];
const { isTTY } = process.stderr;

// Each row takes 200 ms of a clock that only the rows move.
beforeEach(() => {
  [done, lines] = [0, []];
  process.stderr.isTTY = true;
  vi.spyOn(performance, "now").mockImplementation(() => 200 * done);
  vi.spyOn(process.stderr, "write").mockImplementation((text) => lines.push([done, String(text)]) > 0);
});
afterEach(() => {
  process.stderr.isTTY = isTTY;
  vi.restoreAllMocks();
});

const slowly = <T>(row: T): T => {
  done += 1;
  return row;
};
let turn: Promise<unknown> = Promise.resolve();
const inTurn = (row: unknown): Promise<unknown> => {
  turn = turn.then(() => called(row));
  return turn;
};
const called = async <T>(row: T): Promise<T> => slowly(await setImmediate(row));

it.each<[string, () => Rows<unknown>]>([
  ["an array before a grouping", () => from(numbers).map(slowly).groupBy("n", { n2: count() }).orderBy("n")],
  ["a file before a sort", () => from(path).map(slowly).orderBy("n")],
  ["a range", () => from(range(total)).map(slowly)],
  ["a function after a sort", () => from(path).orderBy("-n").map(slowly)],
  ["an async step", () => from(numbers).mapAsync("call", called, { concurrency: 4 })],
  ["a pipelined step", () => from(numbers).pipelined().mapAsync("call", called, { concurrency: 8 })],
  [
    "a pipelined step that takes all rows at once",
    () => from(path).pipelined().mapAsync("call", inTurn, { concurrency: total }),
  ],
])("shows the true share, rate and time left of %s", async (_name, chain) => {
  await chain().toArray({ progress: true });
  const during = lines.filter(([rows]) => rows >= 60 && rows <= 240);
  expect(during.length).toBeGreaterThan(0);
  for (const [rows, line] of during) {
    const [, percent, rate, seconds] = /\] (\d+)% [\d,]+ rows, ([\d.]+)\/s, (\d+) s left/.exec(line) ?? [];
    expect(Math.abs(Number(percent) - (100 * rows) / total), line).toBeLessThan(5);
    expect(Math.abs(Number(rate) - 5), line).toBeLessThan(1);
    expect(Math.abs(Number(seconds) - (total - rows) / 5), line).toBeLessThan(12);
  }
});

it("shows no share of an input whose end is unknown", async () => {
  await from(numbers.values()).map(slowly).toArray({ progress: true });
  expect(lines.at(-2)![1]).toMatch(/K300 rows, 5\/s: /);
});
