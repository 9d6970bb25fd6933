import { expect, expectTypeOf, test } from "vitest";
import { from } from "../src/index.js";

const people = from([
  { id: 1, email: "ada@example.com", tags: ["new"] },
  { id: 2, email: "", tags: undefined },
]);
const bands = from([{ low: 2, band: "late" }]);

test("a condition may give any truthy value, but no promise", async () => {
  const ids = await people
    .filter(({ email, tags }) => email && tags?.length)
    .map(({ id }) => id)
    .toArray();
  expect(ids).toEqual([1]);
  // @ts-expect-error A method that is not called would keep every row.
  people.filter(({ email }) => email.trim);
  // @ts-expect-error So would a promise.
  await expect(people.filter(() => Promise.resolve(false)).count()).rejects.toThrow("promise");
});

test("a join takes its options without a kind, and is then an inner join", async () => {
  const [row, ...others] = await people
    .joinOn(bands, [], { where: ({ id }, { low }) => id >= low })
    .toArray();
  expectTypeOf(row!.band).toEqualTypeOf<string>();
  expect([row!.id, row!.band, others]).toEqual([2, "late", []]);
});

test.each(["left", "right", "full"] as const)(
  "a %s join without keys keeps its rows if the other side is empty",
  async (kind) => {
    const none = bands.filter(() => false);
    const counts = [
      people.joinOn(none, [], kind),
      none.joinOn(people, [], kind),
      people.joinOn(bands, [], kind),
    ];
    expect(await Promise.all(counts.map((rows) => rows.count()))).toEqual([
      kind === "right" ? 0 : 2,
      kind === "left" ? 0 : 2,
      2,
    ]);
  },
);
