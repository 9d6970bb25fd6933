// Prints a row of the table for each way of making calls: with a pipelined chain, and with Node's streams.
import { deepStrictEqual } from "node:assert";
import { Readable } from "node:stream";
import { setTimeout } from "node:timers/promises";
import { from } from "fanfold";

const concurrency = 8;
const numbers = (length) => Array.from({ length }, (_, n) => n);
let calls = 0;
const call = (latencyOf) => async (n) => {
  calls += 1;
  return await setTimeout(latencyOf(n), n + 1);
};
const even = call(() => 10);
const skewed = call((n) => (n % 50 === 25 ? 200 : 5));
const failing = async (n) => (n === 12 ? Promise.reject(new Error("refused")) : n);

const chainOf = (rows, steps, options = {}) =>
  steps.reduce(
    (last, f, n) => last.mapAsync(`step ${n}`, f, { concurrency, ...options }),
    from(rows).pipelined(),
  );
const streamOf = (rows, steps) =>
  steps.reduce((last, f) => last.map(f, { concurrency }), Readable.from(rows));

async function compare(name, figure, ...runs) {
  const [figures, answers] = [[[], []], []];
  for (let round = 0; round < 3; round += 1)
    for (const [n, run] of runs.entries()) {
      const [started, before] = [performance.now(), calls];
      answers[n] = await run(round);
      const ms = Math.round(performance.now() - started);
      // Calls that go on after the end are paid too.
      await setTimeout(100);
      figures[n].push(figure === "ms" ? ms : calls - before);
    }
  deepStrictEqual(answers[0], answers[1]);
  console.log(
    `| ${name}, against streams | ${figures.map((all) => `${all.sort((a, b) => a - b)[1]} ${figure}`).join(" | ")} |`,
  );
}

async function shown(chain) {
  const { log } = console;
  let lines;
  console.log = (text) => {
    lines = text.split("\n");
  };
  await chain.show(5);
  console.log = log;
  return lines.map(Number).filter(Number.isInteger);
}

const [rows, many, three] = [numbers(1_000), numbers(1_000_000), [even, even, even]];
for (const [name, steps, options] of [
  ["three async steps", three],
  ["three async steps with an empty cache", three, { cache: { version: "1" } }],
  ["three async steps with skewed latencies", [skewed, skewed, skewed]],
])
  await compare(
    name,
    "ms",
    (round) => chainOf(rows, steps, options).toArray({ cacheDir: `cache-${round}` }),
    () => streamOf(rows, steps).toArray(),
  );
const firstFive = () => streamOf(many, three).take(5).toArray();
await compare("three steps and limit(5)", "calls", () => chainOf(many, three).limit(5).toArray(), firstFive);
await compare("three steps and show(5)", "calls", () => shown(chainOf(many, three)), firstFive);
const failures = [chainOf, streamOf].map(
  (of) => () =>
    of(many, [even, even, failing])
      .toArray()
      .catch((error) => error.cause ?? error),
);
await compare("three steps of which the last fails", "calls", ...failures);
