import fc from "fast-check";
import { expect, it } from "vitest";
import { keyHash } from "../src/group/key-hash.js";
import { KeyTable } from "../src/group/key-table.js";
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

it("numbers keys as their encodings tell them apart, and equal keys have one hash", () => {
  fc.assert(
    fc.property(fc.array(key, { maxLength: 600, size: "max" }), (keys) => {
      const index = new KeyTable();
      const known = new Map<string, readonly [number, number]>();
      for (const each of keys) {
        const text = Buffer.from(encodeKey(each as never)).toString("hex");
        expect(index.find(each)).toBe(known.get(text)?.[0] ?? -1);
        if (!known.has(text)) known.set(text, [index.add(each), keyHash(each)]);
        expect(keyHash(each)).toBe(known.get(text)![1]);
      }
      expect([...known.values()].map(([number]) => number)).toEqual([...Array(known.size).keys()]);
    }),
    { seed: 1, numRuns: 40 },
  );
});
