/** Tables, buffers and files of an attempt that fill up in the middle of what they are doing. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyJob, checkJob, type Emit, first, type Key, max, sum, textLines } from "@fanfold/job";
import { encodeKey } from "@fanfold/records";
import { afterEach, beforeEach, expect, test } from "vitest";
import { FileOutput } from "../src/segment/file-output.js";
import { makeFolder, runJob } from "./memory-ports.js";

let folder: { path: string; remove: () => void };
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => folder.remove());

/** Different for each `index`; of every kind that has a way of its own into the table. */
function keyOf(index: number): Key {
  const name = `k${index}`;
  const keys: Key[] = [
    name,
    [name, index],
    [name, null],
    `${name}é`.padEnd(60),
    name.padEnd(100),
    name.padEnd(250),
  ];
  return keys[index % keys.length]!;
}

test.each([
  ["sums", sum(), (a: number, b: number) => a + b],
  ["maxima", max(), (a: number, b: number) => Math.max(a, b)],
] as const)("%s of more keys than the table holds are those of a map", async (_, aggregator, fold) => {
  const job = checkJob({
    name: "many-keys",
    input: textLines(),
    map(line: string, emit: Emit<Key, number>) {
      const index = Number(line);
      emit(keyOf(index), index);
      emit(keyOf(index % 1000), 1);
      emit(keyOf(index + 7), 2);
    },
    combine: aggregator,
    reduce: aggregator,
  } as unknown as AnyJob);
  const records = Array.from({ length: 12_000 }, (_value, index) => String(index));
  const expected = new Map<string, number>();
  for (const index of records.map(Number)) {
    for (const [key, value] of [
      [index, index],
      [index % 1000, 1],
      [index + 7, 2],
    ] as const) {
      const name = Buffer.from(encodeKey(keyOf(key))).toString("hex");
      const old = expected.get(name);
      expected.set(name, old === undefined ? value : fold(old, value));
    }
  }
  for (const memoryBytes of [2 ** 16, 2 ** 23]) {
    const run = await runJob(job, folder.path, { splits: [records], partitions: 2, memoryBytes });
    const pairs = run.partitions.flat();
    expect(pairs.length).toBe(expected.size);
    const wrong = pairs.filter(
      ([key, value]) => expected.get(Buffer.from(encodeKey(key as Key)).toString("hex")) !== value,
    );
    expect(wrong).toEqual([]);
    folder.remove();
    folder = makeFolder();
  }
});

test("pairs folded before the first value that is not a number are kept", async () => {
  const job = checkJob({
    name: "two-kinds",
    input: textLines(),
    map: (line: string, emit: Emit<string, unknown>) => emit(line, line === "text" ? "value" : 1),
    combine: max(),
    reduce: max(),
  } as unknown as AnyJob);
  const run = await runJob(job, folder.path, { splits: [["a", "b", "text", "a"]], partitions: 1 });
  expect(run.partitions).toEqual([
    [
      ["a", 1],
      ["b", 1],
      ["text", "value"],
    ],
  ]);
});

test.each([
  ["combined", { combine: first() }],
  ["plain", {}],
] as const)(
  "large values in spilled runs leave those of the next partition alone: %s",
  async (_, combine) => {
    const job = checkJob({
      name: "large-values",
      input: textLines(),
      map: (line: string, emit: Emit<string, string>) => emit(line, line.repeat(Number(line) * 1000)),
      partitioner: (key: string, partitions: number) => Number(key) % partitions,
      ...combine,
      reduce: first(),
    } as unknown as AnyJob);
    const records = Array.from({ length: 60 }, (_, index) => String(100 + index));
    const run = await runJob(job, folder.path, { splits: [records], partitions: 4, memoryBytes: 2 ** 20 });
    expect(run.maps[0]!.metrics.spills).toBeGreaterThan(1);
    const wrong = run.partitions
      .flat()
      .filter(([key, value]) => value !== (key as string).repeat(Number(key) * 1000));
    expect([run.partitions.flat().length, wrong.length]).toEqual([60, 0]);
  },
);

test("files that are written at the same time keep their bytes apart", () => {
  const outputs = ["a", "b", "c"].map((name) => join(folder.path, name));
  new FileOutput(join(folder.path, "before")).close();
  const files = outputs.map((path) => new FileOutput(path));
  for (const [index, file] of files.entries()) file.append(Buffer.from(`text ${index}`), 0, 6);
  for (const file of files) file.close();
  expect(outputs.map((path) => readFileSync(path, "latin1"))).toEqual(["text 0", "text 1", "text 2"]);
});
