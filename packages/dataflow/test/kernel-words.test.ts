/** Kernels that find, count and number words, held against plain JavaScript. */
import { env } from "node:process";
import { Kernel, NumericTable, sumsAtOnce, TextNumberer, WordClass } from "@fanfold/records";
import * as fc from "fast-check";
import { beforeEach, describe, expect, test } from "vitest";
import { PartitionChooser } from "../src/group/partition-chooser.js";
import { eachEntry } from "./key-bytes.js";

/** By default no array has more than some ten elements, whatever is allowed. */
fc.configureGlobal({ defaultSizeToMaxWhenMaxSpecified: true });

// Also where all other tests do without.
env["FANFOLD_OFF"] = "";

const chooser = new PartitionChooser({}, 1, undefined);
const blanks = " \t\n\v\f\r";
/** Around sixteen bytes, which are looked at at once, and of the kinds that have broken something somewhere. */
const oddWords = [
  ...[1, 14, 15, 16, 17, 31, 32, 33, 70].map((length) => "w".repeat(length)),
  ...["__proto__", "constructor", "a", "b", "é", "\u{10000}", "\0", "\x08", "\x0e", "\x1f", "\x21", "\x7f"],
];
const gap = fc.string({ unit: fc.constantFrom(...blanks), minLength: 1, maxLength: 20 });
/** Words and what is between them; some bytes are no UTF-8. */
const bytesOfWords = fc
  .array(
    fc.tuple(
      fc.oneof(
        fc.constantFrom(...oddWords).map((word) => Buffer.from(word)),
        fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes)),
      ),
      gap.map((text) => Buffer.from(text)),
    ),
    { maxLength: 150 },
  )
  .map((parts) => Buffer.concat(parts.flat()));

/** Splits at blanks. The bytes are read as Latin-1, one character per byte. */
function wordsOf(bytes: Buffer): string[] {
  return bytes.toString("latin1").match(/[^ \t\n\v\f\r]+/g) ?? [];
}

function countsOf(words: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return counts;
}

describe("words counted in a kernel", () => {
  const kernel = new Kernel();
  const tableBytes = fc.constantFrom(1, 2 ** 18);

  test("are those between blanks, whatever they are made of and however often the table is full", async () => {
    await fc.assert(
      fc.property(bytesOfWords, tableBytes, fc.nat(80), (text, bytesMax, more) => {
        kernel.reset();
        const table = new NumericTable({ fold: "sum", chooser, bytesMax, memory: kernel });
        const found = new Map<string, number>();
        const drain = (): void => {
          eachEntry(table, (bytes, start, end, value) => {
            const word = bytes.toString("latin1", start + 1, end);
            found.set(word, (found.get(word) ?? 0) + value);
          });
          table.clear();
        };
        // So many different ones that the least table is full.
        const many = Buffer.from(Array.from({ length: 3 * more }, (_, i) => `m${i} `).join(""));
        const whole = Buffer.concat([many, text]);
        const from = kernel.allocate(whole.length + 128) + 64;
        const to = from + whole.length;
        whole.copy(kernel.bytes, from);
        kernel.bytes.fill(" ", to, to + 64);
        let taken = 0;
        let calls = 0;
        for (let at = from; at < to; at = kernel.calls.wordsStop()) {
          const start = at;
          // Each goes on, or is followed by room.
          calls += 1;
          expect(calls).toBeLessThan(2 * whole.length + 2);
          table.withKernel(kernel, () => kernel.calls.countWords(start, to, 0));
          taken += kernel.calls.wordsTaken();
          if (kernel.calls.wordsStop() < to && !table.makeRoom(whole.length)) drain();
        }
        drain();
        const expected = wordsOf(whole);
        expect(found).toEqual(countsOf(expected));
        expect(taken).toBe(expected.length);
      }),
      { numRuns: 300 },
    );
  });
});

test("words that are too long for the room there is for keys wait until there is some", () => {
  const kernel = new Kernel();
  const table = new NumericTable({ fold: "sum", chooser, bytesMax: 1, memory: kernel });
  const words = Array.from({ length: 50 }, (_, i) => `${i % 45}`.padEnd(60_000, "w"));
  const text = Buffer.from(`${words.join(" ")} `);
  const from = kernel.allocate(text.length + 128) + 64;
  const to = from + text.length;
  text.copy(kernel.bytes, from);
  kernel.bytes.fill(" ", to, to + 64);
  const found = new Map<string, number>();
  let drains = 0;
  for (let at = from; at < to && drains < words.length; at = kernel.calls.wordsStop()) {
    const start = at;
    table.withKernel(kernel, () => kernel.calls.countWords(start, to, 0));
    const isDone = kernel.calls.wordsStop() === to;
    if (!isDone && table.makeRoom(60_001)) continue;
    eachEntry(table, (bytes, first, end, value) => {
      const word = bytes.toString("latin1", first + 1, end);
      found.set(word, (found.get(word) ?? 0) + value);
    });
    table.clear();
    drains += 1;
  }
  expect(drains).toBe(2);
  expect(found).toEqual(countsOf(words));
});

describe("words numbered in a kernel", () => {
  const numberer = TextNumberer.take()!;
  // The first entry is that of a word that comes again and again.
  numberer.words(Buffer.from("a"), 0, 1);
  beforeEach(() => numberer.clearSums());

  const letters = WordClass.of({ source: "[a-zé]+", flags: "" })!;
  const text = fc
    .array(
      fc.tuple(fc.oneof(fc.constantFrom(...oddWords), fc.string({ unit: "binary", maxLength: 20 })), gap),
      {
        maxLength: 200,
      },
    )
    .map((parts) => parts.flat().join("").toWellFormed());

  test("are the same where the room for long ones runs out behind blanks", () => {
    for (let i = 0; i < 200; i++) {
      const word = `${i}${"w".repeat(60_000)}`;
      const bytes = Buffer.from(`  ${word} `);
      const { numbers, texts } = numberer.words(bytes, 0, bytes.length);
      expect(Array.from(numbers, (number) => texts[number] === word)).toEqual([true]);
    }
  });

  test("have the same text and place as those that an expression finds", async () => {
    await fc.assert(
      fc.property(text, fc.boolean(), fc.nat(3), (content, isMarked, start) => {
        const bytes = Buffer.from(" ".repeat(start) + content);
        const found: [string | undefined, number][] = [];
        // It stops where the table is full, which has grown when it is called again.
        for (let at = start; at < bytes.length;) {
          const { numbers, texts, starts, end } = numberer.words(
            bytes,
            at,
            bytes.length,
            isMarked ? letters : undefined,
          );
          expect(end).toBeGreaterThan(at);
          for (const [i, number] of numbers.entries()) found.push([texts[number], at - start + starts[i]!]);
          at = end;
        }
        const pattern = isMarked ? /[a-zé]+/g : /[^ \t\n\v\f\r]+/g;
        const expected = Array.from(content.matchAll(pattern), ({ 0: word, index }) => [
          word,
          Buffer.byteLength(content.slice(0, index)),
        ]);
        expect(found).toEqual(expected);
      }),
      { numRuns: 300 },
    );
  });

  test("have sums of their own, of which those counted beforehand can be taken back", async () => {
    const added = fc.array(fc.tuple(fc.nat(), fc.integer({ min: -(2 ** 20), max: 2 ** 20 })), {
      maxLength: 100,
    });
    const sizes = fc.constantFrom(undefined, 0, 1, sumsAtOnce - 1, sumsAtOnce);
    await fc.assert(
      fc.property(text, added, sizes, fc.option(fc.nat()), (content, additions, size, uncounted) => {
        const expected = new Map<string, number>();
        const add = (word: string, value: number): void =>
          void expected.set(word, (expected.get(word) ?? 0) + value);
        numberer.clearSums();
        numberer.countsWords = uncounted !== null;
        const { numbers, texts, isCounted } = numberer.words(
          Buffer.from(content),
          0,
          Buffer.byteLength(content),
        );
        const words = Array.from(numbers, (number) => texts[number]!);
        // None are where there was no room for all.
        if (isCounted) {
          const from = uncounted! % (words.length + 1);
          for (const word of words.slice(0, from)) add(word, 1);
          numberer.uncount(from);
        }
        if (words.length > 0) {
          const log = Array.from(
            { length: size ?? additions.length },
            (_, i): readonly [number, number] => additions[i % additions.length] ?? [0, 1],
          );
          const logged = Uint32Array.from(log, ([place]) => numbers[place % numbers.length]!);
          for (const [place, value] of log) add(words[place % words.length]!, value);
          // The value after the count must not be added.
          numberer.addToSums(
            Uint32Array.from([...logged, 0]),
            Int32Array.from([...log.map(([, value]) => value), 7]),
            log.length,
          );
        }
        const sums = texts.map((_, number) => numberer.sumOf(number));
        expect(sums).toEqual(texts.map((word) => (expected.get(word) ?? 0) + 0));
      }),
      { numRuns: 100 },
    );
  });
});
