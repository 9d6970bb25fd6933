import { expect, it } from "vitest";
import { bytesText } from "../src/bytes-text.js";

it.each([
  [0, "0 B"],
  [1_000, "1000 B"],
  [1_024, "1 KiB"],
  [2 ** 20 - 1, "1 MiB"],
  [12_345_678, "11.8 MiB"],
  [256 * 2 ** 20, "256 MiB"],
  [2 * 2 ** 30, "2 GiB"],
  [1.5 * 2 ** 30, "1.5 GiB"],
  [5e12, "4.5 TiB"],
  [2 ** 62, "4096 PiB"],
])("shows %d bytes as %s", (bytes, text) => {
  expect(bytesText(bytes)).toBe(text);
});
