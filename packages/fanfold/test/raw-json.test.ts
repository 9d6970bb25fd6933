/** The results of `JSON.rawJSON()` are saved as `JSON.stringify` writes them, whatever steps come before. */
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { definePipeline, first, from, jsonLines } from "../src/index.js";
import { testJob } from "../src/testing/index.js";

const { rawJSON } = JSON as unknown as { rawJSON(text: string): object };

const rowOf = ({ n }: { n: number }) => ({
  n,
  id: rawJSON(`1234567890123456789${n}`),
  prices: { all: [rawJSON("1.10"), rawJSON(`"${"é".repeat(40)}"`)] },
  // It only looks like one.
  bare: Object.assign(Object.create(null), { rawJSON: "1" }) as object,
});
const keys = [{ n: 1 }, { n: 2 }];
const rows = () => from(keys).map(rowOf);
const linesOf = (all: readonly object[]): string[] => all.map((row) => JSON.stringify(row));

async function saved(chain: { save(stream: PassThrough, writer: never): Promise<unknown> }) {
  const stream = new PassThrough();
  const [written] = await Promise.all([text(stream), chain.save(stream, jsonLines() as never)]);
  return written.trimEnd().split("\n").sort();
}

it.each([
  ["no step", () => rows()],
  ["a sort", () => rows().orderBy("n")],
  ["a limit", () => rows().limit(2)],
  ["distinct", () => rows().distinct()],
  ["a join", () => from(keys).joinOn(rows(), "n")],
  ["a group", () => rows().groupBy("n", { id: first("id"), prices: first("prices"), bare: first("bare") })],
])("keeps its text through %s", async (_, chain) => {
  expect(await saved(chain())).toEqual(linesOf(keys.map(rowOf)));
});

it("keeps its text in both branches, if one changes its rows", async () => {
  const shared = rows();
  const change = (row: ReturnType<typeof rowOf>) => Object.assign(row, { n: row.n + 2 });
  expect(await saved(shared.union(shared.map(change)))).toEqual(
    linesOf([...keys.map(rowOf), ...keys.map(rowOf).map(change)]),
  );
});

it("keeps its text beside a value that JSON.stringify does not write", async () => {
  const withDate = (key: { n: number }) => ({ ...rowOf(key), at: new Date(0) });
  expect(await saved(from(keys).map(withDate))).toEqual(linesOf(keys.map(withDate)));
  expect(await saved(from(keys).map((key) => ({ ...rowOf(key), big: 7n })))).toEqual(
    linesOf(keys.map((key) => ({ ...rowOf(key), big: "7" }))),
  );
});

it("keeps its text through the shuffles of a job", async () => {
  const job = definePipeline({
    name: "raw",
    inputs: { keys: jsonLines<{ n: number }>() },
    plan: (inputs) => ({
      out: inputs.keys
        .map(rowOf)
        .mapAsync("same", async (row) => row)
        .orderBy("n"),
    }),
  });
  const { outputs } = await testJob(job, { records: { keys } });
  expect(linesOf(outputs.out)).toEqual(linesOf(keys.map(rowOf)));
});

// Caches and services remember these keys. They are the ones that 0.9.0 gives.
it.each([
  ["a row", {}, "0ae3e1a7681ab7522d6378ad1eb63ac6"],
  [
    "cache.key",
    { cache: { version: "1", key: ({ id }: { id: object }) => id } },
    "c03181108942cd20c2673f64fd0d4c76",
  ],
])("keeps the idempotency key of %s that holds one", async (_, options, key) => {
  const job = definePipeline({
    name: "raw",
    inputs: { keys: jsonLines<{ n: number }>() },
    plan: (inputs) => ({
      out: inputs.keys
        .map(({ n }) => ({ n, id: rawJSON("12345678901234567891") }))
        .mapAsync(
          "ask",
          async (row, { idempotencyKey }) => [JSON.stringify(row.id), idempotencyKey],
          options,
        ),
    }),
  });
  const { outputs } = await testJob(job, { records: { keys: [{ n: 1 }] } });
  expect(outputs.out).toEqual([["12345678901234567891", key]]);
});
