import { FanfoldError } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import { expect, it } from "vitest";
import { twinOutcome } from "../src/calls/twin-outcome.js";
import { ascending, range, run } from "./small-runs.js";

// More rows of a key than a task reads in one turn, so that some arrive after their call has ended.
const ids = range(1_200);
const options = { retries: 0, cache: { key: (id: number) => id % 2 } };
const evenOnly = async (id: number) => (id % 2 === 0 ? "even" : Promise.reject(new Error("odd")));
const onError = (error: Error, id: number): string => `${id} is ${error.message}`;

it("skips each row of a failed key as itself", async () => {
  const skipped: { key: number }[] = [];
  const onRow = (name: string, row: unknown) => name.includes("skipped") && skipped.push(row as never);
  await run(ids, (rows) => ({ rows: rows.mapAsync("a", evenOnly, options) }), { skipBadRecords: 600, onRow });
  expect(ascending(skipped.map(({ key }) => key))).toEqual(ids.filter((id) => id % 2 === 1));
});

it("passes each row of a failed key to onError", async () => {
  const { outputs } = await run(ids, (rows) => ({
    rows: rows.mapAsync("a", evenOnly, { ...options, onError }),
  }));
  expect(outputs["rows"]).toEqual(ids.map((id) => (id % 2 === 0 ? "even" : `${id} is odd`)));
});

it("restores the error of an earlier attempt from its journal", () => {
  const error = new FanfoldError("USER_CODE_FAILED", "failed", {
    cause: new TypeError("odd: very"),
  }).toReport();
  const rowOf = (id: number) => ({ key: "k", bytes: encodeValue(id) });
  const entry = { key: "k", result: encodeValue("first"), note: { error } };
  const { result } = twinOutcome({ policy: { onError } } as never, { row: rowOf(1), entry }, rowOf(3));
  expect(decodeValue(result)).toBe("3 is odd: very");
});
