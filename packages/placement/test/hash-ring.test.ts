import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { HashRing, textHash } from "../src/index.js";

const items = Array.from({ length: 20_000 }, (_, i) => textHash(`/data/input-${i}:0`));

function ringOf(count: number, options = {}, prefix = "w"): HashRing {
  const members = Array.from({ length: count }, (_, i) => ({ id: `${prefix}${i}`, weight: 1 }));
  return HashRing.of(members, options);
}

/** Share of the whole circle that a member owns, from its arcs. */
function circleShare(ring: HashRing, id: string): number {
  let share = 0;
  for (const { after, upTo } of ring.arcsOf(id))
    share += after < upTo ? upTo - after : upTo - after + 2 ** 32;
  return share / 2 ** 32;
}

describe("spread", () => {
  it.each([3, 10, 40, 100])("keeps the fullest of %i members within 10 % of the mean", (count) => {
    const ring = ringOf(count);
    const shares = ring.members.map((member) => circleShare(ring, member.id));
    expect(Math.max(...shares) * count).toBeLessThan(1.1);
    expect(shares.reduce((sum, share) => sum + share, 0)).toBeCloseTo(1, 9);
  });

  it("gives a member of three times the weight three times the share", () => {
    const ring = HashRing.of([
      { id: "big", weight: 3 },
      { id: "a", weight: 1 },
      { id: "b", weight: 1 },
    ]);
    expect(circleShare(ring, "big")).toBeGreaterThan(0.56);
    expect(circleShare(ring, "big")).toBeLessThan(0.64);
  });

  it("owns by arcs what it owns by lookup", () => {
    const ring = ringOf(7, { pointsPerWeight: 16 });
    for (const hash of [...items.slice(0, 500), 0, 2 ** 32 - 1]) {
      const owners = ring.members.filter(({ id }) =>
        ring
          .arcsOf(id)
          .some(({ after, upTo }) =>
            after < upTo ? hash > after && hash <= upTo : hash > after || hash <= upTo,
          ),
      );
      expect(owners.map((member) => member.id)).toEqual([ring.ownerOf(hash)]);
    }
  });
});

describe("members coming and going", () => {
  it("is the same ring whatever the order in which members came, or whether some were there in between", async () => {
    const ids = fc.uniqueArray(fc.string({ maxLength: 6 }), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(ids, fc.string({ minLength: 7, maxLength: 8 }), fc.nat(7), (order, passer, seed) => {
        const options = { pointsPerWeight: 8 };
        const weightOf = (id: string): number => 1 + ((id.length + seed) % 3);
        const whole = HashRing.of(
          order.map((id) => ({ id, weight: weightOf(id) })),
          options,
        );
        let grown = HashRing.of([], options).withMember(passer, 2);
        for (const id of order.toReversed()) grown = grown.withMember(id, 9).withMember(id, weightOf(id));
        grown = grown.withoutMember(passer).withoutMember(passer);
        expect(grown.members).toEqual(whole.members);
        for (const hash of items.slice(0, 50)) expect(grown.ownerOf(hash)).toBe(whole.ownerOf(hash));
      }),
      { numRuns: 200 },
    );
  });

  it("moves exactly the joining member's items, to it, and back when it leaves", () => {
    for (let seed = 0; seed < 60; seed++) {
      const before = ringOf(2 + (seed % 19), { pointsPerWeight: 256 }, `s${seed}-`);
      const after = before.withMember("newcomer");
      const owners = items
        .filter((hash) => before.ownerOf(hash) !== after.ownerOf(hash))
        .map((hash) => after.ownerOf(hash));
      expect(new Set(owners)).toEqual(new Set(["newcomer"]));
      const moved = owners.length;
      const fairShare = items.length / after.size;
      expect(moved).toBeLessThan(fairShare * 1.3);
      expect(moved).toBeGreaterThan(fairShare * 0.7);
      const again = after.withoutMember("newcomer");
      expect(items.every((hash) => again.ownerOf(hash) === before.ownerOf(hash))).toBe(true);
    }
  });

  it("finds different members for replicas, the owner first", () => {
    const ring = ringOf(5, { pointsPerWeight: 4 });
    for (const hash of items.slice(0, 200)) {
      const three = ring.successors(hash, 3);
      expect(new Set(three).size).toBe(3);
      expect(three[0]).toBe(ring.ownerOf(hash));
      // The second is who would own it if the first were gone.
      expect(ring.withoutMember(three[0]!).ownerOf(hash)).toBe(three[1]);
      expect(ring.successors(hash, 99)).toHaveLength(5);
    }
  });
});

describe("edges", () => {
  it("owns nothing while empty", () => {
    const empty = HashRing.of();
    expect(empty.ownerOf(5)).toBeUndefined();
    expect(empty.successors(5, 2)).toEqual([]);
    expect(ringOf(1).withoutMember("w0").ownerOf(5)).toBeUndefined();
  });

  it("refuses weights that are no share", () => {
    for (const weight of [0, -1, Number.NaN, Number.POSITIVE_INFINITY]) {
      expect(() => HashRing.of([{ id: "a", weight }])).toThrow(RangeError);
    }
  });

  it("stays where it has always been: owners are part of the contract between nodes", () => {
    const ring = ringOf(5, { pointsPerWeight: 64 });
    const owners = ["", "a", "/data/part-1:0", "é", "\ud800"].map((text) => ring.ownerOf(textHash(text)));
    expect(owners).toMatchInlineSnapshot(`
      [
        "w0",
        "w1",
        "w1",
        "w3",
        "w4",
      ]
    `);
  });

  it("holds 2,000 members with their points, and takes and drops one without starting over", () => {
    const ring = ringOf(2_000, { pointsPerWeight: 128 }).withMember("late").withoutMember("w77");
    expect(ring.size).toBe(2_000);
    expect(circleShare(ring, "late") * 2_000).toBeCloseTo(1, 0);
    expect(circleShare(ring, "w77")).toBe(0);
  });
});
