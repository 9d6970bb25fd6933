import { columnTimeOf, dayAt, epochNanosOf, isDayObject, timeAt, timeOfNanos } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { descendingKey } from "../src/codec/descending-key.js";
import { decodeKey, decodeValue, encodeForHash, encodeKey, encodeValue } from "../src/index.js";

const limit = 8_640_000_000_000_000_000_000n;
const nanos = fc.oneof(
  fc.bigInt(-limit, limit),
  fc.bigInt(-3_000_000n, 3_000_000n),
  fc.bigInt(-(2n ** 54n), 2n ** 54n).map((micros) => 1000n * micros),
  fc.bigInt(-3n, 3n).map((ms) => 1_000_000n * ms),
);
const orderOf = (a: Uint8Array, b: Uint8Array): number => Math.sign(Buffer.compare(a, b));

describe("a time with finer digits", () => {
  it("has the text that Temporal gives it, and comes back from a value, a key and a column", () => {
    fc.assert(
      fc.property(nanos, (given) => {
        const time = timeOfNanos(given);
        expect(Temporal.Instant.from(time.toISOString()).epochNanoseconds).toBe(given);
        const inColumn = Number.isNaN(columnTimeOf(time)) ? time : timeAt(columnTimeOf(time));
        const copies = [
          decodeValue(encodeValue(time)),
          (decodeKey(encodeKey([time, "a"])) as Date[])[0],
          inColumn,
        ];
        expect(copies.map((copy) => epochNanosOf(copy as Date))).toEqual([given, given, given]);
      }),
      { numRuns: 2000 },
    );
  });

  it("sorts before a later one, whatever follows in the key, as a Date and as an Instant", () => {
    fc.assert(
      fc.property(nanos, nanos, (a, b) => {
        const expected = a === b ? 1 : a < b ? -1 : 1;
        for (const timeOf of [timeOfNanos, (each: bigint) => new Temporal.Instant(each)]) {
          const [left, right] = [
            [timeOf(a), "z"],
            [timeOf(b), null],
          ] as never[];
          expect(orderOf(encodeKey(left), encodeKey(right))).toBe(expected);
          expect(orderOf(descendingKey(left!), descendingKey(right!))).toBe(-expected);
        }
      }),
      { numRuns: 2000 },
    );
  });
});

describe("a day", () => {
  it("stays one as a value, and has the key and the hash of a plain Date", () => {
    const [day, plain] = [dayAt(86_400_000), new Date(86_400_000)];
    expect([day, plain].map((each) => isDayObject(decodeValue(encodeValue(each))))).toEqual([true, false]);
    expect(encodeKey(day)).toEqual(encodeKey(plain));
    expect(Buffer.from(encodeForHash({ day }))).toEqual(Buffer.from(encodeValue({ day: plain })));
  });
});
