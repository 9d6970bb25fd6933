import { expect, test } from "vitest";
import { returnBytes, takeBuffer } from "../src/buffer-pool.js";

test("what was returned is taken again, by one taker, for the same size only", () => {
  const first = takeBuffer(70_001);
  returnBytes(first);
  expect(takeBuffer(70_002).buffer).not.toBe(first.buffer);
  expect(takeBuffer(70_001).buffer).toBe(first.buffer);
  expect(takeBuffer(70_001).buffer).not.toBe(first.buffer);
});

test("no more than 16 MiB are kept, those returned last", () => {
  const buffers = Array.from({ length: 40 }, (_, i) => takeBuffer(1_000_000 + i));
  for (const buffer of buffers) returnBytes(buffer);
  const kept = buffers.map((buffer) => takeBuffer(buffer.length).buffer === buffer.buffer);
  expect(kept.lastIndexOf(false)).toBe(23);
  expect(kept.indexOf(true)).toBe(24);
});

test("a very large piece is not kept, and drives out no other", () => {
  const [small, large] = [takeBuffer(123_456), takeBuffer(2 ** 25)];
  returnBytes(small);
  returnBytes(large);
  expect(takeBuffer(2 ** 25).buffer).not.toBe(large.buffer);
  expect(takeBuffer(123_456).buffer).toBe(small.buffer);
});
