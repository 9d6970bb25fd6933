/** Examples of pipelines among the jobs of chaos: joins, side values, loops, several outputs, random ids. */
import { join } from "node:path";
import { root } from "./fleet.js";
import type { JobKind } from "./job-kinds.js";
import type { Random } from "./random.js";

const customers = 400;
const orderLines = 3_000;
const pages = 300;
const points = 1_500;

export function pipelineKinds(
  write: (name: string, lines: readonly string[]) => string,
  random: Random,
  text: string,
): readonly JobKind[] {
  const options = { splitBytes: 16_384, reducers: 3 };
  const kind = (
    module: string,
    inputs: NonNullable<JobKind["options"]["inputs"]>,
    params: Readonly<Record<string, string>> = {},
  ): JobKind => {
    const path = join(root, "examples", `${module}.ts`);
    return { name: module.replace(/.*\//, ""), module: path, options: { ...options, inputs, params } };
  };
  const rows = (count: number, row: (n: number) => string): readonly string[] =>
    Array.from({ length: count }, (_, n) => row(n));
  const orders = write(
    "orders.jsonl",
    rows(orderLines, (order) =>
      JSON.stringify({ order, customer: random.between(0, customers), amount: random.between(1, 99) }),
    ),
  );
  return [
    {
      name: "two-joins",
      module: join(root, "bench/chaos/jobs/two-joins.ts"),
      options: { ...options, inputs: orders },
    },
    {
      name: "drawn-ids",
      module: join(root, "packages/simulation/test/fixtures/drawn-ids.ts"),
      options: { ...options, inputs: {} },
    },
    kind("pipelines/orders-with-customers", {
      orders,
      customers: write("customers.csv", [
        "id,name,country",
        ...rows(customers, (n) => `${n},name${n},land${n % 9}`),
      ]),
    }),
    kind("pipelines/top-words", text),
    kind("pipelines/tf-idf", text),
    kind(
      "graphs/pagerank",
      write(
        "links.txt",
        rows(pages * 5, (n) => `${n % pages} ${random.between(0, pages - 1)}`),
      ),
      { rounds: "4" },
    ),
    kind(
      "pipelines/k-means",
      write("points.csv", [
        "x,y",
        ...rows(
          points,
          (n) => `${20 * (n % 3) + random.between(0, 99) / 20},${10 * (n % 2) + random.between(0, 99) / 20}`,
        ),
      ]),
      { k: "3" },
    ),
  ];
}
