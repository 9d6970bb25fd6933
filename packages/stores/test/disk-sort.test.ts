import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { DiskSort } from "../src/disk/disk-sort.js";

const folder = temporaryFolder();

/** Lengths around those of the read-ahead, of a block and of a chunk. */
const lengths = fc.oneof(
  { weight: 6, arbitrary: fc.nat(400) },
  fc.nat(100_000),
  fc
    .tuple(fc.constantFrom(2 ** 16, 2 ** 17, 2 ** 18, 2 ** 20), fc.nat(24))
    .map(([size, less]) => size + 4 - less),
);

test("values of any size come back by name and in their order, wherever the runs end and compression begins", async () => {
  const sizes = fc.constantFrom(0, 1_000, 400_000, 3_000_000, Infinity);
  const entries = fc.array(fc.tuple(fc.constantFrom("", "a", "b", "é"), lengths), {
    maxLength: 60,
    size: "max",
  });
  await fc.assert(
    fc.property(entries, sizes, sizes, (added, keptBytes, plainBytes) => {
      const sort = new DiskSort<Uint8Array>(
        () => folder,
        (bytes) => bytes <= keptBytes,
        plainBytes,
      );
      // Every third value does not compress.
      const values = added.map(
        ([name, length], n) =>
          [
            name,
            n % 3 === 0
              ? createHash("shake128", { outputLength: length }).update(`${n}`).digest()
              : Buffer.alloc(length, `${n},`),
          ] as const,
      );
      for (const [name, value] of values) sort.add(name, value);
      // All are read before any is compared, so a value that shares a reused buffer would have changed.
      const found = [...sort.entries()].flatMap(([name, own]) => own.map((value) => [name, value] as const));
      sort.close();
      const expected = values.toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)));
      expect(found.map(([name]) => name)).toEqual(expected.map(([name]) => name));
      expect(found.findIndex(([, value], n) => !expected[n]![1].equals(value))).toBe(-1);
    }),
    { numRuns: 80 },
  );
});

test("spilled groups can be read side by side, and again after a reader has stopped early", () => {
  const sort = new DiskSort<string>(
    () => folder,
    (bytes) => bytes < 1_500_000,
  );
  const textOf = (n: number): string => `${n}`.padEnd(1_000, "-");
  for (let n = 0; n < 2_000; n += 1) sort.add(n % 2 === 0 ? "even" : "odd", textOf(n));
  const [even, odd] = [...sort.groups()].map(([, groups]) => groups[0]!);
  const [first] = even!.values();
  expect(first).toBe(textOf(0));
  const others = odd!.values();
  const found = Array.from(even!.values(), (text) => [text, others.next().value]).slice(0, 700);
  expect(found).toEqual(Array.from({ length: 700 }, (_, n) => [textOf(2 * n), textOf(2 * n + 1)]));
  sort.close();
});
