/** How much is asked of an object store by those who read on, and by those who choose what they read. */
import { expect, it } from "vitest";
import { bytesAt } from "../src/bytes/input-file.js";
import { ObjectFile } from "../src/objects/object-file.js";
import type { InputStore } from "../src/places/object-store.js";

const mebibyte = 1024 * 1024;
const object = Buffer.alloc(64 * mebibyte, "an object of some size ");

/** The second half of the object, and what was asked of its store. */
function secondHalf(): { readonly file: ObjectFile; readonly asked: string[] } {
  const asked: string[] = [];
  const store: InputStore = {
    list: () => {
      throw new Error("nobody lists here");
    },
    find: async () => undefined,
    read: async (_key, { start, end }) => {
      asked.push(`${start / mebibyte} to ${end / mebibyte}`);
      return object.subarray(start, end);
    },
  };
  const [start, end] = [32 * mebibyte, object.length];
  const range = { path: "s3://bucket/key", start, end, fileBytes: object.length, modifiedMs: 0 };
  return { file: new ObjectFile(store, "key", range), asked };
}

it("has parts under way for who reads a range from its start, or from the character before it", async () => {
  const { file, asked } = secondHalf();
  const first = await bytesAt(file, 32 * mebibyte - 1, 1000);
  expect(first.equals(object.subarray(32 * mebibyte - 1, 32 * mebibyte + 999))).toBe(true);
  expect(asked.slice(1)).toEqual([32, 36, 40, 44, 48, 52].map((at) => `${at} to ${at + 4}`));
});

it("asks for no more than is wanted where somebody reads here and there", async () => {
  const { file, asked } = secondHalf();
  await bytesAt(file, 0, mebibyte / 16);
  await bytesAt(file, 63 * mebibyte, mebibyte);
  await bytesAt(file, 36 * mebibyte, 2 * mebibyte);
  expect(asked).toEqual(["0 to 0.0625", "63 to 64", "36 to 38"]);
});
