import { definePipeline, jsonLines } from "@fanfold/job";
import { expect, test } from "vitest";
import { compile } from "../src/index.js";

function keptTwice(before: (row: { id: number }) => { id: number }, isAsync: boolean): boolean[] {
  const pipeline = definePipeline({
    name: "copies",
    inputs: { rows: jsonLines({ fields: { id: "int32" } }) },
    plan({ rows }) {
      const mapped = rows.map(before);
      return { out: (isAsync ? mapped.mapAsync("call", async ({ id }) => ({ id })) : mapped).distinct() };
    },
  });
  const shuffles = compile(pipeline, {})
    .plan({})
    .stages.filter(({ output }) => output.type === "shuffle");
  return [...new Set(shuffles.map(({ isKeptTwice }) => isKeptTwice === true))];
}

test("only rows that cannot be computed again, and that reach an async step, are kept twice", () => {
  expect(keptTwice(() => ({ id: Date.now() }), true)).toEqual([true]);
  expect(keptTwice(() => ({ id: Date.now() }), false)).toEqual([false]);
  expect(keptTwice(({ id }) => ({ id: id + 1 }), true)).toEqual([false]);
});
