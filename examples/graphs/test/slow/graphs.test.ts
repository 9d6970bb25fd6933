/** The answers are those of LDBC Graphalytics: see `data/README.md`. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type AnyPipeline, LocalCluster, runJob } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ reuseProcesses: true });
});
afterAll(() => cluster.close());

const pathOf = (name: string): string => fileURLToPath(new URL(`../../data/${name}`, import.meta.url));

/** Vertices with their values; the greatest whole number of 64 bits stands for none. */
function published(name: string): Map<number, number> {
  const lines = readFileSync(pathOf(name), "utf8").trim().split("\n");
  return new Map(
    lines.map((line) => {
      const [vertex, value = ""] = line.split(" ");
      return [Number(vertex), value === "9223372036854775807" ? Number.POSITIVE_INFINITY : Number(value)];
    }),
  );
}

it.each([
  ["breadth-first-search", "steps", "bfs/directed-input", "bfs/directed-output", {}, 12],
  ["shortest-paths", "lengths", "sssp/directed-input.e", "sssp/directed-output", {}, 12],
  ["connected-components", "components", "wcc/directed-input", "wcc/directed-output", {}, 12],
  ["pagerank", "ranks", "pr/directed-input", "pr/directed-output", { rounds: "14" }, 7],
])("%s gives the published answer", async (file, output, input, answer, params, digits) => {
  const module = new URL(`../../${file}.ts`, import.meta.url);
  const run = await runJob<AnyPipeline>(module, { cluster, inputs: pathOf(input), params });
  const got = new Map<number, number>();
  for await (const row of run.output(output)) {
    const [vertex, value] = row as unknown as readonly [number, number];
    got.set(vertex, value);
  }
  run.close();
  const wanted = published(answer);
  expect([...got.keys()].sort((a, b) => a - b)).toEqual([...wanted.keys()].sort((a, b) => a - b));
  for (const [vertex, value] of wanted) {
    if (Number.isFinite(value)) expect(got.get(vertex), `vertex ${vertex}`).toBeCloseTo(value, digits);
    else expect(got.get(vertex), `vertex ${vertex}`).toBe(value);
  }
});
