import { setImmediate } from "node:timers/promises";
import { switches } from "@fanfold/job";
import { from, jsonLines, type Rows, repeat, value } from "fanfold";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { interpret, plainAggregators, textOf } from "../../../dataflow/test/plain-interpreter.js";
import { randomOf } from "../../../dataflow/test/random-numbers.js";
import { randomInputs, randomPipeline } from "../../../dataflow/test/random-pipelines.js";

afterEach(() => void vi.unstubAllEnvs());

/** Each run gets the JSON lines of the rows, cut at other places. */
function cutLines(rows: readonly unknown[], random: (below: number) => number): AsyncIterable<Buffer> {
  const bytes = Buffer.from(rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  return {
    async *[Symbol.asyncIterator]() {
      for (let at = 0; at < bytes.length;) {
        const chunk = bytes.subarray(at, at + random(40));
        at += chunk.length;
        yield await setImmediate(chunk);
      }
    },
  };
}

it.each(
  seeds({ sample: 40, full: 400 }).flatMap(
    (seed) =>
      [
        [seed, false, false],
        [seed, true, false],
        [seed, seed % 2 === 0, true],
      ] as const,
  ),
)(
  "a random pipeline as a chain gives the rows of a plain interpreter: seed %i, pipelined: %s, from bytes: %s",
  async (seed, isMarked, isCut) => {
    const [random, inputs] = [randomOf(seed + 2e9), randomInputs(seed)];
    vi.stubEnv("FANFOLD_OFF", random(2) === 0 ? "" : switches.filter(() => random(4) === 0).join());
    const chains = Object.entries(inputs).map(([name, records]) => {
      // The rows have no files, so their paths are a part of them.
      const plain = isCut
        ? from(cutLines(records, random), jsonLines<(typeof records)[number]>())
        : from(structuredClone(records));
      const marked = isMarked ? plain.pipelined() : plain;
      const pairs =
        isMarked && random(2) === 0
          ? marked.mapAsync(`fetch ${name}`, (pair) => (random(3) === 0 ? setImmediate(pair) : pair), {
              concurrency: 3,
            })
          : marked;
      return [
        name,
        Object.assign(
          pairs.map(([, record]) => record),
          { withPath: () => pairs },
        ),
      ];
    });
    const outputs = randomPipeline(seed).plan(
      Object.fromEntries(chains) as never,
      { repeat, value } as never,
    );
    for (const [name, expected] of Object.entries(
      interpret(randomPipeline(seed, plainAggregators), inputs),
    )) {
      const texts = (rows: readonly unknown[]) =>
        name.startsWith("ordered") ? rows.map(textOf) : rows.map(textOf).sort();
      const rows = await (outputs[name] as Rows<unknown>).toArray({ failOnWarnings: false, onWarning() {} });
      expect(texts(rows), name).toEqual(texts(expected));
    }
  },
);

it("gives each run the same constant, although a function modifies it", async () => {
  const reversed = value([2, 1]).map((list) => list.reverse());
  for (let run = 0; run < 2; run++) expect(await reversed.toArray()).toEqual([[1, 2]]);
});
