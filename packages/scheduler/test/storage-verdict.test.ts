import { describe, expect, it } from "vitest";
import type { StorageView } from "../src/index.js";
import { lateRefusal, refusalsText, storageVerdict } from "../src/leader/storage-verdict.js";

/** The input as of a day: one more file for each. */
const day = (n: number): StorageView => ({ digest: `d${n}`, files: n, bytes: 10 * n, newestMs: n });

function verdict(views: Record<string, readonly StorageView[]>): string {
  const found = storageVerdict("lister", new Map(Object.entries(views)));
  return found.type === "agreed" ? `without [${[...found.leftOut.keys()]}]` : `again by [${found.others}]`;
}

describe("the views of a job's storage", () => {
  it.each([
    ["are equal", { lister: [day(3)], a: [day(3)] }, "without []"],
    [
      "differ only because files keep arriving",
      { lister: [day(3), day(6)], a: [day(4), day(7)], b: [day(5), day(5)] },
      "without []",
    ],
    [
      "have a stale one while files keep arriving",
      { lister: [day(3), day(6)], a: [day(4), day(7)], b: [day(2), day(2)] },
      "without [b]",
    ],
    [
      "have a stale lister",
      { lister: [day(2), day(2)], a: [day(3), day(3)], b: [day(3), day(3)] },
      "again by [a,b]",
    ],
    [
      "have one that is ahead of most",
      { lister: [day(2), day(2)], a: [day(2), day(2)], b: [day(3), day(3)] },
      "again by []",
    ],
    [
      "are tied on the output folder",
      { lister: [day(2)], a: [{ ...day(2), unshared: "/out" }] },
      "again by []",
    ],
  ])("%s", (_how, views, expected) => {
    expect(verdict(views)).toBe(expected);
  });

  it("leave out a late worker that is behind the plan, but not one that sees later files", () => {
    expect(lateRefusal(day(2), day(3), true)).toContain("2 files of 20 bytes instead of 3");
    expect(lateRefusal(day(4), day(3), true)).toBeUndefined();
    expect(lateRefusal({ ...day(3), unshared: "/out" }, day(3), false)).toContain("/out");
  });
});

it.each([
  [{}, "without [b]"],
  [{ files: 3 }, "again by []"],
  [{ bytes: 21 }, "again by []"],
  [{ newestMs: 3 }, "again by []"],
])("a minority that sees another input with %j is outvoted only if it has nothing more", (more, expected) => {
  expect(verdict({ lister: [day(2)], a: [day(2)], b: [{ ...day(2), digest: "other", ...more }] })).toBe(
    expected,
  );
});

it("a refusal says what differs, and a message names five workers", () => {
  const other = { ...day(2), digest: "other" };
  expect(lateRefusal(other, day(2), true)).toContain("with different names, contents or modification times");
  expect(lateRefusal({ ...other, error: "EACCES" }, day(2), true)).toBe("cannot list the input (EACCES)");
  const textOf = (ids: string) => refusalsText(new Map([...ids].map((each) => [each, "x"])));
  const five = "worker a x; worker b x; worker c x; worker d x; worker e x";
  expect([textOf("abcde"), textOf("abcdefg")]).toEqual([five, `${five}; 2 more`]);
});
