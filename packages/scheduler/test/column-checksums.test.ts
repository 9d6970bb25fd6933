import { expect, it } from "vitest";
import { withColumnChecksums } from "../src/table/plain-checksum.js";

it("reads only the items that were replaced, and gives the checksum of a first reading", () => {
  let reads = 0;
  const counted = {
    get rows(): number {
      reads += 1;
      return 1;
    },
  };
  const [owner, seen] = [{}, new Set<unknown>()];
  withColumnChecksums(owner, { items: [counted, null, null] });
  for (const others of [
    ["a", null],
    [null, "a"],
    ["b", "a"],
    ["a", "b"],
    [null, null],
  ]) {
    const before = reads;
    const sums = withColumnChecksums(owner, { items: [counted, ...others] });
    expect(reads).toBe(before);
    expect(sums).toEqual(withColumnChecksums({}, { items: [{ rows: 1 }, ...others] }));
    seen.add(JSON.stringify(sums));
  }
  expect(seen.size).toBe(5);
});
