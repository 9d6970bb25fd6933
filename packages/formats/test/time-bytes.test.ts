import { columnTimeOf } from "@fanfold/job";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { dateValue } from "../src/values/date-values.js";
import { isoTimeAt } from "../src/values/iso-bytes.js";

const read = (text: string, mayHaveTime = true) =>
  isoTimeAt(Buffer.from(`9${text}99`), 1, text.length, mayHaveTime);
const texts = fc
  .integer({ min: Date.UTC(1000, 0), max: Date.UTC(9999, 11) })
  .map((time) => new Date(time).toISOString());

test("the bytes of a usual time are read as Date.parse reads its text", async () => {
  const property = fc.property(texts, fc.constantFrom(10, 19, 21, 22, 23), (whole, length) => {
    fc.pre(!whole.includes("-02-29"));
    const text = whole.slice(0, length);
    const inUtc = length === 10 ? text : `${text}Z`;
    expect([read(inUtc), read(text.replace("T", " "))]).toEqual(Array(2).fill(Date.parse(inUtc)));
  });
  await fc.assert(property, { numRuns: 3_000 });
});

test("a damaged time is left to the general parser, or has that parser's value", () => {
  for (const whole of [
    "2023-02-28T23:59:59.123Z",
    "1900-02-20 20:00:00",
    "1969-12-31 23:59:59.999001+05:30",
    "2299-01-01 00:00:00.00001-08",
    "2024-11-30",
  ])
    for (let at = 0; at <= whole.length; at++)
      for (const other of ["", ..."0123469-:./ TZz+,"])
        for (const text of [1, 0, 99].map((cut) => whole.slice(0, at) + other + whole.slice(at + cut)))
          for (const type of ["date", "timestamp"] as const) {
            const time = read(text, type !== "date");
            if (!Number.isNaN(time))
              expect(columnTimeOf(dateValue(text, { name: "at", type, isOptional: false })!), text).toBe(
                time,
              );
          }
});
