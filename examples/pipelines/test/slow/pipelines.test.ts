import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnyPipeline, LocalCluster, type OutputOf, runJob } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import type kMeans from "../../k-means.js";
import type linearRegression from "../../linear-regression.js";
import type ordersWithCustomers from "../../orders-with-customers.js";
import type tfIdf from "../../tf-idf.js";
import type topWords from "../../top-words.js";

let cluster: LocalCluster;
let dir: string;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-example-"));
  cluster = await LocalCluster.start({ reuseProcesses: true });
});
afterAll(async () => {
  await cluster.close();
  rmSync(dir, { recursive: true, force: true });
});

function fileOf(name: string, text: string): string {
  const path = join(dir, name);
  writeFileSync(path, text);
  return path;
}

/** See `data/README.md` for the sources. */
const dataOf = (name: string): string => fileURLToPath(new URL(`../../data/${name}`, import.meta.url));

/** All rows of an output. */
async function outputOf<P extends AnyPipeline, N extends string>(
  file: string,
  inputs: string | readonly string[] | Readonly<Record<string, string>>,
  output: N,
): Promise<OutputOf<P, N>[]> {
  const run = await runJob<P>(new URL(`../../${file}.ts`, import.meta.url), { cluster, inputs });
  const rows: OutputOf<P, N>[] = [];
  for await (const row of run.output(output)) rows.push(row);
  run.close();
  return rows;
}

it("joins orders with customers, and leaves out neither", async () => {
  const orders = fileOf(
    "orders.jsonl",
    [
      [1, 7],
      [2, 8],
      [3, 7],
    ]
      .map(([order, customer]) => JSON.stringify({ order, customer, amount: 1 }))
      .join("\n"),
  );
  const customers = fileOf("customers.csv", "id,name,country\n7,Ada,UK\n9,Grace,US\n");
  const rows = await outputOf<typeof ordersWithCustomers, "joined">(
    "orders-with-customers",
    { orders, customers },
    "joined",
  );
  expect(rows.sort((a, b) => a.id! - b.id! || (a.order ?? 0) - (b.order ?? 0))).toEqual([
    { id: 7, order: 1, customer: "Ada" },
    { id: 7, order: 3, customer: "Ada" },
    { id: 8, order: 2, customer: undefined },
    { id: 9, order: undefined, customer: "Grace" },
  ]);
});

it("counts words by author, and of all", async () => {
  const books = [
    fileOf("ada-a.txt", "a b a\na c"),
    fileOf("ada-b.txt", "b b b b"),
    fileOf("bob-c.txt", "c c c a"),
  ];
  const byAuthor = await outputOf<typeof topWords, "byAuthor">("top-words", books, "byAuthor");
  expect(new Map(byAuthor)).toEqual(
    new Map([
      [
        "ada",
        [
          { word: "b", n: 5 },
          { word: "a", n: 3 },
          { word: "c", n: 1 },
        ],
      ],
      [
        "bob",
        [
          { word: "c", n: 3 },
          { word: "a", n: 1 },
        ],
      ],
    ]),
  );
  const [overall] = await outputOf<typeof topWords, "overall">("top-words", books, "overall");
  expect(overall?.[0]).toEqual({ word: "b", n: 5 });
  expect(overall?.map(({ n }) => n)).toEqual([5, 4, 4]);
});

it("finds the words that tell texts apart, the best first", async () => {
  const texts = [fileOf("x", "the cat the cat sat"), fileOf("y", "the dog"), fileOf("z", "the end")];
  const scores = await outputOf<typeof tfIdf, "scores">("tf-idf", texts, "scores");
  expect(scores).toHaveLength(7);
  expect(
    scores
      .slice(0, 2)
      .map(([, word]) => word)
      .sort(),
  ).toEqual(["dog", "end"]);
  expect(scores[2]).toEqual(["x", "cat", (2 / 5) * Math.log(3)]);
  expect(scores.at(-1)?.[2]).toBe(0);
});

it("finds the centres of points", async () => {
  const points = [0, 10].flatMap((x) => [0, 10].flatMap((y) => [`${x - 1},${y}`, `${x + 1},${y}`]));
  const [centres] = await outputOf<typeof kMeans, "centres">(
    "k-means",
    fileOf("p.csv", `x,y\n${points.join("\n")}\n`),
    "centres",
  );
  expect([...centres!].sort(([a, b], [c, d]) => a - c || b - d)).toEqual([
    [0, 0],
    [0, 10],
    [10, 0],
    [10, 10],
  ]);
});

it("fits a line far from the origin", async () => {
  const points = [1, 2, 3, 4].map((n) => 1e9 + n).map((x) => `${x},${3 * x - 2}`);
  const [line] = await outputOf<typeof linearRegression, "line">(
    "linear-regression",
    fileOf("l.csv", `x,y\n${points.join("\n")}\n`),
    "line",
  );
  expect(line).toEqual({ slope: 3, intercept: -2 });
});

it("counts the words of Hadoop's MapReduce tutorial as it does, by file and in all", async () => {
  const books = [
    fileOf("one-file", "Hello World Bye World"),
    fileOf("two-file", "Hello Hadoop Goodbye Hadoop"),
  ];
  const counts = (words: readonly { word: string; n: number }[] = []): object =>
    Object.fromEntries(words.map(({ word, n }) => [word, n]));
  const byAuthor = new Map(await outputOf<typeof topWords, "byAuthor">("top-words", books, "byAuthor"));
  expect(counts(byAuthor.get("one"))).toEqual({ Bye: 1, Hello: 1, World: 2 });
  expect(counts(byAuthor.get("two"))).toEqual({ Goodbye: 1, Hadoop: 2, Hello: 1 });
  const [overall] = await outputOf<typeof topWords, "overall">("top-words", books, "overall");
  expect(counts(overall)).toEqual({ Bye: 1, Goodbye: 1, Hadoop: 2, Hello: 2, World: 2 });
});

it("gives the full join of t1 and t2 in PostgreSQL's manual", async () => {
  // The orders 0, 1 and 2 stand for the names in t1.
  const names = ["a", "b", "c"];
  const t1 = [1, 2, 3].map((customer, order) => JSON.stringify({ order, customer, amount: 1 }));
  const inputs = {
    orders: fileOf("t1.jsonl", t1.join("\n")),
    customers: fileOf("t2.csv", "id,name,country\n1,xxx,UK\n3,yyy,UK\n5,zzz,UK\n"),
  };
  const rows = await outputOf<typeof ordersWithCustomers, "joined">(
    "orders-with-customers",
    inputs,
    "joined",
  );
  const lines = rows.map(({ id, order = -1, customer }) => [id, names[order], customer].join("|"));
  expect(lines.sort()).toEqual(["1|a|xxx", "2|b|", "3|c|yyy", "5||zzz"]);
});

it("scores two texts as the README of node-rank-fns does, which takes logarithms to base 10", async () => {
  const texts = [
    fileOf("d1", "this is a a sample"),
    fileOf("d2", "this is another another example example example"),
  ];
  const [best] = await outputOf<typeof tfIdf, "scores">("tf-idf", texts, "scores");
  expect(best).toEqual(["d2", "example", expect.closeTo(0.12901285528456335 * Math.LN10, 14)]);
});

it("finds the published centres of Ruspini's points", async () => {
  const [centres] = await outputOf<typeof kMeans, "centres">("k-means", dataOf("ruspini.csv"), "centres");
  expect(centres?.map(([x, y]) => `${x.toFixed(5)} ${y.toFixed(4)}`).sort()).toEqual([
    "20.15000 64.9500",
    "43.91304 146.0435",
    "68.93333 19.4000",
    "98.17647 114.8824",
  ]);
});

it("fits the line that NIST certifies for Norris's data", async () => {
  const [line] = await outputOf<typeof linearRegression, "line">(
    "linear-regression",
    dataOf("norris.csv"),
    "line",
  );
  expect(line?.slope).toBeCloseTo(1.00211681802045, 13);
  expect(line?.intercept).toBeCloseTo(-0.262323073774029, 11);
});
