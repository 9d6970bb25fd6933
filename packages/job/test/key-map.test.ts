import { expect, it } from "vitest";
import { KeyMap } from "../src/values/key-map.js";

it.each(["getOrInsert", "getOrInsertComputed"] as const)("%s compares dates by value", (method) => {
  const map = new KeyMap([[new Date(0), "stored"]]);
  const take = (ms: number, value: string): unknown =>
    method === "getOrInsert"
      ? map.getOrInsert(new Date(ms), value)
      : map.getOrInsertComputed(new Date(ms), () => value);
  expect([take(0, "a"), take(1, "b"), take(1, "c"), map.get(new Date(1))]).toEqual(["stored", "b", "b", "b"]);
  expect(map.size).toBe(2);
});
