/** A long list arrives whole, once, in order and in its own message. */
import * as v from "valibot";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { createCodec } from "../src/frames/codec.js";
import { type LongList, type Page, PageJoiner, pageBytes, splitPages } from "../src/frames/pages.js";

const schema = v.array(v.number());
const plain: LongList = { name: "a.items", schema };
const shared: LongList = { ...plain, isShared: true };
const nested: LongList[] = [
  { name: "a.groups.*.items", schema },
  { name: "a.groups", schema },
];
const range = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at);
const page = (items: Page["items"], list = plain.name, index = 0): Page => ({
  type: "page",
  list,
  index,
  items,
});
const lengthsOf = (items: Page["items"], list = plain): number[] =>
  splitPages({ type: "a", items }, [list]).pages.map((each) => each.items.length);

function sent(message: object, lists: LongList[], joiner = new PageJoiner(lists)): unknown {
  const { pages, rest } = splitPages(message, lists);
  for (const each of pages) expect(joiner.add(each)).toBeUndefined();
  return joiner.add(rest);
}

// A page then has 16 numbers, or 1,024 bytes.
beforeEach(() => {
  vi.stubEnv("FANFOLD_TEST_PAGE_BYTES", "64");
  return () => void vi.unstubAllEnvs();
});

describe("the sender", () => {
  it("has pages of 256 KiB by default", () => {
    vi.stubEnv("FANFOLD_TEST_PAGE_BYTES", undefined);
    expect(pageBytes()).toBe(256 * 1024);
  });

  it("leaves a list in its message while it fits a page", () => {
    expect([0, 16, 17, 32, 33].map((length) => lengthsOf(range(length)))).toEqual([
      [],
      [],
      [16, 1],
      [16, 16],
      [16, 16, 1],
    ]);
    expect([1_024, 1_025, 2_048].map((length) => lengthsOf(new Uint8Array(length)))).toEqual([
      [],
      [1_024, 1],
      [1_024, 1_024],
    ]);
  });

  it("empties only the list that it has paged, in a copy of the message", () => {
    const message = { type: "a", items: range(17), others: range(17) };
    expect(splitPages(message, [plain]).rest).toEqual({ ...message, items: [] });
    expect(message.items).toHaveLength(17);
  });

  it.each([
    { type: "b", items: range(17) },
    { type: "a" },
    { type: "a", items: null, groups: [{ items: [1] }] },
  ])("passes a message without a long list on as it is (%#)", (message) => {
    const { pages, rest } = splitPages(message, [plain, ...nested]);
    expect(pages).toEqual([]);
    expect(rest).toBe(message);
  });

  it("makes the pages of a shared list once, also of a short one", () => {
    expect([1, 2, 17].map((length) => lengthsOf(range(length), shared))).toEqual([[], [2], [16, 1]]);
    const message = { type: "a", items: range(2) };
    expect(splitPages(message, [shared]).pages[0]).toBe(splitPages({ ...message }, [shared]).pages[0]);
  });

  it("refuses a list that no receiver accepts", () => {
    expect(() => lengthsOf(new Array(16_000_001))).toThrow(
      expect.objectContaining({ code: "LIMIT_EXCEEDED" }),
    );
  });
});

describe("the receiver", () => {
  it.each([0, 1, 16, 17, 32, 33, 1_024, 1_025, 3_000])(
    "gets all of %i items or bytes, each time",
    (length) => {
      const bytes = Uint8Array.from(range(length), (at) => at % 251);
      for (const list of [plain, shared]) {
        const joiner = new PageJoiner([list]);
        for (const items of [range(length), bytes, [], range(length, 5)])
          expect(sent({ type: "a", items }, [list], joiner)).toEqual({ type: "a", items });
      }
    },
  );

  it("puts each inner list back into its own item", () => {
    const groups = [40, 0, 3, 17, 40].map((length, at) => ({ at, items: range(length, 100 * at) }));
    expect(sent({ type: "a", groups }, nested)).toEqual({ type: "a", groups });
  });

  it("keeps the pages for their message while others pass", () => {
    const joiner = new PageJoiner([plain, { name: "b.items", schema }]);
    const messages = [
      page([1, 2]),
      page([7], "b.items"),
      { type: "c", items: [] },
      { type: "a", items: [9] },
      page([3]),
      { type: "a", items: [] },
      { type: "a", items: [] },
      { type: "b", items: [] },
    ];
    const whole = messages.flatMap((message) => joiner.add<{ items: unknown }>(message) ?? []);
    expect(whole.map(({ items }) => items)).toEqual([[], [9], [1, 2, 3], [], [7]]);
  });

  it("forgets the pages that an empty one withdraws", () => {
    const joiner = new PageJoiner([plain]);
    for (const items of [[1], [2], [], [3]]) expect(joiner.add(page(items))).toBeUndefined();
    expect(joiner.add({ type: "a", items: [] })).toEqual({ type: "a", items: [3] });
  });

  it("bounds the items that it holds at one time, and not their total", () => {
    const [joiner, half] = [new PageJoiner([plain]), page(new Array(8_000_000))];
    for (const each of [half, half, page([]), half, half]) joiner.add(each);
    expect(() => joiner.add(page([1]))).toThrow(expect.objectContaining({ code: "MESSAGE_INVALID" }));
  });
});

describe("a codec", () => {
  const lists = [
    { ...shared, lane: "long" },
    { name: "b.items", schema },
  ];
  const codec = createCodec<unknown, unknown>(v.strictObject({ type: v.literal("a") }), {
    laneOf: () => "own",
    sentLists: lists,
    receivedLists: lists,
  });

  it("sends pages in the lane of their list, so that their message cannot overtake them", () => {
    expect([page([1]), page([1], "b.items"), { type: "a" }].map(codec.laneOf!)).toEqual(["long", "", "own"]);
  });

  it("encodes each shared page by itself", () => {
    const pages = [page([1]), page([2], plain.name, 3)];
    expect([...pages, ...pages].map((each) => codec.decode(codec.encode(each)))).toEqual([
      ...pages,
      ...pages,
    ]);
  });

  it.each([page(["text"]), page([1], "c.items"), page([1], plain.name, -1), page([1], plain.name, 0.5)])(
    "refuses a malformed page (%#)",
    (each) => {
      expect(() => codec.decode(codec.encode(each))).toThrow(
        expect.objectContaining({ code: "MESSAGE_INVALID" }),
      );
    },
  );
});
