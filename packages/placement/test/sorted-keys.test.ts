import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { sortedKeys } from "../src/sorted-keys.js";

it.each([0, 3, 70])("sorts keys by their bytes after a common prefix of %i bytes", (prefixBytes) => {
  // With few different bytes, many keys repeat, or differ only by zeros at their end.
  const keys = Array.from({ length: 5_000 }, (_, n) => {
    const drawn = createHash("sha256").update(`${n}`).digest();
    const tail = drawn.subarray(1, 1 + (drawn[0]! % 12)).map((byte) => [0, 0, 1, 255][byte % 4]!);
    return Buffer.concat([Buffer.alloc(prefixBytes, 200), tail]);
  });
  const hex = (sorted: readonly Uint8Array[]): string[] =>
    sorted.map((key) => Buffer.from(key).toString("hex"));
  expect(hex(sortedKeys([...keys], Buffer.compare))).toEqual(hex(keys).sort());
});
