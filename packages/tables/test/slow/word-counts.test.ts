/** Word counts in kernels and by user code on numbered words, held against the same jobs run the ordinary way. */
import { countEach, defineJob, type Emit, jsonLines, rangePartitioner, sum, tsv, words } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fewerRuns, run, runs, sameEitherWay, shape, word } from "../whole-jobs.js";

const countWords = defineJob({
  name: "count",
  input: words(),
  map: countEach(),
  combine: sum(),
  reduce: sum(),
  output: tsv(),
});

/** User code that does to words what users do. */
const oddWords = defineJob({
  name: "odd",
  input: words(),
  map(word, emit: Emit<string, number>, context) {
    emit(word, 1);
    if (word.length % 3 === 0) emit(word.toUpperCase(), 2);
    if (word.startsWith("f")) emit(word, 0.1);
    if (word.startsWith("b")) emit(`${word}`, 2 ** 40);
    if (word.startsWith("z")) emit(word, -0);
    if (word === "at") emit("last-at", context.split.offset);
  },
  combine: sum(),
  reduce: sum(),
  output: tsv(),
});

describe("a word count in a kernel", () => {
  test("is that of plain JavaScript, and of the ordinary way", async () => {
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 80 }), shape, async (found, how) => {
        const content = Buffer.from(found.join(" ")).toString();
        const counts = new Map<string, number>();
        for (const [text] of content.matchAll(/[^ \t\n\v\f\r]+/g)) {
          counts.set(text, (counts.get(text) ?? 0) + 1);
        }
        const { files } = await sameEitherWay(countWords, content, how);
        const lines = String(Buffer.concat(files)).split("\n").slice(0, -1);
        expect(lines).toHaveLength(counts.size);
      }),
      runs,
    );
  });

  test("with user code is that of the ordinary way, whatever that emits", async () => {
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 80 }), shape, async (found, how) => {
        await sameEitherWay(oddWords, found.join("\n"), how);
      }),
      runs,
    );
  });

  test("keeps words whose sum is zero, and leaves out those of which nothing was emitted", async () => {
    const job = defineJob({
      ...oddWords,
      map(word: string, emit: Emit<string, number>) {
        if (word.length === 1) return;
        emit(word, word.startsWith("a") ? 0 : -0);
        if (word.startsWith("f")) for (const value of [1, -1]) emit(word, value);
      },
      output: jsonLines(),
    });
    const text = Array.from({ length: 9000 }, (_, i) => `${"abf"[i % 3]}${i % 5000} ${i % 10}`).join("\n");
    const { files } = await sameEitherWay(job, `${text} a sixteen-bytes-and-more`, { splits: 1 });
    expect(String(Buffer.concat(files)).split("\n")).toHaveLength(9000 + 2);
  });

  test("grows its table, and empties it into the buffer when it is full", async () => {
    const many = Array.from({ length: 60_000 }, (_, i) => `${i % 2 === 0 ? "w" : "a much longer word "}${i}`);
    const content = [...many, ...many.slice(0, 1000)].join("\n");
    for (const job of [countWords, oddWords]) {
      const { spills } = await sameEitherWay(job, content, { splits: 1, blockBytes: 65536 });
      expect(spills).toBeGreaterThan(0);
    }
  });
});

/** Whole numbers only, so that all sums of words that are emitted as they are stay with who numbers them. */
const wholeSums = defineJob({
  ...oddWords,
  name: "whole",
  map(word, emit: Emit<string, number>) {
    if (word.startsWith("f")) return;
    emit(word, 1);
    emit(word.toLowerCase(), word.length);
    if (word.startsWith("z")) for (const value of [-1, -word.length]) emit(word, value);
    if (word.length % 5 === 0) emit(`${word}${word}`, 2);
  },
});

/** The lines of a word count. */
function countLines(found: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const each of found) counts.set(each, (counts.get(each) ?? 0) + 1);
  return Array.from(counts, ([text, total]) => `${text}\t${total}`).sort();
}

function linesOf(files: readonly Buffer[]): string[] {
  return String(Buffer.concat(files)).split("\n").slice(0, -1).sort();
}

describe("sums kept by who numbers words", () => {
  test.each([
    ["the same word twice, others and changed ones", wholeSums, undefined],
    [
      "few words as they are",
      { ...wholeSums, map: (text: string, emit: Emit<string, number>) => emit(text, text.length % 4) },
      undefined,
    ],
    [
      "words by range",
      { ...wholeSums, partitioner: rangePartitioner() },
      [Uint8Array.of(8, 98), Uint8Array.of(8, 122)],
    ],
    [
      "words emitted later on",
      {
        ...wholeSums,
        async map(text: string, emit: Emit<string, number>): Promise<void> {
          if (text.startsWith("b")) emit(text, 1);
          await undefined;
          if (text.length > 1) emit(text, 1);
        },
      },
      undefined,
    ],
  ] as const)("are those of the ordinary way: %s", async (_, job, boundaries) => {
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 80 }), shape, async (found, how) => {
        await sameEitherWay(job, found.join("\n"), boundaries === undefined ? how : { ...how, boundaries });
      }),
      fewerRuns,
    );
  });

  test("give way to fractions amidst records that were counted, and behind them", async () => {
    const halves = {
      ...wholeSums,
      map: (text: string, emit: Emit<string, number>) => emit(text, text === "half" ? 0.5 : 1),
    };
    const lines = Array.from({ length: 200 }, (_, i) => `a b${i % 7} c${i % 3}`).join("\n");
    await sameEitherWay(halves, `${lines} d half e f\n${lines}`, { splits: 1, blockBytes: 1024 });
    // No kernel takes a line as long as the second.
    const long = `half ${"e ".repeat(70_000)}`;
    await sameEitherWay(halves, `${lines}\n${long}\n${lines}`, { splits: 1, blockBytes: 1024 });
  });

  test("outlast numbers that begin anew, and a table that is emptied", async () => {
    const many = Array.from({ length: 330_000 }, (_, i) => `w${i % 329_000}`);
    const onlyOnes = { ...wholeSums, map: (text: string, emit: Emit<string, number>) => emit(text, 1) };
    const { files, spills } = await run(onlyOnes, many.join("\n"), { splits: 1, blockBytes: 65536 });
    expect(spills).toBeGreaterThan(0);
    // As one string: what differs in so many lines takes minutes to be told.
    expect(linesOf(files).join() === countLines(many).join()).toBe(true);
  });

  test("are not those of an attempt that failed before", async () => {
    const failing = defineJob({
      ...wholeSums,
      map(text: string, emit: Emit<string, number>) {
        emit(text, 1);
        if (text === "bad") throw new Error("bad");
      },
    });
    const found = ["a", "b", "a", "c"];
    await expect(run(failing, "a b bad", { splits: 1 })).rejects.toMatchObject({ code: "USER_CODE_FAILED" });
    const { files } = await run({ ...countWords, map: failing.map }, found.join(" "), { splits: 1 });
    expect(linesOf(files)).toEqual(countLines(found));
  });

  test("are not those of an attempt that runs meanwhile", async () => {
    const inner = { ...wholeSums, map: (text: string, emit: Emit<string, number>) => emit(text, 10) };
    let lines: readonly string[] = [];
    const outer = defineJob({
      ...wholeSums,
      map: (text: string, emit: Emit<string, number>) => emit(text, 1),
      // The records are read, and their sums not yet written.
      async teardown() {
        lines = linesOf((await run(inner, "a b c", { splits: 1, name: "inner" })).files);
      },
    });
    const { files } = await run(outer, "b a a", { splits: 1 });
    expect(lines).toEqual(["a\t10", "b\t10", "c\t10"]);
    expect(linesOf(files)).toEqual(["a\t2", "b\t1"]);
  });
});
