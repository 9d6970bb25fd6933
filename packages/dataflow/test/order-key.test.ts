/** The direct encoding of `orderBy`'s keys, against the general encoder. */

import { encodeKey, partBytesMax } from "@fanfold/records";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { nastyStrings } from "../../records/test/key-oracle.js";
import { KeyCheck } from "../src/checks/key-check.js";
import { Observer } from "../src/checks/observer.js";
import { orderAppender, orderEncoder } from "../src/codegen/order-key.js";

/** The bytes of these numbers need escapes in a descending key. */
const escaped = [0, -0, -1, 255, 2 ** 53 - 1, 1 - 2 ** 53, -Number.MIN_VALUE];
const usualNumber = fc.oneof(
  fc.integer(),
  fc.constantFrom(...escaped),
  fc.double({ min: -1e15, max: 1e15, noNaN: true }),
);
const anyValue = fc.oneof(
  { arbitrary: usualNumber, weight: 6 },
  { arbitrary: fc.string({ minLength: 50, maxLength: 70 }), weight: 4 },
  fc.double(),
  fc.constantFrom(...nastyStrings, null, undefined, true, 5n, new Date(0), new Date(255), new Date(-1)),
);

/** Returns the bytes that each way gives for a row, and the types of its key. */
function bothWays(parts: readonly (readonly [value: unknown, isDescending: boolean])[]) {
  const order = { fields: parts.map((_, n) => `f${n}`), descending: parts.map(([, each]) => each) };
  const row = Object.fromEntries(parts.map(([value], n) => [`f${n}`, value]));
  const checks = [0, 1].map(() => new KeyCheck(new Observer(), "step", "sort"));
  const [key, bytes, start] = [[] as never[], Buffer.alloc(2 * partBytesMax, 7), 3];
  orderAppender(order, "step", checks[0])(key, row);
  const end = orderEncoder(order, checks[1]!)(bytes, start, row);
  expect(bytes.subarray(start + partBytesMax).every((byte) => byte === 7)).toBe(true);
  return {
    general: [Buffer.from(encodeKey(key)), checks[0]!.types()],
    direct: end < 0 ? undefined : [bytes.subarray(start, end), checks[1]!.types()],
  };
}

it("writes the same bytes, or declines", async () => {
  const parts = fc.array(fc.tuple(anyValue, fc.constantFrom(false, false, true)), {
    minLength: 1,
    maxLength: 6,
  });
  const check = (given: Parameters<typeof bothWays>[0]): void => {
    const { general, direct = general } = bothWays(given);
    expect(direct).toEqual(general);
  };
  await fc.assert(fc.property(parts, check), { numRuns: 1_000 });
});

it("takes a number in either direction, followed by a short string", async () => {
  await fc.assert(
    fc.property(usualNumber, fc.boolean(), fc.string({ maxLength: 64 }), (number, isDescending, text) => {
      const { general, direct } = bothWays([
        [number, isDescending],
        [text, false],
      ]);
      expect(direct).toEqual(general);
    }),
  );
});
