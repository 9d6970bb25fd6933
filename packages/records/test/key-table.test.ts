import * as fc from "fast-check";
import { expect, it } from "vitest";
import { KeyTable } from "../src/hash/key-table.js";
import { encodeKey } from "../src/index.js";

const part = fc.oneof(
  fc.integer({ min: -40, max: 40 }),
  fc.constantFrom(
    null,
    true,
    -0,
    Number.NaN,
    0.5,
    2 ** 31,
    -(2 ** 31),
    1n,
    "",
    "1",
    "a",
    new Date(1),
    Uint8Array.of(1),
  ),
);
const key = fc.oneof(
  part,
  fc.array(part, { maxLength: 3 }),
  fc.tuple(part, fc.array(part, { maxLength: 1 })),
);

function added(index: KeyTable, key: unknown, isEncoded: boolean): number {
  const [bytes, numbers] = [Buffer.from(encodeKey(key as never)), new Int32Array(1)];
  if (isEncoded) index.stageEncoded(0, bytes, 0, bytes.length);
  else index.stage(0, key);
  index.intern(numbers);
  return numbers[0]!;
}

it.each([
  ["ascending", (n: number) => n],
  ["descending", (n: number) => 5 - 3 * n],
  ["scattered, with outliers", (n: number) => (n % 999 === 998 && n > 9_000 ? n * 1e5 : (n * 7919) % 20_000)],
  ["at the upper limit", (n: number) => 2 ** 31 - 1 - n],
  ["at the lower limit", (n: number) => n - 2 ** 31],
])("finds integers that are %s, and no others", (_, keyOf) => {
  const [index, known] = [new KeyTable(), new Map<number, number>()];
  for (let n = 0; n < 20_000; n++) known.set(keyOf(n), added(index, keyOf(n), false));
  expect(index.size).toBe(known.size);
  const asked = [...known.keys()].flatMap((key) => [key, key + 1, -key, key ^ (1 << 31)]);
  expect(asked.filter((key) => index.find(key) !== (known.get(key) ?? -1))).toEqual([]);
});

it("numbers keys as their encodings tell them apart", async () => {
  await fc.assert(
    fc.property(fc.array(key, { maxLength: 600, size: "max" }), (keys) => {
      const index = new KeyTable();
      const known = new Map<string, number>();
      for (const each of keys) {
        const text = Buffer.from(encodeKey(each as never)).toString("hex");
        expect(index.find(each)).toBe(known.get(text) ?? -1);
        if (!known.has(text)) known.set(text, added(index, each, known.size % 2 === 0));
      }
      expect([...known.values()]).toEqual([...Array(known.size).keys()]);
    }),
    { numRuns: 40 },
  );
});
