/** Data that the shortcuts of kernels and writers could take for something else. */
import { csv, defineJob, type Emit, identity, keyBy, pick, sum, textLines, tsv } from "@fanfold/job";
import { expect, test } from "vitest";
import { run } from "./whole-jobs.js";

test("keys that differ in one byte in the middle, and so have one hash, stay apart", async () => {
  const keys = [17, 31, 32, 33, 64, 65, 100].flatMap((length) =>
    Array.from({ length }, (_, at) => `${"a".repeat(at)}b`.padEnd(length, "a")),
  );
  const job = defineJob({
    name: "similar",
    input: csv({ header: ["key", "n"], fields: { key: "string", n: "int32" } }),
    map: keyBy("key", pick("n")),
    reduce: sum(),
    output: tsv(),
  });
  const content = keys.map((key, index) => `${key},${index}\n`.repeat(70)).join("");
  const { files } = await run(job, content, { partitions: 1 });
  const sums = keys.map((key, index) => `${key}\t${70 * index}\n`);
  expect(files.join("")).toBe(sums.sort().join(""));
});

test("tsv() writes whole numbers of any length as JavaScript prints them", async () => {
  const small = Array.from({ length: 20_001 }, (_, index) => index);
  const edges = [1e5, 1e6, 1e7, 1e8, 1e9, 2 ** 31, 2 ** 32].flatMap((edge) => [
    edge - 1,
    edge,
    edge + 1,
    -edge,
  ]);
  const numbers = [...small, ...small.map((each) => each * 107_371), ...edges];
  const job = defineJob({
    name: "numbers",
    input: textLines(),
    map: (line, emit: Emit<number, number>) => emit(Number(line), Number(line)),
    output: tsv(),
  });
  const { files } = await run(job, numbers.join("\n"), { partitions: 0 });
  expect(files.join("")).toBe(numbers.map((each) => `${each}\t${each}\n`).join(""));
});

test("numbers that differ in their last bit stay apart, behind many blocks of whole numbers", async () => {
  const whole = Array.from({ length: 30_000 }, (_, index) => index);
  const close = [2 ** 52 + 1, 2 ** 52, 2 ** 52 + 2];
  const keys = close.flatMap((each) => [each, ...whole]);
  const job = defineJob({
    name: "close",
    input: csv({ header: ["key", "n"], fields: { key: "number", n: "int32" } }),
    map: keyBy("key", pick("n")),
    reduce: identity(),
    output: tsv(),
  });
  const rows = keys.map((key, index) => [key, index] as const);
  const { files } = await run(job, rows.join("\n"), { partitions: 1, splits: 4 });
  const sorted = rows.toSorted(([a], [b]) => a - b);
  expect(files.join("")).toBe(sorted.map((row) => `${row.join("\t")}\n`).join(""));
});

test("tsv() writes a row alike wherever its simple cells end, or its buffer does", async () => {
  const cells = [
    [7, "7"],
    ["", ""],
    ["x".repeat(64), "x".repeat(64)],
    [-1.5, "-1.5"],
    ["a\tb", "a\\tb"],
    [[1], "[1]"],
    [null, "\\N"],
  ] as const;
  const rowOf = (n: number) => [...n.toString(cells.length)].map((digit) => cells[Number(digit)]!);
  const job = defineJob({
    name: "rows",
    input: textLines(),
    map: (line, _emit, context) => context.output("rows").write(rowOf(Number(line)).map(([cell]) => cell)),
    outputs: { rows: tsv() },
  });
  const numbers = Array.from({ length: 20_000 }, (_, index) => index);
  const { named } = await run(job, numbers.join("\n"), { partitions: 0 });
  const lines = numbers.map((n) =>
    rowOf(n)
      .map(([, text]) => text)
      .join("\t"),
  );
  expect(named.join("")).toBe(`${lines.join("\n")}\n`);
});
