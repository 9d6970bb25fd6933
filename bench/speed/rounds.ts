/**
 * What a round of PageRank takes: the difference between runs of few rounds and of many, so that start-up and reading the graph are not
 * in it. Each repeat has both runs of every contender, one after the other.
 */
import { join } from "node:path";
import { type Contender, pipeline, plainNode, spark } from "./contender.js";
import { type ContestResult, runContest } from "./contest.js";
import { dataFile } from "./data/data-file.js";
import { type BenchOptions, isChosen } from "./options.js";
import { ratioOf, spreadOf } from "./statistics.js";
import type { Table } from "./table.js";

const roundsFew = 2;
const roundsMany = 12;
/** 300,000 links. */
const bytesDefault = 300_000 * 14;

/** A contest of one repeat for few rounds and one for many, in turn. */
export async function measureRounds(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<ContestResult[]> {
  const { dir, seed, repeats } = options;
  const input = dataFile({ kind: "graph", bytes: options.size ?? bytesDefault, seed, dir });
  const results: ContestResult[] = [];
  for (let repeat = 0; repeat < repeats; repeat += 1) {
    for (const rounds of [roundsFew, roundsMany]) {
      const contenders = contendersOf(rounds, options).filter(({ name }) => isChosen(name, options.only));
      const title = `PageRank, ${rounds} rounds`;
      results.push(await runContest({ title, input, contenders, repeats: 1, dir: join(dir, "work"), onRun }));
    }
  }
  return results;
}

function contendersOf(rounds: number, options: BenchOptions): readonly Contender[] {
  return [
    pipeline("fanfold, definePipeline", "pagerank", options, ["edges"], [`rounds=${rounds}`]),
    spark("spark_pagerank", [String(rounds)]),
    plainNode("pagerank", "pairs", [String(rounds)]),
  ];
}

/** A row a contender: seconds a round, and their ratio to those of the first in the same repeat. */
export function roundsTable(results: readonly ContestResult[]): Table {
  const names = results[0]?.standings.map(({ name }) => name) ?? [];
  const first = secondsOf(names[0], results);
  const rows = names.map((name) => {
    const seconds = secondsOf(name, results);
    const { median, min, max } = spreadOf(seconds);
    return [name, ...[median, min, max, ratioOf(seconds, first).median].map((value) => value.toFixed(3))];
  });
  return { head: ["a round of PageRank", "median s", "min", "max", "time ÷ first"], rows };
}

/** Of a round, by repeat. */
function secondsOf(name: string | undefined, results: readonly ContestResult[]): number[] {
  const walls = results.map(
    ({ standings }) => standings.find((each) => each.name === name)?.wallSeconds.median ?? Number.NaN,
  );
  return Array.from(
    { length: walls.length / 2 },
    (_, repeat) => (walls[2 * repeat + 1]! - walls[2 * repeat]!) / (roundsMany - roundsFew),
  );
}
