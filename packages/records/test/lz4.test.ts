import { createHash } from "node:crypto";
import { createRequire } from "node:module";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compressLz4, decompressLz4 } from "../src/kernel/lz4.js";
import { scriptCompress, scriptDecompress } from "../src/kernel/lz4-script.js";

/** Another implementation, which 0.9.0 wrote its segments with. */
const addon = createRequire(new URL("../../formats/package.json", import.meta.url))("lz4-napi");

const noise = (length: number, seed = 0): Buffer =>
  createHash("shake128", { outputLength: length }).update(`${seed}`).digest();
/** Lengths around those at which a token, a further length byte and a distance overflow. */
const lengths = fc.oneof(
  { weight: 8, arbitrary: fc.nat(40) },
  { weight: 2, arbitrary: fc.integer({ min: 260, max: 285 }) },
  fc.integer({ min: 65_500, max: 65_560 }),
);
/** Noise whose parts recur, and runs with short periods. */
const inputs = fc
  .array(fc.tuple(lengths, fc.nat(3), fc.option(fc.integer({ min: 1, max: 20 }), { freq: 2 })), {
    maxLength: 14,
  })
  .map((parts) =>
    Buffer.concat(
      parts.map(([length, seed, period]) =>
        period ? Buffer.alloc(length, noise(period, seed)) : noise(length, seed),
      ),
    ),
  );

function scripted(stored: Buffer): Buffer | undefined {
  const plain = Buffer.alloc(stored.readUInt32LE());
  return scriptDecompress(stored.subarray(4), plain) ? plain : undefined;
}

test("the kernel and JavaScript write the same blocks, and agree with lz4-napi in both directions", async () => {
  await fc.assert(
    fc.property(inputs, (plain) => {
      const stored = Buffer.from(compressLz4(plain));
      const own = Buffer.alloc(2 * plain.length + 16);
      expect(own.subarray(0, scriptCompress(plain, own, 0)).equals(stored.subarray(4))).toBe(true);
      expect(addon.uncompressSync(stored).equals(plain)).toBe(true);
      for (const block of [stored, addon.compressSync(plain)])
        for (const decompress of [decompressLz4, scripted])
          expect(decompress(block)?.equals(plain)).toBe(true);
    }),
    { numRuns: 1_000 },
  );
});

test("a damaged block is refused, or gives the same bytes on both paths", async () => {
  let refused = 0;
  await fc.assert(
    fc.property(inputs, fc.nat(), fc.nat(255), fc.boolean(), (plain, place, byte, isCut) => {
      const stored = Buffer.from(compressLz4(plain));
      const at = 4 + (place % (stored.length - 4));
      stored[at] = byte;
      const damaged = isCut ? stored.subarray(0, at) : stored;
      const [first, second] = [decompressLz4(damaged), scripted(damaged)];
      if (isCut) expect(first).toBeUndefined();
      if (first === undefined) refused += 1;
      expect(first === undefined ? second === undefined : second?.equals(first)).toBe(true);
    }),
    { numRuns: 1_000 },
  );
  expect(refused).toBeGreaterThan(400);
});

test.each([2 ** 22, 2 ** 22 + 1])("%i bytes that do not compress come back whole", (length) => {
  const plain = noise(length);
  const stored = Buffer.from(compressLz4(plain));
  expect(addon.uncompressSync(stored).equals(plain)).toBe(true);
  expect(decompressLz4(stored)?.equals(plain)).toBe(true);
});

test("it allocates no memory for a block", () => {
  const plain = noise(2 ** 17);
  expect(compressLz4(plain).buffer).toBe(decompressLz4(Buffer.from(compressLz4(plain)))!.buffer);
});
