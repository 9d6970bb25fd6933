import * as fc from "fast-check";
import { expect, test } from "vitest";
import { copyMagnitude, loadMagnitude, magnitudeAt } from "../src/codec/magnitudes.js";

const nearPowers = fc
  .tuple(fc.nat(130), fc.bigInt(-2n, 2n), fc.constantFrom(1n, -1n))
  .map(([bits, step, sign]) => sign * (2n ** BigInt(bits) + step));

test("a magnitude has the bytes of its hexadecimal digits, as in stored segments and journals", async () => {
  await fc.assert(
    fc.property(fc.oneof(nearPowers, fc.bigInt()), fc.constantFrom(0, 0xff), (value, flip) => {
      const magnitude = value < 0n ? -value : value;
      const count = loadMagnitude(value);
      const bytes = Buffer.alloc(count + 1);
      copyMagnitude(bytes, 1, count, flip);
      const digits = magnitude.toString(16);
      expect(Buffer.from(bytes.subarray(1).map((byte) => byte ^ flip)).toString("hex")).toBe(
        digits.length % 2 === 0 ? digits : `0${digits}`,
      );
      expect(magnitudeAt(bytes, 1, count, flip)).toBe(magnitude);
    }),
    { numRuns: 2000 },
  );
});
