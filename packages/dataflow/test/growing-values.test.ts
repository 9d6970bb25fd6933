/** A kernel's memory takes nothing back, so what grows by a little each time must not ask for all of it anew each time. */

import { Kernel } from "@fanfold/records";
import { expect, test } from "vitest";
import { PartitionChooser } from "../src/group/partition-chooser.js";
import { Room } from "../src/segment/block-reader.js";
import { RecordBuffer } from "../src/shuffle/record-buffer.js";

const megabyte = 1024 * 1024;
/** Up to four times the first. */
const sizes: readonly number[] = Array.from({ length: 120 }, (_, i) => (2 + i / 20) * megabyte);

test("values that are larger and larger take a few times the largest", () => {
  const kernel = new Kernel();
  const chooser = new PartitionChooser({}, 1, undefined);
  const buffer = new RecordBuffer({ partitions: 1, bytesMax: megabyte, memory: kernel, chooser });
  const before = kernel.mark.next;
  const value = Buffer.alloc(sizes.at(-1)!);
  for (const size of sizes) {
    expect(buffer.append(0, Buffer.from("k"), 0, 1, value, Math.floor(size))).toBe(true);
    buffer.clear();
  }
  expect(kernel.mark.next - before).toBeLessThan(5 * value.length);
});

test("blocks that are larger and larger take a few times the largest", () => {
  const kernel = new Kernel();
  const room = new Room(kernel);
  for (const size of sizes) room.reserve(Math.floor(size));
  expect(kernel.mark.next).toBeLessThan(5 * sizes.at(-1)!);
});

test("what is kept of a window is still there when the memory has moved", () => {
  const kernel = new Kernel();
  const room = new Room(kernel);
  kernel.bytes.write("kept", room.reserve(100) + 10);
  const memory = kernel.bytes;
  kernel.allocate(memory.length - kernel.mark.next - 100);
  const at = room.reserve(1000, 10, 4);
  expect(kernel.bytes === memory).toBe(false);
  expect(kernel.bytes.toString("latin1", at, at + 4)).toBe("kept");
});
