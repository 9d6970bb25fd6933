/** Fanfold's own Snappy, runs and plain strings, against the library's decoder and against each other, also on damaged bytes. */
import * as fc from "fast-check";
import { snappyUncompress } from "hyparquet";
import { describe, expect, test } from "vitest";
import { readRuns, runsOf } from "../src/parquet/hybrid-runs.js";
import { kernelRuns, kernelSnappy } from "../src/parquet/page-kernel.js";
import { PlainTexts } from "../src/parquet/plain-texts.js";
import { snappyCompress } from "../src/parquet/snappy-compress.js";

const repeated = (part: fc.Arbitrary<Uint8Array>, times: number) =>
  fc
    .array(fc.tuple(part, fc.nat(times)), { maxLength: 12 })
    .map((parts) => Buffer.concat(parts.flatMap(([bytes, n]) => Array(n).fill(bytes))));

const part = fc.oneof(fc.uint8Array({ maxLength: 9 }), fc.uint8Array({ maxLength: 400, size: "max" }));

function unlessThrown<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

describe("Snappy", () => {
  test("is read back by the library and by the kernel", async () => {
    await fc.assert(
      fc.property(fc.oneof(repeated(part, 3), repeated(part, 700)), (bytes) => {
        const compressed = snappyCompress(bytes);
        const [one, other] = [Buffer.alloc(bytes.length), Buffer.alloc(bytes.length)];
        snappyUncompress(compressed, one);
        return one.equals(bytes) && kernelSnappy(compressed, other) && other.equals(bytes);
      }),
      { numRuns: 300 },
    );
  });

  test("has copies with four bytes of offset and literals with four bytes of length", () => {
    const output = Buffer.alloc(8);
    expect(
      kernelSnappy(Uint8Array.of(8, 63 << 2, 2, 0, 0, 0, 97, 98, 99, (4 << 2) | 3, 3, 0, 0, 0), output),
    ).toBe(true);
    expect(output.toString()).toBe("abcabcab");
  });

  test("that is damaged is refused by the kernel, or read as the library reads it", async () => {
    let refused = 0;
    await fc.assert(
      fc.property(repeated(part, 4), fc.nat(), fc.nat(255), fc.nat(2), (bytes, place, byte, cut) => {
        const damaged = snappyCompress(bytes).slice(0, cut === 0 ? -1 : undefined);
        damaged[place % damaged.length] = byte;
        const [one, other] = [Buffer.alloc(bytes.length), Buffer.alloc(bytes.length)];
        if (!kernelSnappy(damaged, one)) return ++refused > 0;
        snappyUncompress(damaged, other);
        return one.equals(other);
      }),
      { numRuns: 1000 },
    );
    expect(refused).toBeGreaterThan(300);
  });
});

describe("runs", () => {
  test("of every width are read back", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 16 }),
        repeated(fc.uint8Array({ maxLength: 2 }), 60),
        (width, bytes) => {
          const values = Int32Array.from(bytes, (n) => (n * 257) % 2 ** width);
          for (const decode of [readRuns, kernelRuns]) {
            const read = new Int32Array(values.length);
            expect(decode(runsOf(values, width), width, read)).toBe(Math.max(0, ...values));
            expect(read).toEqual(values);
          }
        },
      ),
    );
  });

  test("of random bytes are left to JavaScript by the kernel, or read alike", async () => {
    let read = 0;
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 600, size: "max" }),
        fc.integer({ min: 1, max: 31 }),
        fc.nat(150),
        (bytes, width, count) => {
          const [one, other] = [new Int32Array(count), new Int32Array(count)];
          const greatest = kernelRuns(bytes, width, one);
          if (greatest === undefined) return;
          read += 1;
          expect([unlessThrown(() => readRuns(bytes, width, other)), other]).toEqual([greatest, one]);
        },
      ),
      { numRuns: 2000 },
    );
    expect(read).toBeGreaterThan(500);
  });
});

test("plain strings are read in pieces of any size, and not beyond their page", async () => {
  const text = fc.oneof(
    fc.string({ maxLength: 14 }),
    fc.string({ unit: "grapheme", maxLength: 3 }),
    fc.nat(300).map((n) => "a".repeat(n)),
  );
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1, maxLength: 200, size: "max" }), fc.nat(), (texts, place) => {
      const page = Buffer.concat(
        texts.flatMap((each) => [
          new Uint8Array(Int32Array.of(Buffer.byteLength(each)).buffer),
          Buffer.from(each),
        ]),
      );
      const [reader, first] = [new PlainTexts(Buffer.from(page)), place % texts.length];
      const taken = [first, texts.length - first].map((count) => reader.take(new Int32Array(2 * count)));
      expect(taken.flatMap((each) => (Array.isArray(each) ? each : each.toArray()))).toEqual(texts);
      const cut = new PlainTexts(page.subarray(0, -1));
      expect(() => cut.take(new Int32Array(2 * texts.length))).toThrow("beyond its page");
    }),
  );
});
